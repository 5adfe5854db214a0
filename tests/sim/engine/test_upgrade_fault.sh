#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The fault upgrade, with the two builds of versions.c.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot addr2line
cd "$folder"
cp "$build/tests/sim/engine/version1.so" old.so
cp "$build/tests/sim/engine/version2.so" new.so

cat >s.yaml <<END
duration: 8 s
nodes: {count: 3, program: ./old.so}
faults:
  timed:
    - {at: 1 s, kind: upgrade, nodes: n1, program: ./new.so, for: 1 s}
    - {at: 3 s, kind: crash, nodes: n2, for: 1 s}
    - {at: 3500 ms, kind: upgrade, nodes: n2, program: ./new.so}
END

# Prints the lines of a node in a run folder.
starts() {
    sed -n "s/.*node $2.*version \(.\) finds \(.\).*/\1:\2/p" "$1/output.txt" | xargs
}

expect 0 "$seedbed" run s.yaml --out run
says 'fault 1: upgrade n1 to new.so is undone'
[ "$(starts run 1)" = '1:0 2:1 1:2' ] || fail "n1: $(cat run/output.txt)"
[ "$(starts run 2)" = '1:0 2:1' ] || fail "n2: $(cat run/output.txt)"
expect 0 "$seedbed" verify s.yaml

# The selector `one` leaves out nodes that have the program already.
expect 0 "$seedbed" run s.yaml --out each --set nodes.count=9 --set "faults.timed=[
    $(seq -s, -f '{at: %g00 ms, kind: upgrade, nodes: one, program: ./new.so}' 9)]"
[ "$(grep -c 'version 2 finds 1' each/output.txt)" = 9 ] || fail "$(cat each/output.txt)"

# The package reaches every node.
expect 0 "$seedbed" run s.yaml --out rolling --set duration=30s \
    --set 'faults={nemesis: [upgrade], programs: [./new.so], stop: 25 s}'
for node in 1 2 3; do
    starts rolling $node | grep -q '2:.$' || fail "n$node: $(cat rolling/output.txt)"
done

refused() {
    expect 254 "$seedbed" run s.yaml --no-out "$1" "$2"
    grep -q -- "$3" stderr || fail "$(cat stderr)"
}
refused --set 'faults={nemesis: [upgrade]}' 'found an upgrade without a program'
refused --set faults.timed.0.program=./no.so 'line 1 of the plan: program: cannot load'
refused --set faults.timed.0.program=other/new.so 'with one file name'
echo '- {at: 1 s, kind: upgrade, nodes: n1, program: ./old.so}' >plan.yaml
refused --plan plan.yaml 'found none of faults.programs'
cat >outside.yaml <<END
nodes: {program: echo, groups: [{name: a, count: 1}, {name: b, count: 1, outside: true}]}
faults: {timed: [{at: 1 s, kind: upgrade, nodes: all, program: raft-kv}]}
END
expect 254 "$seedbed" run outside.yaml --no-out
grep -q 'found raft-kv for the group b outside' stderr || fail "$(cat stderr)"

# A sweep is not continued with another build.
expect 0 "$seedbed" sweep s.yaml --seeds 1..2 --jobs 1 --out sweep
expect 1 "$seedbed" run s.yaml --out failed --set 'expect.criteria=[restarts <= 2]'
cp old.so new.so
expect 254 "$seedbed" sweep s.yaml --seeds 1..3 --jobs 1 --out sweep --resume

# Run folders have the program.
expect 0 "$seedbed" replay run --program run/upgrade-1/new.so
rm new.so
expect 0 "$seedbed" replay run
grep -q 'running the stored program run/upgrade-1/new.so' stderr || fail "$(cat stderr)"
expect 0 "$seedbed" shrink failed --jobs 1
says 'upgrade of n. to new.so'
expect 1 "$seedbed" replay failed/shrunk
says 'the same: VIOLATED'
