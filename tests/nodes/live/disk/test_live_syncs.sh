#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The syncs that a data folder needs. The node ends if any one of them fails.
set -eu
. "${srcdir:-.}/tests/nodes/broker/tools/brokers.sh"
here=$(pwd -P)

# number of the sync that fails, node, then options.
run() {
    failing=$1 conf=$2.conf
    shift 2
    exec env "FAILING_SYNC=$failing" \
        "LD_PRELOAD=$build/tests/nodes/live/disk/failing_sync.so" \
        "ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0" \
        seedbed-node --config "$conf" "$@"
}

synced() {
    for path; do
        grep -qxF "$here$path" syncs || fail "no sync of .$path: $(cat syncs)"
    done
    rm syncs
}

# The new folders have durable names, also after --found.
printf '%s\n' 'self = 1' 'program = raft-kv' 'data = a/b/c' 'founding = auto' \
    'peer.1 = unix:peer1' >1.conf
(run 0 1 --found 2>1.log)
synced '' /a /a/b /a/b/c/FOUND.NEW /a/b/c
for start in first second; do
    : >1.log
    run 0 1 2>1.log &
    pids=$!
    await 'started: ' 1.log
    kill $pids
    wait $pids
    # A start does not know who has written the files that it finds.
    [ $start = first ] || synced '' /a /a/b /a/b/c /a/b/c/IDENTITY
    rm -f syncs
done

# Lets each sync of node 1 fail in turn, until the log has the pattern $1 and no
# sync has failed. Node 2 runs, too, if it has a file.
fail_each() {
    for number in $(seq 200); do
        rm -rf data1 data2
        : >syncs
        : >1.log
        run "$number" 1 2>1.log &
        node=$! other=
        if [ -e 2.conf ]; then
            run 0 2 2>2.log &
            other=$!
        fi
        pids="$node $other"
        for _ in $(seq 6000); do
            ! grep -qE " failed$|$1" syncs 1.log || break
            sleep 0.03
        done
        if ! grep -q ' failed$' syncs; then
            grep -qE "$1" 1.log || fail "node 1 is stuck: $(cat 1.log)"
            # shellcheck disable=SC2086
            kill -9 $pids
            wait
            return
        fi
        await '(halt|^seedbed-node): .*(Input/output error|disk)' 1.log
        ! wait $node || fail "exit code 0 after $(grep ' failed$' syncs)"
        [ -z "$other" ] || kill -9 "$other"
        wait
    done
    fail 'node 1 has too many syncs'
}

printf '%s\n' 'self = 1' 'program = broker' 'data = data1' >1.conf
fail_each ': ready$'

# These nodes also store what they learn of each other.
for n in 1 2; do
    printf '%s\n' "self = $n" 'program = raft-kv' "data = data$n" 'founding = auto' \
        'peer.1 = unix:peer1' 'peer.2 = unix:peer2' 'founding_wait = 0 s' \
        'config.election_timeout = 150..200 ms' >$n.conf
done
fail_each 'belongs to cluster'
