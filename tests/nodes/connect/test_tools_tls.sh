#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Every tool against three nodes that demand client certificates.
set -eu
. "${srcdir:-.}/tests/nodes/broker/tools/brokers.sh"
unset SEEDBED_KV SEEDBED_CALL SEEDBED_CLUSTER SEEDBED_TLS_NAME
expect 0 seedbed-certificates . --node 127.0.0.1,localhost --client alice
expect 0 seedbed-certificates other --client eve
export SEEDBED_TLS_CA=ca.pem SEEDBED_TLS_CERT=alice.pem SEEDBED_TLS_KEY=alice.key

# Ports that are free, and below those that the system chooses.
base=$((2000 + $$ % 800))
while seq "${base}0" "${base}9" | xargs printf ':%04X \n' |
    grep -qf - /proc/net/tcp; do
    base=$((base + 1))
done
all=tls:127.0.0.1:${base}1,tls:localhost:${base}2,tls:127.0.0.1:${base}3

# Each function gets the time limit in ms, and then options.
kv() { seedbed-kv --session put colour green --timeout "$@"; }
cluster() { seedbed-cluster submit --timeout "$@" true; }
call() { seedbed-call cluster.position --timeout "$@"; }
pub() { ms=$1 && shift && seedbed-pub t m --timeout "${ms}ms" "$@"; }
sub() { ms=$1 && shift && seedbed-sub t -n 1 --timeout "${ms}ms" "$@"; }
# Its error has several lines, and the exit code is 1.
script() {
    ms=$1 && shift
    seedbed script t.lua --timeout "${ms}ms" "$@" 2>said || { paste -s said >&2 && return 3; }
}
echo 'kv = require "kv" big = ("x"):rep(900000)
kv.put("big", big) assert(kv.get("big") == big)' >t.lua

# Nodes also have plain addresses, which a client with TLS must not use.
start_cluster() {
    for n in 1 2 3; do
        printf '%s\n' "self = $n" "program = $1" "data = $1$n" \
            'peer.1 = unix:peer1' 'peer.2 = unix:peer2' 'peer.3 = unix:peer3' \
            "listen.clients = unix:plain$n" "listen.clients = tls:127.0.0.1:$base$n" \
            'tls.certificate = node-127.0.0.1.pem' 'tls.key = node-127.0.0.1.key' \
            'tls.ca = ca.pem' 'founding = auto' "${2:-}" >$n.conf
        seedbed-node --config $n.conf 2>$n.log &
        pids="$pids $!"
        echo $! >$n.pid
    done
}

# REASON OPTION...: each repetition of $tool has more time to learn the reason.
refused() {
    reason=$1 limit=0
    shift
    cannot_connect "$reason" more_patiently --connect "$all" "$@"
}

more_patiently() {
    limit=$((limit + 150))
    "$tool" $limit "$@"
}

# TOOL...: they work, refuse wrong certificates, and survive a lost leader.
try_tools() {
    for tool; do
        expect 0 "$tool" 60000 --connect "$all"
        refused "cannot trust the server's certificate" --tls-ca other/ca.pem
        refused 'TLS failed.*unknown ca' --tls-cert other/eve.pem --tls-key other/eve.key
        refused 'hostname mismatch' --tls-name other.test
    done
    # One follower is enough, and its hint does not lead to a plain address.
    rm plain?
    for n in 1 2 3; do
        expect 0 "$1" 60000 --connect "tls:localhost:$base$n"
    done
    expect 0 seedbed-kv --connect "$all" --timeout 60000 --json members
    leader=$(sed 's/.*"leader":\([0-9]\).*/\1/' stdout)
    kill -9 "$(cat "$leader.pid")"
    for tool; do
        (export SEEDBED_CONNECT="$all" && expect 0 "$tool" 60000)
    done
    # shellcheck disable=SC2086
    kill -9 $pids 2>/dev/null || :
    wait
    pids=
}

start_cluster cluster
# Variables for TLS do no harm to a plain address, but options are a mistake.
expect 0 kv 60000 --connect unix:plain1
expect 254 kv 60000 --connect unix:plain1 --tls-ca ca.pem
expect 0 seedbed-kv --connect "$all" --timeout 60000 bench --session --clients 3 --ops 6 --value-size 1000000
expect 254 kv 1s --connect "$all" --tls-cert alice.pem
tells 'PEM file \(--tls-key\)'
expect 254 kv 1s --connect "$all" --tls-cert t.lua
tells 'expected a PEM file'
cannot_connect 'write tls: for tcp:' kv 300ms --connect "tcp:127.0.0.1:${base}1"
for tool in kv cluster call; do
    expect 3 $tool 0.01s --connect unix:none
    for time in 0 -1 5x 25d ''; do
        expect 254 $tool "$time" --connect unix:none
        tells 'expected 1ms to 24d'
    done
done
try_tools kv cluster script
start_cluster platform
try_tools call
# A busy machine may change the leader between pub and sub.
start_cluster broker 'config.routing = queue
config.durable = yes'
try_tools pub sub
