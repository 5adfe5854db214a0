#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Scripts and the built-in systems show their state, and no digest changes.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

# scenario, time: compares the digests. Writes the state at that time to stdout,
# with a line "host name: value" for each field.
state_at() {
    for isolation in inline process; do
        expect 0 "$seedbed" run "$1" --isolation $isolation --out run
        grep '"digest"' run/run.json >plain
        expect 0 "$seedbed" run "$1" --isolation $isolation --out run --trace steps
        grep '"digest"' run/run.json | cmp -s - plain || fail "$1: another digest ($isolation)"
        expect 0 "$seedbed" replay run --until "$2" --json
        awk -F ' : ' '{ gsub(/^"|"?,?$/, "", $2) }
            /^ *"host"/ { host = $2 }
            /^ *"name"/ { name = $2 }
            /^ *"value"/ { print host, name ": " $2 }' stdout >$isolation
    done
    cmp -s inline process || fail "$1: the isolations show different states"
    cp inline stdout
}

cat >script.yaml <<'EOF'
duration: 1 s
nodes:
  count: 9
  script: |
    local term, sessions, log, seen = 0, {[7] = {serial = 2, "a\255"}}, {}, {}
    sessions[7].loop = sessions
    for i = 1, 150 do log[i], seen[-i] = i * i, true end
    inspect(({
      function() return {term = term, session = sessions, entry = log, seen = seen} end,
      function() return {at = now(), tostring({}), math.random(), next(log, 1)} end,
      function() error("no state") end,
      function() while true do pcall(string.rep, "x", 100) end end,
      function() return {("x"):rep(300 << 20)} end,
      function() send(1, {}) end,
      function() spawn(print) end,
      function() sleep("1 ms") end,
      function() return 5 end})[me.id])
    inspect = "the script's own"
    -- The loop would meet the new keys if next() lost its place.
    local keys = {1, 2, 3, 4}
    for key in next, keys do
      term, keys[key + 0.5] = term + 1, key > 1 and key % 1 == 0 or nil
      print(key, {}, math.random(100), inspect)
      sleep("100 ms")
    end
EOF
state_at script.yaml 250ms
says '^1 term: 3$'
says '^1 session 7: \{\\"a\\\\xff\\", loop = \{7 = \{.*\{\.\.\.\}.*, serial = 2\}$'
says '^1 entry: 150 rows$'
says '^1 entry 150: 22500$'
says_not '^1 entry 50:'
says '^1 seen -100: true$'
says '^2 at: [0-9]+$'
says '^3 inspect error: .*script.yaml:11: no state$'
says '^4 inspect error: .*no longer called$'
says '^5 inspect error: .*no longer called$'
for node in 6 7 8; do says "^$node inspect error: .*may only read"; done
says '^9 inspect error: .*must return a table'

state_at "$scenarios/swim-crash.yaml" 80s
says '^1 view of member 6: left '
says '^1 view of member 2: alive in incarnation 1, metadata 7,'

state_at "$scenarios/tasks-cost.yaml" 2400ms
says '^1 member 3: active, raft learner,'
says '^2 agent: a member, last answer from node 1$'
says '^1 task 2: completed, attempt 1 on node 2$'
says '^1 task 4: running, attempt 1 on node 3; lease at '
says '^1 worker 3: open, free: 9 slots, 3 cpus,'
says '^3 process of task 4 with token 4: running'

expect 0 "$seedbed" run "$scenarios/tasks-swarm.yaml" --seed 5 --out run --trace steps
gzip -dc run/trace.steps.gz >stdout
says '^=[1-5] fkey."key[0-9]+".held by task [0-9]+$'

cat >broker.yaml <<'EOF'
duration: 2 s
nodes: {count: 3, program: broker, config: {topic.jobs.durable: "yes"}}
clients:
  - {program: producer, rate: 10/s, start: 500 ms, stop: 1 s, config: {topics: jobs}}
  - {program: consumer, config: {topics: jobs, group: workers}}
EOF
state_at broker.yaml 1900ms
for node in 1 2 3; do
    says "^$node topic jobs: first [0-9], durable end 5,"
    says "^$node group workers of topic jobs: floor 5,"
    says "^$node producer [0-9]+ of topic jobs: sequence 5\$"
done
gzip -dc run/trace.steps.gz >stdout
says '^=[1-3] funcommitted producer.[0-9]+ of topic jobs.sequence 5$'
