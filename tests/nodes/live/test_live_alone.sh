#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A single node needs no address for peers, and can get one with a restart.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"

peers=0
start 1
expect 0 kv put colour green
[ "$(find . -type s)" = ./client1 ] || fail "sockets: $(find . -type s)"
printf '%s\n' 'peer.1 = unix:peer1' 'peer.2 = unix:peer2' >>conf1
kill -HUP "$(cat pid1)"
logs 1 'until a restart:.* peer.1 peer.2'
stop 1
start 1
has_colour
stop 1

peers=2
start 1 '$a config.founders = 1'
start 2 '$a config.founders = 1'
expect 0 kv add 2
has_colour
stop 1 2
