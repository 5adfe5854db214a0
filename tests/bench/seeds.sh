#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Prints the CPU seconds of one seed, from a sweep of each scenario with one job.
# Start it in a build folder. A sweep that does not pass gives no figure.
set -eu
export LC_ALL=C
TIMEFORMAT='%U %S'
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
metrics=

for row in raft-chaos:200 swim-swarm:200 tasks-swarm:100 broker-chaos:200 linux/etcd:20; do
    name=${row%:*} seeds=${row#*:}
    [ -z "${SEEDBED_BENCH_TINY:-}" ] || seeds=2
    if ! { time ./seedbed sweep "$name" --seeds "1..$seeds" --jobs 1 \
        --out "$folder/$name" >"$folder/said" 2>&1; } 2>"$folder/time"; then
        cat "$folder/said" >&2
        exit 1
    fi
    cost=$(awk -v seeds="$seeds" '{ printf "%.2g", ($1 + $2) / seeds }' "$folder/time")
    metrics+="${metrics:+, }\"$name\": $cost"
done
echo "{\"bench\": \"seeds\", \"metrics\": {$metrics}}"
