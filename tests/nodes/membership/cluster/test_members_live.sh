#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# seedbed-cluster and five live nodes: three founders, a voter and a worker.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
unset SEEDBED_CLUSTER
peers=4

cluster() {
    "$build/seedbed-cluster" --timeout 30000 "$@"
}

# change CODE WORDS...: on a busy machine, a leader may fail meanwhile.
change() {
    code=$1
    shift
    cluster "$@" >/dev/null 2>&1 || true
    expect "$code" cluster "$@"
}

# member NODE [LINES]
member() {
    start "$1" "s/raft-kv/cluster\nconfig.founders = 3\nconfig.leave_on_stop = on\
\nconfig.member_heartbeat = 200 ms\nconfig.offline_after = 2 s\n${2:-}/"
}

# shows PATTERN: waits until the list of members has it.
shows() {
    for _ in $(seq 600); do
        expect 0 cluster members
        ! grep -qE "$1" stdout || return 0
        sleep 0.1
    done
    says "$1"
}

# watcher NUMBER OPTIONS...: it prints to eventsNUMBER.
watcher() {
    number=$1
    shift
    : >"log$number"
    "$build/seedbed-cluster" --timeout 30000 --json watch "$@" \
        >"events$number" 2>>"log$number" &
    echo $! >"pid$number"
    logs "$number" 'a new subscription'
}

for words in '' nonsense approve 'approve 0' 'drain 257' 'remove 1 2' 'members 1' \
    'members --count 1' 'watch --after 5' 'watch --count x' 'members --connect x'; do
    # shellcheck disable=SC2086
    expect 254 cluster $words
    [ "$(wc -l <stderr)" = 1 ] || fail "$words: $(cat stderr)"
done
expect 3 "$build/seedbed-cluster" --timeout 50 --json members
json outcome why

for node in 1 2 3; do member $node; done
for node in 1 2 3; do task $node 0 --found; done
member 4
expect 0 kv --session put colour green
peers=5 # the others have no line for this node
member 5 'config.role = worker\nconfig.tags = gpu,zone=b\nconfig.memory = 2 GiB'
watcher 8 --name audit
stop 8
watcher 9

shows '4  pending +voter +none .*expires in'
shows '5  pending +worker +none .* 2 GiB .* gpu,zone=b'
expect 1 kv add 4
change 0 reject 4
change 1 approve 4
complains 'seedbed-cluster: approve 4: refused: it was rejected; forget it, so that it can ask again'
cluster forget 4 || cluster forget 4 || true
shows '4  pending'
change 0 approve 4 --json
json outcome node index
change 0 approve 5
shows '4  active +voter +(voter|leader) +alive'
change 0 drain 5
shows '5  draining +worker +learner +alive'
expect 0 cluster members --json
json outcome leader term members
says '"node":5,[^}]*"takes_work":false,[^}]*"tags":\["gpu","zone=b"\]'
change 0 resume 5
sed -i 's/zone=b/zone=c/' conf5
kill -HUP "$(cat pid5)"
shows '5  active .*zone=c'
expect 255 sh -c "'$build/seedbed-cluster' --timeout 30000 watch --name audit >/dev/full"
expect 0 cluster watch --json --name audit --count 3
cat stdout >>events8

shows ' leader '
leader=$(awk '$4 == "leader" { print $1 }' stdout)
kill -9 "$(cat "pid$leader")"
ends "$leader" 137
shows "$leader  offline"
change 0 remove "$leader"
shows "$leader  removed +voter +none"
member "$leader"
shows "$leader  removed +voter +none +unknown +0 s"
answers_alone() {
    expect 3 "$build/seedbed-cluster" --timeout 2000 --connect "unix:client$leader" --json members
    says "only node $leader answered; if it is no longer a member"
}
soon answers_alone
has_colour
change 0 drain 5
stop 5
shows '5  left .*\(draining\)'
change 0 remove 5
shows '5  removed'

# The watch that was interrupted gets the same events as the one that ran.
ln -sf events9 log9
logs 9 '"left","node":5'
stop 9
for event in 'joined","node":4' "removed\",\"node\":$leader" 'resumed'; do
    [ "$(grep -c "$event" events9)" = 1 ] || fail "$event: $(cat events9)"
done
grep -q '"leader"' events9 || fail "no new leader: $(cat events9)"
until grep -qF "$(tail -n 1 events9)" events8; do
    expect 0 timeout 60 "$build/seedbed-cluster" watch --json --name audit --count 1
    cat stdout >>events8
done
tail -n "$(wc -l <events9)" events8 | diff - events9 || fail "the events differ"
expect 1 cluster watch --name audit --after 2
expect 1 cluster watch --name nobody --after 2

# A second watch with the same name takes the events of the first.
watcher 7 --name twin
node=$((leader % 3 + 1))
change 0 drain "$node"
ln -s events7 log6
logs 6 draining
kill -STOP "$(cat pid7)"
for verb in resume drain resume; do change 0 $verb "$node"; done
expect 0 cluster watch --name twin --count 3
kill -CONT "$(cat pid7)"
logs 6 'another watch with this name'
ends 7 1

# After a recovery, the former members are removed, and a new node can join.
stop 1 2 3 4
expect 0 timeout 60 "$build/seedbed-node" --unsafe-recover conf4
member 4
for node in 1 2 3; do shows "$node  removed +voter +none"; done
rm log6
peers=6
member 6
shows '6  pending'
change 0 approve 6
shows '6  active +voter +(voter|leader)'
has_colour
