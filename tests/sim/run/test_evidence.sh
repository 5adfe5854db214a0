#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A pass needs evidence that each part of the scenario did something.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"

cat >raft.yaml <<'EOF'
duration: 4 s
nodes: {count: 3, program: raft-kv}
network: {links: delay 1ms}
clients: [{rate: 20/s}]
faults: {timed: [{at: 2 s, kind: crash, nodes: leader, for: 500 ms}]}
EOF
cat >script.yaml <<'EOF'
duration: 4 s
nodes:
  count: 1
  config: {answers: true}
  script: |
    while true do
      local _, from = receive()
      fact("asked")
      if config.answers then send(from, {}); fact("answered") end
    end
clients:
  - config: {cut: 300 ms}
    script: |
      send(1, {}); receive("100 ms")
      fault{kind = "partition", nodes = "n1", to = "clients", duration = config.cut}
      sleep("100 ms")
      send(1, {}); receive("100 ms")
expect: {script: 'on("asked", function() end); on("answered", function() end)'}
EOF
cat >checks.yaml <<'EOF'
duration: 4 s
nodes:
  groups:
    - name: server
      count: 2
      config: {serves: true}
      script: |
        while config.serves or me.index == 1 do
          local _, from = receive()
          fact("asked", {by = from}); send(from, {})
        end
clients:
  - config: {servers: 2, reads: 1, crash: 1}
    script: |
      for id = 1, config.servers do
        send(id, {}); receive("100 ms")
        if id == config.crash then fault{kind = "crash", nodes = 2, duration = "1 ms"}; sleep("5 ms") end
      end
      local function assert(value) count("own_asserts", value) end
      for _ = 1, config.reads do assert(1) end
expect:
  criteria: []
  script: |
    local asked = latest("asked")
    at_end("a client asks", function()
      for _, one in pairs(asked) do
        if one.by ~= 3 and now() == 0 or one.by == 0 then return false end
      end
    end)
EOF
cat >broker.yaml <<'EOF'
duration: 3 s
nodes: {count: 1, program: broker, config: {topic.jobs.durable: on}}
clients:
  - {program: producer, rate: 20/s, config: {topics: jobs}}
  - {program: consumer, config: {topics: jobs}}
EOF
cat >linux.yaml <<'EOF'
duration: 4 s
nodes:
  count: 1
  command: echo hello >index.html; echo leads; exec busybox httpd -f -p 80
  log: {leader: leads}
clients: [{start: 1 s, variables: {URL: "n1/index.html"}, command: "busybox wget -qO- http://$URL; true"}]
EOF

# Each row has a scenario, a slip, the keys that lack evidence, and the cause.
slips() {
    while IFS='|' read -r scenario slip keys cause; do
        expect 0 "$seedbed" run "$scenario.yaml" --no-out
        expect 2 "$seedbed" run "$scenario.yaml" --no-out --set "$slip"
        head -n 8 stdout >first && mv first stdout
        says "$cause"
        says "expect.may_idle: \[$keys\]"
        expect 0 "$seedbed" run "$scenario.yaml" --no-out --set "$slip" --set "expect.may_idle=[$keys]"
        expect 2 "$seedbed" sweep "$scenario.yaml" --no-out --seeds 1..3 -j1 --set "$slip" --junit junit.xml
        grep -q '<error' junit.xml || fail "$slip: JUnit has no error"
    done
}

slips <<'EOF'
raft|network.links=delay 900ms|nodes, clients.0, faults.timed.0|no node became the leader
raft|clients.0.start=5s|clients.0|the run ends before its `start`
raft|clients.0.timeout=1ms|clients.0|times out before an answer can arrive
raft|clients.0.stop=1s|faults.timed.0|came after the clients' last request
raft|clients.0.region=eu-central-1|clients.0.region|set nodes.regions
raft|faults.timed.0.at=10ms|faults.timed.0|no node was the leader then
raft|faults.timed.0.at=5s|faults.timed.0|never began, because the run ended at 4 s
raft|faults.timed=[{at: 1 s, kind: disk-eio, nodes: all, file: other, for: 1 s}]|faults.timed.0|made no difference
raft|faults.timed=[{at: 1 s, kind: crash, nodes: n3}, {at: 2 s, kind: pause, nodes: n3, for: 1 s}]|faults.timed.1|that its nodes are up
raft|faults.random=[{kind: kill, every: 1 h, for: 1 s}]|faults.random|no random fault came
raft|faults.random=[{kind: pause, every: 300 ms, for: 20 ms}, {kind: kill, every: 1 h, for: 1 s}]|faults.random.1|hardly ever comes
raft|network.links=delay 1ms limit 10|network.links|a queue needs `rate`
raft|network.rules=[{from: n1, to: n1, netem: loss 5%}]|network.rules.0|no direct link
raft|expect={model: queue}|expect.model|descriptor 3
script|nodes.config.answers=false|clients.0, expect.script.answered|no host answered it
script|nodes.config.answer=false|nodes.config.answer|no script reads it
script|clients.0.config.cut=1ms|faults.ordered|the ordered partition made no difference
script|clients.0.script=load{users = 1, duration = "1 s", think = "100 ms", mix = {get = function() send(1, {}); sleep("10 ms"); return false end}}|clients.0.config.cut, clients.0|ended in errors
raft|nodes={count: 4, program: raft-kv, config: {founders: 3}}|nodes.n4|no message with another node
raft|faults.timed=[{at: 1001 ms, kind: pause, nodes: n1, for: 2000 ns}]|faults.timed.0|lasts less than 1 ms
checks|nodes.groups.0.config.serves=false|nodes.n2|its script ends without doing anything
checks|clients.0.config.crash=3|clients.0.script.faults.0|checks.yaml:17: this fault never ran
checks|clients.0.config.reads=0|clients.0.script.checks.1|checks.yaml:20: this check never ran
broker|clients.1.config.topics=dead.jobs.other|clients.1|but got no message
broker|clients.1.config.topics=job|clients.1|subscribes to job, where nobody publishes
broker|clients=[{program: producer, stop: 1 s, config: {topics: jobs}}, {program: consumer, start: 2 s, config: {topics: jobs}}]|clients.1|but got no message
broker|nodes.config={topic.job.durable: on}|nodes.config.topic.job|nobody publishes to that topic
EOF

expect 2 "$seedbed" run raft.yaml --no-out --set expect.linearizable=true --set 'clients.0.mix={write: 1}'
says 'the clients only wrote'
expect 2 "$seedbed" run raft.yaml --no-out --set faults=null --set 'expect.criteria=[failover-time <= 1 s]'
says 'failover-time <= 1 s: not judged'

expect 0 "$seedbed" run checks.yaml --no-out --set clients.0.config.servers=1
expect 2 "$seedbed" run checks.yaml --no-out --set 'nodes.groups.1={name: spare, count: 1, script: receive()}'
says 'node 3 .spare. took no part: it exchanged no message'

# A branch for errors need not run, and ipairs() skips no node of latest().
expect 0 "$seedbed" run raft.yaml --no-out --set faults=null \
    --set 'clients=[{script: "\nlocal ok, why = pcall(sleep, 1) if not ok then assert(why) end"}]'
sed 's/pairs(asked)/ipairs(asked)/; s/id = 1,/id = 2,/; s/crash: 1/crash: 2/; s/one.by == 0/one.by == 3/' checks.yaml >second.yaml
expect 1 "$seedbed" run second.yaml --no-out
says 'not true: a client asks'
sed 's/pairs(asked)/pairs({})/' checks.yaml >empty.yaml
expect 2 "$seedbed" run empty.yaml --no-out
says 'empty.yaml:27: this check never ran'
sed 's/one.by == 0/one.from == 0/' checks.yaml >field.yaml
expect 2 "$seedbed" run field.yaml --no-out
says 'reads the field .from., but no fact .asked. has it'

# A random fault that comes often needs only three seeds.
expect 2 "$seedbed" sweep raft.yaml --seeds 1..3 -j1 --no-out \
    --set 'faults.random=[{kind: disk-eio, every: 300 ms, file: other, for: 20 ms}]'
says 'faults.random.0 .disk-eio. made no difference'

# The other side of a fault is never drawn to be the same node.
expect 0 "$seedbed" sweep raft.yaml --seeds 1..20 -j1 --no-out --set 'faults.timed=[{at: 1 s, kind: partition, nodes: n1, to: one}]'
says_not 'hit no node'

expect 254 "$seedbed" run raft.yaml --no-out --set 'expect.may_idle=[client.0]'

# A client without requests only has to run.
expect 0 "$seedbed" run raft.yaml --no-out --set 'clients=[{script: sleep(0)}]'

# The folder has the lack, and a replay comes to the same verdict.
expect 2 "$seedbed" run raft.yaml --set faults.timed.0.at=10ms --out idle
grep -q '"faults.timed.0" *: *"faults.timed.0 (crash' idle/run.json || fail "run.json lacks the key"
expect 2 "$seedbed" replay idle
says '^the same: UNKNOWN'

# A few seeds without evidence are no alarm, but most seeds of one variant are.
expect 0 "$seedbed" sweep raft.yaml --seeds 1..12 -j1 --no-out --set 'clients.0.start={choose: [0 s, 0 s, 0 s, 0 s, 5 s]}'
says '^PASS .* [1-5] unknown'
expect 2 "$seedbed" sweep raft.yaml --seeds 1..12 -j1 --no-out --set 'clients.0.start={choose: [0 s, 5 s, 5 s, 5 s, 5 s]}'
says '^UNKNOWN .* [1-5] passed'
expect 2 "$seedbed" sweep raft.yaml --seeds 1..2 -j1 --no-out --vary clients.0.start=0s,1s,5s
says '2 of 2 seeds with .*5s left a part of the test undone'

# One run with the fact is enough, also in another part of a merge.
rare='nodes.script=while true do local _, from = receive(); send(from, {}); fact("asked"); if config.answers then fact("answered") end end'
expect 0 "$seedbed" sweep script.yaml --seeds 1..1 -j1 --no-out --set "$rare" --vary nodes.config.answers=true,false
for shard in 1 2; do
    expect 2 "$seedbed" sweep script.yaml --seeds 1..4 --shard $shard/2 -j1 --out part$shard --set "$rare" --set nodes.config.answers=false
done
expect 2 "$seedbed" merge merged part1 part2
says 'in every run, the observer waited in vain for the fact answered'

# Runs with a known failure do not hide what all others lack.
echo '[{message: unlucky, reason: test}]' >known.yaml
expect 2 "$seedbed" sweep script.yaml --seeds 1..8 -j1 --no-out --known known.yaml --set "$rare" --set nodes.config.answers=false \
    --set 'clients=[{script: "assert(chance(0.5), [[unlucky]]); send(1, {}); receive()"}]'
says 'with known failures'
says 'waited in vain for the fact answered'

requires_commands
requires busybox
expect 1 "$seedbed" run linux.yaml --no-out --set 'expect.criteria=[load_get_failed <= 0]' --set 'clients=[{start: 1 s, script:
  "load{users = 1, duration = [[1 s]], think = [[100 ms]], mix = {get = function() return require[[http]].request([[n1:80]], [[PUT]], [[/]]) end}}"}]'
says 'load_get_ok 0'
slips <<'EOF'
linux|clients.0.variables.URL=n1:81/index.html|clients.0|check its host names, ports
linux|clients.0.variables.URL=n1/other.html|clients.0|each request was refused, such as .*404
linux|clients=[{start: 1 s, script: 'require("http").get("n1:80", "/other.html")'}]|clients.0|each request was refused, as with status 404 for GET /other.html
linux|nodes={count: 1, log: {violation: bad}, command: "echo hello >index.html; busybox httpd -fv 2>log"}|nodes.log.violation|printed no line
linux|nodes={groups: [{name: web, count: 1, command: "echo hello >index.html; busybox httpd -f"}, {name: copy, count: 1, command: "busybox wget http://n1:81/; sleep 9"}]}|nodes.n2|never reached the nodes that it called
linux|nodes.log.leader=is the leader|nodes.log.leader|no line matches nodes.log.leader
linux|nodes={groups: [{name: web, count: 1, command: "echo hello >index.html; busybox httpd -f"}, {name: spare, count: 1, command: echo}]}|nodes.groups.1.command, nodes.n2|ends with status 0 right after its start
linux|faults.timed=[{at: 0 s, kind: crash, nodes: n1, after: rename *}]|faults.timed.0|never struck
EOF
