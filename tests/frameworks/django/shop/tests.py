# SPDX-License-Identifier: Apache-2.0
from django.db import connection, transaction
from django.test import TestCase
from shop.models import Order


class First(TestCase):
    @classmethod
    def setUpTestData(cls):
        Order.objects.create(name="class")

    def setUp(self):
        self.assertEqual(sorted(Order.objects.values_list("name", flat=True)), ["class", "migrated"])

    def test_a_plain(self):
        self.assertEqual(self.client.post("/plain", {"name": "a"}, "application/json").status_code, 201)
        self.assertEqual(self.client.get("/plain").json(), {"orders": 3, "lines": 2})
        Order.objects.all().delete()

    async def test_b_async(self):
        answer = await self.async_client.post("/async", {"name": "a"}, "application/json")
        self.assertEqual(answer.status_code, 201)

    def test_c_queries(self):
        with self.assertNumQueries(2):
            self.client.get("/plain")

    def test_d_own_transaction(self):
        with transaction.atomic():
            self.client.post("/inside", {"name": "a"}, "application/json")


class Second(TestCase):
    def test_migrated(self):
        self.assertEqual(Order.objects.get().line_set.get().order.extra, {"a": "%s '\\"})

    def test_needs_rollback(self):
        self.client.get("/plain")
        self.assertTrue(connection.in_atomic_block)
