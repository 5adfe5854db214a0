#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Programs name their rare events, and a sweep lists those that never happened.
set -eu
object=$PWD/tests/nodes/learner.so
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

cat >events.yaml <<'END'
duration: 1 s
nodes:
  count: 2
  script: |
    sometimes("never\nseen", false)
    sometimes("a coin shows heads", chance(0.5))
    sometimes("always")
    sometimes(("é"):rep(40), true)
    sometimes(("é"):rep(41), false)
END
expect 0 "$seedbed" run events.yaml --out run --trace text
grep -q '"always" : 2' run/run.json || fail "run.json does not count the event"
[ "$(grep -c 'sometimes: always$' run/trace.txt)" = 2 ] || fail "the trace lacks the event"
! grep -q never run/trace.txt || fail "the trace has an event that did not happen"

for part in 1..20 21..40; do
    expect 0 "$seedbed" sweep events.yaml --seeds $part --out part$part
done
says '^  own events  3 of 5 happened; never:$'
says '^ +never seen$'
says_not 'sometimes .*raft'
expect 0 "$seedbed" merge whole part1..20 part21..40 --json
json own_events
tr -d ' \n' <stdout | grep -q '"neverseen":{"runs":0,"times":0}.*"always":{"runs":40,"times":80}' ||
    fail "the merged sweep: $(grep -A 18 own_events stdout)"

expect 0 "$seedbed" sweep events.yaml --seeds 1..2 --no-out --set 'nodes.script=for i = 1, 200 do sometimes("e" .. i) end'
says '^ +\(further names are not counted\)$'

echo "{duration: 1 s, nodes: {count: 2, program: $object}}" >learner.yaml
expect 0 "$seedbed" sweep learner.yaml --seeds 1..3 --no-out
says '^  own events  0 of 1 happened; never:$'
expect 0 "$seedbed" sweep learner.yaml --seeds 1..3 --no-out --set 'faults.timed=[{at: 0.5 s, kind: stop, nodes: n1}]'
says '^ +is told to stop, in 3 runs$'
