#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Founders that have all lost their folders found no second cluster.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
two='$a config.founders = 2'

founds_nothing() {
    expect 3 kv --connect unix:client1,unix:client2 --timeout 2500 get colour
    ! grep ': ready' log1 log2 || fail 'a cluster was founded'
}

# Founding waits for a spare node, even if only one founder has its line.
peers=2
start 1
peers=3
start 2 "$two"
logs 2 'waits for node 3$'
founds_nothing
echo 'absent = 3' >>conf2
kill -HUP "$(cat pid2)"
expect 0 kv --session put colour green
start 3 "$two"
expect 0 kv add 3
logs 3 'belongs to cluster'
expect 0 kv transfer 3
stop 1 2
rm -r data1 data2

# Without its line, a running member is heard during founding_wait. By now, it
# waits a second before it dials again.
sleep 1.6
peers=2
for node in 1 2; do start $node '$a founding_wait = 60 s'; done
for node in 1 2; do
    logs $node 'halt: the data folder .* is not the one\|: ready'
    ! grep ': ready' log$node || fail 'there are two clusters'
    ends $node 1
done

# It is enough to have met a member once, even one that knows no folders.
stop 3
rm -r data1 data2 data3/PEERS
start 1
peers=3
start 3 "$two"
logs 1 'founds no cluster, because node 3 has one'
stop 3
peers=2
start 2
founds_nothing

echo 'absent = 3' >>conf2
expect 254 "$build/seedbed-node" --config conf2
complains 'seedbed-node: conf2:11: absent: found 3, expected nodes with a peer line'
expect 254 "$build/seedbed-node" --unsafe-recover
complains 'seedbed-node: --unsafe-recover: found 0 arguments, expected one configuration file; see seedbed-node --help'
