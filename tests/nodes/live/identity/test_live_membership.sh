#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A node whose configuration has lost or gained peers does not start: it would
# count another majority.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

# config SELF COUNT
config() {
    printf '%s\n' "self = $1" 'program = raft-kv' 'data = data' 'founding = auto'
    for peer in $(seq "$2"); do
        echo "peer.$peer = unix:peer$peer"
    done
}

# Starts the node, and stops it when it runs.
start() {
    : >log
    "$build/seedbed-node" --config node.conf 2>log &
    node=$!
    trap 'kill -9 $node 2>/dev/null || true; rm -rf "$folder"' EXIT
    until grep -q ': started: ' log; do
        kill -0 $node || fail "the node did not start: $(cat log)"
        sleep 0.05
    done
    kill $node
    wait $node || fail "the node ended with $?: $(cat log)"
}

# refused SELF COUNT
refused() {
    config "$1" "$2" >node.conf
    expect 254 timeout 30 "$build/seedbed-node" --config node.conf
    grep -v '^20' stderr >said || true # without the log
    echo "seedbed-node: node.conf: found node $1 of $2, but the folder data \
belongs to node 1 of 3; compare self and the peer lines" | diff - said ||
        fail "node $1 of $2"
}

config 1 3 >node.conf
start
refused 1 1
refused 1 2
refused 1 5
refused 2 3
config 1 3 >node.conf
start

# A folder of an earlier version gets the note at its next start, but not if it
# knows more peers than there are.
rm data/CLUSTER
echo '3 00112233445566778899aabbccddeeff' >data/PEERS
refused 1 1
config 1 3 >node.conf
start
refused 1 5

# The number of founders belongs to the folder, too.
config 1 3 >node.conf
echo 'config.founders = 2' >>node.conf
expect 254 timeout 30 "$build/seedbed-node" --config node.conf
grep -q 'found 2 founders, but the folder data was made with 3' \
    stderr || fail "other founders: $(cat stderr)"
rm -r data
start
config 1 3 >node.conf
expect 254 timeout 30 "$build/seedbed-node" --config node.conf
grep -q 'found 3 founders, but the folder data was made with 2.* empty the folder' \
    stderr || fail "no founders: $(cat stderr)"

# A witness needs a peer line.
echo 'config.witnesses = 9' >>node.conf
expect 254 timeout 30 "$build/seedbed-node" --config node.conf
complains 'seedbed-node: node.conf:8: config.witnesses: found 9, expected nodes with a peer line'
