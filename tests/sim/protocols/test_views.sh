#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Views that are written by hand (scripted_views.c) give exactly the expected
# metrics and verdicts.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# Nodes start after 1 ns.
alive=1 suspect=2 dead=3 left=4 ping=9
crash='{at: 2500000001 ns, kind: crash, nodes: n3}'

# exit code, faults, expectations, then lines of the script
views() {
    code=$1 faults=$2 wanted=$3 n=0 lines=
    shift 3
    for line; do
        lines="$lines x$((n += 1)): '$line',"
    done
    cat >"$folder/views.yaml" <<END
duration: 20000001 us
nodes: {count: ${count:-3}, program: $build/tests/sim/protocols/scripted_views.so, config: {$lines}}
faults: {timed: [$faults]}
expect: {$wanted}
END
    expect "$code" "$seedbed" run "$folder/views.yaml" --out "$folder/run"
}

has() {
    for metric; do
        grep -Eq "\"${metric%=*}\" ?: ?${metric#*=}\\b" "$folder/run/run.json" ||
            fail "not $metric: $(grep "\"${metric%=*}\"" "$folder/run/run.json")"
    done
}

views 0 '' 'views_within: 5 s'
has messages_per_1000_periods=2000 period_bytes=20 member_failures=0 group_size=3 \
    messages_per_minute=60 steady_period_bytes=20
views 2 '' 'criteria: [detection <= 5 s]'
views 2 '' 'safety: true' "4 1 3 -1 1 $dead" "5 1 3 -1 0 $alive"
says 'safety: not judged, no check can use the stated facts'
expect 2 "$seedbed" replay "$folder/run" --print-trace
says 'view: member 3, node 3, incarnation none,'
views 1 '' 'safety: true' "4 1 3 -1 1 7"
says_not 'no invariant was judged|safety: 0 facts'

set -- "4 1 3 0 1 $suspect" "6 1 3 0 1 $dead" "9 2 3 0 1 $dead"
views 0 "$crash" 'views_within: 7 s' "$@"
says 'ok views_within 7 s: 6.5 s'
has suspicion_mean_ns=1500000000 detection_max_ns=3500000000 \
    all_know_mean_ns=6500000000 failures_known=1 false_positives=0 smallest_view=2
views 1 "$crash" 'views_within: 6 s' "$@"
says 'view-wrong .* node 2: member 3 is still alive'
views 2 "$crash" 'views_within: 18 s' "$@"
says 'ends too soon'
views 1 "$crash" 'criteria: [all-know <= 15 s]' "$1" "$2"
has failures_known=0
# The run, or the failure, ends before the bound.
views 2 "$crash" 'criteria: [all-know <= 30 s, detection <= 30 s]' "$1" "$2"
says 'all-know .* not known to all'
says 'ok detection'
views 2 '{at: 2 s, kind: crash, nodes: n3, for: 3 s}' 'views_within: 5 s, criteria: [detection <= 9 s]'
says 'ok views_within 5 s: 3(\.0*1?)? s'
# A view that is right for no time is wrong all the time.
views 1 '' 'views_within: 12 s' "1 1 3 -1 1 $dead" "10 1 3 -1 0 $alive" "10 1 3 -1 1 $dead"
# Any way to drop a member that runs is a false positive, also if it is slow.
views 0 '{at: 0 s, kind: slow, amount: 1 ns, nodes: all}' '' "1 1 3 0 0 0" "1 2 3 0 0 $left"
has false_positives=2

# The same accusations without a crash. Node 2 was slow, so it is not healthy.
views 0 '{at: 1 s, kind: slow, amount: 1 us, nodes: n2, for: 1 s}' '' "$@"
has false_suspicions=1 false_positives=2 false_positives_healthy=1
# From suspect to dead is wrong all the time; a partition stops the clock.
views 1 '' 'views_within: 15 s' "$@"
says 'member 3 is still dead .* but it runs'
views 2 '{at: 1 s, kind: partition, nodes: n3}' 'views_within: 5 s' "$@"
says 'keeps members apart'
# Node 3 was paused at the ping, or only before it.
pause='{at: 1500 ms, kind: pause, nodes: n3, for: 1 s}'
views 0 "$pause" '' "2 1 3 0 0 $ping" "$@"
has false_suspicions=0 false_positives=0 false_deaths=1
views 0 '{at: 2 s, kind: pause, nodes: n3, for: 9 s}' '' "$@"
has false_positives=0 false_deaths=1
views 0 '{at: 2 s, kind: crash, nodes: n3, for: 9 s}' '' "$@"
has false_deaths=0
views 0 "$pause" '' "3 1 3 0 0 $ping" "$@"
has false_suspicions=1 false_positives=2 false_deaths=0

views 0 "$crash" 'views_within: 2 s' "2 3 3 0 0 $left" "3 1 3 0 0 $left" "3 2 3 0 0 $left"
has member_failures=0

views 1 '' '' "$1" "5 1 3 0 0 $alive"
says '^ +view-order '
views 1 '' '' "$1" "5 1 3 1 0 $alive"
says '^ +view-incarnation '
views 0 '' 'safety: true, views_within: 2 s' "$1" "4 3 3 1 0 $alive" "5 1 3 1 0 $alive"
views 1 '' '' "1 1 4 0 0 $alive"
says '^ +view-facts '
expect 2 "$seedbed" run "$scenarios/raft-steady.yaml" --no-out --set expect.views_within=1s
says 'no node stated a view'

# A member is not away between two blocks.
views 0 '{at: 500 ms, kind: block, nodes: n3, amount: 1 ms, period: 10 s, for: 19 s}' \
    'may_idle: [faults.timed.0]' "$@"
has false_positives=2
# A failure that is missed counts, even if another one is detected.
views 0 "$crash, {at: 12 s, kind: crash, nodes: n2, for: 1 s}" '' "$@"
has failures_undetected=1 detection_mean_ns=3500000000 undetected_mean_ns=2250000000
views 2 "$crash" 'criteria: [undetected-mean <= 30 s]' "$1"
has 'undetected_mean_ns=17500000...' 'not_all_know_mean_ns=17500000...'
views 2 "$crash" 'criteria: [not-all-know-mean <= 30 s]' "$1"
views 2 "$crash" 'criteria: [unsuspected-mean <= 30 s]'
has 'unsuspected_mean_ns=17500000...'
# A short pause does not excuse the last member that has not heard of a crash.
views 0 "$crash, {at: 7 s, kind: pause, nodes: n2, for: 1 ms}" '' "$@"
grep -Eq '"all_know_max_ns" : 65[0-9]{8}' "$folder/run/run.json" || fail "node 2 was excused"
views 0 "$crash, {at: 7 s, kind: crash, nodes: n2, for: 1 ms}" '' "$1" "$2"
has failures_known=0

count=20
views 0 '' 'views_within: 5 s' "1 1 20 -1 1 $dead" "2 1 20 -1 0 $alive"
has false_positives=1 smallest_view=20
count=21
views 2 '' 'criteria: [false-positives <= 0]' "1 1 21 -1 1 $dead"
says 'never stated view.start'
! grep '"false_positives" :' "$folder/run/run.json" || fail "a count that means nothing"
views 2 '{at: 2 s, kind: crash, nodes: n21}' 'criteria: [failures-undetected <= 0]'

# A member of SWIM sends a ping and an ack each second. Joining adds much in a short run.
expect 0 "$seedbed" run "$scenarios/swim-crash.yaml" --no-out --set duration=30s --set 'faults={}' \
    --set nodes.config.exchange_interval=1h --set 'expect={criteria: [messages-per-minute >= 150,
        steady-messages-per-minute >= 117, steady-messages-per-minute <= 123]}'
