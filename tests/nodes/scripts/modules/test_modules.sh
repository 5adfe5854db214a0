#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The modules kv, cluster, broker and history, and load{}. The run judges what
# scripts do with them.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
here=$srcdir/tests/nodes/scripts/modules
cd "$folder"

for scenario in kv once cluster load broker-tour; do
    expect 0 "$seedbed" run "$here/$scenario.yaml" --no-out
done
for scenario in kv-chaos broker; do
    for seed in $(seq "$(sample_or_all 2 50)"); do
        expect 0 "$seedbed" run "$here/$scenario.yaml" --seed "$seed" --no-out
    done
    expect 0 "$seedbed" run "$here/$scenario.yaml" --out "$scenario"
    expect 0 "$seedbed" run "$here/$scenario.yaml" --out "$scenario-2" --workers 2
    grep -qF "$(grep '"digest"' "$scenario/run.json")" "$scenario-2/run.json" ||
        fail "$scenario has another digest with two workers"
done
expect 0 "$seedbed" check kv-chaos/history.jsonl

# A wrong answer is found with and without a run folder.
expect 0 "$seedbed" run "$here/stale.yaml" --no-out --set nodes.config.forgets=false
expect 1 "$seedbed" run "$here/stale.yaml" --no-out
says 'linearizability'
expect 1 "$seedbed" run "$here/stale.yaml" --out stale
expect 1 "$seedbed" check stale/history.jsonl

# Lines of a script: writes t.yaml, in which the script begins at line 6.
script() {
    printf 'duration: 2 s\nnodes: {count: 1, program: raft-kv}\nclients:\n' >t.yaml
    printf '  - script: |\n      local history = require "history"\n' >>t.yaml
    printf '      %s\n' "$@" >>t.yaml
}

queue() {
    script 'history.model("queue")' \
        'local function slowly(result) sleep("1 ms") return result end' \
        'history.record("enqueue", nil, 1, slowly) sleep("1 ms")' \
        'history.record("enqueue", nil, "two", slowly) sleep("1 ms")' \
        'local lost = spawn(history.record, "enqueue", nil, 3, sleep, "1 h")' \
        'sleep("1 ms") cancel(lost)' \
        'history.invoke("enqueue", nil, 4):fail()' \
        "history.record('dequeue', nil, nil, slowly, $1)"
}
queue 1
expect 0 "$seedbed" run t.yaml --out queue --trace text
grep -qF '"type":"info","f":"enqueue"' queue/history.jsonl || fail "no info"
grep -qE 'enqueue = .?3' queue/trace.txt || fail "the trace lacks the operation"
expect 0 "$seedbed" check queue/history.jsonl
says 'queue'
queue '"two"'
expect 1 "$seedbed" run t.yaml --no-out
says 'linearizability'

script 'history.model("./model.so")'
expect 1 "$seedbed" run t.yaml --no-out
says 't.yaml:6: found ./model.so, expected the name of a built-in model'
script 'history.model("stack")' 'history.invoke("push", nil, 1):ok()'
expect 2 "$seedbed" run t.yaml --no-out
says 'found the model stack'
script 'require("kv").get("a")' 'history.model("set")' 'history.invoke("add", "s", 1):ok()'
expect 2 "$seedbed" run t.yaml --no-out
says 'found the model set, expected kv'

script 'load{duration = "1 s", rate = "9/s", mix = {a = function()' 'assert(1 == 2) end}}'
expect 1 "$seedbed" run t.yaml --no-out
says 't.yaml:7: assertion failed'
script 'for i = 1, 20001 do spawn(require("kv").get, i) end'
expect 1 "$seedbed" run t.yaml --no-out
says 'more than 20000 calls under way'
printf 'duration: 1 s\nnodes: {count: 1, script: require "kv"}\n' >node.yaml
expect 1 "$seedbed" run node.yaml --no-out
says 'only the script of a client'

# The broker is killed before it confirms two stored messages. It cannot tell their offsets later.
script 'local broker = require "broker"' 'assert(broker.publish("news", "first") == 0)' 'sleep("1 s")' \
    'local function lost() assert(broker.publish("news", "lost", {timeout = "5 s"}) == -1) end' \
    'spawn(lost) lost()' 'assert(broker.publish("news", "last") == 3)'
expect 0 "$seedbed" run t.yaml --no-out --set duration=5s --set nodes.program=broker --set nodes.count=1 \
    --set 'nodes.config={durable: "yes"}' --set 'faults.timed=[{at: 1500 ms, kind: kill, nodes: all, for: 1 ms},
        {at: 900 ms, kind: disk-slow, nodes: all, amount: 1 s, for: 500 ms}]'

# The broker's checks name the script, whichever of its connections is at fault.
script 'local broker = require "broker"' 'local all = broker.subscribe("news")' \
    'broker.publish("news", "never acknowledged")' 'all:receive()'
expect 1 "$seedbed" run t.yaml --no-out --set nodes.program=broker \
    --set 'expect.drained_within=1 s'
says 'drained.*message 1 of client 2.*client 2:'
