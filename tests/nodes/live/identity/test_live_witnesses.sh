#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A cluster can change its program only after its witnesses are removed.
# shellcheck disable=SC2034 # live_nodes.sh reads $peers
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
witness='$a config.witnesses = 3\nfounding_wait = 0 s'
change='s/raft-kv/cluster/; /witnesses/d'

# refused NODE EDIT
refused() {
    sed -i "$2" "conf$1"
    task "$1" 254 --change-program
    grep -q 'node 3 is a witness; replace or remove' stderr || fail "$(cat stderr)"
}

peers=3
for node in 1 2 3; do start $node "$witness"; done
expect 0 kv --session put colour green
for node in 1 2 3; do logs $node 'belongs to cluster'; done
stop 1 2 3

# A lost PROGRAM can still be restored.
rm data3/PROGRAM
task 3 0 --change-program

# A start without the setting does not make the folder forget the witness.
start 1
logs 1 'not ready'
stop 1
refused 2 s/raft-kv/cluster/
for node in 1 2 3; do refused $node "$change"; done

for node in 1 2 3; do start $node "$witness"; done
has_colour
expect 0 kv remove 3
stop 1 2 3
refused 3 "$change"
for node in 1 2; do
    sed -i "$change" conf$node
    task $node 0 --change-program
    start $node "$change"
done
has_colour
