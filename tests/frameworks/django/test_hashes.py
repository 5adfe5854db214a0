# SPDX-License-Identifier: Apache-2.0
import hashlib
from unittest.mock import patch
from django.contrib.auth.hashers import PBKDF2PasswordHasher, check_password, make_password
from django.db import connection
from django.test import TestCase

PBKDF2PasswordHasher.iterations = 10


class Hashes(TestCase):
    @classmethod
    def setUpTestData(cls):
        cls.shared = make_password("a")

    def computes(self, count):
        self.client.get("/plain")
        with patch("hashlib.pbkdf2_hmac", wraps=hashlib.pbkdf2_hmac) as real:
            hashes = [make_password("a"), make_password("a"), self.shared]
            self.assertEqual(len(set(hashes)), 3)
            self.assertTrue(check_password("a", hashes[0]))
            self.assertFalse(check_password("b", hashes[0]))
        self.assertEqual(real.call_count, count)

    def test_a_first(self):
        self.computes(3)

    def test_b_cached(self):
        self.computes(0)

    def test_c_cached_without_hooks(self):
        self.computes(0)
        self.assertTrue(connection.in_atomic_block)
