#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `transfer` asks again if the leader has given up, and clients can write while
# the command waits for a node that does not answer.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
peers=3
for node in 1 2 3; do start $node; done
expect 0 kv --session put colour green
SEEDBED_KV=unix:client1,unix:client2

# Node 3 lacks an entry, so the leader gives up without telling it to stand.
kill -STOP "$(cat pid3)"
expect 0 kv transfer 1
expect 0 kv --session put size 1
gives_up() {
    expect 2 kv --timeout 2000 --json transfer 3
    says '^\{"outcome":"unknown",'
    grep -q 'node 3 does not answer' stderr || fail "found: $(cat stderr)"
}
soon gives_up
expect 1 kv --json transfer 9
says '^\{"outcome":"mismatch",'
kv --timeout 120000 transfer 3 >transferred 2>&1 &
echo $! >pid0
sleep 1 # several election time-outs
expect 0 kv --session put size 2
kill -CONT "$(cat pid3)"
ends 0 0
grep -q '^3 votes, leads' transferred || fail "found: $(cat transferred)"
