# SPDX-License-Identifier: Apache-2.0
"""An API on Redis with racy and correct routes, and a test that calls each of $ROUTES once."""
import os
import sys
import time

from lean import Lock, after, beside, command, connect, leave, listen

FIX = "none"  # test_twins.sh replaces this
mutex = Lock()
sides = []
naps = iter([0.3, 2])


def redis(line):
    with connect("redis", 6379, 2) as peer:
        peer.sendall(command(line.split()))
        return peer.recv(999).decode().split()[-1].lstrip(":+")


def post(host, route):
    with connect(host, 80) as link:
        method, (path, _, body) = "GET" if route.startswith("get") else "POST", route.partition("=")
        body = '{"data":{"object":{"id":"%s"}}}' % body if "stripe" in path else body + "\0%"
        head = f"User: {path.partition('/')[2]}\r\nContent-Length: {len(body)}" + f"\r\nSvix-Id: {body[0]}" * ("plan" in path)
        link.sendall(f"{method} /{path} HTTP/1.1\r\n{head}\r\n\r\n{body}".encode())
        return link.recv(99)


def create(name):
    if redis(f"SCARD {name}") != "0":  # the check
        return 409
    if FIX == "narrow" and redis(f"EXISTS {name}") != "0":
        return 409
    redis(f"SADD {name} u1x{os.urandom(4).hex()}")  # the write
    return 201


def teams():
    time.sleep({"nap": 6, "jitter": next(naps, 1)}.get(FIX, 0))
    if FIX == "atomic":
        return 201 if redis("SADD teams a") == "1" else 409
    if FIX.startswith("lease") and redis(f"SET lease 1 NX PX {FIX[5:]}") != "OK":
        return 409
    if FIX == "index":
        return unique("teams", lambda: 500)
    if FIX == "unchecked":
        return redis(f"SADD teams u1x{os.urandom(4).hex()}") and 201
    if FIX == "hang" and mutex.locked():
        time.sleep(9999)
    if FIX == "nothing":
        return redis("SADD others a") and 201
    with mutex if FIX in ("lock", "hang") else Lock():
        return create("teams")


def unique(name, clash):
    if redis(f"SCARD {name}") != "0":
        return 409
    return 201 if redis(f"SADD {name} a") == "1" else clash()


def store(name):
    return redis(f"LPUSH {name} u1x{os.urandom(4).hex()}") and 201


def hook(name, checks):
    if FIX.startswith("lease") and redis(f"SET lease 1 NX PX {FIX[5:]}") != "OK":
        return 200
    if FIX == "narrow" and redis(f"SCARD {name}-events") != "0":
        return 200
    if redis(f"SADD {name}-events a") == "1" or not (checks or FIX == "atomic"):
        redis(f"RPUSH {name}-runs a")
    return 200


def edit(name, field):
    old = redis(f"HGET {name} {'ab'[field == 'a']}")
    return redis(f"HSET {name} {field} new" + f" {'ab'[field == 'a']} {old}" * (FIX != "atomic")) and 200


def claim(side):
    sides.append(side)
    redis(f"SET side {side}")
    return 200 if sides[-1] == side else os._exit(1)


def own():
    with mutex:
        return redis("SET owner a") and 200


def watched():
    with mutex:
        began = time.monotonic()
        redis("SET watched a")
        return (time.monotonic() < began + 0.2 or redis("RPUSH slow a")) and 200


def authorize(grant):
    return (redis("EXISTS key") == "1" or post("rates", f"token=grant_type={grant}&") and redis("SET key a")) and 200


def batch():
    with connect("redis", 6379) as peer:
        for line in b"*1 $5 MULTI ", b"*2 $4 INCR $1 n ", b"*1 $4 EXEC ":
            time.sleep(0.009 * (b"EXEC" in line))
            peer.sendall(line.replace(b" ", b"\r\n"))
            peer.recv(99)


def tidy():
    while True:
        time.sleep(60)
        with mutex:
            redis("SCARD tidied") == "1" or redis("SPOP tidied")


def serve(peer):
    with peer:
        method, path, *rest = peer.recv(999).decode().split()
        name, *row = path[1:].partition("?")[0].split("/")
        route = ROUTES.get(name, teams if method != "GET" else lambda: 404)
        status = route() if not row else route(row[0], rest[-1][0]) if row[0] in rest else 403
        peer.sendall(b"HTTP/1.1 %d -\r\nSet-Cookie: a=b\r\nContent-Length: 0\r\n\r\n" % status)


ROUTES = {
    "teams": teams,
    "crash": lambda: unique("crash", lambda: os._exit(1)),
    "names": lambda: unique("names", lambda: 201),
    "clubs": lambda: 409 if redis("LLEN clubs") != "0" else store("clubs"),  # the caller
    "voucher": lambda: 400 if redis("EXISTS spent") == "1" else redis("LLEN gifts") and redis("SET spent 1") and store("gifts"),
    "memos": lambda: redis("LLEN memos") and store("memos"),
    "paid": lambda: hook("paid", False),
    "title": lambda: edit("page", "a"),
    "text": lambda: edit("page", "b") and 303,
    "seats": lambda: 409 if redis("LLEN seats") == "2" else redis("RPUSH seats a") and 201,
    "coupon": lambda: 409 if redis("EXISTS coupon") == "1" else redis("SET coupon a") and 200,
    "match": lambda: 412 if redis("GET etag") == "b" else redis("SET etag b") and 200,
    "hits": lambda: redis(f"SET hits {int(redis('GET hits').replace('$-1', '0')) + 1}") and 200,
    "fragile": lambda: 201 if redis("SADD fragile a") == "1" else os._exit(1),
    "left": lambda: claim("left"),
    "right": lambda: claim("right"),
    "index": lambda: unique("index", lambda: 500),
    "own": own,
    "rival": lambda: 500 if mutex.locked() else redis("SET owner b") and 200,
    # Each row has its own user, so these meet only with other ids and credentials.
    "edit": lambda row, field: edit(f"doc:{row}", field),
    "get-count": lambda row, _: redis(f"HSET doc:{row} b 1") and 200,
    "drop": lambda row, _: (row != "14" or redis(f"DEL doc:{row}")) and 200,  # cannot be bound
    "join": lambda row, _: redis(f"DEL copy:{row}") and redis(f"SET member:{row} 1") and 200,
    "get-member": lambda row, _: (redis(f"GET copy:{row}") != "$-1" or redis(
        f"SETEX copy:{row} 99999 " + redis(f"EXISTS member:{row}"))) and 200 + int(redis(f"GET copy:{row}")),
    "plan": lambda row, at: redis(f"ZADD plan {'GT' * (FIX == 'atomic')} {at} {row}") and 200,
    "tell": lambda: 200 if any(b" 200" in post("rates", "free") for _ in range(3)) or FIX != "atomic" else 503,
    "renew": lambda: authorize("refresh_token"),
    # The rest is correct.
    "grant": lambda: authorize("client_credentials"),
    "token": lambda: 200,
    "mood": lambda _, value: redis(f"SET mood {value}") and 200,
    "stripe-plan": lambda: redis("INCR events") and 200,
    "relay": lambda: redis("EXISTS told") == "0" and post("rates", "free?plan=1") and redis("SET told a") and 200 or 200,
    "watched": watched,
    "batch": lambda: after(0.995, batch) or 200,
    "prize": lambda: 200 if redis("SETNX prize a") == "1" else 409,
    "login": lambda: 403 if redis("LLEN visits") != "0" else redis("RPUSH visits a") and 200,
    "rates": lambda: redis("EXISTS rates") == "0" and redis("INCR misses") and redis("SET rates a") and 200 or 200,
    "quote": lambda: (redis("EXISTS cache:q") == "1" or post("rates", "free") and redis("SET cache:q a EX 60")) and 200,
    "free": lambda: 200,
    "red": lambda: redis("GET colour") and redis("SET colour red") and 200,
    "green": lambda: beside(redis, "GET shade") or time.sleep(0.001)
    or redis("SET shade green") and 200,
    "grey": lambda: time.sleep(0.1) or redis("SET shade grey") and 200,
    "blue": lambda: redis("GET colour") and redis("SET colour blue") and 200,
    "sent": lambda: hook("sent", True),
    "notes": lambda: redis("SADD tags a") and redis("RPUSH notes a") and 201,
    "likes": lambda: redis("INCR likes") and 200,
    "pin": lambda: redis("GET pin") and redis(f"SET pin {int(time.monotonic() * 1000)}") and 200,
    "tidied": lambda: beside(tidy) or create("tidied"),
}

if sys.argv[1] == "api":
    listener = listen(80)
    while True:
        serve(listener.accept()) if FIX == "serial" else beside(serve, listener.accept())
for route in os.environ["ROUTES"].split():
    time.sleep(route != "free")
    assert (b" 409" if "?" in route else b" 303" if route == "text" else b" 20") in post("api", route)
leave()
