#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Somebody removes files of a node that is running.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

node=
trap 'kill -9 $node 2>/dev/null || true; rm -rf "$folder"' EXIT

# start THREADS
start() {
    rm -rf data
    printf '%s\n' 'self = 1' 'program = raft-kv' 'data = data' 'founding = auto' \
        'peer.1 = unix:peer' 'listen.clients = unix:client' \
        "io_threads = $1" >node.conf
    "$build/seedbed-node" --config node.conf 2>log &
    node=$!
    expect 0 "$build/seedbed-kv" --connect unix:client --timeout 60000 put k old
}

# It acknowledges no write that its next start would not find.
for threads in 1 2; do
    for mistake in 'rm -r data' 'rm data/raft-log-*' 'mv data/raft-log-* moved' \
        'cp data/raft-log-* copy && mv copy data/raft-log-*'; do
        start $threads
        eval "$mistake"
        expect 2 "$build/seedbed-kv" --connect unix:client put k new
        expect 1 wait $node
        grep -q 'raft-log-.* was removed or replaced' log ||
            fail "$mistake: $(cat log)"
    done
done

# The folder stays locked without LOCK.
start 1
rm data/LOCK
sed 's/unix:/unix:other-/' node.conf >other.conf
expect 255 timeout 30 "$build/seedbed-node" --config other.conf
grep -q 'the directory is in use' stderr || fail "LOCK: $(cat stderr)"
