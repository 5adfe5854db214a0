#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Snapshots change no result of a verb, and leave nothing behind.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# A power loss in the second after a write loses it.
cat >s.yaml <<'YAML'
duration: 4 s
shared_start: {until: ready, seeds: 8}
nodes:
  count: 1
  log: {ready: listening, violation: lost}
  command: |
    [ ! -e promised ] || [ -s data ] || echo lost
    od -An -N4 /dev/urandom; sleep 0.5; echo listening; sleep 1
    od -An -N4 /dev/urandom; touch promised; sync; echo x >>data; sleep 1; sync; sleep 99
faults:
  start: 1 s
  random:
    - {kind: crash, every: 3 s, nodes: one, for: 100 ms}
    - {kind: pause, every: 1 s, nodes: one, for: 10 ms}
expect: {safety: true}
YAML
warns() { grep -qE "$1" "$folder/stderr" || fail "stderr does not say '$1'"; }
rows() { sqlite3 "$1/results.sqlite" 'select seed, verdict, digest from runs order by seed'; }

expect 1 env SEEDBED_SNAPSHOT_MEMORY=0 "$seedbed" sweep s.yaml --seeds 1..18 --out plain
rows plain >rows
[ "$(cut -d '|' -f 3 rows | sort -u | wc -l)" -eq 18 ] || fail "seeds do not differ"
expect 1 "$seedbed" sweep s.yaml --seeds 1..18 --jobs 1 --out one
says 'saved the start of 14 of 18 runs' # not 1, 9, 17 and 18
rows one | cmp - rows || fail "snapshots change runs"
sqlite3 one/results.sqlite 'select recheck from runs where seed not in (1, 9, 17, 18)' | grep -q same ||
    fail "no run from a snapshot was checked"
for shard in 1 2; do
    "$seedbed" sweep s.yaml --seeds 1..18 --jobs 3 --shard $shard/2 --out part$shard >/dev/null || :
done
expect 1 "$seedbed" merge merged part1 part2
rows merged | cmp - rows || fail "jobs or shards change runs"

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

failure=$(echo one/failures/*)
expect 1 "$seedbed" replay "$failure"
says '^the same: VIOLATED'
# Without memory, a verb says that it has tried to take a snapshot.
search() {
    expect 0 env SEEDBED_SNAPSHOT_MEMORY="$memory" "$seedbed" "$@"
    [ "$memory" = 1GiB ] || warns 'snapshots need'
}
for memory in 1GiB 1KiB; do
    search shrink "$failure" --out $memory/shrunk
    search why "$failure" -n 4 -k 3 --no-pictures --out $memory/why
    search mutate s.yaml --repeat 1 --only 'no-sync*' --set faults.random=null \
        --set 'faults.timed=[{at: 3 s, kind: crash, nodes: n1, for: 0.1 s}]'
    grep ' by log' "$folder/stdout" >$memory/mutations
done
for file in shrunk/plan.yaml shrunk/digest.ckpt shrunk/ties.json why/why.csv why/faults.csv mutations; do
    cmp 1GiB/$file 1KiB/$file || fail "snapshots change $file"
done

expect 1 env SEEDBED_SNAPSHOT_MEMORY='1 KiB' "$seedbed" sweep s.yaml --seeds 1..18 --out small
warns 'snapshots need [0-9]+ MiB'
rows small | cmp - rows || fail "a lack of memory changes runs"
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

# A build may replace the kernel during a sweep.
mkdir own
cp "$seedbed" "$build/seedbed-linux" own
echo '{duration: 1 s, nodes: {count: 1, command: "sleep 9"}}' >short.yaml
own/seedbed sweep short.yaml --seeds 1..1000000 --jobs 1 --out rebuilt >rebuilt.txt 2>&1 &
sweep=$!
runs() { "$build/tests/sim/sweep/ask_sqlite" rebuilt/results.sqlite 'SELECT count(*) FROM runs'; }
wait_for_runs rebuilt
rm own/seedbed-linux
before=$(runs)
while kill -0 $sweep 2>/dev/null && [ "$(runs)" -lt $((before + 20)) ]; do sleep 0.05; done
kill -INT $sweep || true
wait $sweep || true
grep -q ' 0 violated, 0 unknown, 0 errors' rebuilt.txt && grep -q interrupted rebuilt.txt || fail "$(cat rebuilt.txt)"

# All processes of the sweep have this folder as theirs, or one below it.
mkdir killed
(cd killed && exec "$seedbed" sweep ../s.yaml --for 10min --jobs 2 --out out >/dev/null) &
sweep=$!
processes() { find /proc/[0-9]*/cwd -maxdepth 0 -lname "$PWD/killed*" 2>/dev/null | wc -l; }
wait_for_runs killed/out
has_snapshots() { [ "$(processes)" -gt 6 ]; }
wait_until has_snapshots
kill -9 $sweep
for _ in $(seq 100); do
    [ "$(processes)" -gt 0 ] || exit 0
    sleep 0.2
done
fail "processes are left"
