#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The list of addresses may have any order, and may lack nodes.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
peers=3
calm='$a config.election_timeout = 1..2 s'
for node in 1 2 3; do start $node "$calm"; done
expect 0 kv --session put colour green

# finds LIST...: each list is a word of node numbers. Node 3 leads.
finds() {
    for list; do
        SEEDBED_KV=$(echo "$list" | sed 's/./unix:client&,/g; s/,$//')
        expect 0 kv transfer 3
        says '^3 votes, leads'
        says_not '^[12] .*leads'
        expect 0 kv --json get colour
        says '"node":3'
    done
}

finds 123 3 1 321 231 132 912 99923
expect 0 kv --connect unix:client3 transfer 1
logs 2 'ready: node 1 leads'

# The address that the nodes tell for node 3 does not work for this client.
mv client3 client7
finds 172 271 721
