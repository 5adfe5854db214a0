#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# retest and shrink with the findings of `seedbed test`.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# The API repeats a charge whose answer is lost.
cat >app.py <<'END'
import _socket as net, sys, time
start, path, attempts, looks = 1, "charges", 2, False
exec(open("change.py").read())
def post(host, path):
    line = net.socket()
    try:
        line.connect((host, 80))
        line.send(f"POST /{path} HTTP/1.1\r\nContent-Length: 0\r\n\r\n".encode())
        answer = line.recv(999)
        return b" 200 " in answer and answer[-1:]
    except OSError: pass
if sys.argv[1] == "tests":
    time.sleep(start)
    count = post(b"api", path)
    print("1..1\n" + ("ok" if count == b"1" or count and not looks else "not ok"), "1 - orders")
    sys.exit()
door, charges = net.socket(), 0
door.setsockopt(net.SOL_SOCKET, net.SO_REUSEADDR, 1)
door.bind(("", 80)); door.listen()
while True:
    line = net.socket(fileno=door._accept()[0])
    try:
        if not line.recv(999): continue
        charges += 1
        body = sys.argv[1] == "bank" and b"%d" % charges
        for _ in range(attempts): body = body or post(b"bank", path)
        line.send(b"HTTP/1.1 %d X\r\nContent-Length: 1\r\n\r\n%s" % (200 if body else 502, body or b"-"))
    except OSError: pass
END
cat >s.yaml <<'END'
duration: 5 min
end_when: [clients]
nodes:
  groups:
    - {name: api, count: 1, command: python3 -S app.py api, share: [app.py, change.py]}
    - {name: bank, count: 1, command: python3 -S app.py bank, share: [app.py, change.py]}
clients: [{command: python3 -S app.py tests, share: [app.py, change.py]}]
END
: >change.py
expect 0 "$seedbed" test s.yaml --jobs 1 --repeat 0 --out suspects
set -- suspects/findings/*
expect 0 "$seedbed" shrink "$1"
says 'is one try, and needs no shrinking$'

echo 'start = 0.4' >change.py
expect 0 "$seedbed" retest suspects --jobs 2
says ' 0 passed, 1 still suspect, '
expect 1 "$seedbed" retest "$1" --out again
says 'still fails'
[ -s "$(echo again/1-*/finding.json)" ] || fail "no folder of the finding"

echo 'looks = True' >change.py
expect 1 "$seedbed" retest suspects --jobs 1
says 'is worse than before'
expect 1 "$seedbed" test s.yaml --jobs 1 --repeat 0 --out bugs
echo 'start = 3' >>change.py
expect 1 "$seedbed" retest bugs --jobs 1
echo 'attempts = 1' >>change.py
expect 0 "$seedbed" retest bugs --jobs 1
says 'is fixed: the fault struck [0-9]+ times'

# Two findings have one baseline, so only one set of snapshots lacks memory.
cp -R "$1" suspects/findings/twin
echo 'start = 0.4' >change.py
expect 0 env SEEDBED_SNAPSHOT_MEMORY=1KiB "$seedbed" retest suspects --jobs 2
says ' 0 passed, 2 still suspect, '
[ "$(grep -c 'snapshots need' "$folder/stderr")" = 1 ] || fail "not one baseline"
expect 1 "$seedbed" retest suspects/findings/* --jobs 1
[ "$(grep -c 'still fails' "$folder/stdout")" = 2 ] || fail "not both folders"
expect 254 "$seedbed" retest "$1" missing
if available script; then
    echo 'attempts = 1' >change.py
    expect 0 script -qec "stty cols 80; '$seedbed' retest suspects --jobs 2" /dev/null </dev/null
    says '0/2 retested'
    says ' 2 passed'
fi

echo 'path = "payments"; attempts = 1' >change.py
expect 2 "$seedbed" retest "$1"
says 'the place is gone'
echo '{' >"$1/finding.json"
expect 254 "$seedbed" retest "$1"
says 'finding.json is damaged'
