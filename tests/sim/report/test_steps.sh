#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A failed run keeps its steps with the nodes' state, and `replay --until` shows it.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot addr2line
cd "$folder"
. "$srcdir/tests/sim/report/forgetful.sh"
tab=$(printf '\t')

steps() {
    gzip -dc "$1/trace.steps.gz" >stdout
}

for isolation in inline process; do
    expect 1 "$seedbed" run forgetful.yaml --isolation $isolation --out $isolation
    says_not determinism
    steps $isolation
    says "^=1 fcount${tab}6$"
    says "^=1 wcount${tab}16 bytes since step [0-9]+$"
    says "^=2 fticket${tab}19${tab}sent$"
    says "^-2 fticket${tab}19$"
    says_not '^#9$'
    grep -v Assertion stdout >$isolation.txt
done
cmp inline.txt process.txt || fail "the steps depend on the isolation"

# The step with the sixth ticket.
number=$(awk '/^#/ { step = substr($1, 2) } /^=1 fcount\t6$/ { print step; exit }' inline.txt)
expect 0 "$seedbed" replay inline --until "step:$number"
says "after $number events"
says '^    count  +6$'
says '^    ticket 6  +sent$'
says '^the same so far'
expect 0 "$seedbed" replay inline --until "step:$((number - 1))" --json
tr -d ' \n' <stdout >flat
for value in '1,"kind":"field","name":"count","value":"5"' '2,"kind":"timer","name":"timer7","value":"0.700000s"' \
    '1,"kind":"unsynced","name":"count","value":"8bytes'; do
    grep -qF "\"host\":$value" flat || fail "no $value in $(cat flat)"
done
expect 0 "$seedbed" replay inline --until 1s --json
says '"name" : "fault 2"'
expect 0 "$seedbed" replay inline --until 1500ms --json
says_not '"name" : "fault 2"'
expect 254 "$seedbed" replay inline --until step:0

# A kill loses no write, and the start makes them durable.
expect 0 "$seedbed" run forgetful.yaml --set faults.timed.0.kind=kill --out killed
expect 0 "$seedbed" replay killed --until 655ms --json
says '"kind" : "unsynced"'
expect 0 "$seedbed" replay killed --until 690ms --json
says_not '"kind" : "unsynced"'

# A wrong function for the state changes no verdict.
for trap in crash change; do
    expect 1 "$seedbed" run forgetful.yaml --set nodes.config.trap=$trap --out $trap
    says 'crash at 2\.0.*ticket < 20'
    says_not determinism
    steps $trap
    says "^!The nodes' fields are missing"
    says '^#[0-9]+ 1 2\.0'
    says 'Assertion .*ticket < 20'
    expect 1 "$seedbed" replay $trap --until 1900ms
    says '^Perhaps a function that shows'
done

# A stop at the end is no stop.
expect 1 "$seedbed" run forgetful.yaml --set duration=1s --set 'expect.criteria=[messages_sent <= 1]' --out late
for end in step:99999 100s; do
    expect 1 "$seedbed" replay late --until $end
    says_not DIFFERENT
done

# A long run keeps the steps in which its failure began.
expect 1 "$seedbed" run "$scenarios/raft-partition.yaml" --seed 7 --set duration=200s \
    --set 'expect={criteria: [latency.max <= 1 ms]}' --out long
steps long
says '^#1 '
says '^!The last steps of the run are left out'

# A run that passes has steps only on request.
expect 0 "$seedbed" run forgetful.yaml --set duration=1s --out passed
[ ! -e passed/trace.steps.gz ] || fail "a run that passes has paid for its steps"
expect 0 "$seedbed" replay passed --trace steps --until 450ms
steps passed
says "^=1 fcount${tab}4$"
says_not "^=1 fcount${tab}5$"
