#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# TCP under faults does what Linux did. The argument is a file with the results
# of real Linux, in place of the stored ones.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/linux/linux.sh"
requires /usr/bin/python3
here=$srcdir/tests/sim/linux/network
cd "$folder"

expect 0 "$seedbed" run "$here/tcp_probe.yaml" --out run
awk -f "$here/tcp_compare.awk" "${1:-$here/tcp_linux.txt}" run/output.txt ||
    fail "TCP differs from that of Linux"

# network.stream.reset replaces the long time-outs of Linux, but no shorter one.
cat >limited <<END
case unanswered-bytes ETIMEDOUT after 20 s
case unanswered-connect ETIMEDOUT after 20 s
case unanswered-window-probes ETIMEDOUT after 20 s
case keep-alive-15-15-9 ETIMEDOUT after 35 s
case partition-of-15-s x after 5 s
case user-timeout ETIMEDOUT after 2 s
END
expect 0 "$seedbed" run "$here/tcp_probe.yaml" --out run --set network.stream.reset=20s \
    --set "clients.0.command=python3 -S tcp_probe.py $(cut -d ' ' -f 2 limited | xargs)"
awk -f "$here/tcp_compare.awk" limited run/output.txt || fail "network.stream.reset is ignored"

# A server answers a SYN, forgets it, and gets it again. The client has taken
# the first answer, so its connection is reset.
cat >twice.yaml <<'END'
duration: 20 s
nodes:
  count: 1
  command: |
    exec python3 -S -c 'import socket
    server = socket.create_server(("", 80))
    while True: server.accept()[0].sendall(b"hello")'
network: {links: delay 600ms}
clients:
  - start: 1 s
    command: |
      python3 -S -c 'import socket
      print(socket.create_connection(("10.0.0.1", 80)).recv(9))' 2>&1 | tail -1
faults: {timed: [{at: 1700 ms, kind: crash, nodes: n1, for: 100 ms}]}
expect: {may_idle: [clients.0]}  # Its only connection is meant to break.
END
expect 0 "$seedbed" run twice.yaml --out run
grep -q ConnectionResetError run/output.txt || fail "two handshakes have become one: $(cat run/output.txt)"

# The server is killed while the last packet of the handshake is on its way.
expect 0 "$seedbed" run twice.yaml --out run --set 'network.links=delay 300ms' \
    --set 'faults.timed=[{at: 1750 ms, kind: kill, nodes: n1, for: 15 s}]'
grep -q ConnectionResetError run/output.txt || fail "an ACK gets no reset: $(cat run/output.txt)"

# A time-out ends a partial write. The next write reports it.
expect 0 "$seedbed" run twice.yaml --out run --set network.stream.reset=3s \
    --set 'faults.timed=[{at: 2 s, kind: partition, nodes: n1, to: clients}]' \
    --set "clients.0.command=python3 -S -c 'import socket; \
socket.create_connection((\"n1\", 80)).sendall(bytes(1 << 22))' 2>&1 | tail -1"
grep -q TimeoutError run/output.txt || fail "a partial write hides its error: $(cat run/output.txt)"

# The host of a script delays its acknowledgements, too. The script's own writes
# never wait: it answers in two of them.
cat >script.yaml <<'END'
duration: 20 s
network: {links: delay 1ms}
nodes:
  count: 1
  script: |
    listen(function(stream)
      while stream:read("line") do stream:write("a") sleep("3 ms") stream:write("b") end
    end, ":80")
clients:
  - start: 1 s
    command: |
      python3 -S -c 'import socket, time
      stream = socket.create_connection(("10.0.0.1", 80))
      for pieces in [b"x", b"\n"], [b"x\n"], [b"x\n"], [b"x", b"\n"]:
          began = time.monotonic()
          for piece in pieces: stream.send(piece)
          stream.recv(2, socket.MSG_WAITALL)
          print(round((time.monotonic() - began) * 1000), end=" ms, ")
      print()'
END
expect 0 "$seedbed" run script.yaml --out run
grep -q '| 7 ms, 5 ms, 5 ms, 47 ms,' run/output.txt || fail "wrong delays with a script: $(cat run/output.txt)"
