#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A script may have a metric of each built-in name that is not reserved. Its value
# wins, even in a run that also has the built-in metric.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
disable_tools gnuplot

# The first release with scripts has refused these. Never add a name.
tr ' ' '\n' <<'END' | sort >reserved
candidacies commits compared crashes delivered_bytes detection disk_lost_bytes disk_max_bytes disk_max_files
disk_reads disk_removals disk_syncs disk_writes disk_written_bytes elections events failover_max_ns
failover_open_ns failover_time_max_idle_ns failover_time_max_ns failover_time_mean_idle_ns
failover_time_mean_ns failover_time_open_ns failovers first_leader_ns first_leader_term halts highest_term
inflight late_stops latency_max_ns latency_mean_ns latency_p50_ns latency_p90_ns latency_p999_ns
latency_p99_ns leaderless_ns leaders_per_term_max makespan memory messages_corrupted messages_delivered
messages_dropped messages_dropped_checksum messages_dropped_loss messages_dropped_mtu
messages_dropped_no_link messages_dropped_node_down messages_dropped_partition messages_dropped_queue_full
messages_dropped_receiver messages_duplicated messages_sent node_inputs open_max_ns operations
operations_fail operations_info operations_ok operations_open outage outage_max_ns outage_open_ns outages_ns
pending recovery_idle_ns recovery_ns recovery_open_ns restarts sent_bytes startup_ns steady_availability_ppb
steady_error_rate_ppb steady_latency_max_ns steady_latency_max_open_ns steady_latency_p50_ns
steady_latency_p50_open_ns steady_latency_p99_ns steady_latency_p99_open_ns steady_leaderless_ns
steady_outage_max_ns steady_throughput_milli_per_s streams_opened suspicion takeover_max_ns takeover_open_ns
unrecovered utilisation
END
expect 0 "$seedbed" list metrics
awk 'NR > 1 { print $1; if (NF > 2 && match($0, /^[^ ]+ +/) && RLENGTH < units) print $2 }
    NR == 1 { units = index($0, "unit") - 1 }' stdout | grep -x '[a-z0-9_]*' | sort -u >all
[ -z "$(comm -13 all reserved)" ] || fail "no longer listed: $(comm -13 all reserved)"
comm -23 all reserved | split -l 50 - free-
grep -qx cross_region_bytes free-*

# FILE VALUE: a scenario in which a script sets these metrics beside a broker.
scenario() {
    echo "{duration: 2 s, nodes: {count: 3, program: broker, regions: [Frankfurt, Dublin]},
        clients: [{program: producer, region: Dublin, config: {topics: a}},
        {program: consumer, region: Dublin, config: {topics: a}}, {region: Dublin, script: '$(sed "s/.*/metric(\"&\", $2)/" "$1" | xargs -d '\n')'}]}" >s.yaml
}

for names in free-*; do
    scenario "$names" 7
    expect 0 "$seedbed" run s.yaml --out run
    expect 0 "$seedbed" sweep s.yaml --seeds 1..1 -j1 --out sweep
    while read -r metric; do
        [ "$(grep -o "\"$metric\" : [0-9][0-9]*" run/run.json)" = "\"$metric\" : 7" ] ||
            fail "run.json: $(grep "\"$metric\"" run/run.json)"
    done <"$names"
    expect 0 "$build/tests/sim/sweep/ask_sqlite" sweep/results.sqlite \
        "SELECT $(sed 's/^/metric_/' "$names" | paste -sd ,) FROM runs"
    says '^7(\|7)*$'
    expect 0 "$seedbed" report sweep
    rm -r sweep
done

# Criteria judge even a 0, which some built-in metrics have if nothing was measured.
cat free-* | split -l 12 - some-
for names in some-*; do
    scenario "$names" 0
    bounds=$(sed 's/_ns$/& <= 0 s/; s/_bytes$/& <= 0 B/; s/_ppb$/& <= 0%/; s/_per_s$/& <= 0\/s/
        /<=/!s/$/ <= 0/' "$names" | paste -sd ,)
    expect 0 "$seedbed" run s.yaml --no-out --set "expect.criteria=[$bounds]"
    says "[ ,]$(head -n 1 "$names") 0"
done

for metric in commits recovery_idle_ns throughput memory faults_kill; do
    echo "{duration: 1 s, nodes: {count: 1, script: 'count(\"$metric\")'}}" >s.yaml
    expect 1 "$seedbed" run s.yaml --no-out
    says "metric '$metric': Seedbed has one of this name"
done
