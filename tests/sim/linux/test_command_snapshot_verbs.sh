#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Snapshots change no result of a verb, and leave nothing behind.
set -eu
. "${srcdir:-.}/tests/sim/linux/snapshots.sh"

expect 1 "$seedbed" sweep s.yaml --seeds 1..18 --jobs 1 --out one
rows one >rows
for shard in 1 2; do
    "$seedbed" sweep s.yaml --seeds 1..18 --jobs 3 --shard $shard/2 --out part$shard >/dev/null || :
done
expect 1 "$seedbed" merge merged part1 part2
rows merged | cmp - rows || fail "jobs or shards change runs"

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
    search mutate s.yaml --repeat 1 --for 1h --only 'no-sync*' --set faults.random=null \
        --set 'faults.timed=[{at: 3 s, kind: crash, nodes: n1, for: 0.1 s}]'
    grep ' by log' "$folder/stdout" >$memory/mutations
done
for file in shrunk/plan.yaml shrunk/digest.ckpt shrunk/ties.json why/why.csv why/faults.csv mutations; do
    cmp 1GiB/$file 1KiB/$file || fail "snapshots change $file"
done

expect 1 env SEEDBED_SNAPSHOT_MEMORY='1 KiB' "$seedbed" sweep s.yaml --seeds 1..18 --out small
warns 'snapshots need [0-9]+ MiB'
rows small | cmp - rows || fail "a lack of memory changes runs"

# The start takes 3 s. A kill shows only in the second after it.
cat >ready.yaml <<'END'
duration: 6 s
nodes:
  count: 1
  command: test ! -e busy || exit 1; sleep 2.5; touch up; sleep 1; touch busy; sleep 1; rm busy; sleep 99
  health: {command: test -e up, interval: 1 s}
shared_start: {until: faults}
faults:
  start: ready
  stop: 2 s
  random: [{kind: kill, every: 1 s, for: 100 ms}]
END
expect 1 "$seedbed" sweep ready.yaml --seeds 1..6 --jobs 1 --guided --out found
for failure in found/failures/*; do
    expect 1 "$seedbed" replay "$failure"
done
expect 0 "$seedbed" shrink "$failure" --jobs 1
says 'at [34][.0-9]* s .*kill'
expect 0 "$seedbed" why "$failure/shrunk" --jobs 1 --futures 8 --points 2
says 'at [34][.0-9]* s .*kill'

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
(cd killed && exec "$seedbed" sweep ../s.yaml --seeds 1..1000000 --jobs 2 --out out >/dev/null) &
sweep=$!
processes() { find /proc/[0-9]*/cwd -maxdepth 0 -lname "$PWD/killed*" 2>/dev/null | wc -l; }
wait_for_runs killed/out
has_snapshots() { [ "$(processes)" -gt 6 ]; }
wait_until has_snapshots
kill -9 $sweep
no_processes() { [ "$(processes)" = 0 ]; }
wait_until no_processes
