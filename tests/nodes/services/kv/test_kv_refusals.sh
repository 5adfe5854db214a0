#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What seedbed-kv says when it cannot read a value or print an answer, and when
# it gets options or values that make no sense. Nothing is written by mistake.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

cat >node.conf <<CONFIG
self = 1
program = raft-kv
founding = auto
data = data
peer.1 = unix:peer
listen.clients = unix:client
config.pending_max_bytes = 600 KiB
CONFIG
"$build/seedbed-node" --config node.conf 2>log &
node=$!
gone=
trap 'kill -9 $node $gone 2>/dev/null || true; rm -rf "$folder"' EXIT
SEEDBED_KV=unix:client
export SEEDBED_KV
expect 0 "$build/seedbed-kv" --timeout 30000 put colour green

# A benchmark of a cluster that is gone. The last lines look at it.
got=0
{
    "$build/seedbed-kv" --connect unix:gone --timeout 300 bench --clients 2 \
        --ops 1000000 >gone.out 2>gone.err || got=$?
    echo "$got" >gone.code
} &
gone=$!

# refuses CODE LINE COMMAND: the command, a shell's, complains with this line.
refuses() {
    got=0
    sh -c "$3" seedbed-kv "$build/seedbed-kv" >stdout 2>stderr || got=$?
    [ "$got" -eq "$1" ] || fail "exit code $got, expected $1: $3
$(cat stderr)"
    complains "seedbed-kv: $2"
}

unread='cannot read standard input'
for verb in 'put colour -' 'append colour -' 'cas colour green -' \
    'cas colour - red'; do
    refuses 254 "$unread: Is a directory" "\"\$1\" $verb </"
    refuses 254 "$unread: Bad file descriptor" "\"\$1\" $verb <&-"
done
refuses 254 "cas: found - twice, expected one value from standard input; see \
seedbed-kv --help" '"$1" cas colour - - </dev/null'

unwritten='cannot write to standard output'
for verb in 'get colour' '--json get colour' '--json put size 1' \
    'bench --ops 1' '--json bench --ops 1' --help --version; do
    refuses 255 "$unwritten: No space left on device" "\"\$1\" $verb >/dev/full"
    refuses 255 "$unwritten: Bad file descriptor" "\"\$1\" $verb >&-"
done
got=0
"$build/seedbed-node" --version >/dev/full 2>stderr || got=$?
[ "$got" -eq 255 ] || fail "seedbed-node --version: exit code $got"
expect 2 "$build/seedbed-node" --simulated
grep -q 'expected to be started by' stderr || fail "$(cat stderr)"

while IFS='|' read -r verb line; do
    refuses 254 "$line; see seedbed-kv --help" "\"\$1\" $verb"
done <<ROWS
--absent put colour red|put: found --absent, which is for cas
--absent get colour|get: found --absent, which is for cas
--absent bench|bench: found --absent, which is for cas
--session get colour|get: found --session, which is for writes
--session members|members: found --session, which is for writes
--clients 2 delete colour|delete: found --clients, which is for bench
put --ops 2 colour red|put: found --ops, which is for bench
--gets get colour|get: found --gets, which is for bench
--value-size 2 append colour red|append: found --value-size, which is for bench
bench colour|bench: found 'colour', expected only options
put colour --red|Unknown option --red (a value may follow --)
ROWS

expect 0 "$build/seedbed-kv" get colour
[ "$(cat stdout)" = green ] || fail "the value has changed: $(cat stdout)"

expect 0 "$build/seedbed-kv" bench --ops 3
grep -q '^3 puts ' stdout || fail "bench: $(cat stdout)"
expect 0 "$build/seedbed-kv" bench --gets --ops 5
grep -q '^5 gets .* gets/s' stdout || fail "bench --gets: $(cat stdout)"

# In a session. Each append takes effect once, and a refused one leaves the
# connection and the session as they were.
expect 0 "$build/seedbed-kv" --session append song la
expect 0 "$build/seedbed-kv" --session append song la
expect 1 "$build/seedbed-kv" --session cas song lalala x
expect 0 "$build/seedbed-kv" get song
[ "$(cat stdout)" = lala ] || fail "in a session: $(cat stdout)"
expect 0 "$build/seedbed-kv" --session bench --clients 2 --ops 9
grep -q '^9 puts ' stdout || fail "bench --session: $(cat stdout)"

# Words that begin with a dash, and options in all places.
while IFS='|' read -r words value; do
    # shellcheck disable=SC2086  # several words
    expect 0 "$build/seedbed-kv" $words
    expect 0 "$build/seedbed-kv" get -- -t
    [ "$(cat stdout)" = "$value" ] || fail "$words: the value is $(cat stdout)"
done <<ROWS
put -t -5|-5
put --timeout 30000 -t --timeout=30000 -hot --json|-hot
--json put -- -t --json|--json
put -t -- -h|-h
-- put -t --|--
cas -t -- -- -5|-5
ROWS
expect 0 "$build/seedbed-kv" put colour -h
says '^Usage: seedbed-kv'

# Values that are too large.
head -c 500000 /dev/zero >large
"$build/seedbed-kv" put sum - <large
"$build/seedbed-kv" append sum - <large
refuses 254 'not done: the value would be longer than 1 MiB' \
    '"$1" append sum - <large'
head -c 700000 /dev/zero >large
soon refuses 3 "not done: the node was busy all the time; its \
config.pending_max_bytes may be too small for this request" \
    '"$1" --timeout 300 put sum - <large'

# Ctrl-C ends a benchmark with a result.
"$build/seedbed-kv" bench --ops 1000000000 >stdout 2>stderr &
bench=$!
until "$build/seedbed-kv" get bench/99 >/dev/null 2>&1; do
    kill -0 $bench || fail "the benchmark has ended: $(cat stderr)"
    sleep 0.05
done
kill -INT $bench
got=0
wait $bench || got=$?
[ $got -eq 2 ] || [ $got -eq 3 ] || fail "interrupted: exit code $got"
says '^[1-9][0-9]* puts of 64 bytes by 1 clients in .* 1 un(known|available)'
grep -q 'bench: interrupted; 99.* of 1000000000 requests were not tried' stderr ||
    fail "interrupted: $(cat stderr)"

wait $gone
[ "$(cat gone.code)" = 3 ] || fail "no cluster: exit code $(cat gone.code)"
grep -q 'bench: gave up: nothing has succeeded for 10 s; 99.* were not tried' \
    gone.err || fail "no cluster: $(cat gone.err)"
grep -q '^0 puts .* 0 unknown, [1-9][0-9]* unavailable$' gone.out ||
    fail "no cluster: $(cat gone.out)"
