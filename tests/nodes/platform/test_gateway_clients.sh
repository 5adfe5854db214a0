#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The live gateway with clients that others have written: promtool, and the
# WebSocket client of Python.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires curl promtool
/usr/bin/python3 -c 'import websockets' || skip "needs python3-websockets"
. "$srcdir/tests/nodes/platform/live_gateway.sh"

peers=1
serve 1
await_leader
ask 200 /api/telemetry/record -d '{"samples": [{"name": "a.b"}, {"name": "a_b"},
    {"name": "c", "kind": "gauge", "value": -2, "labels": {"x.y": "\"\\\n", "x_y": "1"}},
    {"name": "d", "kind": "histogram", "value": 7}]}'
ask 200 /metrics
promtool check metrics <stdout || fail "promtool refuses the metrics"
stop 1

serve 1 'config.gateway_users = ann:hunter2:admin' "$SECRET"
await_leader -u ann:hunter2
ask 200 /login -d '{"user": "ann", "password": "hunter2"}'
/usr/bin/python3 - "$port" "${SECRET##* }" <<'END' || fail "the WebSocket client has failed"
import asyncio, base64, hmac, json, socket, sys, websockets
port, secret = int(sys.argv[1]), sys.argv[2].encode()
token = json.load(open("stdout"))["token"]
signed, signature = token.rsplit(".", 1)
assert base64.urlsafe_b64decode(signature + "=") == hmac.digest(secret, signed.encode(), "sha256")

def post(path, body):
    """The answer has to come although this client closes its own direction."""
    with socket.create_connection(("127.0.0.1", port)) as stream:
        stream.sendall(f"POST {path} HTTP/1.1\r\nHost: n\r\nAuthorization: Bearer {token}\r\n"
                       f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
        stream.shutdown(socket.SHUT_WR)
        assert stream.makefile().readline().startswith("HTTP/1.1 200")

async def main():
    async with websockets.connect(f"ws://127.0.0.1:{port}/ws?token={token}") as ws:
        await ws.send(['{"subscribe"', ': "news.>"}'])  # in two frames
        assert json.loads(await ws.recv())["subscribed"] == "news.>"
        await (await ws.ping())
        for size in [1, 200] + [100000] * 5:
            post("/api/events/publish", json.dumps({"topic": "news.a", "data": "é" + "x" * size}))
            assert json.loads(await ws.recv())["data"] == "é" + "x" * size
        await ws.send("x" * 5000)
        await ws.wait_closed()
        assert ws.close_code == 1009

asyncio.run(asyncio.wait_for(main(), 120))
END
stop 1
if grep -r -l 'hunter2\|only-for-this' log1 data1; then fail "a secret was written"; fi
