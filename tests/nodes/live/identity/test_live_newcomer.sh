#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# New nodes join a cluster whose files and clients name only the three founders.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
SEEDBED_KV=unix:client1,unix:client2,unix:client3

# up NODE [EDIT]: with the fewest peer lines. A lone leader stays in office.
up() {
    peers=$(($1 > 3 ? $1 : 3))
    start "$1" "${2:-}
        1i config.check_quorum = off
        /^self = [4-9]/a config.founders = 3"
}

crash() {
    for node; do
        kill -9 "$(cat "pid$node")"
        ends "$node" 137
    done
}

# A node of another cluster, for later.
for node in 1 2 3 4; do up $node; done
expect 0 kv add 4
logs 4 'belongs to cluster'
crash 1 2 3 4
mv data4 foreign
rm -r data?

for node in 1 2 3; do up $node; done
expect 0 kv --session put colour green
up 4 's/data4/foreign/'
logs 2 'node 4: its data folder belongs to another cluster'
soon expect 1 kv --timeout 1000 add 4
complains 'seedbed-kv: not done: the leader does not know node 4; start it as in NEW NODES of seedbed-node(1)'
stop 4

# Node 4 replaces node 1 and leads, while a client writes.
(
    until [ -e enough ]; do
        kv --session append song x
        printf x >>sung
        sleep 0.01
    done
) &
echo $! >pid0
crash 1
up 4
expect 0 kv replace 1 4
expect 0 kv transfer 4
says '^4 votes, leads'
touch enough
ends 0 0
expect 0 kv get song
[ "$(cat stdout)" = "$(cat sung)" ] || fail 'writes are lost or doubled'

# Another node cannot take over the number or change the address.
up 9 's/self = 9/self = 4/; /^peer.[5-9]/d; s/peer4/wrong/'
logs 2 'node 4: it has another data folder'
stop 9
! grep wrong data[23]/ADDRESSES || fail 'the wrong address is stored'

# Node 3 misses node 5, and learns of it from the others.
stop 3
up 5
expect 0 kv add 5
expect 0 kv --session bench --clients 4 --ops 400
stop 5
up 3
logs 3 'node 5 is at unix:peer5'
expect 0 kv remove 5
has_colour

# It remembers that without any peer, but not from a damaged file.
stop 2 3 4
cp data3/ADDRESSES whole
sed -i s/peer5/peer6/ data3/ADDRESSES
expect 255 timeout 30 "$build/seedbed-node" --config conf3
complains 'seedbed-node: data3/ADDRESSES was damaged or cut; see LOST DATA in seedbed-node(1)'
rm data3/ADDRESSES
expect 255 timeout 30 "$build/seedbed-node" --config conf3
grep -q 'add its peer line' stderr || fail "no addresses: $(cat stderr)"
mv whole data3/ADDRESSES
up 3
logs 3 'no connection to node 5'

# A node can move, if the others have no peer line for it.
up 4 's/peer4/moved/'
has_colour
up 2

# The leader dies with the only copy of a change. The command sends it again.
# The new node is a witness, and only its own file says so.
up 6 's/peer4/moved/; 1i config.witnesses = 6'
for node in 2 3 4; do logs $node 'node 6 is at'; done
expect 0 kv transfer 2
has_colour
crash 3 4 6
kv --force replace 2 6 >replaced 2>&1 &
echo $! >pid0
for _ in $(seq 600); do
    expect 0 kv members
    ! grep -q '^6 joins' stdout || break
    sleep 0.05
done
says '^6 joins, witness'
crash 2
up 3
up 4 's/peer4/moved/'
up 6 's/peer4/moved/; 1i config.witnesses = 6'
ends 0 0
grep -q '^6 votes, witness' replaced || fail "not replaced: $(cat replaced)"
has_colour

# A new peer line on one node reaches the others.
seq 4 7 | sed 's/.*/peer.& = unix:peer&/; s/peer4/moved/' >>conf3
kill -HUP "$(cat pid3)"
logs 4 'node 7 is at unix:peer7'
