#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Verdicts and output when some nodes are spare, removed or witnesses.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot

cd "$folder"

# raft-kv answers no client of the counter. Transfers must not hide that.
cat >mute.yaml <<'EOF'
duration: 5 s
nodes: {count: 3}
clients:
  - {program: counter}
  - {program: members, think: 300 ms, config: {transfer: 1}}
faults: {timed: [{at: 1 s, kind: kill, nodes: n2, for: 500 ms}]}
EOF
expect 2 "$seedbed" run mute.yaml --no-out --set expect.linearizable=true \
    --set 'expect.may_idle=[clients.0, expect.linearizable]'
says 'not judged, no operation succeeded$'
says_not 'operation succeeds'
expect 1 "$seedbed" run mute.yaml --no-out --set 'expect.recovery_within=2 s'
says 'NO progress within'
expect 1 "$seedbed" run mute.yaml --no-out --set 'expect.liveness.within=3 s'
says "no client's operation ended ok"
for criterion in 'operations_ok >= 1' 'availability >= 10%' 'outage <= 2 s' \
    'throughput >= 1/s' 'throughput >= 1/s eventually within 3 s of heal'; do
    expect 1 "$seedbed" run mute.yaml --no-out \
        --set "expect.criteria=[$criterion]"
done
expect 2 "$seedbed" run mute.yaml --no-out --set 'expect.may_idle=[clients.0]' \
    --set 'expect.criteria=[served-latency.p99 <= 5 s]'
says 'served-latency.p99 <= 5 s: not judged'
expect 2 "$seedbed" run mute.yaml --no-out
says '^  clients.0 \(counter\) was never served'
says_not 'clients.1'

# Node 4 replaces node 1, and node 5 is spare.
cat >replace.yaml <<'EOF'
duration: 5 s
nodes: {count: 5, config: {founders: "3"}}
clients:
  - {rate: 20/s}
  - {program: members, start: 1 s, think: 9 s, config: {add: 4, remove: 1}}
expect: {caught_up_within: 1 s, criteria: [consistent, converged], may_idle: [nodes]}
EOF
expect 0 "$seedbed" run replace.yaml --out replace --trace text
says 'ok consistent'
says_not 'never served'
expect 0 cat replace/trace.txt
says 'raft.members: index [0-9]+, voters n2 n3 n4, old_voters n1 n2 n3'
expect 0 cat replace/roles.csv
says '^1,6,'
says '^5,6,'
says_not '^[23],6,'
expect 0 "$seedbed" replay replace --until '3 s'
says 'node 1 .*not a member'
says 'node 5 .*not a member'
says_not 'node [234] .*not a member'
expect 0 "$seedbed" report replace
expect 0 cat replace/report.html
says '</i>not a member</li>'

# The new member has to keep up.
expect 1 "$seedbed" run replace.yaml --no-out \
    --set 'faults.timed=[{at: 2 s, kind: partition, nodes: n4}]'
says 'NO converged'
says 'NO caught_up_within'
# It need not if liveness keeps it cut off.
expect 0 "$seedbed" run replace.yaml --no-out --set nodes.count=3 --set 'clients=[{rate: 20/s}]' \
    --set 'expect={caught_up_within: 1 s, liveness: {within: 1 s}}' \
    --set 'faults.timed=[{at: 2 s, kind: partition, nodes: n1}, {at: 2500 ms, kind: heal-core, nodes: [n2, n3]}]'
says 'ok caught_up_within'

# Members beyond the first 64 nodes.
expect 0 "$seedbed" run replace.yaml --out wide --trace text \
    --set nodes.count=66 --set clients.1.config.add=66
expect 0 cat wide/trace.txt
says 'raft.more_members: first_node 65, voters n66$'
expect 0 "$seedbed" replay wide --until '3 s'
says 'not a member.*: 4\.\.65$'

# A majority of the nodes need not be one of the voters.
kill='faults.timed=[{at: 2 s, kind: kill, nodes: [n2, n3]}]'
expect 2 "$seedbed" run replace.yaml --no-out --set "$kill" \
    --set 'expect={liveness: {within: 2 s, core: [n1, n4, n5]}}'
says 'not judged, the core has no majority of the voters$'
expect 1 "$seedbed" run replace.yaml --no-out --set "$kill" \
    --set 'expect={liveness: {within: 1 ms, core: [n1, n3, n4]}}' \
    --set clients.0.rate=5000/s --set 'clients.0.start=2 s' \
    --set clients.0.count=20
says 'NO liveness'

# A sweep counts the runs whose random core has no majority.
expect 2 "$seedbed" sweep replace.yaml --seeds 1..12 --jobs 1 --out sweep \
    --set "$kill" --set 'expect={liveness: {within: 2 s}}'
says 'liveness within 2 s <- not judged in [1-9] of 12 runs$'

# The cluster begins only when all founders run.
expect 2 "$seedbed" run replace.yaml --no-out \
    --set 'faults.timed=[{at: 1 ms, kind: kill, nodes: n3}]' \
    --set 'expect={liveness: {within: 2 s, core: [n1, n2, n4]}, may_idle: [nodes, clients.0, clients.1]}'
says 'not judged, .*a founder is outside of the core$'

# Only node 1 and the witness have the newest entries.
cat >witness.yaml <<'EOF'
duration: 6 s
nodes: {count: 3, config: {witnesses: "3"}}
clients: [{rate: 20/s}]
faults:
  timed:
    - {at: 500 ms, kind: partition, nodes: n2}
    - {at: 3 s, kind: kill, nodes: n1}
expect: {liveness: {within: 2 s, core: [n2, n3]}}
EOF
expect 2 "$seedbed" run witness.yaml --no-out
says 'not judged, .*only witnesses have the newest entries$'
# A witness excuses no core that has the data, and so none of all nodes.
for core in all '[n1, n3]'; do
    expect 1 "$seedbed" run witness.yaml --no-out --set clients=[] \
        --set "expect.liveness={within: 50 ms, core: $core}"
    says 'NO liveness'
done
