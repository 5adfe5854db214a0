#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What --backup and --restore refuse, and which founders refuse each other.
# shellcheck disable=SC2034,SC2154 # live_nodes.sh reads $peers; command.sh sets $build
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"

# run CODE NODE OPTION FILE [WORDS]: its only line has these words.
run() {
    expect "$1" "$build/seedbed-node" --config "conf$2" "$3" "$4"
    { [ "$(wc -l <stderr)" = 1 ] && grep -q -- "${5:-}" stderr; } ||
        fail "expected '${5:-}': $(cat stderr)"
}

peers=3
for node in 1 2 3; do
    start $node
done
expect 0 kv --session put colour red
run 0 1 --backup red
run 0 1 --backup again
[ "$(grep -c 'audit: allowed user:.*: back up$' log1)" = 2 ] || fail "$(cat log1)"
expect 0 kv --session bench --clients 1 --ops 20
expect 0 kv --session put colour green
run 0 2 --backup green
[ "$(stat -c %a green)" = 600 ] || fail "others can read the backup"
run 255 1 --backup green 'green exists'
run 255 1 --backup nowhere/none 'cannot write nowhere/none'
run 255 1 --backup - 'expected the name of a new file'
expect 254 "$build/seedbed-node" --config conf1 --backup none --attempt 2
grep -q "found '--attempt'" stderr || fail "$(cat stderr)"
mkdir small
head -c 5000 /dev/zero | tr '\0' x | kv --session put large -
(ulimit -f 2 && run 255 1 --backup small/none 'cannot write small/none')
[ -z "$(ls -A small)" ] || fail "a part of a backup is left"
run 255 1 --restore green 'data1 is in use'

# A leader that was paused has missed a write, and its backup still has it.
expect 0 kv transfer 1
kill -STOP "$(cat pid1)"
SEEDBED_KV=unix:client2 kv --session put late while-paused
"$build/seedbed-node" --config conf1 --backup late 2>late.log &
kill -CONT "$(cat pid1)"
wait $! || fail "$(cat late.log)"
grep -q while-paused late || fail "the backup of a deposed leader is old"

stop 2 3
[ "${TEST_FULL:-}" != 1 ] || run 255 1 --backup none 'reaches no leader'
stop 1
run 255 1 --backup none 'no node of this release runs'
run 255 1 --restore green 'data1 is not empty'
[ ! -e none ] || fail "a refused backup has made its file"
old=$(grep '^cluster' data1/CLUSTER)
mv data3 old3
rm -r data?
run 255 1 --backup none "cannot find the node's folder /"

size=$(wc -c <green)
for length in 17 30 $((size - 17)) $((size - 1)); do
    head -c $length green >bad
    run 255 1 --restore bad 'bad is damaged or cut'
done
sed s/green/greed/ green >bad
run 255 1 --restore bad 'bad is damaged or cut'
sed '1s/1/2/' green >bad
run 255 1 --restore bad 'another format'
: >bad
run 255 1 --restore bad 'not a file that --backup has made'
run 255 1 --restore small 'cannot read small'
sed -i 's/raft-kv/broker/; /segment_size/d' conf1
run 255 1 --restore green 'a backup of raft-kv .* runs broker'
sed -i s/broker/raft-kv/ conf1
sed 's/$/\r/' green >bad
run 255 1 --restore bad 'bad is damaged or cut'
[ "$(ls data1)" = RESTORING ] || fail "after a refused restore, the node can start empty"
if [ "$(id -u)" = 0 ] && chown 1 data1; then
    run 255 1 --restore green 'run --restore as that user'
    chown 0 data1
else
    skip_part "needs root"
fi

# A restore that fails half-way must be repeated.
(ulimit -f 2 && run 255 1 --restore late 'cannot write data1/raft-snapshot')
task 1 255
grep -q 'not fully restored' stderr || fail "$(cat stderr)"
run 0 1 --restore green

# Node 3 is of the old cluster. Node 2 is empty, then has another backup, and
# then another attempt.
witness='$a config.witnesses = 3'
mv old3 data3
start 1 "$witness"
start 3
logs 1 'node 3: .* not restored from the same backup'
logs 3 'node 1: .* not restored from the same backup'
stop 3
rm -r data3
for backup in '' red 'green --attempt 2'; do
    # shellcheck disable=SC2086 # several words
    [ -z "$backup" ] || expect 0 "$build/seedbed-node" --config conf2 --restore $backup
    start 2 "$witness"
    logs 2 'node 1: .* not restored from the same backup with the same --attempt'
    no_leader
    stop 2
    rm -r data2
done

# A majority is not enough to begin.
configure 3 "$witness"
run 0 3 --restore green
! grep -rq green data3 || fail "the witness has the value"
start 3 "$witness"
no_leader
run 0 2 --restore green
start 2 "$witness"
has_colour
logs 3 'belongs to cluster'
! grep -qxF "$old" data3/CLUSTER || fail "the identity is the old one"
run 255 3 --backup none 'a witness has no data'

# A member cannot be restored into the running cluster.
stop 3
rm -r data3
run 0 3 --restore green
start 3 "$witness"
ends 3 1
has_colour
