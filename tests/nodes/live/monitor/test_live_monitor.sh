#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shellcheck disable=SC2034,SC2154 # variables of the sourced files
# /metrics and /health of live nodes are true.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/monitor/monitored_nodes.sh"

program=raft-kv peers=3
begin 1
await health 1 503 'the node hears no leader'
await shows 1 'v("raft_leader") == 0 && v("node_healthy") == 0'
begin 2
begin 3
logs 1 'belongs to cluster'
expect 0 kv put colour green
for node in 1 2 3; do
    await health $node 200 ok
done
await shows 1 'v("raft_role,leader") && !v("raft_role,follower") &&
    v("raft_elections_total") == v("raft_term") && v("raft_term") > 0 &&
    v("raft_voters") == 3 && v("raft_voters_up") == 3 &&
    v("raft_peer_up,3") && v("raft_peer_lag_entries,3") == 0 &&
    v("raft_peer_last_contact_seconds,3") < 1'
index=$(sed -n 's/^seedbed_raft_commit_index //p' page)
await shows 3 'v("raft_role,follower") && v("raft_leader") == 1 &&
    v("raft_elections_total") == 0 && v("raft_leader_changes_total") == 1 &&
    v("raft_applied_index") == '"$index"
syncs=$(sed -n 's/^seedbed_disk_sync_duration_seconds_count //p' page)

# A stopped follower lacks exactly the entries since, and catches up.
kill -STOP "$(cat pid3)"
SEEDBED_KV=unix:client1
for value in 1 2 3 4 5; do
    expect 0 kv put colour $value
done
await shows 1 'v("raft_peer_lag_entries,3") >= 5 && !v("raft_peer_up,3") &&
    v("raft_peer_last_contact_seconds,3") > 1 && v("raft_voters_up") == 2 &&
    v("raft_peer_lag_entries,2") == 0 && v("node_healthy") &&
    v("raft_commit_index") - v("raft_peer_lag_entries,3") == '"$index"
kill -CONT "$(cat pid3)"
await shows 1 'v("raft_peer_lag_entries,3") == 0 && v("raft_peer_up,3")'
await shows 3 'v("disk_sync_duration_seconds_count") > '"$syncs"

# A leader without a majority is not healthy.
kill -9 "$(cat pid2)" "$(cat pid3)"
ends 2 137
ends 3 137
await health 1 503 'the leader is cut off from the majority'
await shows 1 'v("raft_voters_up") == 1 && v("raft_role,leader")'

# A new leader does not know the lag of a node that it has never heard.
stop 1
begin 1
begin 2
await shows 1 'v("raft_peer_up,2") && v("raft_peer_lag_entries,2") == 0 &&
    !v("raft_peer_up,3") && !("raft_peer_lag_entries,3" in all)'
stop 2
has_space() {
    shows 1 "v(\"disk_used_bytes\") == $(du -sB1 data1 | cut -f1) &&
        v(\"disk_size_bytes\") == $(df -B1 --output=size data1 | tail -1) &&
        v(\"disk_free_bytes\") <= v(\"disk_size_bytes\")"
}
await has_space
get 1 other
grep -qx '# 404' page || fail "another path: $(cat page)"
stop 1

# A worker is healthy once it is approved. It begins no election, so Raft never
# forgets its leader. With idle_heartbeat, silence is normal.
rm -r data?
program=cluster peers=2
begin 1 'config.founders = 1' 'config.idle_heartbeat = 1 h'
task 1 0 --found
begin 2 'config.founders = 1' 'config.role = worker' 'config.idle_heartbeat = 1 h'
await health 2 503 'the node is not a member of the cluster'
await "$build/seedbed-cluster" --connect unix:client1 approve 2
await shows 1 'v("raft_peer_up,2") && v("raft_voters_up") == 1 &&
    v("raft_peer_last_contact_seconds,2") > 1'
await health 2 200 ok
stop 1
await health 2 503 'the node hears no leader'
stop 2

# failing_sync.so hangs in a sync if its list is a pipe that nobody reads.
# Node 2 then has an entry that it cannot commit.
rm -r data?
program=raft-kv
begin 2
configure 1 '/^self/a listen.http = unix:http1\nconfig.check_quorum = off'
launch ASAN_OPTIONS="${ASAN_OPTIONS:-}:verify_asan_link_order=0" \
    LD_PRELOAD="$build/tests/nodes/live/disk/failing_sync.so"
expect 0 kv put colour green
mkfifo pipe
mv pipe syncs
"$build/seedbed-kv" --timeout 600000 put colour red >/dev/null &
echo $! >pid3
await health 1 503 'the disk has not finished a sync for 10 s'
await shows 1 'v("disk_sync_wait_seconds") >= 10'
logs 1 'unhealthy: the disk has not finished'
logs 2 'unhealthy: entries have waited 10 s for a commit'
await shows 2 'v("raft_commit_wait_seconds") >= 10 && !v("node_healthy")'
exec 3<>syncs
logs 2 'healthy again'
await shows 2 'v("raft_commit_wait_seconds") == 0 && v("node_healthy")'
await health 1 200 ok
await shows 1 'v("disk_sync_wait_seconds") == 0 &&
    v("disk_sync_duration_seconds_sum") >= 10 &&
    v("disk_sync_duration_seconds_bucket,10") < v("disk_sync_duration_seconds_count")'
ends 3 0

# The restart of a peer does not freeze a node whose disk hangs.
stop 2
exec 3>&-
begin 2
logs 1 'node 2: cannot store its new'
get 1 metrics
exec 3<>syncs
expect 0 kv put colour blue

# Only /metrics needs a permission.
echo "permit = user:$(id -un) write" >>conf1
kill -HUP "$(cat pid1)"
is_refused() {
    get 1 metrics && grep -qx '# 403' page
}
await is_refused
await health 1 200 ok
stop 2 1
