# SPDX-License-Identifier: Apache-2.0
from conftest import eventually


def test_bad_order_is_refused(shop):
    assert shop.order("bad", cents=-1).status_code == 400


def test_orders_can_be_read(shop, orders):
    for name in orders[:4]:
        assert shop.call("GET", f"/orders/{name}").json()["status"] == "paid"


def test_each_order_is_charged_once(shop, orders):
    charges = shop.charges()
    assert [name for name in orders if charges.count(name) != 1] == []


def test_each_paid_order_is_shipped(shop, orders):
    def check():
        assert set(orders) - shop.shipments() == set()
    eventually(check, seconds=10)
