#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Tasks on several nodes, and backfilling: in steps, in a script and live.
# shellcheck disable=SC2016,SC2034 # tasks read their variables, and live_nodes.sh $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# passes POLICY STEP...: on four nodes with one CPU each.
passes() {
    {
        printf 'duration: 40 s\nnodes: {program: cluster, count: 4, config: {policy: %s}}\n' "$1"
        shift
        printf 'expect: {safety: true}\nclients:\n  - program: cluster-steps\n    input: |\n'
        printf '      %s\n' ready "$@"
    } >"$folder/steps.yaml"
    expect 0 "$seedbed" run "$folder/steps.yaml" --no-out
}

# The task ends with its last part. The others keep their room until then.
passes first-fit "submit wide --from 1 --nodes 3 --exclude n2 sh -c 'sleep \$SEEDBED_RANK; echo \$SEEDBED_RANK \$SEEDBED_NODE \$SEEDBED_NODES'" \
    'await wide started' 'submit next --on n1 true' 'sleep 1s' 'check next state=queued' \
    'next wide completed after=2..2.2s node=4' 'await next completed' 'result wide' \
    'check wide stdout="0 1 1,3,4|1 3 1,3,4|2 4 1,3,4"' \
    'submit huge --nodes 5 true' \
    'check huge why="too few members run tasks; see the settings run_tasks and slots"'

# A part that fails ends the others, and all start again. So does a lost node.
passes first-fit "submit wide --nodes 4 --retries 1 sh -c 'test \$SEEDBED_RANK = 2 && exit 3; sleep 30'" \
    'within 1s await wide retry node=3 exit=3' 'within 3s await wide dead-letter attempt=2 exit=3' \
    'submit lost --nodes 2 --exclude n1 sleep 20' 'await lost started' 'kill 3' \
    'await lost retry node=3' 'await lost started attempt=2'

# No part runs while another node has not confirmed.
passes first-fit 'pause follower' 'submit wide --nodes 4 echo ran' 'next wide submitted' \
    'next wide assigned' 'next wide requeued' 'check wide state=queued stdout=' 'start all' \
    'await wide completed' 'check wide stdout=ran|ran|ran|ran'

# The head needs three nodes, which it has after 6 s. One node is spare.
queue() {
    policy=$1
    shift
    passes "$policy" 'submit first --nodes 2 --estimate 6s sleep 6' 'submit head --nodes 3 sleep 1' \
        'submit spare sleep 20' 'submit long --estimate 9s sleep 1' \
        'submit short --run-timeout 4s sleep 1' 'sleep 2s' "$@"
}
queue easy 'check spare state=running' 'check short state=completed' \
    'check long state=queued why="task 2 comes first"' 'await first completed' \
    'within 7s await head started'
queue fcfs 'check spare state=queued' 'check short state=queued why="task 2 comes first"'
queue first-fit 'check long state=completed'
# A task that outlasts its estimate goes on. Nothing else delays the head then.
passes easy 'submit slow --estimate 1s sleep 9' 'submit head --nodes 4 true' 'sleep 2s' \
    'submit short --estimate 10ms true' 'sleep 5s' 'check short state=queued' \
    'await short completed' 'check slow state=completed' 'check head state=completed'
# The head waits for a node whose part has completed, while the other part runs.
passes easy "submit wide --nodes 2 --estimate 9s sh -c 'test \$SEEDBED_RANK = 0 || sleep 9'" \
    'submit head --exclude n2 --nodes 3 true' 'sleep 2s' 'submit short --estimate 1s true' \
    'within 1s await short completed' 'check head state=queued' 'await head completed'
# A task that can never run says so, also behind a head.
passes easy 'submit long --nodes 2 sleep 9' 'submit head --nodes 4 true' 'submit huge --nodes 9 true' \
    'submit small true' 'sleep 1s' \
    "check huge 'why=too few members run tasks; see the settings run_tasks and slots'"

cat >"$folder/script.yaml" <<'END'
duration: 10 s
nodes: {program: cluster, count: 2}
clients:
  - script: |
      local cluster = require "cluster"
      local id = cluster.submit{command = "echo $SEEDBED_RANK", nodes = 2, estimate = "1 s"}
      sleep "3 s"
      local task = cluster.task(id)
      assert(task.state == "completed" and #task.output == 2 and task.spec.estimate == 1e9)
expect: {safety: true, criteria: [task-nodes >= 2]}
END
expect 0 "$seedbed" run "$folder/script.yaml" --no-out

. "$srcdir/tests/nodes/live/live_nodes.sh"
unset SEEDBED_CLUSTER
peers=2
for node in 1 2; do
    start "$node" 's/raft-kv/cluster\nfounding = auto\nconfig.run_tasks = on\nconfig.policy = easy/'
done
cluster() {
    timeout 100 "$build/seedbed-cluster" --timeout 60000 "$@"
}
expect 0 cluster submit --wait --nodes 2 --estimate 1min sh -c 'echo $SEEDBED_RANK of $SEEDBED_NODES'
says '^0 of 1,2$'
says '^1 of 1,2$'
expect 0 cluster logs 1
says 'Z  [0-9]+\.1  stdout  1 of 1,2$'
expect 0 cluster tasks 1 --json
says '"nodes":2,.*"estimate_ms":60000,.*"rank":1,'
expect 10 cluster submit --wait --nodes 2 --retries 0 sh -c 'test $SEEDBED_RANK = 1 || exit 3; sleep 600'
grep -q 'failed: exit code 3' stderr || fail "another reason: $(cat stderr)"
expect 254 cluster submit --nodes 0 true

# A drain waits for a process that cleans up, although its attempt has ended.
expect 0 cluster submit --nodes 2 sh -c 'test $SEEDBED_NODE = 2 || exec sleep 600
    trap "sleep 1; : >cleaned; exit" TERM; : >began; sleep 600 & wait'
timeout 60 sh -c 'until [ -e began ]; do sleep 0.05; done'
expect 0 cluster drain --wait 1
expect 0 cluster cordon --wait 2
[ -e cleaned ] || fail "the drain has ended before the process"
