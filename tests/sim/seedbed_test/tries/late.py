# SPDX-License-Identifier: Apache-2.0
"""An API, a worker and their tests, for test_late.sh. CASE chooses what they
do, and FIX how the mistake is treated."""
import _socket
import _thread
import os
import sys
import time

CASE, FIX = os.environ["CASE"], open("fix").read().strip()
NAP = {"sleep": 3, "long-sleep": 20, "longest-sleep": 120}.get(FIX, 0)


def ask(host: str, port: int, text: str, patience: float = 600) -> str:
    link = _socket.socket()
    try:
        link.settimeout(patience)
        link.connect((host.encode(), port))
        link.sendall(text.encode())
        return link.recv(999).decode().split()[-1]
    finally:
        link.close()


def redis(command: str, host: str = "redis", patience: float = 600) -> str:
    words = command.split()
    text = f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words)
    return ask(host, 6379, text, patience).replace("$-1", "none")


def http(request: str) -> str:
    return ask("api", 80, f"{request} HTTP/1.1\r\n\r\n")


def job(word: str) -> None:
    time.sleep(NAP or 0.1)
    if CASE == "once":
        if redis("GET told") == "none" and redis(f"SET told {word} {FIX}") != "none":
            redis("INCR parcels")
            redis(f"SET copy {word}")
        return
    if CASE == "expires":
        redis("GET text")
        redis("INCR count")
        if redis("GET text") != "none":
            redis("SADD parcels a")
        redis(f"SET copy {word}")
        return
    if CASE == "gone":
        if redis("GET text") != "none" and redis("COPY text copy" if FIX else f"SET copy {word}") != ":0":
            redis("SADD parcels a")
        return
    while FIX == "lock" and redis("SET lock 1 NX EX 10") == "none":
        time.sleep(0.3)
    text = redis("GET text")
    while text == "none" and FIX in ("retry", "wait"):
        time.sleep(3)
        text = redis("GET text")
        if FIX == "retry":
            break
    if FIX == "check":
        redis(f"EVAL return(redis.call('GET','text')==ARGV[1]and(redis.call('SET','copy',ARGV[1]))) 0 {text}")
        return
    redis(f"SET copy {word if CASE in ('order', 'burst', 'thread-order', 'sleeps', 'views') else text}")
    if CASE in ("order", "burst"):
        redis("INCR count")
        redis(f"SET last {word}")
    if FIX == "lock":
        redis("DEL lock")


def expire() -> None:
    time.sleep(1)
    redis("DEL text")


def post(word: str) -> str:
    if word == "reply":
        return get("text")
    early = CASE == "early" and FIX != "commit"
    if early:
        redis(f"RPUSH jobs {word}")
    redis(f"SET text {word}", patience=5)
    if CASE == "expires":
        _thread.start_new_thread(expire, ())
    if CASE.startswith("thread"):
        _thread.start_new_thread(job, (word,))
    elif not early and not CASE.startswith("replica"):
        redis(f"RPUSH jobs {word}")
    if CASE == "replica":
        time.sleep(NAP or 0.01)
    return "ok"


def get(key: str) -> str:
    if CASE.endswith("views"):
        redis("INCR views")
    return redis(f"GET {key}", "replica" if CASE.startswith("replica") and FIX != "primary" else "redis")


def api() -> None:
    server = _socket.socket()
    server.bind((b"", 80))
    server.listen()
    while True:
        link, _ = server._accept()
        verb, path = os.read(link, 999).decode().split()[:2]
        try:
            status, body = 200, post(path.split("=")[1]) if verb == "POST" else get(path[1:]) if verb == "GET" else redis("DEL text copy")
        except OSError:
            status, body = 500, "error"
        os.write(link, f"HTTP/1.1 {status} x\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        os.close(link)


def poll() -> None:
    while True:
        if FIX == "lease":
            if redis("EVAL return(redis.call('LINDEX','jobs',0)and(redis.call('SET','lease',1,'NX','EX',3))) 0") != "none":
                redis("RPUSH parcels a")
                redis("SET copy new")
                redis("LPOP jobs")
        elif redis("LINDEX jobs 0") != "none":
            if redis("LPOP jobs") != "none" or FIX != "claim":
                redis("RPUSH parcels a")
                redis("SET copy new")
        time.sleep(1)


def worker() -> None:
    time.sleep(1)
    if CASE == "shared":
        _thread.start_new_thread(poll, ())
        time.sleep(0.5)
        poll()
    while True:
        _thread.start_new_thread(job, (redis("BLPOP jobs 0", patience=1e5),))


def tests() -> None:
    time.sleep(3)
    if CASE == "replica-both":
        for word, request in ("a", "GET /text"), ("b", "POST /text?is=reply"), ("c", "GET /text"):
            http(f"POST /text?is={word}")
            time.sleep(0.5)
            assert http(request) == word
        return
    if CASE.startswith("replica"):
        http("POST /text?is=new")
        time.sleep(0 if CASE == "replica" else 0.5)
        assert http("POST /text?is=reply" if CASE == "replica-reply" else "GET /text") == "new"
        return
    for word in {"early": "", "shared": "", "once": "", "gone": "", "expires": "", "burst": "a b c d"}.get(CASE, "old").split():
        http(f"POST /text?is={word}")
        time.sleep(0 if CASE in ("burst", "hasty") else 0.2)
        if CASE in ("sleeps", "views"):
            assert http("GET /copy") == word
    http("POST /text?is=new")
    for _ in range({"once": 20, "gone": 20, "expires": 20, "early": 1 if FIX == "wait" else 20, "edition": 20, "shared": 20}.get(CASE, 2)):
        time.sleep(0.4 + NAP // 10)
        if http("GET /copy") == "new":
            if CASE in ("once", "gone"):
                http(f"{'POST' if CASE == 'once' else 'DELETE'} /text?is=new")
            return
    raise AssertionError("the copy is wrong")


globals()[sys.argv[1]]()
os._exit(0)
