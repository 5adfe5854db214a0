# SPDX-License-Identifier: Apache-2.0
"""An API on Redis with right and wrong ways to handle an error, and one test for the route $ROUTE.

With ROUTE@WAY, the test command has the API, and calls it in that way."""
import os
import sys
import time
import zlib

from lean import after, beside, command, connect, leave, listen

ROUTE, _, WAY = os.environ["ROUTE"].partition("@")
HOST = "::1" if WAY == "thread" else "127.0.0.1" if WAY else "api"
DONE = 201, "saved"
memory = []


def redis(line):
    with connect("redis", 6379, 2) as peer:
        peer.sendall(command(line.split()))
        answer = peer.recv(999).decode()
    if not answer:
        raise OSError("closed")
    return answer.split()[-1].lstrip(":+")


def works(line):
    try:
        return redis(line)
    except OSError:
        return None


def insist(line):
    return works(line) or redis(line)


def save(instead):
    return DONE if works("SADD orders a") else instead


def locked(take, busy=(409, "busy")):
    if redis(take) not in ("1", "OK"):
        return busy
    redis("SADD orders a")
    redis("DEL lock")
    return DONE


def guarded():
    if memory:
        return 409, "busy"
    memory.append(1)
    redis("SADD orders a")
    memory.clear()
    return DONE


def remembered():
    if not memory:
        memory.append(1)
        redis("SADD orders a")
    return DONE


def signup(strict):
    if redis("SADD names a") == "0" and strict:
        return 409, "taken"
    return DONE if redis("SADD orders a") == "1" else (409, "taken")


def both():
    for _ in range(2):
        redis("RPUSH receipts a")
        new = works("SADD seen a")
        if new:
            return save(DONE) if new == "1" else DONE
    raise OSError("no store")


def steps(*lines, last=redis):
    for line in lines[:-1]:
        redis(line)
    last(lines[-1])
    return DONE


def outbox():
    return steps("SADD outbox a", "SMOVE outbox orders a", last=works)


def noted():
    if not works("SADD orders a"):
        redis("RPUSH problems a")
        raise OSError("no store")
    return DONE


def slow():
    if not works("SADD receipts a"):
        time.sleep(3)
    return steps("SADD orders a")


def stamped():
    if not works("PING"):
        time.sleep(0.5)
    return steps("SADD orders a", f"HSET details age {int(time.monotonic() * 100)} pin {os.urandom(1)[0]}")


def trip():
    if works("SADD orders a"):
        return DONE
    memory.append(time.time())
    return 503, ""


def crash():
    if not works("SADD receipts a"):
        raise KeyError("no receipt")
    return steps("SADD orders a")


def unlink():
    return os.path.exists("/files/old") and (os.remove("/files/old") or DONE)


def later(seconds):
    if not works("SADD orders a"):
        after(seconds, works, "SADD orders a")
    return DONE


ROUTES = {
    "unlink": lambda: unlink() and steps("SADD orders a") or (404, ""),
    "careful": lambda: steps("SADD orders a") and unlink(),
    "soon": lambda: later(1),
    "late": lambda: later(60),
    "behind": lambda: after(0.1, works, "SADD receipts a") or steps("SADD orders a"),
    "confess": lambda: after(0.1, lambda: works("SADD receipts a") or redis("SET state error")) or steps("SADD orders a"),
    "hang": lambda: DONE if works("SADD orders a") else time.sleep(999),
    "swallow": lambda: save(DONE),
    "zipped": lambda: save((201, "word " * 500 + '"errors": ["no store"]')),
    "foreign": lambda: save((201, "nicht gespeichert")),
    "script": lambda: (201, "да" if works("SADD orders a") else "нет"),
    "count": lambda: (201, f"saved {works('SADD orders a') or 0}"),
    "breaker": lambda: (503, "") if memory and time.time() < memory[0] + 300 else trip(),
    "form": lambda: (303, "") if works("SADD orders a") else memory.append(1) or (303, ""),
    "blame": lambda: save((422, "bad name")),
    "amount": lambda: steps("SADD orders a", "INCRBY balance 10", last=insist),
    "number": lambda: steps("SADD orders a", f"SET bill:{insist('INCR bill:next')} open"),
    "badge": lambda: steps("SADD orders a", "SET badge-id gold", last=works),
    "stock": lambda: steps("SADD orders a", "HINCRBY shelf entries 1", last=insist),
    "limited": lambda: (429, "once a day") if memory else remembered(),
    "cache": lambda: steps("SADD orders a", "SET pagecache a", last=works),
    "replace": lambda: steps("DEL tags", "SADD tags new", "SADD orders a"),
    "swap": lambda: steps("SADD orders a", "SADD tags b c", "SREM tags old"),
    "throttled": lambda: (400, "too many orders") if memory else remembered(),
    "lock": lambda: locked("SETNX lock 1"),
    "busy": lambda: locked("SETNX lock 1", (429, "busy")),
    "lease": lambda: locked("SET lock 1 NX EX 600"),
    "hasty": lambda: locked("SET lock 1 NX EX 5", DONE),
    "price": lambda: steps("SADD orders a", 'PUBLISH bills {"total":%s}' % (works("SCARD tags") or 0)),
    "announce": lambda: steps("SADD orders a", "PUBLISH bills a", last=insist),
    "ghost": lambda: steps("PUBLISH bills a", "SADD orders a"),
    "nobody": lambda: (works("PUBLISH bills a"), (404, "no listener"))[1],
    "traced": lambda: steps(
        "SADD orders a", 'PUBLISH bills {"requestId":"%s"}' % ("jvYeFE" if works("SCARD tags") else "k3xw9q")),
    "gap": lambda: steps("SADD orders a", "INCR bill:next", last=insist),
    "lucky": lambda: (works("PING") or os.urandom(9)) and steps(
        "SADD orders a", 'PUBLISH bills {"total":1,"pin":%d}' % os.urandom(1)[0]),
    "header": lambda: DONE if works("SADD orders a") else memory.append(1) or DONE,
    "copy": lambda: steps("SADD receipts a", "SADD orders a", last=works),
    "frail": lambda: steps("SADD orders a"),
    "zero": lambda: steps("SADD orders a"),
    "signup": lambda: signup(True),
    "resume": lambda: signup(False),
    "child": crash,
    "minutely": outbox,
    "hourly": outbox,
    **{one.__name__: one for one in (guarded, remembered, both, outbox, noted, slow, stamped, crash)},
}


def job(period):
    while True:
        time.sleep(period - time.time() % period)
        works("SMOVE outbox orders a") or ROUTE != "frail" or os._exit(1)


def handle(method, path):
    if path == "/page":
        return 200, "Error: not saved" if memory else "saved"
    if path == "/tags":
        return 200, works("SCARD tags") or "0"
    return ROUTES[ROUTE]() if method == "POST" else (200, redis("SCARD orders"))


def answer(request):
    try:
        status, text = handle(*request.decode().split()[:2])
    except OSError:
        status, text = 500, ""
    body = zlib.compress(text.encode())
    head = "Location: /page\r\n" * (status == 303) + f"Content-Length: {len(body)}\r\n"
    head += "Set-Cookie: flash=failed\r\n" * (ROUTE == "header" and bool(memory))
    return f"HTTP/1.1 {status} -\r\nContent-Encoding: deflate\r\n{head}\r\n".encode() + body


def api():
    if ROUTE == "child" and os.fork():
        time.sleep(99999)
    while not works("SADD tags old"):
        time.sleep(0.05)
    if ROUTE.endswith("ly") or ROUTE == "frail":
        beside(job, 3600 if ROUTE == "hourly" else 60)
    listener = listen(80, ":" in HOST)
    while True:
        with listener.accept() as peer:
            peer.sendall(answer(peer.recv(999)))


def call(request):
    if WAY in ("marks", "recorder"):
        with open(os.environ["SEEDBED_MARKS"], "r+b" if WAY == "marks" else "wb", 0) as marks:
            marks.write(request)
            first = answer(request)
            marks.write(first)
            while marks.readable() and (request := marks.read()):
                marks.write(answer(request))
        return first
    with connect(HOST, 80, 2 if WAY in ("impatient", "process") else None) as peer:
        peer.sendall(request)
        return peer.read_all()


def ask(line):
    head, _, body = call(f"{line} HTTP/1.1\r\n\r\n".encode()).partition(b"\r\n\r\n")
    return ask("GET /page") if b" 303 " in head else body and zlib.decompress(body)


def tests():
    time.sleep(1)
    began = time.time()
    good = ask("POST /orders").decode() in ("saved", "saved 1", "да")
    good = good and ask("GET /orders") == b"1" and time.time() < began + 2
    good = good or ROUTE == "nobody"
    if good:
        ask("GET /tags")
    print("1..1\n" + "not " * (not good) + "ok 1 - keeps the order")


def inside():
    open("/files/old", "w").close()
    if WAY != "process":
        beside(api)
    elif os.fork() == 0:
        api()
    try:
        tests()
        time.sleep(ROUTE in ("behind", "confess"))
    finally:
        works("FLUSHALL")


{"api": api, "tests": tests, "inside": inside}[sys.argv[1]]()
leave()
