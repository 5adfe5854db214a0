#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What the summary and run.json say about leaders, halts and faults, also for a
# Raft that states only some facts.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot

cd "$folder"
cat >one.yaml <<EOF
duration: 4 s
nodes: {count: 3, program: $build/tests/nodes/other_raft.so}
EOF

# exit code, faults, keys of expect, settings of the nodes
run() {
    rm -rf out
    expect "$1" "$seedbed" run one.yaml --out out --set "faults.timed=[$2]" \
        --set "expect={${3:-}}" --set "nodes.config={${4:-}}"
}

# pattern (grep -E): in run.json without its blanks.
stores() {
    tr -d ' \n' <out/run.json | grep -qE "$1" || fail "run.json lacks $1"
}

# Bits of the setting `silent`.
role=2 commit=32 apply=64 all=17278
crash='{at: 1 s, kind: crash, nodes: leader, for: 500 ms}'

run 0 "$crash, {at: 3 s, kind: kill, nodes: all}"
says '^  failovers   2, without a leader for 0\.[0-9]+ s, 1.000 s \(until the end\)$'
stores '"failovers":\[\{"start_ns":1000000000,"end_ns":1[0-9]{9},"term":[2-9],"open":false\},'
stores '\{"start_ns":3000000000,"end_ns":4000000000,"term":0,"open":true\}\]'
stores '"failover_open_ns":1000000000,'
leader=$(sed -n 's/.*fault 1: crash \(n.\).*/\1/p' stdout)
others=$(printf 'n1\nn2\nn3\n' | grep -v "$leader" | paste -sd ,)

run 2 "$crash" 'safety: true' "termless: 1, silent: $all"
says '^  safety: not judged, no node stated a term \(remove expect.safety if that is intended\)$'
says '^  elections   2$'
says '^  failovers   1, without a leader for 0\.[0-9]+ s$'

# A leader that is cut off is lost with the partition at 5 s, although the next
# one is elected before it gives up.
expect 1 "$seedbed" run "$scenarios/raft-partition.yaml" --seed 7 \
    --out out --set 'expect={criteria: [failover-time <= 500 ms]}'
says ' 5.657 s  a new operation succeeds'
says '^  failover    after the loss of a leader: takeover-time 0\.... s, failover-time 0.657 s$'

# A wait that has not ended breaks a bound that it has passed, and meets none.
kill_all='{at: 2500 ms, kind: kill, nodes: all}'
waits() {
    rm -rf out
    expect "$1" "$seedbed" run "$scenarios/raft-partition.yaml" --out out \
        --set 'duration=3 s' --set "expect={criteria: [$2]}" \
        --set "faults={beyond_budget: true, timed: [$kill_all]}"
}
waits 1 'failover-time <= 400 ms'
waits 1 'failover_max_ns <= 400 ms'
waits 1 'outage <= 400 ms'
says 'steady-outage 0.485 s; the run ends in an outage$'
waits 2 'failover_max_ns <= 2 s'
says 'not judged, no node leads at the end of the run'
for criterion in 'failover-time <= 2 s' 'failover_time_mean_ns <= 2 s' \
    'recovery_ns <= 2 s' 'unrecovered <= 0' 'outage <= 2 s'; do
    waits 2 "$criterion"
    says 'not judged, clients still wait at the end of the run'
done

# A wait that never began meets no bound. At 0 s there is no leader to crash.
# Arguments: exit code, criteria, faults, keys of the clients, parts that may idle.
unmeasured() {
    rm -rf out
    expect "$1" "$seedbed" run "$scenarios/raft-partition.yaml" --out out \
        --set 'duration=2 s' --set "expect={criteria: [$2], may_idle: [${5:-}]}" \
        --set "faults={$3}" --set "clients=[{count: 2, rate: 100/s${4:-}}]"
}
miss='timed: [{at: 0 s, kind: crash, nodes: leader}]'
for name in takeover-time failover-time failover_time_mean_ns no-leader.max; do
    unmeasured 2 "$name <= 1 s" "$miss" '' faults.timed.0
    says 'not judged, (no leader was lost|no client needed a new leader)'
done
unmeasured 0 'failover-time <= 0 s' "$miss" '' faults.timed.0
unmeasured 0 'takeover-time <= 1 s' 'random: [{kind: crash, every: 1000 s}]' '' 'faults.random, expect.criteria'
says 'not judged'
unmeasured 2 'takeover-time <= 1 s' ''
unmeasured 2 'leader within 1 s of crash' ''
unmeasured 0 'failover-time <= 1 s, no-leader.max <= 1 s, recovery_ns <= 1 s' '' '' expect.criteria
says 'not judged, no client began an operation after a fault'
unmeasured 0 'steady-outage <= 100 ms' ''
unmeasured 2 'steady-outage <= 100 ms' '' ', stop: 100 ms'
says 'not judged, no operation ended after the start'
for criterion in 'availability >= 50%' 'error-rate <= 50%' 'throughput >= 1/s'; do
    unmeasured 0 "$criterion" ''
    unmeasured 2 "$criterion" '' ', stop: 100 ms'
    says 'not judged, no operation ended after the start'
done
# A takeover does not need clients that wait.
unmeasured 0 'takeover-time <= 1 s' 'timed: [{at: 1 s, kind: crash, nodes: leader}]' \
    ', stop: 900 ms'
unmeasured 1 'takeover-time <= 500 ms' 'timed: [{at: 1 s, kind: crash, nodes: all}]' \
    ', stop: 900 ms'

# A paused node does not lead, and is not elected again when it continues.
run 1 '{at: 1 s, kind: pause, nodes: all, for: 20 ms}' \
    'criteria: [leader within 1 ms of pause, leader within 1 s of pause]'
says 'leader within 1 ms of pause: missed after the pause at 1.000 s$'
says 'ok leader within 1 s of pause: 20 ms$'
says '^  elections   1,'
says '^  failovers   1, without a leader for 0.020 s$'
run 0 '{at: 1 s, kind: pause, nodes: all}, {at: 2 s, kind: kill, nodes: all}'
says '^  failovers   1, without a leader for 3.000 s \(until the end\)$'

# The leader is outside the core. With bug 4, no other node takes over.
live="liveness: {within: 2 s, core: [$others]}"
for kind in pause partition clog; do
    fault="{at: 1 s, kind: $kind, nodes: leader}"
    run 0 "$fault" "$live" "silent: $((all - role))"
    run 1 "$fault" "$live" "silent: $((all - role)), bug: 4"
    says 'none of them had a leader$'
    says 'the time limit starts for liveness$'
done
run 0 '{at: 1 s, kind: slow, nodes: leader, amount: 1 us}' "$live" \
    "silent: $((all - role)), bug: 4"

run 0 "$crash" "$live" "silent: $commit"
run 2 "$crash" "$live" "silent: $((commit + apply))"
says 'not judged, no node stated what is committed$'
says_not 'entries committed'
run 2 "$crash" 'criteria: [converged, converged within 1 s of heal]' "silent: $apply"
says 'not judged, no node stated what it applied$'

# With bug 5, nodes halt when they restart.
run 0 '{at: 100 ms, kind: crash, nodes: all, for: 1 s}' '' 'bug: 5'
says '^  halts       3, '
says_not 'made no difference'
run 0 '{at: 1 s, kind: stop, nodes: all, for: 1 s, amount: 100 ms}'
stores '"halts":0,'

run 0 '{at: 1 s, kind: pause, nodes: n1, for: 2 s},
    {at: 2 s, kind: heal-core, nodes: all}, {at: 5 s, kind: kill, nodes: n1}' 'may_idle: [faults.timed.2]'
says '^ +1 cut short when the nodes were healed$'
says '^ +1 did not begin before the run ended$'
stores '"pause"[^}]*"after_end":0,"cut_short":1'
stores '"kill"[^}]*"after_end":1,"cut_short":0'

expect 0 "$seedbed" run one.yaml --no-out --set 'duration=1 ns' --set 'expect.may_idle=[nodes]'
says '; 1 event$'
