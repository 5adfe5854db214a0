#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Peers and folders of another program are refused. A cluster can change it.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
peers=3
for node in 1 2 3; do start $node; done
expect 0 kv --session put colour green
expect 0 kv --session bench --clients 4 --ops 300 # for a snapshot
for node in 1 2 3; do logs $node 'belongs to cluster'; done

# The wrong node does not even use up its number.
peers=4
start 4 's/raft-kv/cluster/; $a config.founders = 3'
soon expect 1 kv --timeout 1000 replace 1 4
logs 2 'node 4: it has another program'
logs 4 'its log may say why'
stop 4
task 4 254 --change-program
rm -r data4
start 4 '$a config.founders = 3'
expect 0 kv add 4
logs 4 'belongs to cluster'

running='seedbed-node: data1: the directory is in use by another process; stop the node first'
task 1 255 --change-program
grep -qx "$running" stderr || fail "$(cat stderr)"
expect 255 "$build/seedbed-node" --unsafe-recover conf1
grep -qx "$running" stderr || fail "$(cat stderr)"

stop 1 2 3 4
mv data2/PROGRAM data2/CLUSTER . # as in a folder of the first release
sed -i s/raft-kv/cluster/ conf?
for node in 1 2; do
    task $node 254
    grep -q 'found cluster (service ids: 0,2,3), but .* belongs to raft-kv' stderr ||
        fail "$(cat stderr)"
done
mv PROGRAM CLUSTER data2

# The way of the manual. It keeps data and members, and has no way back.
for node in 1 2 3 4; do
    task $node 0 --change-program
    start $node 's/raft-kv/cluster/; $a config.founders = 3'
done
has_colour
for _ in $(seq 600); do
    expect 0 "$build/seedbed-cluster" --connect "$SEEDBED_KV" --timeout 30000 members
    ! grep -q '4  active' stdout || break
    sleep 0.05
done
says '4  active +voter'
stop 1
for program in raft-kv raft-counter echo; do
    sed -i "s/^program.*/program = $program/; /^config/d" conf1
    for option in '' --change-program; do
        task 1 254 "$option"
        grep -q 'belongs to cluster (' stderr || fail "$(cat stderr)"
    done
done

# A lost PROGRAM is not guessed. The operator can restore it.
rm data1/PROGRAM
for program in raft-kv cluster; do
    sed -i "s/^program.*/program = $program/" conf1
    task 1 255
    grep -q 'data1/PROGRAM is missing; copy it' stderr || fail "$(cat stderr)"
done
task 1 0 --change-program
cmp data1/PROGRAM data2/PROGRAM
