#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Rounds and inference, the record of earlier tests, and `accept`.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/order.sh"

# Equal ends hide gx until later. Different ones are bisected. A commit ends a stretch.
try 1 "$suite" --record /dev/null
begins 'gp gq hp hy hr hx ip iQ-closed iQ ir .*hx-outage .* gx hq gp-outage'
grep -q '"partial" *: *false' out/summary.json || fail "tries were dropped"
only 1 "rowid <= (SELECT json_extract(value, '$.tries') FROM sweep WHERE name = 'test_covered')"
says ' 2 of 11 statements got no fault'
grep -q '"requests_inferred" *: *2' judged/summary.json || fail 'not two are inferred'
only 0 'rowid IN (1, 2, 7, 10)'
says '^PASS.* Surveyed 0 of 1 writing route. The pass is partial.'
grep -q 'title="inferred"' judged/report.html || fail "the page hides the inference"
sqlite3 out/results.sqlite "UPDATE request_tries SET outcome = 'missed' WHERE rowid < 3"
only 1 'rowid < 5'
grep -q '"requests_inferred" *: *0' judged/summary.json || fail 'a missed try counts'
sqlite3 copy/results.sqlite 'DROP TABLE request_order'
expect 0 "$seedbed" report copy

# `accept` keeps the style of its file, and adds an entry only once.
for style in '[]' '# ours\n--- [ ] # none' '~' '{}' '# ours\n[{kind: ours, reason: b}] # x' '  - {kind: ours, reason: b}'; do
    printf '%b' "$style" >flow.yaml
    expect 0 "$seedbed" accept out --known flow.yaml
    cp flow.yaml once
    expect 0 "$seedbed" accept out --known flow.yaml
    cmp once flow.yaml
    [ "$(printf '%b' "$style" | grep -c ours)" = "$(grep -c ours flow.yaml)" ] || fail "$style has lost a line"
    grep -q 'routes: \["GET /g", "GET /h"\]' flow.yaml || fail "$style has no new entry"
done
echo '[{kind: a}]' | tee once >flow.yaml
expect 254 "$seedbed" accept out --known flow.yaml
cmp once flow.yaml
mkdir -p cache
expect 254 "$seedbed" accept cache

# A random name replaces a route, but a further route with its statements is new.
try 2 'gone:p' --for 1ms --record names
try 2 'gtwo:p' --for 1ms --record names
says_not 'new statement'
try 2 'gsix:p gtwo:p' --for 1ms --record names
says 'Tried only 0 of 1 new statement'

# A run without faults that never ends shows progress on a terminal, and can be stopped.
cat >stop.py <<'END'
import os, pty, subprocess, sys, termios
ours, theirs = pty.openpty()
termios.tcsetwinsize(theirs, (24, 80))
test, shown = subprocess.Popen(sys.argv[1:], stderr=theirs), b""
os.close(theirs)
while shown.count(b"s: 2 tests so far") < 3 or b"one by one: pytest -n 0\r" not in shown:
    shown += os.read(ours, 999)
test.terminate()
sys.exit(test.wait())
END
for memory in 0 1GiB; do
    expect 2 env TERM=xterm SEEDBED_SNAPSHOT_MEMORY=$memory timeout -s KILL 900 /usr/bin/python3 stop.py \
        "$seedbed" test s.yaml -j1 --for 1h --restart --set duration=1000h \
        --set 'clients.0.command=printf "pytest\n2 workers [9]\n.."; while :; do sleep 0.01; done'
    says 'interrupted; continue'
done
