#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A witness that was never a member does not keep later nodes out.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
peers=1
start 1
expect 0 kv --session put colour green
witness='$a config.founders = 1\nconfig.witnesses = 2'
peers=2
start 2 "$witness"
logs 1 'node 2 is at'
stop 2
peers=3
start 3 '$a config.founders = 1'
expect 0 kv add 3

# Node 3 has learnt that node 2 is a witness, and remembers it.
start 2 "$witness"
expect 0 kv add 2
for _ in 1 2; do
    expect 0 kv transfer 3
    says '^2 votes, witness'
    stop 3
    start 3
done

expect 0 kv transfer 3
expect 0 kv remove 3
logs 3 'this node is no longer a member'
expect 0 kv add 3
logs 3 'this node is a member again'
