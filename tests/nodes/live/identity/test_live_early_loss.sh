#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A founder that fails before its first entry can be replaced.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
peers=3
start 3 '$a config.election_timeout = 50..60 s'
logs 3 'no connection'
for epoch in 0 1 2; do # in the way of its log
    mkdir data3/raft-log-0000000000001-0000000$epoch
done
start 1
start 2
logs 3 'halt: '
ends 3 1
peers=4
start 4 '$a config.founders = 3'
expect 0 kv replace 3 4
says '^4 votes'
