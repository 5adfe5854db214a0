#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Tasks beside a wrong clock, a broken node, a cron that cannot run and an outage.
# shellcheck disable=SC2016 # the simulated tasks read their variables
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

duration='40 s'

# passes NODES FAULTS STEP...
passes() {
    {
        printf 'duration: %s\nnodes: {program: cluster, %s}\n' "$duration" "$1"
        printf 'faults: {timed: [%s]}\nexpect: {safety: true}\n' "$2"
        shift 2
        printf 'clients:\n  - program: cluster-steps\n    input: |\n'
        printf '      %s\n' ready "$@"
    } >"$folder/steps.yaml"
    expect 0 "$seedbed" sweep "$folder/steps.yaml" --seeds 1..3 --jobs 1 --no-out
}

# jump AMOUNT: all clocks are ahead from 3 s to 6 s.
jump() {
    echo "{at: 3 s, kind: clock-step, nodes: all, amount: $1},
        {at: 6 s, kind: clock-step, nodes: all, amount: -$1}"
}

# Crons go on after the clocks are corrected, also while a member is down.
passes 'count: 3' "$(jump '1 d')" "submit old --cron '@every 10s' true" \
    'await old fired' 'await old fired' 'within 13s await old fired'
passes 'count: 3' "$(jump '1 d')" 'kill follower' 'sleep 7s' \
    "submit new --cron '@every 1s' true" 'await new fired' 'start all' 'await new fired'

# One wrong clock makes no cron early or late, under its node or the next leader.
for amount in '1 d' '-1 d'; do
    passes 'count: 3' "{at: 3 s, kind: clock-step, nodes: leader, amount: $amount}" \
        "submit hourly --cron @hourly true" 'sleep 4s' "submit tick --cron '@every 2s' true" \
        'await tick fired' 'kill leader' 'sleep 2s' 'start all' "submit new --cron '@every 2s' true" \
        'await new fired' 'next hourly submitted' 'quiet hourly'
done
# All clocks were ahead, and one stays so.
passes 'count: 3' '{at: 1 s, kind: clock-step, nodes: all, amount: 1 d},
    {at: 7 s, kind: clock-step, nodes: [n2, n3], amount: -1 d}, {at: 7 s, kind: kill, nodes: n1, for: 1 s}' \
    'sleep 9s' "submit new --cron '@every 1s' true" 'within 3s await new fired'

# A worker that cannot hear the leader gets no task, and no retry waits for it. Later it works again.
passes 'count: 3, config: {founders: 1, role-n2-n3: worker, approval: auto, run_tasks-n3: off}' \
    '{at: 2 s, kind: partition-one-way, nodes: n1, to: n2, for: 28 s}' 'sleep 2s' \
    'submit job --prefer n2 --retries 1 false' 'within 25s await job dead-letter node=1' \
    'submit back --on n2 true' 'await back completed'
# SWIM has long given up on a worker, which gets a task as soon as it is online again.
passes 'count: 4, config: {founders: 3, role-n4: worker, approval: auto, reconnect_interval: 1 h}' \
    '{at: 2 s, kind: partition, nodes: n4, for: 33 s}' 'until 4 status=active' 'sleep 30s' \
    'until 4 offline=no' 'submit job --on n4 true' 'within 4s await job completed'
# A task does not return to a node whose room is taken by a process that does not end.
passes 'count: 2, config: {slots: "1", kill_after: 1 h}' '' \
    "submit stuck --on n2 sh -c \"trap '' TERM; sleep 1h\"" 'await stuck started' 'sleep 1s' 'cancel stuck' \
    'submit job --prefer n2 true' 'within 20s await job completed node=1'

# A node that cannot read the reports of its stop halts. It sends them later, so the stop costs no retry.
passes 'count: 1' '{at: 3 s, kind: stop, nodes: n1, amount: 2 s, for: 1 s},
    {at: 3900 ms, kind: disk-eio, nodes: n1, file: task-reports, for: 2 s}, {at: 8 s, kind: kill, nodes: n1, for: 1 s}' \
    "submit job --retries 0 sh -c 'test \$SEEDBED_ATTEMPT -gt 1 || sleep 1h'" 'within 20s await job completed'
expect 0 "$seedbed" run "$folder/steps.yaml" --no-out
says 'cannot read task-reports'

# A worker that lags is online again just before its last attempt ends. It may still count as offline.
cat >"$folder/lags.yaml" <<'END'
duration: 9 s
nodes:
  count: 2
  program: cluster
  config: {founders: 1, approval: auto, role-n2: worker, member_heartbeat: 500 ms, offline_after: 3 s}
faults:
  timed:
    - {at: 3 s, kind: disk-slow, nodes: n1, amount: 100 ms}
    - {at: 3 s, kind: disk-slow, nodes: n2, amount: 1 h}
    - {at: 5 s, kind: partition-one-way, nodes: n2, to: n1, for: 3 s}
clients: [{program: cluster-steps, input: "until 2 status=active\nsubmit job --on n2 sleep 100"}]
expect: {safety: true}
END
for ms in 2500 2600 2700 2800 2900 3000; do
    expect 0 "$seedbed" run "$folder/lags.yaml" --no-out --set "faults.timed.2.for=$ms ms"
done

# The counter's duties follow its time, and its lease changes hands again.
expect 0 "$seedbed" run "$scenarios/counter-lease.yaml" --out "$folder/counter" \
    --set "faults={timed: [$(jump '1 d')]}"
holders=$(sed -n 's/.*"type":"ok","f":"add","key":"","value":"\(c[0-9]*\)".*/\1/p' \
    "$folder/counter/history.jsonl" | tail -n 100 | sort -u | wc -l)
[ "$holders" -ge 2 ] || fail "the lease stays with one client"

# The checks follow the time while all clocks jump during other faults.
for scenario in raft-sessions tasks-swarm; do
    sed '/kind: clock-step/s/every.*/every: "2 s", nodes: all, amount: "-30..15 s"}/
        s/recurring: .*/recurring: "12%"/' "$scenarios/$scenario.yaml" >"$folder/jumps.yaml"
    expect 0 "$seedbed" sweep "$folder/jumps.yaml" --seeds 1..3 --jobs 1 --no-out
done

# Nodes 2 to 4 fail every task. The last retry waits for node 1.
job="sh -c 'test \$SEEDBED_NODE = 1'"
passes 'count: 4, config: {slots: "1"}' '' 'submit long --on n1 sleep 15' \
    'await long started' "submit job $job" 'sleep 10s' \
    "check job 'why=waits for a member on which it has failed less often'" \
    'await job completed node=1 attempt=4'
# With many retries, it does not back off further and further on a broken node.
passes 'count: 2, config: {slots: "1"}' '' 'submit long --on n1 sleep 20' \
    'await long started' "submit job --retries 20 $job" \
    'await job completed node=1 attempt=4'
# It stops waiting when that node takes no more tasks.
passes 'count: 2, config: {slots: "1"}' '' 'submit long --on n1 sleep 100' \
    'await long started' "submit job $job" 'sleep 10s' \
    'check job state=queued attempt=2' 'drain 1' 'await job dead-letter'

# After three failures, tasks without retries avoid node 2, unless they need it.
once="--retries 0 $job"
set -- 'submit long --on n1 sleep 200' 'await long started' \
    "submit a $once" 'await a failed' "submit b $once" 'await b failed' \
    "submit c $once" 'await c failed'
passes 'count: 2, config: {slots: "1"}' '' "$@" "submit d $once" 'sleep 5s' \
    "check d 'why=node 2 is set aside: tasks fail there'" \
    "submit e --on n2 $once" 'await e failed' 'cancel long' 'await d completed node=1'
# Each minute the node gets one of them, until one completes.
duration='150 s'
passes 'count: 2, config: {cpus: "4"}' '' 'submit wide --on n1 --cpus 3 sleep 200' "$@" \
    "submit d $once" 'submit e --retries 0 true' 'submit f --retries 0 true' \
    'sleep 55s' 'check d state=queued' 'await d failed' 'sleep 55s' 'check e state=queued' \
    'await e completed node=2' 'await f completed node=2'
duration='40 s'

# Two crons that cannot run leave room for a third one and for other tasks.
passes 'count: 1, config: {queue_max: "8"}' '' \
    "submit one --cron '@every 1s' --require gone true" \
    "submit two --cron '@every 1s' --require gone --missed all true" 'sleep 10s' \
    "check one 'why=held back: the queue has 2 of its tasks'" \
    'submit other true' 'await other completed' \
    "submit third --cron '@every 1s' true" 'await third fired' 'await third fired'

# An outage of the voters costs no retry, even if the process ends slowly.
workers='count: 4, config: {founders: "3", approval: auto, role-n4: worker}'
slow="sh -c 'trap \"\" TERM; test \$SEEDBED_ATTEMPT = 2 || sleep 100'"
passes "$workers" '' 'until 4 status=active' "submit job --on n4 --retries 0 --lease 3s $slow" \
    'await job started' 'kill 1,2' 'sleep 4s' 'start 1,2' \
    'next job requeued cause=stopped exit=137' 'await job completed'
# It does count if only the task's node is away.
passes "$workers" '' 'until 4 status=active' "submit job --on n4 --retries 0 --lease 3s $slow" \
    'await job started' 'pause 4' 'await job failed cause=lease'

# The checks see to it that no line is dropped while it fits.
script=$(for _ in $(seq 60); do printf 'echo $L; '; done)
passes 'count: 3' '' \
    "submit job --on n2 --long-output --env L=$(printf %0900d 0) sh -c '$script sleep 1; $script $script true'" \
    'await job completed'
