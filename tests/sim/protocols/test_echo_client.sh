#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Clients with a program of their own: their history has latencies. If greetings
# are lost or a node is down, they ask another node, or give up after a time-out.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

expect 0 "$seedbed" run "$scenarios/echo-clients.yaml" --out "$folder/run" \
    --trace text
says '^PASS '
says '^  clients +[0-9]+ ok, 0 failed, [0-9]+ without an answer'
says 'steady-latency p50 [2-5]\.'

# What a greeting answers is how many were counted.
grep -qE '"type":"ok","f":"greet","key":"","value":"[1-9][0-9]*"' \
    "$folder/run/history.jsonl" || fail "no count in the history"
grep -qE 'client 4 \* greet, process 0$' "$folder/run/trace.txt" ||
    fail "no greeting in the trace"

# The columns are invoke_ns, end_ns, outcome (0 open, 1 ok, 3 info), operation
# and process. Processes 0 and 1 ask another node after 50 ms, also while one is
# down. The others give up after 200 ms.
awk -F, '
    NR == 1 { next }
    { took = ($2 - $1) / 1e6 }
    $5 < 2 && $3 == 1 && took > 50 { repeated++ }
    $5 < 2 && $3 == 1 && took > 50 && $1 > 2e9 && $2 < 3e9 { beside++ }
    $5 < 2 && $3 > 1 { print "process " $5 " had no answer"; bad = 1 }
    $5 >= 2 && $3 == 3 && took >= 200 && took < 201 { timed_out++ }
    $5 >= 2 && took >= 201 { print "a time-out took " took " ms"; bad = 1 }
    END {
        print repeated + 0, beside + 0, timed_out + 0
        exit bad || !repeated || !beside || !timed_out
    }' "$folder/run/operations.csv" >"$folder/stdout" ||
    fail "repeated, during the crash, timed out: $(cat "$folder/stdout")"

# The same again, from what the folder says.
expect 0 "$seedbed" replay "$folder/run"
says '^the same: PASS'

# Settings that only this program knows.
expect 254 "$seedbed" run "$scenarios/echo-clients.yaml" \
    --set clients.0.config.size=5
complains "seedbed run: --set clients.0.config.size=5: clients.0.config.size: \
found \"5\", expected 17 to 1024 bytes"
expect 254 "$seedbed" run "$scenarios/echo-clients.yaml" \
    --set clients.0.program=ecko
known=$("$seedbed" list clients | awk 'NR > 1 { printf "%s%s", sign, $1; sign = ", " }')
complains "seedbed run: --set clients.0.program=ecko: clients.0.program: \
found \"ecko\", expected one of $known; a companion can bring others \
(nodes.companion)"

# The client programs of a companion: the model of one ends the process, and the
# other one crashes.
client=$build/tests/sim/protocols/bad_client.so
expect 255 "$seedbed" run "$scenarios/echo-clients.yaml" --no-out \
    --set "nodes.companion=$client" --set expect.linearizable=true \
    --set 'clients=[{program: judged, think: 5 ms}]'
grep -qx "seedbed run: the companion $client failed at 0\.[0-9]* s: ended with \
status 0" "$folder/stderr" || fail "it says $(cat "$folder/stderr")"
expect 1 "$seedbed" run "$scenarios/echo-clients.yaml" --out "$folder/crash" \
    --set "nodes.companion=$client" --set 'clients=[{program: crashing}]'
says '^  crash at .* s, client 4: died of SIGABRT'
grep -q '^client 4 at ' "$folder/crash/crash.txt" || fail "crash.txt names no client"
