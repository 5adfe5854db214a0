#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A cluster of three is founded once, refuses empty and foreign folders, and gets
# a fourth node in the place of a lost one. Others lose their majority, or have a
# witness.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"

# Two of three nodes cannot found a cluster, not even after new settings.
peers=3
start 1
logs 1 'waits for node 2, node 3$'
start 2
logs 1 'waits for node 3$'
kill -HUP "$(cat pid1)"
no_leader
start 3
expect 0 kv --session put colour red
logs 1 'belongs to cluster'
stop 1 2 3
mv data1 foreign
rm -r data2 data3

# In the next cluster, nodes 1 and 3 never meet, and node 3 misses a write.
start 1 's/unix:peer3/unix:nowhere/'
start 2
start 3 's/unix:peer1/unix:nowhere/'
logs 3 'belongs to cluster'
stop 3
expect 0 kv --session put colour green
stop 1 2
mv data1 own
start 3
start 1
logs 1 'halt: the data folder data1 is not the one'
ends 1 1

# Even a node that has forgotten its peers refuses empty and foreign folders.
stop 3
rm -r data1 data3/PEERS
start 3
start 1
logs 3 'node 1: the cluster was founded without its data folder'
logs 1 "node 3: its cluster was founded without this node's data folder"
no_leader
stop 1
rm -r data1
mv foreign data1
start 1
logs 3 'node 1: its data folder belongs to another cluster'
logs 1 'node 3: its data folder belongs to another cluster'
no_leader
start 2
has_colour

# The foreign node meets the new node first, and does not mislead it.
peers=4
stop 1
start 1
start 4 '$a config.founders = 3'
logs 1 'connected to node 4'
logs 2 'node 4 is at unix:peer4'
stop 2
start 2
has_colour

expect 0 kv replace 1 4
says '^4 votes'
says_not '^1 '
stop 1 2
has_colour
identity=$(grep -o '^cluster [0-9]* ' data2/CLUSTER)
for node in 3 4; do
    grep -q "^$identity" data$node/CLUSTER ||
        fail "node $node lacks the identity: $(cat data?/CLUSTER)"
done
sed -i /peer.4/d conf2
expect 254 timeout 30 "$build/seedbed-node" --config conf2
start 2

# A former member learns of node 4 before it gets a snapshot that names it.
expect 0 kv --session bench --clients 4 --ops 400
rm -r data1
mv own data1
stop 4
has_colour
peers=3
start 1
expect 0 kv add 1
stop 1

# A later member cannot come back with an empty folder either.
peers=4
rm -r data4
start 4 '$a config.founders = 3'
logs 4 'halt: the data folder data4 is not the one'
ends 4 1

# Two of three are lost for good. The third goes on alone, but only by force.
stop 2 3
rm -r data?
peers=3
start 1
start 2
start 3
logs 3 'belongs to cluster'
stop 1
expect 0 kv --session put colour green
stop 2
no_leader
expect 255 "$build/seedbed-node" --unsafe-recover conf3 # it still runs
expect 254 "$build/seedbed-node" --unsafe-recover conf4
complains 'seedbed-node: nothing to recover: the folder data4 belongs to no cluster with an identity'
stop 3
expect 0 timeout 60 "$build/seedbed-node" --unsafe-recover conf3
peers=4
start 3
has_colour
start 2
logs 2 'halt: the data folder data2 .* see LOST MAJORITY'
ends 2 1
start 4 '$a config.founders = 3'
expect 0 kv replace 3 4
has_colour

# A witness keeps a cluster alive, has no values, and cannot become another node.
stop 3 4
rm -r data?
peers=3
witness='$a config.witnesses = 3'
for node in 1 2 3; do
    start $node "$witness"
done
logs 3 'belongs to cluster'
stop 1
for operations in 1 400; do # in its log, then in a snapshot
    expect 0 kv --session put colour green
    expect 0 kv --session bench --clients 1 --ops $operations
    has_colour
    expect 1 kv transfer 3
    stop 3
    grep -rq green data2 || fail "node 2 lacks the value"
    ! grep -rq green data3 || fail "the witness has the value"
    expect 254 "$build/seedbed-node" --unsafe-recover conf3
    start 3
    logs 3 'this node is no witness'
    ends 3 255
    start 3 "$witness"
done

# A node with other witnesses is refused, and can be corrected.
start 1 '$a config.witnesses = 1'
logs 1 'node 2: it has other witnesses'
logs 2 'node 1: it has other witnesses'
stop 1
start 1 "$witness"
logs 1 ': ready'

# A new witness comes with its peer line, on one node after the other.
peers=4
for node in 1 2 3; do
    stop $node
    start $node "$witness,4"
    logs $node ': ready'
done
start 4 "$witness,4\\nconfig.founders = 3"
expect 0 kv replace 3 4
