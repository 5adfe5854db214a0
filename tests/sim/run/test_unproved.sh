#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What was not checked does not pass: criteria without data, an empty history.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"

# The program echo says nothing about roles and logs, and has no clients.
while IFS='|' read -r expectation reason; do
    cat >silent.yaml <<EOF
name: silent
duration: 3 s
nodes: {program: echo}
expect: {$expectation}
EOF
    expect 2 "$seedbed" run silent.yaml --no-out
    says '^UNKNOWN  silent'
    says "^  .*not judged, $reason\$"
done <<'EOF'
criteria: [converged]|no node stated what it applied
criteria: [leader within 1 s of start]|no node stated its role
criteria: [log-size <= 1 MiB]|no node stated anything about it
caught_up_within: 1 s|no node stated what it applied
elections: 0..5|no node stated its role
availability: 90%|no client began an operation
answer_within: 1 s|no request reached a node on a stream
liveness: {within: 1 s}|no node stated its role, and no client asked
linearizable: true|no client began an operation
safety: true|no check got a fact \(remove expect.safety if that is intended\)
criteria: [commits <= 5]|no node stated what is committed
criteria: [commits >= 5]|no node stated what is committed
criteria: [open_max_ns <= 1 s]|no client began an operation
criteria: [operations_fail <= 5]|no client began an operation
EOF

# A companion without checks has no invariants either.
expect 2 "$seedbed" run silent.yaml --no-out --set 'expect={safety: true}' \
    --set "nodes.companion=$build/tests/nodes/stating.so"
says '^  safety: not judged, no check got a fact \(remove expect.safety if that is intended\)$'

# Criteria that nobody asked for don't count.
printf 'duration: 3 s\nnodes: {program: echo}\n' >silent.yaml
expect 0 "$seedbed" run silent.yaml --no-out

# An event that comes too late or never, whatever the seed is. If the seed draws
# the faults, another one may have the event.
while IFS='|' read -r expectation reason more; do
    printf 'duration: 3 s\nexpect: {%s}\n%s\n' "$expectation" "$more" >calm.yaml
    expect 2 "$seedbed" run calm.yaml --no-out
    says "^  .*not judged, $reason\$"
done <<'EOF'
criteria: [leader within 1 s of crash]|it did not happen|
leader_within: 4 s, may_idle: [nodes]|the run ended before the time was up|network: {links: loss 100%}
recovery_within: 1 s|it did not happen|clients: [{count: 1}]
caught_up_within: 4 s|the run was too short|
caught_up_within: 1 s|the last fault was too late|faults: {timed: [{at: 2500 ms, kind: crash, nodes: n1, for: 10 ms}]}
liveness: {within: 2 s}|the run ended before the time was up|faults: {stop: 2 s, random: [{kind: crash, every: 5 s, for: 1 s, nodes: one}]}
EOF
printf 'duration: 3 s\nexpect: {criteria: [leader within 1 s of pause]}\n' >calm.yaml
expect 0 "$seedbed" run calm.yaml --no-out --set 'expect.may_idle=[faults.random, expect.criteria]' \
    --set 'faults.random=[{kind: pause, every: 1000 s, for: 1 s, nodes: one}]'
says '-- leader within 1 s of pause: not judged, it did not happen$'
# At 0 s there is no leader to cut off.
expect 2 "$seedbed" run "$scenarios/raft-rival.yaml" --no-out --set faults.timed.0.at=0s \
    --set 'expect.may_idle=[faults.timed.0]'
says '^ +1 hit no node$'
says '-- progress within 1 s of last-change: not judged, it did not happen$'

# A fault that harms nobody may hide that a node answers nobody.
cat >slow.yaml <<EOF
duration: 5 s
nodes: {count: 3}
clients: [{count: 3, rate: 20/s, timeout: 3 s}]
expect: {answer_within: 1 s}
EOF
expect 0 "$seedbed" run slow.yaml --no-out
says 'ok answer_within 1 s: '
expect 2 "$seedbed" run slow.yaml --no-out \
    --set 'faults.timed=[{at: 0 s, kind: slow, nodes: all, amount: 1 us}]'
says '^  answer_within 1 s: not judged, faults were in force all the time$'
# Clients leave a leader that is cut off before its time is up.
cut='faults.timed=[{at: 2 s, kind: partition, nodes: leader, for: 2 s}]'
expect 2 "$seedbed" run slow.yaml --no-out --set "$cut" \
    --set clients.0.timeout='200 ms'
says '^  answer_within 1 s: not judged, requests whose stream was closed before: '

# A replay asks for the same, and not for more.
expect 0 "$seedbed" run slow.yaml --out slow --set clients=[] --set expect={}
expect 0 "$seedbed" replay slow

# A sweep says it, too.
printf 'duration: 3 s\nnodes: {program: echo}\n' >silent.yaml
expect 0 "$seedbed" sweep silent.yaml --repeat 2 --out sweep
says '^  not judged  no invariant was judged: no check got a fact'
says '^ +<- in 2 of 2 runs$'
grep -q '"no invariant was judged: ' sweep/summary.json ||
    fail "summary.json does not say what was not judged"
expect 2 "$seedbed" sweep silent.yaml --repeat 2 --out sweep --restart \
    --set expect.answer_within='1 s'
says 'answer_within 1 s <- never judged: no request reached a node on a stream$'

# Operations that are open at the end count.
expect 1 "$seedbed" run slow.yaml --no-out --set expect.availability=99% \
    --set 'faults.timed=[{at: 3 s, kind: kill, nodes: all}]' \
    --set 'expect.criteria=[latency.max <= 1 s]'
says '^  clients .*; [0-9]+ open at the end$'
says 'NO latency.max <= 1 s: 1\.'
says 'NO availability >= 99%: 58'

: >empty.jsonl
expect 2 "$seedbed" check empty.jsonl
says '^the history has no operations$'

# Nor does one of operations that all failed, or never ended.
printf '{"process":%s,"type":"%s","f":"write","key":"x","value":1}\n' \
    0 invoke 0 fail 1 invoke >failed.jsonl
expect 2 "$seedbed" check failed.jsonl
says '2 operations on 1 key, 1 without an answer'
says '^no operation succeeded$'

# What nobody could judge by default is named, but the run passes.
cat >dead.yaml <<'EOF'
duration: 5 s
nodes: {count: 3}
clients: [{count: 3}]
faults: {timed: [{at: 1 ms, kind: kill, nodes: [n1, n2]}]}
expect: {may_idle: [nodes, clients.0]}
EOF
expect 0 "$seedbed" run dead.yaml --no-out
says '^  criteria +-- linearizable: not judged, no operation succeeded$'

# Faults that changed nothing: a file that no node has, and a step of 0 ms.
cat >idle.yaml <<EOF
duration: 3 s
nodes: {count: 3}
clients: [{count: 1, rate: 20/s}]
faults:
  timed:
    - {at: 1 s, kind: disk-eio, nodes: n1, file: raft_log, for: 1 s}
    - {at: 1 s, kind: clock-step, nodes: n2, amount: 0 ms}
    - {at: 2 s, kind: pause, nodes: n2, for: 100 ms}
EOF
expect 0 "$seedbed" run idle.yaml --no-out --set 'expect.may_idle=[faults.timed.0]'
says '^ +2 made no difference: clock-step, disk-eio$'

# The summary says how far states were compared.
expect 0 "$seedbed" run slow.yaml --no-out --set duration='1 s'
says '^  states +compared up to index (32|48|64)$'
expect 0 "$seedbed" run slow.yaml --no-out --set clients=[] --set expect={}
says '^  states +no two digests of the same index were compared$'

# Requests count on the channel of any service.
expect 0 "$seedbed" run slow.yaml --no-out --set nodes.program=raft-counter \
    --set 'clients=[{program: counter, think: 50 ms, timeout: 3 s}]'
says 'ok answer_within 1 s: '

# A sweep counts halts, which violate nothing.
expect 0 "$seedbed" sweep idle.yaml --repeat 2 --jobs 1 --out halts \
    --set 'faults.timed=[{at: 1 s, kind: disk-eio, nodes: n1}]'
says '^  halts +[0-9]+ in 2 of 2 runs'
grep -q '"runs_with_halts" *: 2' halts/summary.json || fail "JSON has no halts"
