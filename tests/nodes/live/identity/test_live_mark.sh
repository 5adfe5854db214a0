#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# By default, only --found lets a cluster begin.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
command='$a # founding\nfounding_wait = 0 s'

# Each founder needs the mark, before its start or later.
peers=2
start 1 "$command"
stop 1
rm -r data1
task 1 0 --found
start 1 "$command"
start 2 "$command"
no_leader
logs 2 'if the cluster is new, use --found'
logs 1 'needs --found on node 2$'
task 2 0 --found
expect 0 kv --session put colour green
logs 1 'belongs to cluster'
[ ! -e data1/FOUND ] || fail 'the mark is still there'
task 1 254 --found
complains 'seedbed-node: conf1: the folder data1 already belongs to a cluster; start the node without --found'

# A node with its data needs no mark.
stop 2
start 2 "$command"
peers=3
start 3 '$a config.founders = 2'
task 3 254 --found
complains 'seedbed-node: conf3: node 3 is not a founder; start it without --found'
expect 0 kv add 3
logs 3 'belongs to cluster'

stop 1 2 3
rm -r data1 data2
peers=2
start 1 "$command"
start 2 "$command"
no_leader

# The log follows the marks of the other founders.
stop 1 2
rm -r data1 data2
task 1 0 --found
task 2 0 --found
start 1 "$command"
start 2 '$a founding = command\nfounding_wait = 60 s'
logs 1 'no leader for 1 s$'
rm data2/FOUND
logs 1 'needs --found on node 2$'

# A founder loses a mistaken mark when it meets a member.
stop 2
start 3 '$a peer.3 = unix:peer3\nconfig.founders = 2'
logs 1 'halt: the data folder'
ends 1 1
stop 3
[ ! -e data1/FOUND ] || fail 'the mark has survived a member'
task 2 0 --found
start 1 "$command"
start 2 "$command"
no_leader

task 1 254 --fond
sed -i 's/^founding = .*/founding = yes/' conf3
task 3 254
complains "seedbed-node: conf3:12: founding: found 'yes', expected command or auto"
