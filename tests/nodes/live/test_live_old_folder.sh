#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A folder of the first release stores its configuration when a peer agrees.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"

peers=3
start 1
logs 1 'waits for'
stop 1
# Leave only the files that the first release had.
rm data1/CLUSTER data1/IDENTITY data1/STARTS data1/DURABLE
echo 1 >data1/INCARNATION

for mistake in '$a config.founders = 2' '$a peer.4 = unix:peer4' /peer.3/d \
    's/self = 1/self = 2/' ''; do
    start 1 "$mistake"
    stop 1
done
echo 'config.founders = 1' >>conf1
expect 254 timeout 30 "$build/seedbed-node" --config conf1

start 1
start 2
for _ in $(seq 600); do
    [ -e data1/CLUSTER ] || sleep 0.05
done
stop 1
echo 'peer.4 = unix:peer4' >>conf1
expect 254 timeout 30 "$build/seedbed-node" --config conf1
start 1
start 3
expect 0 kv --session put colour green
