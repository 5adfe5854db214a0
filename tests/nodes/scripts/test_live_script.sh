#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed script` runs scripts against live daemons, and without any.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
# No address is in the place of its node.
all=unix:client2,unix:client3,unix:client1

# script CODE LINE [OPTION]...: runs one line of Lua.
script() {
    code=$1
    printf '%s\n' "$2" >t.lua
    shift 2
    expect "$code" "$seedbed" script t.lua --nodes $all --timeout 60s "$@"
}

tells() {
    grep -qE -- "$1" stderr || fail "stderr does not say '$1': $(cat stderr)"
}

# Runs t.lua beside the test, until it has printed its first line.
begin() {
    : >log9
    "$seedbed" script t.lua --nodes $all --timeout 60s --duration 10min "$@" \
        >>log9 2>&1 &
    echo $! >pid9
    logs 9 .
}

# No daemon.
echo 'return 7' >seven.lua
script 0 'print(config.a + require "seven", #nodes, me.live) count("n", 2)' --config a=1
says '^8	3	true$'
says '^n = 2$'
script 1 'require("kv").put("a", 1)' --timeout 50ms --history none.jsonl
tells '^seedbed script: t.lua:1: .*timeout.*has not happened'
tells 'traceback'
tells 'unreachable unix:client.: No such file'
grep -qF '"type":"fail"' none.jsonl || fail "the history lacks the failure"
script 1 'require("http").get(2, "/")' --http unix:web1,unix:web2,unix:web3
tells 'unreachable unix:web2: No such file'
script 0 'assert(select(2, connect(1)) == "reset" and not connect(me.id))'
script 1 'fault{kind = "kill", nodes = "n1"}'
tells 't.lua:1: fault works only in a simulation'
script 1 'disk.write("a", "")'
tells 'a client has no disk'
script 2 'return sleep("1 h")' --duration 20ms
tells 'has not finished: it waits at t.lua:.*--duration'
script 2 'halt("enough")'
tells 'halted: enough'
echo 'background(function() sleep("1 ms") print("on") sleep("1 h") end)' >t.lua
begin --background
kill "$(cat pid9)"
ends 9 0
script 0 'sleep("1 h")' --background --duration 20ms
script 254 'if'
tells 't.lua:[12]:'
for wrong in --nodes= --nodes=here --tls-ca=ca.pem --http=unix:one --duration=0s \
    --timeout=5 --config=a --history=seven.lua --history=seven.lua/h; do
    script 254 'require "seven"' $wrong
    [ "$(wc -l <stderr)" -eq 1 ] || fail "$wrong: $(cat stderr)"
done
expect 254 "$seedbed" script absent.lua --nodes $all
echo 'history = require "history" history.invoke("write", "a", 1)
print("up") sleep("1 h")' >t.lua
begin --history cut.jsonl
kill "$(cat pid9)"
ends 9 2
grep -qF '"invoke"' cut.jsonl || fail "SIGTERM loses the history"

# One file runs simulated, and live while the leader is killed.
cat >t.lua <<'END'
local kv = require "kv"
kv.put("big", ("v"):rep(1 << 20))
assert(#kv.get("big") == 1 << 20)
print("up")
if not me.live then
  fault{kind = "kill", nodes = "leader"}
  kv.put("stop", 1)
end
local done = 0
repeat
  local last = kv.get("stop")
  local totals = load{users = 4, think = "5 ms", duration = "50 ms", mix = {
    add = function() kv.append("log", "x") done = done + 1 end}}
  assert(totals.failed + totals.timeout == 0)
until last
assert(#kv.get("log") == done)
END
printf '%s\n' 'duration: 5 s' 'nodes: {count: 3, program: raft-kv}' \
    'clients: [{script_file: t.lua, timeout: 3 s}]' >t.yaml
expect 0 "$seedbed" run t.yaml --no-out
peers=3
for node in 1 2 3; do start $node; done
begin --history kv.jsonl
logs 1 ' leads in term '
leader=$(sed -n 's/this node/node 1/; s/.*node \(.\) leads in term.*/\1/p' log1 | tail -n 1)
kill -9 "$(cat "pid$leader")"
ends "$leader" 137
kv --session put stop 1
ends 9 0
grep -q '^load_add_p99_ns = [1-9]' log9 || fail "no latency: $(cat log9)"
grep -vF '"stop"' kv.jsonl >own.jsonl # another client wrote that key
expect 0 "$seedbed" check own.jsonl
for node in 1 2 3; do [ $node = "$leader" ] || stop $node; done

# Both services of the cluster, with many requests in one write.
rm -r data?
for node in 1 2 3; do
    start $node 's/raft-kv/cluster/; s/^config.segment.*/config.run_tasks = on/
        s/^config.snapshot_threshold.*/founding = auto/'
done
script 0 'local cluster = require "cluster"
assert(cluster.members()[cluster.leader()].raft == "voter")
for _, task in ipairs{spawn(cluster.tasks), spawn(cluster.tasks)} do await(task) end
local id = cluster.submit("echo hello")
eventually("60 s", function() return cluster.task(id).state == "completed" end)
print(cluster.task(id).output[1].text)' --duration 5min
says '^hello$'
stop 1 2 3

# The broker, twice: the second producer must not count as the first.
printf '[server]\nsocket_path = "broker"\n[node]\ndata = "data"\n' >broker.toml
"$build/mycelium-broker" --config broker.toml 2>log1 &
echo $! >pid1
all=unix:absent,unix:broker
for round in 1 2; do
    script 0 'local broker = require "broker"
local news <close> = broker.subscribe("news")
broker.publish("news", config.round)
local message = news:receive()
print(message.data, message:ack())' --config round=r$round
    says "^r$round	true$"
done
stop 1
