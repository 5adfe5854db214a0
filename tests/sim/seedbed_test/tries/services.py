# SPDX-License-Identifier: Apache-2.0
"""A store, an API with one mistake in each route unless FIXED is set, and their tests."""
import _signal as signal
import os
import sys
import time

from lean import after, beside, connect, leave, listen

FIXED = os.environ.get("FIXED") == "1"
FINE = '{"error":null}'
broken = []


def ask(host, line, head="", spare=None):
    with spare or connect(host, 80) as peer:
        peer.sendall(f"{line} HTTP/1.1\r\n{head}\r\n".encode())
        answer = peer.recv(999).decode()
    if not answer or answer[9:].startswith(("5", "429")):
        raise OSError("no service")
    return int(answer[9:12]), answer.partition("\r\n\r\n")[2]


def serve(handle):
    listener, kept = listen(80), []
    while True:
        peer = listener.accept()
        peer.settimeout(float(os.environ.get("IDLE", 999)))
        try:
            words = peer.recv(999).decode().split()
            try:
                status, body = handle(*words[1].split("/")[1:])
            except OSError:
                status, body = 503, ""
            if status is None:
                kept.append(peer)
                continue
            peer.sendall(f"HTTP/1.1 {status} -\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        except (OSError, IndexError):
            pass
        peer.close()


def store(verb, *tables):
    with open("rows", "a+") as file:
        file.seek(0)
        count = file.read().count(tables[0] + "\t")
        if verb == "add" or (verb == "set" and count == 0):
            file.writelines(f"{table}\t{os.urandom(4).hex()}\n" for table in tables)
        if verb == "clear":
            file.truncate(0)
    return 200, str(count)


def insist(line, pause, head=""):
    while True:
        try:
            return ask("store", line, head)
        except OSError:
            time.sleep(pause)


def ship():
    time.sleep(0.1)
    if FIXED:
        insist("PUT /set/ship", 5)
    else:
        ask("store", "PUT /set/ship")


def api(route, table=None):
    if "sour" in broken:
        return 400, ""
    if broken:
        raise OSError("no pool")
    if route == "count":
        return ask("store", f"GET /count/{table}")
    if route == "large":
        insist("GET /count/large", 0.2)
        return 200, "x" * 900_000
    if route == "read":
        insist("GET /count/read", 0.2)
    elif route == "twice":
        insist("PUT /set/twice" if FIXED else "PUT /add/twice", 0.2)
    elif route == "pay":
        body = '{"idempotency_key": null, "idempotencyKey": ""}'  # ask() ends it with a line break
        head = "Idempotency-Key: 1\r\n" * FIXED + f"Content-Length: {len(body) + 2}\r\n"
        insist("POST /count/pay", 0.2, f"{head}\r\n{body}")
    elif route == "half":
        for tables in ["left/right"] if FIXED else ["left", "right"]:
            ask("store", f"PUT /set/{tables}")
    elif route in ("ship", "last"):
        beside(ship)
    else:
        try:
            ask("store", {"wipe": "PUT /add/wipe", "both": "PUT /set/left/right"}.get(route, f"PUT /set/{route}"))
        except OSError:
            if FIXED:
                raise
            if route == "exit":
                os._exit(3)
            if route == "late":
                after(9, os._exit, 3)
                raise
            if route == "wipe":
                insist("PUT /clear/wipe", 0.2)
            if route == "regret":
                return 200, '{"error":"no store"}'
            if route in ("stuck", "sour"):
                broken.append(route)
                return api(route)
            return {"login": 401, "token": 401, "hang": None}.get(route, 200), "" if route == "empty" else FINE
    return 200, FINE


def check(route):
    if route == "own":  # the application itself speaks an unknown protocol
        with connect("store", 80) as peer:
            peer.sendall(b"x /count/own")
            assert peer.recv(99), "wrong count"
        return
    if route == "large":
        with connect("api", 80) as peer:
            peer.sendall(b"GET /large HTTP/1.1\r\n\r\n")
            assert len(peer.read_all()) > 900_000, "short answer"
        return
    if route == "kept":  # the API closes the spare connection if it stays idle
        first, spare = (connect("api", 80) for _ in range(2))
        signal.alarm(0)
        ask("api", "POST /twice", spare=first)
        assert ask("api", "GET /count/twice", spare=spare) == (200, "1"), "wrong count"
        return
    assert ask("api", f"POST /{route}") == (200, FINE), "wrong answer"
    if route in ("swallow", "ship"):
        time.sleep(0.3)
        assert ask("api", f"GET /count/{route}") == (200, "1"), "wrong count"


def time_out(*_):
    raise OSError("timed out")


def tests(routes):
    signal.signal(signal.SIGALRM, time_out)
    time.sleep(float(os.environ.get("DELAY", 1)))
    print(f"1..{len(routes)}")
    for number, route in enumerate(routes, 1):
        try:
            signal.alarm(5)
            check(route)
            print(f"ok {number} - {route}", flush=True)
        except (AssertionError, OSError) as error:
            print(f"not ok {number} - {route}\n# {error}", flush=True)


if sys.argv[1] == "tests":
    tests(os.environ["ROUTES"].split())
    leave()
else:
    serve({"store": store, "api": api}[sys.argv[1]])
