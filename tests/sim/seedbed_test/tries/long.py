# SPDX-License-Identifier: Apache-2.0
"""A store, an API, and a suite of any length. Only the route /safe admits a lost write."""
import os
import sys

from lean import connect, listen

rows, addresses = set(), {}


def call(host, line):
    try:
        with connect(addresses.get(host, host), 80, 2 if host == "store" else 9) as peer:
            addresses[host] = peer.getpeername()[0]
            peer.send(f"{line} HTTP/1.1\r\nContent-Length: 0\r\n\r\n".encode())
            return int(peer.recv(999)[9:12] or 503)
    except OSError:
        return 503


def store(method, path):
    if method == "POST":
        rows.add(path)
    return 200 if path in rows else 404


def api(method, path):
    if "-" in path:  # a slug
        call("store", f"GET /posts?name={next(word for word in path.split('/') if '-' in word)}")
    status = call("store", f"{method} /rows/{path.split('/')[-1]}")
    if "blame" in path and status != 200:
        return 422
    return status if method == "GET" or "safe" in path else 200


def add_test(suite, *lines):
    def test(self):
        for line in lines:
            self.assertEqual(call("api", line), 200)
    setattr(suite, f"test_{len(vars(suite)):05}", test)


if sys.argv[1] == "tests":
    import unittest

    class Tests(unittest.TestCase):
        pass

    # With FAR, only the last test reads, and only what the last route has written.
    routes, far = list(enumerate(os.environ["ROUTES"].split(), 1)), "FAR" in os.environ
    add_test(Tests, "POST /safe/0")
    for number, route in routes:
        add_test(Tests, f"POST /{route}/{number}", f"GET /rows/{0 if far else number}")
    for _ in range(int(os.environ["MORE"])):
        add_test(Tests, "GET /rows/0")
    for number, _ in routes[-1 if far else 0:]:
        add_test(Tests, f"GET /rows/{number}")
    unittest.main(argv=["tests"])

server = listen(80)
while True:
    with server.accept() as client:
        try:
            answer = globals()[sys.argv[1]](*client.recv(999).decode().split()[:2])
            client.send(b"HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n" % answer)
        except (OSError, TypeError):
            pass
