#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Three live nodes of the first release get today's program, one by one, while
# clients write. In each mixed state, old and new nodes lead and send snapshots
# to each other. No acknowledged write is lost or doubled.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

release=75ca445
history=${SEEDBED_HISTORY:-$srcdir}/.git
if ! git --git-dir="$history" cat-file -e "$release^{commit}" 2>/dev/null; then
    skip "needs a git checkout with commit $release"
fi
mkdir old
git --git-dir="$history" archive $release nodes proto | tar -x -C old

# The release's own build system takes several times as long.
# shellcheck disable=SC2046,SC2086  # words
build_old() (
    cd old || exit
    packages='gmodule-no-export-2.0 libprotobuf-c libuv libxxhash'
    cc="${CC:-cc} -std=gnu11 -w -D_GNU_SOURCE -DSEEDBED_BUGS=0 -I.
        $(pkg-config --cflags $packages)"
    printf '%s\n' '#define PACKAGE_VERSION "0.1.0"' >config.h
    printf '#include "%s"\n' config.h nodes/cold.h glib.h >common.h
    rm nodes/host/kv_*.c
    protoc-c --c_out=. proto/*.proto && $cc common.h &&
        $cc -include common.h -o seedbed-node proto/*.c nodes/*.c nodes/host/*.c \
            nodes/raft/*.c nodes/echo/echo.c \
            $(pkg-config --libs $packages) -ldeflate -lpthread
)
build_old >build.log 2>&1 || fail "cannot build $release: $(tail -n 30 build.log)"
ln -s "$build" new

trap 'touch finish; kill -9 $(cat pid?) 2>/dev/null || true; wait; rm -rf "$folder"' EXIT
SEEDBED_KV=unix:client1,unix:client2,unix:client3
export SEEDBED_KV

kv() {
    new/seedbed-kv --timeout 60000 "$@"
}

# await COMMAND...: waits until it succeeds.
await() {
    deadline=$(($(date +%s) + 300))
    until "$@"; do
        [ "$(date +%s)" -lt $deadline ] ||
            fail "waited in vain for: $*
$(tail -n 15 log?)"
        sleep 0.05
    done
}

# start NODE: the nodes up to number $upgraded have today's program.
start() {
    cat >"conf$1" <<CONFIG
self = $1
program = raft-kv
data = data$1
peer.1 = unix:peer1
peer.2 = unix:peer2
peer.3 = unix:peer3
listen.clients = unix:client$1
log_probes = yes
config.snapshot_threshold = 100
config.snapshot_trailing = 10
config.segment_size = 4 KiB
CONFIG
    version=old
    [ "$1" -gt "$upgraded" ] || version=new
    : >"log$1"
    $version/seedbed-node --config "conf$1" 2>>"log$1" &
    echo $! >"pid$1"
}

stop() {
    kill "$(cat "pid$1")"
    wait "$(cat "pid$1")" || fail "node $1 ended with $?: $(tail "log$1")"
    rm "pid$1"
}

# join NODE: starts it and waits until it takes part.
join() {
    start "$1"
    await grep -q 'probe raft.commit' "log$1"
}

leads() {
    grep 'probe raft.role' "log$1" | tail -n 1 |
        grep -qE "role [0-9]+ [0-9]+ $1( |\$)"
}

# Sets $leader. Fails if no node leads.
find_leader() {
    for leader in 1 2 3; do
        leads $leader && return
    done
}

# elect NODE: kills leaders until this node leads. It is restarted, too, because
# an old node keeps its election timeout, which may be too long to win.
elect() {
    for _ in $(seq 60); do
        await find_leader
        [ "$leader" != "$1" ] || return 0
        stop "$1"
        join "$1"
        kill -9 "$(cat "pid$leader")"
        wait "$(cat "pid$leader")" 2>/dev/null || true
        join "$leader"
    done
    fail "node $1 never leads"
}

# write KEY: appends numbers, and notes those that were acknowledged.
write() {
    number=0
    until [ -e finish ]; do
        number=$((number + 1))
        if kv append "$1" "$number," 2>/dev/null; then
            echo $number >>"acknowledged-$1"
        fi
        sleep 0.01
    done
}

# The leader has each acknowledged number once, and in order.
check_writes() {
    for key in a b; do
        sort "acknowledged-$key" >wanted
        expect 0 kv get $key
        tr , '\n' <stdout | grep . >found
        sort -cnu found || fail "writes to $key are doubled or out of order"
        lost=$(sort found | comm -13 - wanted)
        [ -z "$lost" ] || fail "lost writes to $key: $lost"
    done
}

# serves LEADER AWAY: the leader and the third node acknowledge writes, so many
# that the node that is away needs a snapshot.
serves() {
    elect "$1"
    stop "$2"
    served=0
    kv bench --clients 4 --ops 300 >bench 2>&1 && leads "$1" || served=1
    join "$2"
    return $served
}

# try LEADER AWAY: on a busy machine the leader may change, so it may take
# several attempts.
try() {
    serves "$@" || serves "$@" || serves "$@" ||
        fail "$upgraded upgraded, node $1 leads without node $2: $(cat bench)"
    sed '1,/probe raft.recover/d' "log$2" | grep -q 'probe raft.restore' ||
        fail "node $2 got no snapshot"
    check_writes
}

# excluded VERSION NODE: this program cannot use the folder of a running node.
excluded() {
    sed 's/unix:/unix:other-/' "conf$2" >other.conf
    expect 255 timeout 30 "$1/seedbed-node" --config other.conf
    grep -q 'in use by another process' stderr || fail "$1: $(cat stderr)"
}

# names NODE WORD...: the command is not done. Fails if the reason is not this
# node, as may happen while the leader changes.
names() {
    reason="seedbed-kv: not done: node $1 is down or too old for this"
    shift
    [ ! -e pid3 ] || ! leads 3 || elect 2
    ! kv --timeout 500 "$@" 2>stderr || fail "done beside an old node: $*"
    grep -qxF "$reason" stderr
}

# refused NODE: because of it, there are no sessions and no changes of members.
refused() {
    await names "$1" remove 1
    await names "$1" --session put session early
    expect 1 kv get session
}

# stop_with_log NODE: fails and starts the node again if it has no log, as just
# after it has installed a snapshot. Today's program would refuse that folder.
stop_with_log() {
    stop "$1"
    [ -z "$(find "data$1" -name 'raft-log-*' -size +0)" ] || return 0
    join "$1"
    return 1
}

upgrade() {
    await stop_with_log "$1"
    upgraded=$1
    join "$1"
}

# module VERSION HEADERS: builds a program that refuses every configuration.
module() {
    ${CC:-cc} -shared -fPIC -I"$2" -o "$1.so" -x c - <<'END'
#include "nodes/node.h"
#include <stdio.h>
#include <stdlib.h>
static void *make(const NodeSetup *setup, char *error, size_t size)
{ snprintf(error, size, "made node %u", setup->self); return NULL; }
static void step(void *node, const Input *input, struct Effects *fx) {}
static const NodeProgram program = {NODE_ABI, "m", "", make, step, free};
const NodeProgram *seedbed_node_program(void) { return &program; }
END
    printf '%s\n' 'self = 1' "program = ./$1.so" 'data = d' 'peer.1 = unix:p' >module.conf
}

# An old module runs in today's host. An old host has a shorter NodeSetup, and
# refuses today's modules.
module old old
expect 254 new/seedbed-node --config module.conf
grep -q 'made node 1' stderr || fail "old module: $(cat stderr)"
module new "$srcdir"
expect 254 old/seedbed-node --config module.conf
grep -q 'built for ABI' stderr || fail "new module: $(cat stderr)"

upgraded=0
start 1
start 2
join 3
write a &
write b &
await test -s acknowledged-a -a -s acknowledged-b
try 1 2
too_old() {
    expect 3 new/seedbed-kv --timeout 2000 members
    grep -q 'too old' stderr || fail "members: $(cat stderr)"
}
soon too_old

# A new program gets neither an old folder nor messages of old nodes.
await stop_with_log 1
sed s/raft-kv/cluster/ conf1 >other.conf
cp -r data1 copy
sed -i s/data1/copy/ other.conf
expect 254 timeout 30 new/seedbed-node --config other.conf
grep -q 'belongs to raft-kv' stderr || fail "old folder: $(cat stderr)"
rm -r copy
new/seedbed-node --config other.conf 2>log1 &
echo $! >pid1
await grep -q 'its program is too old' log1
stop 1
join 1

upgrade 1
excluded old 1
excluded new 2
try 1 2
try 2 1
try 2 3

# A node can go back, as the manual describes.
stop 1
upgraded=0
join 1
rm data1/DURABLE
upgrade 1

upgrade 2
try 3 1
try 2 1
try 2 3
refused 3
stop 3
refused 3
join 3

# Without an identity, a lost node can begin anew, as the manual describes.
stop 1
rm -r data1
await kv put without 1
stop 2
stop 3
sed -i '/^1 /d' data2/PEERS
start 2
join 3
join 1
check_writes
! grep '^cluster ' data?/CLUSTER || fail "an identity before the last upgrade"

upgrade 3
for node in 1 2 3; do
    await grep -q '^cluster ' data$node/CLUSTER
done
[ "$(grep -ho '^cluster [0-9]*' data?/CLUSTER | uniq | wc -l)" = 1 ] ||
    fail "several identities: $(cat data?/CLUSTER)"
try 3 1
expect 0 kv --session put session works
for node in 1 2; do
    elect $node
    check_writes
done

# The old program is refused now, even with an empty folder.
stop 3
mv data3 kept
upgraded=2
start 3
await grep -q 'node 3: its program is too old' log1 log2
stop 3
rm -r data3
mv kept data3
upgraded=3
join 3
expect 0 kv remove 1
echo "$(cat acknowledged-? | wc -l) appends were acknowledged"
