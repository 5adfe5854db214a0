#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Seeds share their start, and a snapshot of it changes no run.
set -eu
. "${srcdir:-.}/tests/sim/linux/snapshots.sh"

expect 1 env SEEDBED_SNAPSHOT_MEMORY=0 "$seedbed" sweep s.yaml --seeds 1..18 --out plain
rows plain >rows
[ "$(cut -d '|' -f 3 rows | sort -u | wc -l)" -eq 18 ] || fail "seeds do not differ"
expect 1 "$seedbed" sweep s.yaml --seeds 1..18 --jobs 1 --out one
says 'saved the start of 14 of 18 runs' # not 1, 9, 17 and 18
rows one | cmp - rows || fail "snapshots change runs"
sqlite3 one/results.sqlite 'select recheck from runs where seed not in (1, 9, 17, 18)' | grep -q same ||
    fail "no run from a snapshot was checked"

# seed, options: the random numbers before and after the node is ready.
numbers() {
    "$seedbed" run s.yaml --set faults.random=null --out numbers --seed "$@" >/dev/null
    grep -oE '[0-9]{6} [0-9]{6}' numbers/output.txt | tr -d ' ' | xargs
}
# shellcheck disable=SC2046  # two words for each seed
set -- $(numbers 2) $(numbers 3) $(numbers 9) $(numbers 34) $(numbers 35)
[ "$1" = "$3" ] && [ "$2" != "$4" ] || fail "seeds 2 and 3 do not branch: $*"
[ "$1" != "$5" ] || fail "seed 9 has the start of seed 2"
[ "$7" != "$9" ] || fail "seed 34 has no start of its own"
redrawn() { numbers 2 --set "faults.timed=[{at: $1, kind: redraw, salt: 1}]"; }
[ "$(redrawn 100ms)" != "$(redrawn 200ms)" ] || fail "futures end with the shared start"
"$seedbed" run s.yaml --seed 5 --no-out --json >json || :
grep -q "$(grep '^5|' rows | cut -d '|' -f 3)" json || fail "run differs from sweep"

# Seeds that never leave their shared start are one run.
expect 2 "$seedbed" sweep s.yaml --seeds 1..4 --no-out --set shared_start.until=connect \
    --set 'clients=[{command: sleep 1}]' --set 'faults.random=[{kind: pause, every: 100 h, for: 1 s}]'
says 'many seeds are alike'

# A power loss that ends the shared start loses other bytes in each seed.
for seed in 1 2 3 4 5 6; do
    "$seedbed" run s.yaml --seed $seed --no-out --set shared_start.until=connect \
        --set 'nodes={count: 1, command: "seq 99999 >f; sleep 99"}' \
        --set 'clients=[{command: sleep 2}]' --set faults.random=null --set faults.start=ready \
        --set 'faults.timed=[{at: 1 s, kind: crash, nodes: n1, for: 0.1 s}]' || :
done | grep -o 'lost [0-9]* un-synced' | sort -u >losses
[ "$(wc -l <losses)" -gt 1 ] || fail "all seeds lose the same: $(cat losses)"

expect 254 env SEEDBED_SNAPSHOT_MEMORY=much "$seedbed" sweep s.yaml
warns 'SEEDBED_SNAPSHOT_MEMORY: found no size'
run 254 --set shared_start.until=soon
warns 'expected ready, connect, faults, or a time'
run 254 --set nodes.log.ready=null
warns 'only with nodes.log.ready'
run 0 --set shared_start.until=9s --set faults.random=null
for until in 4s 9s; do
    expect 2 "$seedbed" sweep run/scenario.yaml --seeds 1..2 --no-out --set shared_start.until=$until
    says 'nothing happened after shared_start.until'
done
