#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# The example in nodes/examples/service runs as a shared object: inline and in
# processes with one digest, and live. `make installcheck` gives the arguments.
#
#     test_own_service.sh [BINDIR TEAM.SO TEAM.YAML]
set -eu

bin=${1:-$PWD}
work=$(mktemp -d)
nodes=
trap 'for node in $nodes; do kill -9 "$node" || :; done; wait; rm -rf "$work"' EXIT
cp "${2:-tests/nodes/service/team.so}" \
    "${3:-${srcdir:-.}/nodes/examples/service/team.yaml}" "$work"
cd "$work"

fail() {
    echo "test_own_service: $*" >&2
    echo "0%: Checks: 1, Failures: 1, Errors: 0"
    exit 1
}

# The hosts have a Raft, too. Neither copy may call the other.
! nm -D team.so | grep -E ' (raft|service|member|frame|hash|packed|bugs)_' ||
    fail "team.so imports or exports names of the library"

for way in inline process; do
    "$bin/seedbed" run team.yaml --seed 1 --isolation $way --quiet --out $way ||
        fail "$way: exit $?"
    grep -o '"digest" *: *"[0-9a-f]*"' $way/run.json >$way.digest
done
cmp inline.digest process.digest || fail "the digests differ"
grep -q 'captain [1-5]' inline/history.* || fail "no client read a captain"

# Asks all nodes until an answer matches: await SERVICE VERB WHO VALUE PATTERN
await() {
    perl -MIO::Socket::UNIX -e '
        my ($service, $verb, $who, $value, $pattern) = @ARGV;
        $SIG{PIPE} = "IGNORE";
        alarm 60;
        for (my $try = 0;; $try++) {
            select undef, undef, undef, 0.02;
            my $node = IO::Socket::UNIX->new("client" . (1 + $try % 3)) or next;
            print $node pack "N/a", pack "C2 Q<4", 0, $service, ord $verb, 1,
                $who, $value;
            read($node, my $size, 4) or next;
            read($node, my $answer, unpack "N", $size) or next;
            exit if $answer =~ /$pattern/;
        }' "$@" || fail "live: found no answer with $5"
}

start() {
    for n in 1 2 3; do
        printf '%s\n' "self = $n" "program = ./team.so" "data = data$n" 'founding = auto' \
            "peer.1 = unix:$work/peer1" "peer.2 = unix:$work/peer2" \
            "peer.3 = unix:$work/peer3" "listen.clients = unix:$work/client$n" \
            "config.snapshot_threshold = 3" "config.witnesses = 3" >$n.conf
        "$bin/seedbed-node" --config $n.conf &
        nodes="$nodes $!"
    done
}

ok='^\x08\x01\x30' # the id, no status, the index
start
await 32 b 2 600000000000 "$ok"
await 33 r 0 0 'captain 2'
for node in $nodes; do kill -9 "$node"; done
wait
nodes=
start
await 32 r 0 0 'online \[2\]'
await 32 b 2 100000000 "$ok"
await 33 r 0 0 'captain 0'

kv() {
    "$bin/seedbed-kv" --connect unix:client1,unix:client2,unix:client3 \
        --timeout 20000 "$@" >members || fail "seedbed-kv $*: exit $?"
}

kv transfer 2
[ "$(grep witness members | cut -d, -f1,2)" = '3 votes, witness' ] ||
    fail "members: $(cat members)"
kv remove 3
kv --json add 3
grep -q '"node":3,[^}]*"witness":true' members || fail "JSON: $(cat members)"
echo "100%: Checks: 1, Failures: 0, Errors: 0"
