#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The gateway in the simulator, and live with curl and scripts.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
expect 0 "$seedbed" run "$scenarios/platform/gateway.yaml" --no-out
requires curl python3
. "$srcdir/tests/nodes/platform/live_gateway.sh"
peers=1

# Without users, everybody may do everything, except for other web sites.
serve 1
await_leader
ask 200 /api/experiments/create -d '{"name": "first", "nodes": ["a"]}' \
    -H 'Transfer-Encoding: chunked' -H 'Expect: 100-continue' -H "Origin: $url"
ask 200 '/api/experiments/get?id=1&stale' --http2
says '"name":"first"'
ask 403 /api/experiments/create -d '{"name": "x"}' -H 'Origin: http://site.example'
ask 403 /api/experiments/create -d '{"name": "x"}' -H 'Origin: null'
ask 403 /api/experiments/list -H 'Host: site.example'
for _ in 1 2; do
    ask 200 /api/economics/deposit -d '{"name": "x", "balance": 3}' -H 'Idempotency-Key: 1'
    says '"balance":3}'
done
head -c 2000000 /dev/zero >large
ask 413 /api/experiments/create --data-binary @large -H Expect:
ask 200 /api/telemetry/record -d '{"samples": [{"name": "a.b"}, {"name": "a_b"},
    {"name": "c", "kind": "gauge", "value": -2, "labels": {"x.y": "\"\\\n", "x_y": "1"}},
    {"name": "d", "kind": "histogram", "value": 7}]}'
ask 200 /metrics
says '^seedbed_leader 1$'
says '^seedbed_telemetry_value\{name="c",.*\} -2$'

cat >t.lua <<'END'
local socket = assert(require("websocket").connect(1, "/ws"))
socket:send{subscribe = "experiments.created", after = 0}
assert(socket:next().subscribed and socket:next().data.name == "first")
assert(require("http").get(1, "/api/experiments/get?id=1").json.name ==
         require("services").experiments.get{id = 1}.name)
END
expect 0 "$seedbed" script t.lua --nodes unix:client1 --http "tcp:127.0.0.1:$port" --timeout 60s

# Users come with a reload. No mistake shows a password in the log.
echo 'config.gateway_users = ann:hunter2:chief' >>conf1
kill -HUP "$(cat pid1)"
logs 1 'gateway_users: expected a new NAME'
sed -i s/chief/admin/ conf1
kill -HUP "$(cat pid1)"
logs 1 'gateway_secret: expected 32'
ask 200 /api/experiments/list
echo "$SECRET" >>conf1
kill -HUP "$(cat pid1)"
for _ in $(seq 600); do
    curl -q -sf --noproxy '*' -o stdout "$url/metrics" || break
    sleep 0.1
done
ask 401 /api/experiments/list
ask 401 /metrics -u ann:wrong
ask 200 /metrics -u ann:hunter2 -H 'Host: site.example'
ask 200 /login -d '{"user": "ann", "password": "hunter2"}'

stop 1
if grep -r -l 'hunter2\|only-for-this' log1 data1; then fail "a secret was written"; fi

# All clients that do not read share one limit. They must stay until it is reached,
# however slow the machine is, and TCP would drop each of them after 2 s.
serve 1 'listen.http = unix:http' 'config.gateway_idle_timeout = 1 h'
await_leader
printf '{"path": "big", "value": "%s"}' "$(head -c 100000 /dev/zero | tr '\0' x)" >large
ask 200 /api/config/define --data-binary @large
python3 - <<'END' || fail "no client was reset"
import socket, time
streams = [socket.socket(socket.AF_UNIX) for _ in range(40)]
for stream in streams:
    stream.connect("http")
    # The answers stay below the 4 MiB after which the gateway closes a connection.
    stream.sendall(b"GET /api/config/get?path=big&stale HTTP/1.1\r\nHost: localhost\r\n\r\n" * 18)
assert any(time.sleep(0.05) or "too much is unread" in open("log1").read() for _ in range(2400))
END
ask 200 '/api/config/get?path=big'
stop 1
