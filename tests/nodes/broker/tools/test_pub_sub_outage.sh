#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The broker's clients with a frozen leader, no leader, and a failing disk.
set -eu
. "${srcdir:-.}/tests/nodes/broker/tools/brokers.sh"

leader() {
    for n in 1 2 3; do
        ! perl -MIO::Socket::UNIX -e '$s = IO::Socket::UNIX->new(shift);
            print $s "GET /metrics HTTP/1.0\r\n\r\n"; print <$s>' c$n |
            grep -q '^seedbed_broker_serving 1' || echo $n
    done
}

export SEEDBED_BROKER=unix:c1,unix:c2,unix:c3
for n in 1 2 3; do
    start $n 'peer.2 = unix:peer2' 'peer.3 = unix:peer3' "listen.clients = unix:c$n" \
        'config.durable = yes' 'config.connection_timeout = 1 h' \
        'config.election_timeout = 700..1000 ms'
    echo $! >$n.pid
done
for group in idle stopped; do
    seedbed-sub t -g $group --raw --timeout 20s >$group 2>$group.notes &
    pids="$pids $!"
    await subscribed $group.notes
done

# Neither an idle client nor a stopped one blames a healthy leader.
kill -STOP $!
sleep 2.5
kill -CONT $!
seedbed-pub -q t first
await first stopped
! grep connected idle.notes stopped.notes || fail "a client left a healthy leader"

# Clients leave a frozen leader long before connection_timeout.
frozen=$(leader)
kill -STOP "$(cat "$frozen.pid")"
seedbed-pub -q t second --timeout 20s
await second idle

# The last node's answer counts, wherever it is in the list.
kill -9 "$(cat "$frozen.pid")" "$(cat $((frozen % 3 + 1)).pid)"
last=unix:c$(((frozen + 1) % 3 + 1))
for servers in "$SEEDBED_BROKER" "$last,unix:a,unix:b" "unix:a,$last,unix:b"; do
    cannot_connect "cannot connect: $last: the cluster has no leader" \
        seedbed-pub t m -s "$servers" --timeout 300ms
done

# A broker that cannot store a new group was reached all the same.
mkdir single
cd single
start 1 'listen.clients = unix:../broker' 'config.durable = yes'
cd ..
seedbed-pub -q -s unix:broker t m --timeout 20s
prlimit --pid $! --fsize=1
cannot_store() {
    expect 2 seedbed-sub -s unix:broker t -g new --timeout 1s
    tells 'cannot subscribe: cannot write the topic t: the file is too large'
}
soon cannot_store
