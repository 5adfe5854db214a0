# SPDX-License-Identifier: Apache-2.0
"""An API on PostgreSQL with right and wrong routes, and a test that calls each word of $ROUTE."""
import os
import re
import sys
import time

from lean import beside, connect, leave, listen

CALLS = os.environ["ROUTE"].split()
dropped = []
codes, states = ["Uzq0o", "tFjLS"], ["InReview", "Approved"]
SCHEMA = """CREATE TABLE shows AS SELECT 7 id, 1 free, 1 attempts_left, 0 failed_logins, 0 version, 0 cents, 0 a, 0 b, 0 history,
    100 balance, 0 label_id, ''::text note, NULL::int driver;
    CREATE TABLE folders (name text PRIMARY KEY); CREATE TABLE pulse AS SELECT 0 beat;""" + "".join(
    f"CREATE TABLE {name} (id serial, what text);" for name in "tickets event_tickets audit_log refunds visits".split())


def sql(text):
    """Returns the first value as a number, or else the number of changed rows."""
    hello = b"\0\3\0\0user\0postgres\0\0"
    with connect("db", 5432, 5) as link:
        for kind, body in (b"", hello), (b"Q", text.encode() + b"\0"):
            link.sendall(kind + (len(body) + 4).to_bytes(4, "big") + body)
            got = b""
            while not got.endswith(b"Z\0\0\0\5I"):
                got += (part := link.recv(9999))
                if not part or b"SERROR" in got:
                    raise OSError(got)
    return int(re.search(rb"(?s)D\0\0\0.\0\x01\0\0\0.(-?\d+)| (\d+)\0Z|$", got).expand(rb"\1\2") or 0)


def add(table, what="a"):
    return sql(f"INSERT INTO {table} (what) VALUES ('{what}')") and 200


def has(table):
    return sql(f"SELECT count(*) FROM {table}")


def get(column):
    return sql(f"SELECT {column} FROM shows")


def put(change):
    return sql(f"UPDATE shows SET {change}") and 200


def attempt(first, otherwise):
    try:
        return first()
    except OSError:
        return otherwise()


def beat():
    while "pulse" in CALLS:
        attempt(lambda: sql("UPDATE pulse SET beat = beat + 1"), int)
        time.sleep(9)


def folder():
    return has("folders") or sql("INSERT INTO folders VALUES ('a')")


ROUTES = {
    "sell": lambda: 409 if has("tickets") else add("tickets"),
    "stadium": lambda: 409 if has("event_tickets") else add("event_tickets") and put("a = 1"),
    "guest": lambda: 200 if has("event_tickets") else add("event_tickets") and put("a = 1"),
    "visit": lambda: 200 if has("event_tickets") else add("event_tickets"),
    "revise": lambda: sql(f"INSERT INTO shows (id, version) VALUES (8, {get('max(version)') + 1})") and 200,
    "paid": lambda: put("cents = cents + 5"),
    "exam": lambda: put("attempts_left = attempts_left - 1") if get("attempts_left") else 409,
    "guess": lambda: put(f"failed_logins = {get('failed_logins') + 1}"),
    "edit": lambda: 409 if get("version") else put("version = version + 1"),
    "touch": lambda: put(f"version = {get('version') + 1}"),
    "return": lambda: 200 if has("refunds") else add("refunds", "cancelled"),
    "build": lambda: folder() and add("tickets"),
    "link": lambda: put("free = 0") and "/home" if get("free") else "/login",
    "swap": lambda: put(f"cents = cents + 5 WHERE cents = {get('cents')}") or 409,
    "timid": lambda: put("a = a + 1") and (200 if get("a") == 1 else 409) * bool(put("a = a - 1")),
    "loser": lambda: 409 if has("folders") else attempt(
        lambda: sql("INSERT INTO folders VALUES ('a')") and 200, lambda: add("refunds", "failed") and 409),
    "remove": lambda: (sql("DELETE FROM shows"), 200)[1] if has("shows") else 404,
    "logout": lambda: (sql("DELETE FROM shows"), add("audit_log"))[1] if has("shows") else 401,
    "close": lambda: put("free = 0") and add("audit_log") if get("free") else 409,
    "wrong": lambda: ROUTES["guess"]() and 401,
    "deposit": lambda: put(f"cents = {get('cents') + 30}"),
    "interest": lambda: put("cents = 2 * cents + 1"),
    "red": lambda: put("a = 1") and add("tickets") and sql("UPDATE pulse SET beat = 1") and 200,
    "blue": lambda: put("a = 2") and sql("UPDATE pulse SET beat = 2") and 200,
    "tickets": lambda: folder() and add("tickets"),
    "quiet": lambda: attempt(lambda: add("tickets"), lambda: 200),
    "partly": lambda: put("a = 1") and ROUTES["quiet"](),
    "audited": lambda: add("tickets") and attempt(lambda: add("audit_log"), lambda: 200),
    "join": lambda: 200 if get("a") else 409 if has("tickets") else add("tickets") and put("a = 1"),
    "rename": lambda: put("free = 0") if get("free") else 404,
    "redeem": lambda: put("free = 0") and f"/home\r\nSet-Cookie: key={os.urandom(9).hex()}" if get("free") else 404,
    "open": lambda: attempt(lambda: get("free") and 403, lambda: 200),
    "gate": lambda: attempt(lambda: get("free") and 403, lambda: "/login?next=1"),
    "cancel": lambda: 404 if get("a") else put("free = 0 WHERE free = 1") and put("a = 1") or 500,
    "drop": lambda: 404 if dropped else sql("DELETE FROM shows") and (dropped.append(1) or 200) or 500,
    "picky": lambda: 500 if has("tickets") else add("tickets"),
    "clash": lambda: 200 if get("a") else put("a = a + 1") and (200 if get("a") == 1 else 500),
    "ack": lambda: put("free = 0, history = history + 1") if get("free") else 409,
    "nod": lambda: ROUTES["ack"]() and 200,
    "chat": lambda: 200 if get("history") else put("history = history + 1"),
    "tip": lambda: ROUTES["ack"]() == 200 and sql("UPDATE pulse SET beat = beat + 1") and 200 or 200,
    "trace": lambda: put("history = history + 1") and add("tickets"),
    "debit": lambda: put("cents = cents + 1") and add("tickets"),
    "code": lambda: put(f"free = 0, note = '{codes.pop()}'") if get("free") else 200,
    "state": lambda: put(f"free = 0, note = '{states.pop()}'") if get("free") else 200,
    "label": lambda: put("label_id = label_id + 1") and add("tickets", get("label_id")),
    "enter": lambda: put("free = 0") if get("free") else 401,
    "password": lambda: ROUTES["enter"](),
    "withdraw": lambda: put("balance = 0") if get("balance") else 402,
    "claim": lambda: 409 if get("count(driver)") else put("driver = 4"),
    "save": lambda: 200 if get("a") else put("a = 1") and add("visits"),
    "settle": lambda: 200 if get("a") else put("a = 1, cents = cents + 5") and add("visits"),
    "sample": lambda: 200 if has("folders") else sql("SELECT nextval('tickets_id_seq')") and sql("INSERT INTO folders VALUES ('a')")
    and add("tickets") and add("tickets") and put("label_id = (SELECT max(id) FROM tickets)"),
    "mocked": lambda: 500 if dropped else dropped.append(1) or add("tickets"),
    "sulk": lambda: 422 if dropped else attempt(lambda: get("free") and 200, lambda: dropped.append(1) or 422),
    "grumble": lambda: attempt(lambda: get("free") and 200, lambda: 422),
    "logged": lambda: add("audit_log") and add("tickets"),
    "counted": lambda: attempt(lambda: add("tickets"), lambda: put("failed_logins = 1") and add("tickets")),
    "pulse": lambda: attempt(lambda: add("tickets"), lambda: time.sleep(20) or add("tickets")),
}


def serve(peer):
    with peer:
        route = ROUTES.get(peer.recv(999).split()[1][1:].decode(), lambda: add("visits") and put("a = a + 1"))
        status = attempt(route, lambda: 500)
        head = f"302 -\r\nLocation: {status}" if isinstance(status, str) else f"{status} -"
        peer.sendall(f"HTTP/1.1 {head}\r\nContent-Length: 0\r\n\r\n".encode())


if sys.argv[1] == "api":
    while attempt(lambda: sql(SCHEMA) and 0, lambda: 1):
        time.sleep(1)
    beside(beat)
    listener = listen(80)
    while True:
        beside(serve, listener.accept())
time.sleep(10)
for call in CALLS:
    with connect("api", 80) as api:
        key = "Webhook-Id: a\r\n" * (call == "paid")
        method = {"password": "PUT", "sulk": "GET", "grumble": "GET"}.get(call, "POST")
        api.sendall(f"{method} /{call} HTTP/1.1\r\n{key}Content-Length: 0\r\n\r\n".encode())
        assert api.recv(99)[9] in b"234"
leave()
