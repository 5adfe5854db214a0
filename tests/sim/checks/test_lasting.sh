#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# expect.liveness.lasting fails where one success hides that the work has stopped.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"

# Without check_quorum, a leader never gives way.
cat >stays.yaml <<'EOF'
duration: 30 s
nodes: {count: 3, config: {check_quorum: off, reads: index, snapshot_threshold: 20, snapshot_trailing: 0}}
clients:
  - {think: 100 ms, keys: 500, mix: {write: 1}}
  - {program: members, stop: 1 s, think: 100 ms, config: {transfer: 1}}
  - {start: 10 s, think: 1 h, mix: {write: 1}, value_size: 70 KiB}
faults: {timed: [{at: 2 s, kind: link, nodes: n1, netem: mtu 1400 drop}]}
expect: {liveness: {within: 6 s, lasting: true}}
EOF
run() {
    code=$1
    shift
    expect "$code" "$seedbed" run stays.yaml --no-out "$@"
}
# The large write of clients.2 hangs, or comes after the end of a short run.
large='expect.may_idle=[clients.2]'
# Only the lasting check sees $1 in the core $2, and a leader that gives way ends it.
stuck() {
    text=$1 core=$2
    shift 2
    run 1 "$@"
    says "$text"
    run 0 "$@" --set "$large" --set expect.liveness.lasting=false --set "expect.liveness.core=$core"
    run 0 "$@" --set "$large" --set nodes.config.check_quorum=on
}
stuck 'waited for its commit since 10' '[n2, n3]' --set 'clients.0.mix={read: 1}'
stuck 'n2 had applied only' '[n2, n3, n4]' --set nodes.count=5 --set 'faults.timed=[
    {at: 1 s, kind: kill, nodes: n2, for: 9 s}, {at: 8 s, kind: disk-slow, nodes: n1, amount: 1 h}]'
slow='{at: 2 s, kind: disk-slow, nodes: n1, amount: 2 s}'
run 0 --set nodes.config.check_quorum=on \
    --set "faults.timed=[$slow, {at: 2 s, kind: partition, nodes: n1, to: n2}]"
# It also gives way if writes are rare.
run 0 --set nodes.config.check_quorum=on --set 'clients.0.think=6 s' \
    --set "faults.timed=[$slow, {at: 2 s, kind: partition, nodes: n1, to: n2}]" \
    --set 'expect={criteria: [operations_ok >= 3]}' --set "$large"
# The core sends its clients to a slow leader that stays. Commits do not hide that.
run 1 --set "faults.timed=[$slow, {at: 2 s, kind: partition, nodes: n1, to: n2}]" --set clients.0.timeout=500ms
says "no client's operation ended ok|had succeeded since"
# If the others need the slow node, it leads again, and ever longer.
run 0 --set nodes.config.check_quorum=on --set 'duration=2 min' --set 'clients.0.timeout=10 s' \
    --set "faults.timed=[$slow, {at: 2 s, kind: kill, nodes: n2}]" \
    --set 'expect={duties: true, elections: 1..8, criteria: [operations_ok >= 30]}' --set "$large"

# raft-kv answers no client of the counter.
run 1 --set 'clients=[{rate: 9/s, stop: 5 s}, {program: counter, rate: 9/s}]' --set expect.linearizable=false
says 'had succeeded since'
# Reads hide no write that hangs, even if it began before the healing.
cat >hang.lua <<'EOF'
local history = require "history"
history.model("none")
spawn(function() history.invoke("write", "k", 1) sleep("1 h") end)
while true do history.invoke("read", "k"):ok() sleep("1 s") end
EOF
run 1 --set 'clients=[{script_file: hang.lua, background: true}]'
says 'no operation that is not a read had succeeded since 2'
run 2 --set 'clients=[{rate: 9/s, stop: 5 s}]' --set 'expect.may_idle=[faults.timed.0]'
says 'no work towards the end'
run 254 --set 'expect.liveness={lasting: true}'

# Each argument is a pause, after which a write fails in a second. Reads succeed.
fails() {
    code=$1
    shift
    cat >fails.lua <<EOF
local history = require "history"
history.model("none")
background(function() while true do history.invoke("read", "k"):ok() sleep("1 s") end end)
for _, pause in ipairs{$*} do
  sleep(pause * 1000000)
  local call = history.invoke("write", "k", 1)
  sleep("1 s")
  call:fail()
end
EOF
    run "$code" --set 'clients=[{script_file: fails.lua, start: 3 s}]' --set 'expect.may_idle=[faults.timed.0]'
}
fails 1 0, 500, 500, 500, 500, 500
fails 2 0, 2000, 2000
says 'too few to blame the core'
fails 0 0, 0, 0, 3500, 0, 0
# A quiet client gives enough evidence if it insists.
for insists in 2:off 1:on; do
    run "${insists%:*}" --set expect.linearizable=false --set 'expect.may_idle=[clients.0, faults.timed.0]' \
        --set "clients=[{program: counter, think: 4 s, config: {insists: ${insists#*:}}}]"
done
# Evidence that comes late gives the same text as at the deadline, for accepted failures.
run 1 --set 'clients=[{program: counter, think: 500 ms}]' --set expect.linearizable=false
says "no client's operation ended ok"
# The only write in time goes to the dead leader, over an old connection.
for lasting in 0:true 2:false; do
    run "${lasting%:*}" --set "expect.liveness.lasting=${lasting#*:}" --set duration=16s --set "$large" \
        --set 'clients.0={start: 1 s, think: 3 s, timeout: 7 s, mix: {write: 1}}' \
        --set clients.2.start=1h --set 'faults.timed=[{at: 3 s, kind: crash, nodes: n1}, {at: 3500 ms, kind: heal-core, nodes: [n2, n3]}]'
done
# The operator removes a healed voter. That is an excuse only if seeds differ.
removes() {
    code=$1 operator="{program: members, start: 1500 ms, think: $2, config: {$3}}" random=$4
    shift 4
    run "$code" --set "clients.2=$operator" --set "faults.random=[$random]" --set faults.stop=2s \
        --set 'faults.timed=[{at: 2 s, kind: kill, nodes: n1}]' --set 'expect.may_idle=[faults.random]' "$@"
}
excused='expect.may_idle=[faults.random, expect.criteria]'
removes 2 1h 'remove: 2' '' --set "$excused"
removes 0 1h 'remove: 2' '{kind: reset, every: 1 h}' --set "$excused"
says 'not judged, the core has no majority'
removes 0 100ms 'protect: 2 3' ''
removes 254 1h 'protect: 1 2 3' ''
# Such brokers confirm nothing, so the excuse also covers safety.
removes 0 1h 'remove: 2' '{kind: reset, every: 1 h}' --set 'nodes={count: 3, program: broker}' \
    --set 'clients.0={program: producer, start: 3 s, config: {topics: jobs}}' --set expect.safety=true --set "$excused"
says 'safety: not judged, no message was confirmed'
# All nodes are founders, and one never starts.
run 2 --set nodes.config.founders=3 --set 'faults.timed=[{at: 0 s, kind: kill, nodes: n1}]' --set 'expect.liveness.core=[n2, n3]' \
    --set 'expect.may_idle=[nodes, clients.0, clients.1, clients.2]'
says 'a founder is outside of the core'
# If the core becomes a quorum again, its messages get their time from then on.
removes 0 1h 'remove: 2' '{kind: reset, every: 1 h}' --set 'nodes={count: 3, program: broker, config: {durable: yes, check_quorum: off}}' \
    --set 'clients.0={program: producer, rate: 2/s, config: {topics: jobs}}' --set 'clients.3={program: consumer, config: {topics: jobs}}' \
    --set 'clients.4={program: members, start: 12 s, think: 1 h, timeout: 9 s, config: {add: 2}}' --set expect.drained_within=3s \
    --set "faults.timed=[$slow]" --set 'expect.liveness.core=[n2, n3]'
says 'ok drained_within'
# An observer excuses a lost quorum only if a damaged disk has caused it.
for fault in 0:disk-wipe 1:reset; do
    run "${fault%:*}" --set duration=4s --set nodes.config.founders=1 \
        --set "faults.timed=[{at: 2 s, kind: ${fault#*:}, nodes: n1}, {at: 3 s, kind: crash, nodes: n1}]" \
        --set 'expect={script: "latest(\"node.start\") at_end(\"excused\", excused)"}' --set "$large"
done
for node in 0:n1 1:n2; do
    run "${node%:*}" --set duration=4s --set nodes.config.founders=1 \
        --set "faults.timed=[{at: 3 s, kind: crash, nodes: ${node#*:}}]" \
        --set 'expect={script: "latest(\"node.start\") at_end(\"no quorum\", lacks_quorum)"}' --set "$large"
done
# A node may lag if it is cut off from a working leader.
run 0 --set 'faults.timed=[{at: 2 s, kind: partition, nodes: n1, to: n2}]'
# The healing ends a sync that hangs, also that of a process that was killed.
hang='{at: 2 s, kind: disk-slow, nodes: all, amount: 1 h}'
run 0 --set "faults.timed=[$hang, {at: 4 s, kind: heal-core, nodes: all}]"
run 0 --set "faults.timed=[$hang, {at: 3 s, kind: kill, nodes: all, for: 1 ms}, {at: 4 s, kind: heal-core}]"

# The heartbeats of members keep no client out of a slow cluster.
run 0 --set 'nodes={count: 3, program: cluster, config: {member_heartbeat: 200 ms}}' \
    --set 'clients=[{program: kv, start: 4 s, think: 1 ms, timeout: 3 s}]' \
    --set 'faults.timed=[{at: 2 s, kind: disk-slow, nodes: all, amount: 500 ms}]' \
    --set 'expect={criteria: [operations_ok >= 20]}'

# If all disks are slow, no other leader could be elected. If all links are, a leader
# becomes patient enough for the large entry.
all_slow() {
    run 0 --set nodes.config.check_quorum=on --set 'duration=5 min' \
        --set "clients=[{start: 3 s, think: 1 s, timeout: 1 min, mix: {write: 1}, value_size: $2}]" \
        --set "faults.timed=[{at: 2 s, nodes: all, $1}]" \
        --set "expect={elections: 1..$3, criteria: [operations_ok >= 20]}"
}
all_slow 'kind: disk-slow, amount: 5 s' '16 B' 1
all_slow 'kind: link, to: all, netem: rate 1mbit limit 10' '600 KiB' 7

# A candidate whose disk hangs begins no further terms.
run 0 --set 'nodes={count: 3, program: raft-kv, config: {pre_vote: off}}' --set 'clients=[]' \
    --set "faults.timed=[$hang, {at: 2 s, kind: partition, groups: [[n1], [n2], [n3]]}]" \
    --set 'expect={criteria: [highest_term <= 3]}'
