#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Brokers on Raft: snapshots that take many steps, the groups of patterns, and
# different settings.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# Topics change while a snapshot is written. A node that restores one halts if it
# gets another digest.
for seed in 1 2 3 4 5 6; do
    expect 0 "$seedbed" run "$scenarios/broker-cluster.yaml" --no-out --seed $seed \
        --set nodes.config.snapshot_chunk=512B --set nodes.config.snapshot_threshold=20 \
        --set nodes.config.retention_size=4KiB --set nodes.config.snapshot_trailing=0 \
        --set 'faults={start: 50 ms, stop: 4 s, random: [{kind: kill, every: 300 ms, for: 100 ms}]}'
    says_not 'halt'
done

# A slow follower restores a snapshot in several steps.
expect 0 "$seedbed" run "$scenarios/broker-cluster.yaml" --out "$folder/slow" --trace text \
    --set nodes.config.snapshot_chunk=512B --set nodes.config.snapshot_threshold=100 \
    --set nodes.config.retention_size=1MiB --set nodes.config.snapshot_trailing=0 \
    --set 'faults={timed: [{at: 1 s, kind: kill, nodes: n3, for: 1500 ms},
        {at: 2600 ms, kind: slow, nodes: n3, amount: 1 ms, for: 1 s}]}'
says_not 'halt'
# shellcheck disable=SC2016  # for awk
expect 0 awk -F ']' '/node 3 . raft.restore/ { restored = $1 }
    /node 3 . broker.topic: jobs/ { made = $1 }
    END { if (restored != "" && made > restored) print "later" }' \
    "$folder/slow/trace.txt"
says later

# The group of a pattern survives snapshots and a crash of all nodes, whether or
# not a durable topic exists before. The first producer decides that.
for first in jobs live; do
    expect 0 "$seedbed" run "$scenarios/broker.yaml" --out "$folder/$first" --trace text \
        --set nodes.count=3 --set duration=6s --set 'expect={safety: false, elections: 2..}' \
        --set 'nodes.config={durable: yes, topic.live.durable: no, snapshot_threshold: 1,
            snapshot_spacing: 0 B, snapshot_trailing: 0}' \
        --set "clients=[{program: consumer, stop: 1 s, config: {topics: a.*, group: g}},
            {program: producer, rate: 20/s, stop: 2 s, config: {topics: $first}},
            {program: producer, rate: 5/s, start: 4 s, config: {topics: a.b}}]" \
        --set 'faults={timed: [{at: 2500 ms, kind: crash, nodes: all, for: 100 ms}]}'
    expect 0 grep 'broker\.entry' "$folder/$first/trace.txt"
    says ': a\.b, group g'
done

# the new settings of node 1
configure() {
    expect 0 "$seedbed" run "$scenarios/broker.yaml" --out "$folder/run" --trace text \
        --set nodes.count=3 --set duration=5s --set 'expect={elections: 1..}' \
        --set 'clients=[]' --set 'nodes.config={ack_timeout: 2 s, topic.a.routing: queue}' \
        --set "faults={timed: [{at: 1 s, kind: config, nodes: n1, for: 2 s, config: {$1}}]}"
    expect 0 cat "$folder/run/trace.txt"
}
configure 'topic.pay.durable: yes, topic.a.routing: fanout'
says 'differ from those of node 1 in: routing, durable;'
says 'node 1 has the same settings of topics again'
configure 'ack_timeout: 2000 ms, durable: no, cache_size: 1 MiB'
says_not 'differ from'
