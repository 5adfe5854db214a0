#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What run, sweep and shrink make of planted bugs.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
"$seedbed" bugs | grep -q '^Compiled in' || skip "needs a build with --enable-bugs"
cd "$folder"
disable_tools gnuplot addr2line

expect 1 "$seedbed" run "$scenarios/raft-partition.yaml" --seed 1 \
    --no-out --bug raft-ack-before-sync --json
json 'verdict="violated"' 'bugs=["raft-ack-before-sync"]'

# The checks of calls judge what the gateway answers.
expect 1 "$seedbed" run "$srcdir/tests/nodes/platform/stale_read.yaml" --bug kv-read-local --no-out
says call-order
late=$srcdir/tests/nodes/platform/late_commit.yaml
expect 0 "$seedbed" run "$late" --no-out
expect 1 "$seedbed" run "$late" --bug kv-unknown-is-no --no-out
says call-once

# A planted bug in a protocol that does not run tests nothing.
printf 'duration: 1 s\nnodes: {program: swim}\n' >other.yaml
expect 2 "$seedbed" run other.yaml --no-out --bug cluster-wall-clock
says 'cluster-wall-clock has no effect: the program swim does not run cluster'
expect 2 "$seedbed" sweep other.yaml --no-out --bug cluster-wall-clock \
    --seeds 1..2 --jobs 1 --vary nodes.program=swim,cluster
says 'no effect: the program swim'
says_not 'no effect: the program cluster'

# scenario, bug: makes the folder `run` of the first $seed that fails.
find_bug() {
    seed=1
    while "$seedbed" run "$1" --seed $seed --bug "$2" --quiet --out run >said 2>&1 || [ $? = 2 ]; do
        seed=$((seed + 1))
        [ $seed -le 300 ] || fail "$2 was not found"
    done
}

# The bug is still on in a shrunk run.
find_bug "$srcdir/tests/seeds/chaos-1.yaml" raft-vote-not-durable
mv run bug
expect 0 "$seedbed" shrink bug --json
json after.faults=0
expect 1 "$seedbed" replay bug/shrunk
says '^the same: VIOLATED'
# One that is known when the run is over only: its end stays where it is.
cat >late.yaml <<END
duration: 4 s
nodes: {count: 2, program: raft-kv}
network: {links: delay 2ms}
clients: [{count: 4, rate: 25/s, keys: 2, timeout: 1 s}]
faults:
  timed:
    - {at: 500 ms, kind: disk-slow, nodes: one, amount: 5 ms, for: 200 ms}
    - {at: 1 s, kind: crash, nodes: followers, for: 1500 ms}
END
find_bug late.yaml kv-unknown-is-no
mv run late
expect 0 "$seedbed" shrink late --json
json check='"linearizability"' after.faults=1

# Only the history shows a stale read.
scenario=$scenarios/raft-chaos.yaml
for bug in kv-read-local kv-read-unconfirmed; do
    find_bug "$scenario" $bug
    sed -n 's/^ *"check" : "\(.*\)",*/\1/p' run/run.json | sort -u >checks
    [ "$(cat checks)" = linearizability ] ||
        fail "$bug was found by $(cat checks)"
    [ -s run/linearizability.svg ] || fail "$bug: no picture"
    grep -q 'cannot be ordered' run/linearizability.txt ||
        fail "$bug: no words"
    grep -q '^  the state before the last return could be: ' \
        run/linearizability.txt || fail "$bug: no states"
    # The last events are those before the failure, not before the end.
    at=$(sed -n 's/^ *"message" : .* at \([0-9.]*\) s; .*/\1/p' \
        run/run.json | head -n 1)
    tail -n 1 run/last_events.txt | grep -q "^\[ *$at\] " ||
        fail "$bug: failed at $at, but the last event is \
$(tail -n 1 run/last_events.txt)"
    expect 1 "$seedbed" check run/history.jsonl
    expect 0 "$seedbed" run "$scenario" --seed "$seed" --bug "$bug" --quiet \
        --set expect.linearizable=false --no-out
    expect 0 "$seedbed" run "$scenario" --seed "$seed" --quiet --no-out
done
