#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Three nodes and a spare one: the leader hands over, dies, and is replaced, while
# a client writes. No write is lost.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

nodes=
trap 'kill -9 $nodes 2>/dev/null || true; rm -rf "$folder"' EXIT
for n in 1 2 3 4; do
    {
        printf 'self = %s\nprogram = raft-kv\ndata = data%s\nfounding = auto\n' "$n" "$n"
        for peer in 1 2 3 4; do
            echo "peer.$peer = unix:peer$peer"
        done
        printf 'listen.clients = unix:client%s\nconfig.founders = 3\n' "$n"
    } >"node$n.conf"
    "$build/seedbed-node" --config "node$n.conf" 2>"log$n" &
    nodes="$nodes $!"
    eval "node$n=$!"
done
SEEDBED_KV=unix:client1,unix:client2,unix:client3,unix:client4
export SEEDBED_KV

kv() {
    "$build/seedbed-kv" --timeout 30000 "$@"
}

# members LIST: these nodes vote, and no others.
members() {
    expect 0 kv members
    got=$(sed -n 's/ votes.*//p' stdout | tr '\n' ' ')
    [ "$got" = "$1 " ] && [ "$(wc -w <stdout)" -ge "$(echo "$1" | wc -w)" ] ||
        fail "found the members $got, expected $1
$(cat stdout)"
}

# A session waits until the cluster has its identity.
expect 0 kv --session put before 0
members '1 2 3'
for i in $(seq 200); do
    kv --session put "key$i" "$i" || exit 1
done 2>writes &
writes=$!
expect 0 kv transfer 1
grep -q '^1 votes, leads' stdout || fail "node 1 does not lead: $(cat stdout)"
# shellcheck disable=SC2154 # eval has set it
kill -9 "$node1"
expect 0 kv replace 1 4
members '2 3 4'
expect 0 kv transfer
wait "$writes" || fail "a write failed: $(cat writes)"
for i in $(seq 200); do
    expect 0 kv get "key$i"
    says "^$i\$"
done

# The other two are enough now. Even just after that death, neither can be removed.
expect 0 kv transfer 3
# shellcheck disable=SC2154
kill -9 "$node2"
! kv --timeout 1000 remove 4 2>stderr || fail "node 4 was removed"
expect 0 kv --session put after 1

expect 1 kv remove 9
complains 'seedbed-kv: not done: node 9 is no member'
expect 1 kv replace 3 4
complains 'seedbed-kv: not done: node 4 is a member already'
expect 0 kv add 4
grep -q 'already done: node 4' stderr || fail "add: $(cat stderr)"
for old in 1 9; do
    expect 0 kv replace $old 4
    grep -q "nothing changed: node $old is not a member, and node 4 already is" \
        stderr || fail "replace $old: $(cat stderr)"
done

# A dead node that joins holds up all changes, until it is removed.
waits() {
    expect 2 kv --timeout 1000 "$@"
    grep -q 'waits for node 1 ' stderr || fail "$*: $(cat stderr)"
}
soon waits replace 2 1
soon waits replace 2 1
soon waits remove 3
expect 0 kv remove 1
members '2 3 4'
expect 254 kv add four
complains 'seedbed-kv: add: expected the numbers of nodes; see seedbed-kv --help'

# Node 2 is dead, so the members 2 and 3 cannot commit that node 4 has left.
needs_force() {
    expect 3 kv --timeout 1500 remove 4
    grep -q 'not done: node 2 does not answer, .* or use --force$' stderr || fail "$(cat stderr)"
}
soon needs_force
expect 0 kv --session put still 1
expect 254 kv --force add 1
soon expect 2 kv --timeout 1500 --force remove 4
