#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The scenarios of the program cluster: their words, and runs that must not pass.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot

# run CODE SCENARIO OPTIONS...
run() {
    code=$1 scenario=$scenarios/members-$2.yaml
    shift 2
    expect "$code" "$seedbed" run "$scenario" --seed 1 --out "$folder/run" "$@"
}

run 0 lifecycle --trace text
says 'node 6 is offline: no heartbeat for 15\.0'
for line in 'agent 5 > join .* as worker, tags \[trusted,gpu\]' \
    'agent . < reply .*not leader, ask n' 'service.command: .* approve #[0-9]* n4' \
    'event.processed: .* node 1 is removed'; do
    grep -q "$line" "$folder/run/trace.txt" || fail "the trace lacks '$line'"
done

# The rejected node 7 never takes part in SWIM, and the removed node 1 leaves it.
! grep -q 'view.start: name 7' "$folder/run/trace.txt" || fail "node 7 is in SWIM"
grep -q 'view.start: name 4' "$folder/run/trace.txt" || fail "node 4 is not in SWIM"
grep -q 'view: member 1,.* left' "$folder/run/trace.txt" || fail "node 1 stays in SWIM"

for state in pending learner voter worker draining offline removed rejected; do
    grep -q ",\"*$state\"*\$" "$folder/run/charts.csv" || fail "the chart lacks $state"
done
expect 0 "$seedbed" replay "$folder/run" --until 28.5s
says 'voter: n2 n3 n4$'
says 'offline: n6$'

# A reload while a heartbeat is under way does not wait for the next one.
run 0 settings --set disk.sync=20ms --set 'expect={safety: true}' \
    --set 'nodes={count: 1, program: cluster, config: {member_heartbeat: 1 min, offline_after: 5 min}}' \
    --set 'clients=[{start: 2 s, script: "for slots = 1, 2 do
        fault{kind = [[config]], nodes = 1, config = {slots = slots}} sleep[[5 ms]] end
        sleep[[1 s]] assert(require[[cluster]].members()[1].offer.slots == 2)"}]'

# A founder never answers the leader. The platform serves with the other two.
run 0 settings --set 'nodes={count: 3, program: platform}' --set 'expect={safety: true}' \
    --set 'faults={timed: [{at: 1 ms, kind: crash, nodes: n3}]}' \
    --set 'clients=[{start: 2 s, script: "require[[services]].events.store{type = [[note]]}"}]'

# A refused command is shown, and does not block those for other nodes.
run 0 lifecycle --set duration=8s --set 'faults={}' \
    --set 'clients=[{program: cluster-operator, start: 4 s, think: 1 s, config: {reject: "5,7", drain: "6"}}]' \
    --set 'expect={criteria: [members-drained >= 1, approvals-rejected >= 1, member-commands-refused >= 2]}'
says '"reject 5" is refused: the node is active'

# A removal just after a failure waits until the failed voter is back.
run 0 offline --set duration=12s \
    --set 'faults.timed=[{at: 3 s, kind: crash, nodes: n3, for: 5 s}]' \
    --set 'clients=[{program: cluster-operator, start: 3 s, think: 10 ms, config: {remove: "2"}}]' \
    --set 'expect={criteria: [members-departed >= 1]}'

# It also waits for a voter whose disk stalls, whether that one leads or not.
for pair in 1:2 2:3 3:1; do
    run 0 quorum --set nodes.config.member_heartbeat=200ms \
        --set "faults.timed=[{at: 2900 ms, kind: disk-slow, nodes: n${pair%:*}, amount: 4 s, for: 1 s}]" \
        --set "clients.0.config.remove=${pair#*:}"
done

# While the disk stalls, a subscription begins, gets an event, expires and begins again.
# The subscriber gets all answers at once, and must still get the last event.
# The first operator times out during the stall, but its order is carried out.
run 0 outage --set nodes.config.pending_max_wait=1h \
    --set duration=15s --set nodes.config.subscriber_timeout=1s \
    --set 'faults.timed=[{at: 2900 ms, kind: disk-slow, nodes: n1, amount: 6 s, for: 1 s},
                         {at: 5 s, kind: pause, nodes: c4, for: 3 s}]' \
    --set 'clients=[{program: cluster-events, start: 3 s, rate: 10/s, timeout: 1 min, config: {retry: 1 min}},
                    {program: cluster-operator, start: 3500 ms, think: 1 min, config: {drain: "2"}},
                    {program: cluster-operator, start: 13 s, think: 1 min, config: {resume: "2"}}]' \
    --set 'expect={criteria: [member-events-processed >= 2], may_idle: [clients.1]}'

# stall TIME CRITERION: the leader commits nothing for a while.
stall() {
    run 0 outage --set duration=130s --set 'clients=[]' \
        --set nodes.config.member_heartbeat=40ms --set nodes.config.offline_after=1s \
        --set "faults.timed=[{at: 5 s, kind: disk-slow, nodes: n1, amount: $1, for: 1 s}]" \
        --set "expect={criteria: [$2]}"
}
stall 25s 'members-offline <= 0'
stall 120s 'member-heartbeats >= 2500'

# A metric that nothing measured is unknown.
for metric in members-promoted members-departed members-offline member-heartbeats \
    approvals-pending approvals-expired; do
    run 2 quorum --set 'network.links=loss 100%' --set 'clients=[]' \
        --set "expect={criteria: [$metric <= 0]}"
done
for criterion in 'approvals-rejected <= 0' 'members-drained <= 0' \
    'member-commands-refused <= 0' 'member-events-processed <= 0' \
    'member-events-waiting <= 0' 'member-silence.max <= 1 s'; do
    run 2 quorum --set 'clients=[]' --set "expect={criteria: [$criterion]}"
done

run 2 outage --set nodes.config.role-n9=worker
says 'role-n9 has no effect'
run 1 lifecycle --set nodes.config.approve_tags=null
says 'approve_tags has no effect'

for each in approval lifecycle offline outage quorum swarm; do
    run 0 $each
    run 1 $each --set 'network.links=loss 100%'
done

# Many new nodes soon find the only founder, and 100 of them may wait.
# The subscriber does not find the leader in that time.
run 0 outage --set nodes.count=120 --set duration=2s --set 'faults={}' \
    --set nodes.config.approval=manual \
    --set 'expect={criteria: [approvals-pending >= 100, approvals-pending <= 100], may_idle: [clients.0]}'

# The clocks of this scenario are faster than this margin allows.
run 1 offline --set nodes.config.drift_margin=0.05%
says 'offline-early'

for setting in role-n2=worker role-n9-n8=worker role-n6=voter cpus-n9=x \
    heartbeat-n1=1s 'tags=a b' offline_after=6s witnesses=3 names=2 acquainted=4 \
    tags=ssd,n3 exchange_interval=1ns reconnect_interval=1ns; do
    run 254 lifecycle --set "nodes.config.$setting"
    [ "$(wc -l <"$folder/stderr")" = 1 ] || fail "$(cat "$folder/stderr")"
done
run 254 lifecycle --set nodes.config.role-n6=voter
grep -q 'role-n6: node 6 .* from role-n5-n7' "$folder/stderr" || fail "$(cat "$folder/stderr")"
run 254 lifecycle --set nodes.config.metadata-n2=3
grep -q 'metadata-n2: .* single nodes' "$folder/stderr" || fail "$(cat "$folder/stderr")"
