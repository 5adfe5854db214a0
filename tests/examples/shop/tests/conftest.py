# SPDX-License-Identifier: Apache-2.0
import itertools
import os
import time

import pytest
import redis
import requests


def eventually(check, seconds=20):
    deadline = time.monotonic() + seconds
    while True:
        try:
            return check()
        except (AssertionError, requests.RequestException, redis.RedisError):
            if time.monotonic() > deadline:
                raise
            time.sleep(0.25)


class Shop:
    def __init__(self):
        self.apis = itertools.cycle(os.environ.get("API_URLS", "http://api:3000").split(","))
        self.payments = os.environ.get("PAYMENTS_URL", "http://payments:4000")
        self.redis = redis.Redis.from_url(os.environ.get("REDIS_URL", "redis://redis:6379"), socket_timeout=2)

    def call(self, method, path, **more):
        def once():
            reply = requests.request(method, next(self.apis) + path, timeout=5, **more)
            assert reply.status_code < 500, reply.text
            return reply
        return eventually(once)

    def order(self, name, cents=1000):
        return self.call("POST", "/orders", json={"id": name, "cents": cents})

    def charges(self):
        return [c["order"] for c in eventually(lambda: requests.get(self.payments + "/charges", timeout=5).json())]

    def shipments(self):
        return {fields[b"order"].decode() for _, fields in self.redis.xrange("shipments")}


@pytest.fixture(scope="session")
def shop():
    return Shop()


@pytest.fixture(scope="session")
def orders(shop):
    """Twenty customers, one after the other."""
    names = [f"order-{n}" for n in range(20)]
    for name in names:
        assert shop.order(name).json()["status"] == "paid"
        time.sleep(0.2)
    return names
