#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each protocol runs with a fast start and with a slow one. No metric that begins
# with steady_ may differ, except for counts of operations. The same metrics without
# that prefix must.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"

# options of `seedbed run`: prints a line "name value" for each metric.
metrics() {
    expect 0 "$seedbed" run s.yaml --no-out --json "$@"
    sed -n '/"metrics" : {/,/}/s/^ *"\(.*\)" : \([0-9]*\),*$/\1 \2/p' "$folder/stdout"
}

# The setting that makes the start slow, and the metrics that have to show it. The
# scenario is on stdin. Chance may move a time by 25 % and 15 ms, another figure by 3 %,
# and a rate also by two operations in a run. Figures are rounded to whole numbers.
compare() {
    setting=$1
    shift
    cat >s.yaml
    for seed in $(sample_or_all '1 2' '1 2 3 4 5 6 7 8'); do
        metrics --seed "$seed" >fast
        metrics --seed "$seed" --set "$setting" >slow
        awk -v moving="startup_ns $*" '
            function differs(name, a, b) {
                if (a > 0 && b > 0 && (a - b) ^ 2 == 1) return 0
                return (a > b ? a - b : b - a) > (name ~ /_ns$/ ? a / 4 + 15e6 : a * 0.03 + \
                    (name ~ /_per_s$/ ? 60 : 0))
            }
            NR == FNR { fast[$1] = $2; next }
            { slow[$1] = $2 }
            END {
                for (name in fast) {
                    if (name !~ /^steady_/ || name ~ /_count_/) continue
                    count++
                    if (!(name in slow) || differs(name, fast[name], slow[name]))
                        print name, "was", fast[name], "and is", slow[name]
                }
                if (count < 2) print "there are no steady metrics"
                for (i = split(moving, names); i > 0; i--)
                    if (!differs(names[i], fast[names[i]], slow[names[i]]))
                        print names[i], "does not show the start"
            }' fast slow >wrong
        [ ! -s wrong ] || fail "seed $seed of $(cat s.yaml): $(cat wrong)"
    done
}

late_leader=nodes.config.election_timeout=4..5s

# After the election, one group is still in its pause before the next attempt.
compare $late_leader outage_max_ns leaderless_ns latency_max_ns <<'END'
duration: 20 s
nodes: {count: 3}
network: {links: delay 2ms}
clients:
  - {count: 2, think: 50 ms, timeout: 9 s, config: {retry: 3 s}}
  - {count: 2, think: 50 ms, timeout: 700 ms}
END

compare $late_leader outage_max_ns leaderless_ns <<'END'
duration: 20 s
nodes: {count: 3, program: raft-counter}
network: {links: delay 2ms}
clients: [{program: counter, count: 2, think: 50 ms, timeout: 9 s}]
END

compare $late_leader outage_max_ns leaderless_ns <<'END'
duration: 20 s
nodes: {count: 3}
network: {links: delay 2ms}
clients:
  - script: |
      local kv = require "kv"
      load{think = "50 ms", users = 2, duration = "19.9 s",
           mix = {put = function() kv.put("a", "1") end}}
END

# In a short load, the first operations decide the 99th percentile.
compare $late_leader load_put_p99_ns <<'END'
duration: 20 s
nodes: {count: 3}
network: {links: delay 2ms}
clients:
  - script: |
      local kv = require "kv"
      load{think = "250 ms", duration = "19.9 s", mix = {put = function() kv.put("a", "1") end}}
END
grep -q '^steady_load_put_p99_ns' slow || fail "the load has no steady latency"

compare $late_leader broker_gap_max_ns broker_confirm_max_ns broker_end_to_end_max_ns <<'END'
duration: 20 s
nodes: {count: 3, program: broker}
network: {links: delay 2ms}
clients:
  - {program: producer, rate: 20/s, stop: 19 s, config: {topics: a}}
  - {program: producer, rate: 20/s, stop: 19 s, config: {topics: b}}
  - {program: consumer, config: {topics: a b, group: g, from: oldest}}
END

compare nodes.config.join_interval=3s messages_per_minute <<'END'
duration: 60 s
nodes: {count: 8, program: swim, config: {join_interval: 10 ms, exchange_interval: 1 h}}
network: {links: delay 2ms}
END

# The only worker is not a founder.
cluster='duration: 40 s
network: {links: delay 2ms}
nodes:
  count: 4
  program: cluster
  config: {founders: 3, approval: auto, slots-n1-n3: 0, role-n4: worker, cpus-n4: 64, slots-n4: 64,
           join_after-n4: 0 s, exchange_interval: 1 h}'
for pair in "$late_leader leaderless_ns" 'nodes.config.join_after-n4=4s task_wait_max_ns'; do
    # shellcheck disable=SC2086  # two words
    compare $pair <<END
$cluster
clients:
  - {program: cluster-tasks, think: 1 s, timeout: 20 s, config: {tasks: 20, duration: 1 s}}
END
done

# Jobs that pile up in the start end after it. So these are further apart than the slowest
# start is long.
seq 0 4 | awk '{ print $1 + 1, 8 * $1, "-1 2 1 -1 -1 1 60 -1 1 1 1 -1 1 -1 -1 -1" }' >jobs.swf
for setting in $late_leader nodes.config.join_after-n4=4s; do
    compare "$setting" job_delay_max_ns <<END
$cluster
clients: [{program: cluster-jobs, input_file: jobs.swf, think: 0, timeout: 20 s}]
END
done

# Requests that come while a client still looks for the leader are a part of the start.
# Later ones take two round trips.
cat >s.yaml <<'END'
duration: 30 s
nodes: {count: 5, config: {election_timeout: 1500..3000 ms}}
network: {links: delay 250ms}
clients: [{rate: 20/s, timeout: 5 s, mix: {write: 1}, keys: 1000, config: {retry: 2 s}}]
END
metrics >far
awk '/^steady_latency_p(50|99)_ns/ { good += $2 >= 1e9 && $2 < 1.02e9 } END { exit good != 2 }' far ||
    fail "$(grep steady_latency far)"
