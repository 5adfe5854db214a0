#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Today's programs open what earlier releases stored.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

tar -xzf "$srcdir/tests/released/75ca445.tar.gz" -C "$folder"
cd "$folder"

# A live node has its keys again, from the snapshot and from the log behind it.
"$build/seedbed-node" --config node.conf &
node=$!
trap 'kill -9 $node 2>/dev/null || true; rm -rf "$folder"' EXIT
while read -r code key value; do
    expect "$code" "$build/seedbed-kv" --connect unix:1.client get "$key"
    [ "$(cat stdout)" = "$value" ] ||
        fail "$key is '$(cat stdout)', expected '$value'"
done <<KEYS
0 city1 street 7
1 city3
0 city9 street 63
0 city13 street 91
0 city14 street 98 east
KEYS
kill $node
wait $node || fail "the node ended with $?"

# A run folder: its scenario, plan, history and tables.
expect 0 "$seedbed" check run/history.jsonl
expect 0 "$seedbed" report run
expect 0 "$seedbed" replay run --until "1.2 s"
says 'node 3 .* down'
expect 1 "$seedbed" run run/scenario.yaml --plan run/plan.yaml --no-out
says 'fault 1: crash n3'

# The database of a sweep, to compare with.
expect 1 "$seedbed" sweep small.yaml --seeds 1..2 -j1 --since sweep --no-out
says 'ongoing, 2 seeds'

# The log of this platform has commands that grew a row beyond the memory
# budget. They still take effect, but new ones soon fail.
tar -xzf "$srcdir/tests/released/d874705e-full.tar.gz"
"$build/seedbed-node" --config full.conf &
node=$!
call() {
    "$build/seedbed-call" --connect unix:full.client --timeout 60s "$@"
}
grow() {
    for size in $(seq 1860 60 3600); do
        call experiments.update "{\"id\": 1, \"filter\": [\"$(printf "%0${size}d" 0)\"]}" 2>&1 || return
    done
}
expect 0 call cluster.position
for table in experiments.experiments economics.accounts; do
    call --csv $table | cmp - $table.csv || fail "$table has other rows"
done
expect 1 grow
says no_memory

# If a replay with this build misses the failure, `run` would miss it, too.
echo '{duration: 1 s, nodes: {count: 1, script: sleep(1)}}' >passes.yaml
expect 0 "$seedbed" run passes.yaml --out failed
sed -i 's/"build" : "[^"]*"/"build" : "seedbed 0.0"/
    s/"verdict" : "pass"/"verdict" : "violated"/' failed/run.json
expect 1 "$seedbed" replay failed
says '^DIFFERENT: pass .* the original: violated'
says ' retest failed$'

# A test of 0.3.0. That release has stored twins that got a 5xx as admitted.
tar -xzf "$srcdir/tests/released/6eb69f6b-test.tar.gz"
expect 0 "$seedbed" report whole
! grep -q 'gets a 5xx' whole/report.html || fail "a note without such twins"
for change in 'DELETE FROM try_symptoms' \
    "UPDATE request_tries SET outcome = 'admitted', kind = '' WHERE fault GLOB 'twins*'"; do
    expect 0 "$build/tests/sim/sweep/ask_sqlite" whole/results.sqlite "$change"
done
expect 0 "$seedbed" report whole
grep -q 'gets a 5xx but leaves the right state, at POST /' whole/report.html ||
    fail "the note twins-error is missing"
