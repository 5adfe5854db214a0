#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A folder of the first release stores its configuration when a peer agrees.
# It is refused if it has lost its log.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"

# refused CODE WORDS: node 1 does not start.
refused() {
    expect "$1" timeout 30 "$build/seedbed-node" --config conf1
    grep -q "$2" stderr || fail "expected '$2': $(cat stderr)"
}

# Leaves only the files that the first release had.
make_old() {
    (cd data1 && rm -f CLUSTER IDENTITY STARTS DURABLE PEERS PEER-STARTS)
    echo 1 >data1/INCARNATION
}

# This folder needs no log, because its vote was written only once.
peers=3
start 1
logs 1 'waits for'
stop 1
make_old

for mistake in '$a config.founders = 2' '$a peer.4 = unix:peer4' /peer.3/d \
    's/self = 1/self = 2/' ''; do
    start 1 "$mistake"
    stop 1
done
echo 'config.founders = 1' >>conf1
refused 254 'needs its original configuration first'

start 1
start 2
wait_until test -e data1/CLUSTER
stop 1
echo 'peer.4 = unix:peer4' >>conf1
refused 254 'found node 1 of 4, but the folder data1 belongs to node 1 of 3'
start 1
start 3
expect 0 kv --session put colour green

# A folder without its log is refused each time, until the operator allows it.
logs 1 'belongs to cluster'
stop 1 2 3
make_old
no_log='raft-log-\* are missing.* create the file ALLOW-NO-LOG'
truncate -s 0 data1/raft-log-*
refused 255 "$no_log"
rm data1/raft-log-*
refused 255 "$no_log"
rm data1/INCARNATION
refused 255 "$no_log"
make_old
touch data1/ALLOW-NO-LOG
for _ in 1 2; do
    start 1
    logs 1 'not ready'
    stop 1
    [ ! -e data1/ALLOW-NO-LOG ] || fail "ALLOW-NO-LOG is still there"
done
