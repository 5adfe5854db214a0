#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# request-delay holds one direction of one connection, and loses nothing.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server
cp "$srcdir/tests/sim/seedbed_test/tries/lean.py" .

cat >client.py <<'END'
import _socket, os, select, struct, time
from lean import command, connect

def send(link, text):
    link.sendall(command(text.split()))
    time.sleep(0.1)

def value(host):
    with connect(host, 6379) as link:
        send(link, "GET key")
        return link.recv(99).split()[-1].decode().replace("$-1", "none")

time.sleep(5)
held = connect("primary", 6379)
send(held, "SET key a")
send(held, "APPEND key b")
seen = [value("primary"), value("replica"), "answered" if select.select([held], [], [], 0)[0] else "waits"]
assert "-".join(seen) == os.environ["SEEN"], seen
if os.environ["END"] == "reset":
    held.setsockopt(_socket.SOL_SOCKET, _socket.SO_LINGER, struct.pack("ii", 1, 0))
    held.close()
time.sleep(2)
assert os.environ["END"] == "reset" or held.recv(99) == b"+OK\r\n:2\r\n"
assert value("primary") == value("replica") == "ab"
END
cat >s.yaml <<'END'
duration: 1 min
end_when: [clients]
nodes:
  groups:
    - {name: primary, count: 1, command: exec redis-server --protected-mode no --repl-diskless-sync-delay 0}
    - {name: replica, count: 1, command: exec redis-server --protected-mode no --replicaof primary 6379}
clients: [{command: python3 -S client.py, share: [client.py, lean.py], tests: {tolerate: none}}]
END

# what the client sees meanwhile, how it ends, the point
holds() {
    run 0 --set "clients.0.variables={SEEN: $1, END: $2}" \
        --set "faults.timed=[{at: 4900 ms, kind: request-delay, for: 2 s, $3}]"
}
holds none-none-waits read 'nodes: c3, before: request primary SET'
holds none-none-waits reset 'nodes: c3, before: request primary SET'
holds ab-ab-waits read 'nodes: c3, after: request primary SET'
holds ab-none-answered read 'nodes: replica, after: request primary PSYNC'
