#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A node does not start if its snapshot or its vote was damaged while it was
# stopped, with the exit code that the manual names.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

cat >node.conf <<CONFIG
self = 1
program = raft-kv
founding = auto
data = data
peer.1 = unix:peer
listen.clients = unix:client
config.snapshot_threshold = 5
CONFIG
node=
trap 'kill -9 $node 2>/dev/null || true; rm -rf "$folder"' EXIT
head -c 100000 /dev/zero | tr '\0' x >value
for round in 1 2 3; do
    # The last start takes no snapshot, so the node is not stopped in the middle
    # of one.
    [ $round != 3 ] || sed -i 's/threshold = 5/threshold = 1000/' node.conf
    # A file of somebody else may come and go.
    [ $round != 2 ] || echo hello >data/notes.txt
    [ $round != 3 ] || rm data/notes.txt
    "$build/seedbed-node" --config node.conf 2>>log &
    node=$!
    for key in 1 2 3 4 5 6 7 8; do
        "$build/seedbed-kv" --connect unix:client --timeout 60000 put $key - \
            <value
    done
    kill $node
    wait $node || fail "the node ended with $?: $(cat log)"
done
mv data whole
snapshot=$(cd whole && echo raft-snapshot-[0-9]*)
[ -f "whole/$snapshot" ] || fail "no snapshot: $snapshot"

# refused FILE WORDS: the node says these words.
refused() {
    expect 255 timeout 60 "$build/seedbed-node" --config node.conf
    grep -q "$2" stderr || fail "$1: $(cat stderr)"
    rm -r data
}

for file in "$snapshot" raft-vote; do
    cp -r whole data
    rm "data/$file"
    refused "$file" "$file was removed"
    cp -r whole data
    truncate -s -1 "data/$file"
    refused "$file" "$file was cut"
done

# A start without one of these is refused, and does no harm.
for file in DURABLE IDENTITY STARTS CLUSTER; do
    cp -r whole data
    mv "data/$file" .
    expect 255 timeout 60 "$build/seedbed-node" --config node.conf
    grep -q "$file was removed" stderr || fail "$file: $(cat stderr)"
    mv "$file" data
    cmp whole/IDENTITY data/IDENTITY
    cmp whole/STARTS data/STARTS
    rm -r whole
    mv data whole
done
cp -r whole data
rm data/raft-log-* data/DURABLE
refused log 'DURABLE was removed'

# The list covers only the end of a file. The program notices the rest.
cp -r whole data
printf y | dd of="data/$snapshot" bs=1 seek=50000 conv=notrunc \
    2>/dev/null
refused snapshot 'halt: raft: .*snapshot'

# The manual says how to start without the list.
mv whole data
rm data/DURABLE
sed -i 's/ .*//' data/INCARNATION
"$build/seedbed-node" --config node.conf 2>>log &
node=$!
expect 0 "$build/seedbed-kv" --connect unix:client --timeout 60000 get 8

# The new list has the files that the node has only read.
kill $node
wait $node
rm "data/$snapshot"
refused "$snapshot" "$snapshot was removed"
