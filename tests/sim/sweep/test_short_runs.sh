#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# sweep: short runs of built-in programs share a worker, which makes them cheap.
# If the worker dies, no run is lost, and none comes to something else.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"

# options: sweeps runs that have hardly any events.
sweep_short() {
    exec "$seedbed" sweep "$scenarios/raft-steady.yaml" --quiet --jobs 1 \
        --set 'duration=1 ms' --set 'expect={may_idle: [nodes, clients.0]}' --seeds 1..300 "$@"
}

# sweep folder, SQL: what the database answers.
ask() {
    "$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" "$2"
}

# Page faults of all processes that this one has waited for.
faults() {
    cut -d ' ' -f 11 "/proc/$$/stat"
}

# A run took 400 page faults when each had a process of its own, and takes 50.
# AddressSanitizer needs many more.
before=$(faults)
(sweep_short --out whole) || fail "the runs do not pass"
each=$((($(faults) - before) / 300))
grep -q '^#define SEEDBED_SANITIZE 1' "$build/config.h" || [ $each -lt 200 ] ||
    fail "a short run takes $each page faults"

# Kill a worker that has several runs.
sweep_short --out killed &
sweep=$!
until [ "$(ask killed 'SELECT count(*) FROM runs' 2>&1)" -ge 30 ] 2>/dev/null &&
    pkill -KILL -P $sweep; do
    kill -0 $sweep || fail "it was done before a worker could be killed"
done
wait $sweep || fail "a worker was killed: exit code $?"
for sweep in whole killed; do
    ask $sweep 'SELECT seed, verdict, digest, events FROM runs ORDER BY seed' \
        >$sweep.rows
done
[ "$(wc -l <whole.rows)" = 300 ] || fail "not every seed"
cmp whole.rows killed.rows || fail "a worker was killed: other results"
