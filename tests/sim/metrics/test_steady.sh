#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Availability, throughput, steady latencies and the takeover of whole runs, against
# a second computation from their series, and in the pictures of a sweep.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
cat >s.yaml <<'END'
duration: 20 s
nodes: {count: 3, config: {heartbeat: 25 ms, election_timeout: 1200..2400ms}}
network: {links: delay 20ms 2ms loss 1%}
clients:
  - {count: 1, think: 200 ms, timeout: 5 s, config: {retry: 1 s}}
  - {count: 1, think: 400 ms, timeout: 4 s, config: {retry: 2 s}}
faults: {timed: [{at: 10 s, kind: crash, nodes: leader}]}
END

# options of `seedbed run`
run() {
    rm -rf out
    expect 0 "$seedbed" run s.yaml --out out "$@"
}

metric() {
    sed -n "s/^ *\"$1\" : \([0-9]*\),*\$/\1/p" out/run.json
}

# name, value, and how many times as high the metric may be
is() {
    awk -v got="$(metric "$1")" -v want="$2" -v most="${3:-1.0001}" 'BEGIN {
        exit !(got != "" && want > 0 && got >= want * 0.9999 && got <= want * most) }' ||
        fail "$1 is '$(metric "$1")', expected $2"
}

# Prints when the first leader after the time $1 was elected.
elected() {
    awk -F, -v after="$1" 'NR > 1 && $2 == 3 && $4 > after { print $4 }' out/roles.csv |
        sort -n | head -1
}

# percent, pattern for the process: the quantile of the operations that ended.
quantile() {
    awk -F, -v up="$(elected 0)" -v process="$2" 'NR > 1 && $1 >= up && $3 != 0 &&
        $5 ~ process { printf "%.0f\n", $2 - $1 }' out/operations.csv | sort -n |
        awk -v q="$1" '{ all[NR] = $1 } END { print all[int((NR * q + 99) / 100)] }'
}

# The end of the time in which clients are active. A client always waits or
# thinks briefly, so an outage begins with a success or the next invocation.
check_figures() {
    start=$(awk -F, -v up="$(elected 0)" 'NR > 1 && $1 < up && $2 > end { end = $2 }
        END { printf "%.0f", end }' out/operations.csv)
    is startup_ns "$start"
    figures=$(awk -F, -v start="$start" -v end="$1" 'NR > 1 {
            began[NR] = $1; ended[NR] = $2; outcome[NR] = $3
            if ($2 > end) end = $2 }
        END {
            last = start
            for (i = 2; i <= NR; i++) {
                if (outcome[i] == 0 || ended[i] < start + (outcome[i] != 1)) continue
                all++
                if (outcome[i] != 1) continue
                ok++
                from = ended[i]
                for (j = 2; j <= NR; j++)
                    if (ended[j] > last && began[j] < from) from = began[j]
                if (from < last) from = last
                if (ended[i] - from >= 1e9) down += ended[i] - from
                last = ended[i]
            }
            up = 1 - down / (end - start)
            printf "%.0f %.0f", 1e9 * (up < ok / all ? up : ok / all),
                int(1e12 * ok / (end - start)) }' out/operations.csv)
    is steady_availability_ppb "${figures% *}"
    is steady_throughput_milli_per_s "${figures#* }"
    for q in 50 99; do
        is steady_latency_p${q}_ns "$(quantile $q .)" 1.008
        for group in 0 1; do
            is steady_latency_p${q}_clients_${group}_ns "$(quantile $q $group)" 1.008
        done
    done
    is steady_latency_max_ns "$(quantile 100 .)"
}

for seed in 1 2 3; do
    run --seed $seed
    check_figures 20e9
    is takeover_max_ns $(($(elected 10e9) - 10000000000))
done

# A leader that is cut off is lost, although its lease still answers reads.
for side in leader 'leader, one'; do
    run --set nodes.count=5 --set nodes.config.reads=lease \
        --set 'clients=[{rate: 50/s, mix: {read: 1}}]' \
        --set "faults.timed=[{at: 10 s, kind: partition, groups: [[$side], rest]}]"
    is takeover_max_ns $(($(elected 10e9) - 10000000000))
done

# Clients that have stopped do not dilute an outage.
run --set clients.0.stop=16s --set clients.1.stop=16s
check_figures 16e9

# Writes are not repeated, so they wait for their time-outs.
for group in 0 1; do
    set -- "$@" --set "clients.$group.mix={write: 1}"
done
run "$@" --set nodes.config.election_timeout=100..200ms \
    --set 'expect.criteria=[served-latency.max <= 2 s, takeover-time <= 1 s]'
says 'takeover-time 0\.... s, failover-time [1-5]\.... s$'
says "see the clients' timeout"
says 'startup +0\.... s;'
says ' availability [0-9.]+ %, steady-latency p50 [0-9.]+ ms, p99 at least about '
says '^ +clients 1: p50 [0-9.]+ ms, p99 at least about '
says " availability $(metric steady_availability_ppb | awk '{ printf "%.2f", $1 * 1e-7 }') %"
says 'ok served-latency.max <= 2 s'
is steady_latency_p99_open_ns "$(metric steady_latency_p99_ns)"
[ "$(metric steady_latency_p50_open_ns)" = 0 ] || fail "the median is marked"
disable_tools gnuplot
expect 0 "$seedbed" report out
grep -q 'steady latency p99</dt><dd>[^<]*<span[^>]*>or more' out/report.html ||
    fail "the report does not mark the lower bound"
enable_tools

# In a criterion, an operation without an answer is endless.
expect 1 "$seedbed" run s.yaml --no-out "$@" \
    --set 'expect.criteria=[steady_latency_p99_clients_1_ns <= 500 ms]'
expect 1 "$seedbed" run s.yaml --no-out "$@" \
    --set 'expect.criteria=[steady-latency.p99 <= 9 s]'
says 'endless, because too many operations were not served'

run --set duration=11s
says 'takeover-time at least 1.000 s, failover-time at least 1.000 s$'

# The pause of a client is no failover time.
run --set 'clients=[{start: 4 s, think: 14 s, timeout: 5 s}]'
says 'leader: takeover-time 1\.[0-9]+ s, failover-time at least 3\.[0-9]+ s$'

run --set duration=3s --set faults=null --set 'clients=[{name: a-b}, {name: a_b}, {name: a-open}]'
for group in a_b 1 2; do
    [ -n "$(metric steady_latency_p50_clients_${group}_ns)" ] || fail "no group $group"
done

run --set 'clients=[]'
[ -z "$(metric steady_availability_ppb)$(metric steady_latency_p50_ns)" ] ||
    fail "a run without clients has figures of clients"

# The client asks at the start and after 15 s. Its pause is no failover.
cat >idle.yaml <<'END'
duration: 17 s
nodes: {count: 3}
network: {links: delay 2ms}
clients: [{think: 15 s, timeout: 5 s}]
faults:
  timed:
    - {at: 3 s, kind: kill, nodes: leader, for: 1 s}
    - {at: 9 s, kind: kill, nodes: leader, for: 1 s}
END
# exit code, criterion, options
idle() {
    code=$1 criterion=$2
    shift 2
    rm -rf out
    expect "$code" "$seedbed" run idle.yaml --out out --set "expect.criteria=[$criterion]" "$@"
}
idle 0 'takeover-time <= 1 s'
first=$(($(elected 3e9) - 3000000000)) second=$(($(elected 9e9) - 9000000000))
is takeover_max_ns $((first > second ? first : second))
is failover_time_max_ns $((first + second)) 2
is recovery_idle_ns 5e9 1.1
idle 1 'failover-time <= 100 ms'
idle 0 'failover-time <= 2 s'
idle 2 'recovery_ns <= 2 s'
says 'not judged, clients were idle'
# The leader has survived the first fault, although no success shows that.
idle 0 'takeover-time <= 1 s' --set faults.timed.0.nodes=followers \
    --set faults.timed.0.for=10ms --set faults.timed.1.kind=partition
is takeover_max_ns $(($(elected 9e9) - 9000000000))

# sweep, metric, row, column (6: value, 12: at_least) of a line picture
cell() {
    awk -F, -v row="$3" -v column="$4" 'NR == row + 1 { print $column }' "$1/line-$2.csv"
}

# a condition of awk
holds() {
    awk "BEGIN { exit !($1) }" || fail "expected $1"
}

# A sweep draws the numbers of its runs.
expect 0 "$seedbed" sweep s.yaml --seeds 1..1 --out w "$@" \
    --vary nodes.config.election_timeout=100..200ms,1200..2400ms
expect 0 "$seedbed" plot w -m availability -m takeover-time -m failover-time \
    -m steady_latency_p99_clients_1_ns -m latency_p99_ns
run "$@"
is steady_availability_ppb "$(cell w availability 2 6)e7"
is takeover_max_ns "$(cell w takeover_max_ns 2 6)e6"
holds "$(cell w takeover_max_ns 1 6) < 1000"
holds "$(cell w steady_latency_p99_clients_1_ns 1 12) == 1"
grep -q '>p99 latency of clients 1 (s)' w/line-steady_latency_p99_clients_1_ns.svg ||
    fail "the axis does not name the group"
grep -q 'runs had a new leader' w/line-failover_time_max_ns.svg ||
    fail "the caption does not say that the clients decide the failover time"
grep -q 'first leader' w/line-latency_p99_ns.svg ||
    fail "the caption does not say that latencies include the start"

# The same outage gives the same figures after a quick and after a slow start.
cat >spans.yaml <<'END'
duration: 20 s
nodes: {count: 3, config: {heartbeat: 25 ms}}
clients: [{think: 50 ms, timeout: 500 ms}]
faults: {timed: [{at: 16 s, kind: pause, nodes: all}]}
END
expect 0 "$seedbed" sweep spans.yaml --seeds 1..1 --out spans \
    --vary nodes.config.election_timeout=100..200ms,7..8s
for pair in availability:steady_availability_ppb error-rate:steady_error_rate_ppb \
    throughput:steady_throughput_milli_per_s; do
    equal=${pair%:*} own=${pair#*:}
    expect 0 "$seedbed" plot spans -m "$equal" -m "$own"
    holds "($(cell spans "$own" 1 6) / $(cell spans "$own" 2 6) - 1) ^ 2 > 0.1 ^ 2"
    holds "($(cell spans "$equal" 1 6) / $(cell spans "$own" 2 6) - 1) ^ 2 < 0.04 ^ 2"
done
holds "$(cell spans error-rate 1 12) == 1" # the run ends in its outage
