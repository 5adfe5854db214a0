#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Idle workers get entries in batches. No task and no read waits for a batch.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# passes CRITERIA OPTION...
passes() {
    criteria=$1
    shift
    expect 0 "$seedbed" sweep "$scenarios/../bench/workers.yaml" --seeds 1..2 \
        --jobs 1 --no-out --set nodes.count=48 \
        --set "expect.criteria=[$criteria]" "$@"
}

# If each entry went to each worker at once, there would be 115,000 inputs and
# 26,000 syncs.
cheap='tasks-completed >= 50, node_inputs <= 50000, disk_syncs <= 11000'
passes "$cheap, task-wait.max <= 20 ms" --set clients.0.stop=14900ms

# The leader sends a batch before it drops the entries. Snapshots in their place
# would take more bytes.
passes "$cheap, sent_bytes <= 5 MiB" --set nodes.config.snapshot_threshold=50 \
    --set nodes.config.snapshot_trailing=0

passes 'operations_ok >= 200, latency.max <= 100 ms' \
    --set nodes.config.reads=index --set nodes.config.follower_reads=on \
    --set 'clients=[{program: kv, count: 8, start: 5 s, think: 700 ms, mix: {read: 1}},
                    {program: kv, start: 5 s, think: 50 ms, mix: {write: 1}}]'
