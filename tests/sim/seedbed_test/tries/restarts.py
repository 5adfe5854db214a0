# SPDX-License-Identifier: Apache-2.0
"""An API, a worker and their tests. The words in the file `ways` choose mistakes, and correct code that looks alike."""
import _queue
import os
import sys
import time

from lean import Link, after, beside, command, connect, leave, listen

with open("ways", encoding="ascii") as file:
    WAYS = file.read().split()
slots = _queue.SimpleQueue()
for slot in range(30 if "larger" in WAYS else 3):
    slots.put(slot)
pool: list[Link] = []
errors: list[float] = []
memory: dict[str, str] = {}


def ask(peer: Link, line: str) -> str:
    words = [word.replace("~", " ") for word in line.split()]
    peer.sendall(command(words))
    answer = peer.recv(999).decode()
    if answer[:1] in ("", "-"):
        raise OSError(answer)
    return answer.split()[-1].lstrip(":+")


def redis(line: str) -> str:
    peer = pool.pop() if pool else connect("redis", 6379)
    answer = ask(peer, line)
    if "pool" in WAYS:
        pool.append(peer)
    return answer


def load() -> None:
    memory["script"] = redis("SCRIPT LOAD return~1")


def order() -> int:
    if "script" not in memory:
        if "lazy" not in WAYS:
            return 500
        load()
    if "reload" in WAYS:
        load()
    if "script" in WAYS:
        try:
            redis(f"EVALSHA {memory['script']} 0")
        except OSError:
            if "fallback" not in WAYS:
                raise
            redis("GET plain")
    if "seed" in WAYS and redis("GET rate") != "5":
        return 500
    memory["id"] = str(int(memory["id"]) + 1)
    if redis(f"SADD orders {memory['id']}") == "0" and "ids" in WAYS:
        return 500
    if "timer" in WAYS:
        after(3, redis, "RPUSH parcels a")
    if "jobs" in WAYS:
        redis("XADD jobs * order new")
    return 201


def handle(path: str) -> int:
    if path == "/login":
        memory["session"] = "open"
        return 201
    if {"session", "cart"} & {*WAYS} and "session" not in memory:
        return 401 if "session" in WAYS else 404
    if "breaker" in WAYS and len(errors) > 2 and time.time() < errors[-1] + 600:
        return 503
    slot = slots.get()
    try:
        if "mock" in WAYS:
            with connect("mock", 80) as peer:
                peer.sendall(b"POST /login HTTP/1.1\r\n\r\n")
                if b"503" in peer.recv(999):
                    return 502
        status = order()
    except OSError:
        if "crash" in WAYS or "tired" in WAYS and len(errors) == 4:
            os._exit(1)
        errors.append(time.time())
        if "leak" in WAYS:
            return 500
        status = 201 if "swallow" in WAYS else 500
    slots.put(slot)
    return status


def talk(peer: Link) -> None:
    while request := peer.recv(999).decode():
        peer.sendall(b"HTTP/1.1 %d -\r\nContent-Length: 0\r\n\r\n" % handle(request.split()[1]))


def api() -> None:
    time.sleep(0.2)
    if {"slow", "stuck"} & {*WAYS} and redis("INCR starts") != "1":
        time.sleep(60 if "slow" in WAYS else 1e6)
    if "wipe" in WAYS:
        redis("FLUSHALL")
    if "migrate" in WAYS:
        with connect("redis", 6379) as peer:
            ask(peer, "SELECT 1")
            ask(peer, "FLUSHDB")
    if "seed" in WAYS:
        redis("SET rate 5")
    if "pool" in WAYS:
        pool.extend(connect("redis", 6379) for _ in range(5))
    try:
        load()
    except OSError:
        if "shrug" not in WAYS:
            raise
        time.sleep(3)
    memory["id"] = "0" if "ids" in WAYS else redis("SCARD orders")
    serve()


def serve() -> None:
    listener = listen(80)
    while True:
        beside(talk, listener.accept())


def worker() -> None:
    create = True
    while "jobs" in WAYS:
        try:
            if create:
                redis("EVAL redis.pcall('XGROUP','CREATE','jobs','all',0,'MKSTREAM') 0")
            if create and "rewind" in WAYS:
                redis("XGROUP SETID jobs all 0")
            create = False
            redis("XREADGROUP GROUP all me COUNT 1 BLOCK 0 STREAMS jobs >")
            redis("RPUSH parcels a")
        except OSError:
            time.sleep(0.2 if create else 20)
            create |= "group" not in WAYS
    time.sleep(1e6)


def tests(host: str = "api") -> None:
    time.sleep(1)
    peer, failed = None, False
    print("1..4")
    for number, path in enumerate(["/login", "/orders", "/orders", "/orders"], 1):
        try:
            peer = peer if peer and "alive" in WAYS else connect(host, 80, 5)
            peer.sendall(f"POST {path} HTTP/1.1\r\n\r\n".encode())
            status = peer.recv(999)[9:12].decode()
        except OSError as error:
            status = repr(error)
        print(f"{'' if status == '201' else 'not '}ok {number} - step {'abcd'[number - 1]}\n# got {status}", flush=True)
        if status != "201":
            peer, failed = None, True
        time.sleep(0.1)
    leave(failed)


def inside() -> None:
    beside(api)
    tests("127.0.0.1")


globals()[sys.argv[1]]()
