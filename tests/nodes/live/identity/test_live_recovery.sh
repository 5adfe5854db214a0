#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# After a forced recovery, all former members stay out, and new ones get in.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"

up() {
    for node; do
        start "$node" '$a config.founders = 3\nabsent = 4,5,6'
    done
}

# refused NODE WORDS: it does not start.
refused() {
    expect 255 timeout 30 "$build/seedbed-node" --config "conf$1"
    grep -q "$2.* see LOST MAJORITY" stderr || fail "node $1: $(cat stderr)"
}

# excluded NODE: it halts, and remembers that.
excluded() {
    up "$1"
    logs "$1" 'halt: .* see LOST MAJORITY'
    ends "$1" 1
    refused "$1" 'before a forced recovery'
}

recover() {
    expect 0 timeout 60 "$build/seedbed-node" --unsafe-recover "conf$1"
}

# Node 1 never hears of node 4, and forgets the others.
peers=6
up 1 2 3
for node in 1 2 3; do
    logs $node 'belongs to cluster'
done
stop 1
up 4
expect 0 kv --session put colour red
expect 0 kv add 4
stop 2 3 4
recover 1
rm data1/PEERS

# Node 4 says if it cannot store its exclusion. Here, a directory is in the way.
up 4
logs 4 'not ready'
mv data4/CLUSTER .
mkdir data4/CLUSTER
up 1
logs 4 'cannot store that this node is excluded'
ends 4 1
rmdir data4/CLUSTER
mv CLUSTER data4
expect 0 kv --session put colour green
excluded 4
has_colour

# A recovery that fails while it loads the files does not mark the folder.
cp data3/CLUSTER before
echo damaged >data3/raft-snapshot-0000000009999
expect 255 timeout 60 "$build/seedbed-node" --unsafe-recover conf3
rm data3/raft-snapshot-0000000009999 data3/DURABLE
sed -i 's/ .*//' data3/INCARNATION
cmp before data3/CLUSTER

# One that fails to write has to be repeated. Directories block its new log file.
for epoch in 1 2 3 4 5 6 7 8 9; do
    seq -f "data3/raft-log-%013g-0000000$epoch" 50
done | xargs mkdir 2>/dev/null || true
expect 1 timeout 60 "$build/seedbed-node" --unsafe-recover conf3
rmdir data3/raft-log-*/
refused 3 'not fully recovered'

# Two recovered survivors say so.
recover 3
up 3
logs 1 'node 3: two survivors were recovered'
logs 3 'node 1: two survivors were recovered'
stop 3

# Nodes 5 and 6 meet while both are empty. Each passes the recovery on.
up 5 6
logs 5 'connected to node 6'
expect 0 kv replace 1 5
expect 0 kv --session put colour green
stop 1
expect 0 kv replace 5 6
expect 0 kv --session put colour green
stop 5 6
up 6
excluded 2
has_colour

# An excluded folder can be recovered, and then excludes the others.
stop 6
recover 2
up 2
excluded 6
expect 0 kv get colour
says '^red$'

# A running node replaces damaged files. After a stop, only a forced recovery helps.
spoil() {
    file=$(grep -l "$1" data2/raft-*)
    printf X | dd of="$file" status=none bs=1 conv=notrunc seek="$(grep -abo "$1" "$file" | sed 's/:.*//;q')"
}
stop 2
start 2 '$a config.founders = 3\nabsent = 4,5,6\nconfig.scrub_interval = 100 ms'
expect 0 kv put colour green
for text in green green RAVOTE; do # log, snapshot, vote
    : >log2
    spoil $text
    logs 2 'damaged files are replaced'
done
stop 2
up 2
expect 0 kv put colour purple
stop 2
spoil purple
recover 2
grep -q 'are lost, at least 1;' stderr || fail "$(cat stderr)"
rm "$(grep -l Xurple data2/raft-bad-*)"
up 2
has_colour
