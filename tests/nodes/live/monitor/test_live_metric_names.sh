#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shellcheck disable=SC2034,SC2154 # variables of the sourced files
# Each program has every metric that the alert rules or the manual name.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires promtool
. "$srcdir/tests/nodes/live/monitor/monitored_nodes.sh"

peers=2
{
    cat "$srcdir/nodes/live/seedbed-alerts.yml"
    sed -n '/^## MONITORING/,/^## /p' "$srcdir/docs/reference/seedbed-node.1.md"
} | grep -oE '\b(seedbed|process)_[a-z_]+' | sed 's/_bucket$//' | sort -u >all
grep -v '^seedbed_.*memory_' all >named
one_shows() {
    shows 1 "$1" || shows 2 "$1"
}
for program in raft-kv raft-counter cluster broker platform \
    "$build/tests/nodes/service/team.so"; do
    rm -rf data?
    begin 1
    await shows 1 'v("node_healthy") == 0 && v("raft_leader") == 0'
    get 1 health
    grep -qx '# 503' page || fail "$program without a leader: $(cat page)"
    begin 2 'config.election_timeout = 1..2 s'
    task 1 0 --found
    task 2 0 --found
    await health 1 200 ok
    await health 2 200 ok
    await one_shows 'v("raft_voters_up") == 2 && v("node_healthy")'
    promtool check metrics <page || fail "promtool refuses those of $program"
    awk '$2 == "TYPE" && /(_raft|_disk|_node| process)_/ && !/_broker_/ { print $3 }' page |
        sort | diff named - || fail "$program has other metrics"
    cat page >>pages
    stop 2 1
done
# Only some programs have a memory budget.
while read -r metric; do
    grep -q "^# TYPE $metric " pages || fail "no program has $metric"
done <all
