# SPDX-License-Identifier: Apache-2.0
"""Tests as most teams have them: they neither retry nor look at side effects."""
import requests

API = "http://api:3000"


def test_order_is_paid():
    reply = requests.post(f"{API}/orders", json={"id": "order-1", "cents": 1000})
    assert reply.status_code == 201


def test_order_can_be_read():
    assert requests.get(f"{API}/orders/order-1").json()["status"] == "paid"
