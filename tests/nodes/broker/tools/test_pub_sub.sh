#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# seedbed-pub and seedbed-sub against a real broker.
set -eu
. "${srcdir:-.}/tests/nodes/broker/tools/brokers.sh"

pub() {
    seedbed-pub --timeout 120s "$@"
}

sub() {
    seedbed-sub -q --timeout 120s --wait 120s "$@"
}

expect 254 seedbed-pub t m
tells 'found no address'
export SEEDBED_BROKER=unix:broker
while IFS='|' read -r command complaint; do
    # shellcheck disable=SC2086
    expect 254 seedbed-$command
    tells "$complaint"
done <<'END'
pub|found no topic
pub t a b|more than one message
pub t m --lines|do not go with
pub t m -s broker|found the server
pub t m -s unix:|found the server
pub t m --tls-ca ca.pem|need a server of the form tls:
pub t m --priority 10|from 0 to 9
pub t m --level safe|synced or majority
pub t m --delay 5|expected a duration
pub t m --delay 5000000h|at most 106751d
sub t --wait 99999999999999999999d|at most 106751d
pub t m --at noon|expected a time
pub t m --producer p|need each other
pub t {{Cnt}} -n 2|unknown template
sub a..b|found the pattern
sub t -g a.b|found the group
sub t -n 0|from 1 to
sub t --offset 1 --start new|only one of
sub t --instrument AAPL|VENUE:TYPE:ASSET
sub t --watch -g g|--watch takes no --group
sub t --nonsense|Unknown option
END
for range in '5 1' 5 'a b' '1 1048577'; do
    expect 254 seedbed-pub t "{{Random $range}}" -n 2
    tells 'wrong range .* MIN <= MAX'
done
for command in 'pub t m' 'sub t' 'sub t --delete-group g'; do
    # shellcheck disable=SC2086
    cannot_connect 'cannot connect: unix:broker: No such file' seedbed-$command --timeout 20ms
done

start 1 'listen.clients = unix:broker' 'config.routing = queue' \
    'config.topic.once.durable = no' 'config.topic.tiny.buffer_size = 1' \
    'config.topic.import.buffer_size = 10' 'config.topic.import.when_full = reject' \
    'config.topic.short.max_message_size = 64' \
    'config.topic.slow.*.ack_timeout = 1500 ms' \
    'config.topic.lossy.*.buffer_size = 5' 'config.topic.lossy.*.when_full = drop_oldest' \
    'config.topic.news.*.routing = fanout'

# --count and a failed write leave the other messages to the group.
expect 0 pub orders 'order {{Count}}' --count 5
tells 'published 5 messages \(synced\)'
expect 0 sub orders -g kitchen -n 1 --max-unacked 100
prints '[orders 0] order 1'
expect 0 sub orders -g kitchen -n 2 --no-ack
prints '[orders 1] order 2' '[orders 2] order 3'
expect 255 sh -c 'seedbed-sub -q orders -g kitchen -n 1 -w 20s >/dev/full'
tells 'cannot write to standard output: No space'
expect 0 sub orders -g kitchen -n 2 --reject
prints '[orders 3, delivery 2] order 4' '[orders 4] order 5'
expect 4 seedbed-sub orders -g kitchen -n 1 --wait 50ms
expect 0 sub 'dead.>' -n 2 --raw --watch --start oldest
prints 'order 4' 'order 5'
[ ! -s stderr ] || fail "a notice for a watcher: $(cat stderr)"
expect 1 sub dead.orders.kitchen --delete-group default
expect 0 sub 'dead.>' -n 2 --raw --nack 100ms
tells 'joined the group default .* --watch'
prints 'order 4' 'order 5'
expect 0 sub 'dead.>' -n 2 --raw
prints 'order 4' 'order 5'
expect 0 sub orders -g replay --offset 4 -n 2 --nack 10ms
prints '[orders 4] order 5' '[orders 4, delivery 2] order 5'
expect 0 sub orders --delete-group kitchen
expect 1 sub orders --delete-group kitchen
expect 0 sub 'shop.*' -g archive -w 1ms
expect 0 sub 'shop.*' --delete-group archive
expect 1 sub 'shop.*' --delete-group archive
expect 0 sub orders -g kitchen --since 1h -n 1 --raw
prints 'order 1'
[ ! -s stderr ] || fail "a notice for a new group: $(cat stderr)"
expect 0 sub orders -g kitchen --offset 0 -n 1
tells '--offset is ignored in 1 topic where the group kitchen already exists'
expect 0 sub dead.orders.kitchen --start oldest --wait 1ms
tells '--start is ignored .* group default'
for command in 'put k v' 'put k v --session' 'get k' members; do
    # shellcheck disable=SC2086
    expect 3 seedbed-kv --connect unix:broker $command
    tells 'is a .*message broker'
done

# A slow reader gets each message once. Small messages block in the flush, and
# large ones before it.
for size in 1 70000; do
    count=$((size == 1 ? 20000 : 4))
    pub -q slow.$size "{{Count}} {{Random $size $size}}" -n $count
    sub slow.$size -n $count --raw 2>notes | (sleep 3 && cut -d' ' -f1) >slow
    seq $count | cmp - slow
    [ ! -s notes ] || fail "a notice for a slow reader: $(cat notes)"
done

# What the reader of a pipe has not taken stays in the queue.
pub -q left '{{Count}}' -n 100
sub left --wait 20s 2>notes | { sleep 1; read -r _; }
sub left --wait 20s 2>notes | head -n 2 >taken
expect 0 sub left -n 97 --raw
seq 4 100 | cmp - stdout
# Node.js gives its children a socket instead.
pub -q unread '{{Count}}' -n 3
perl -MSocket -e 'socketpair(my $ours, my $theirs, AF_UNIX, SOCK_STREAM, 0) or die;
    if (!fork) { open STDOUT, ">&", $theirs; exec @ARGV }
    sysread $ours, $_, 2; recv $ours, $_, 1, MSG_PEEK; close $ours; wait' \
    seedbed-sub -q unread --raw --wait 20s 2>notes
expect 0 sub unread -n 2 --raw --wait 20s
prints 2 3

# The notice of missed messages names the topic.
pub -q lossy.a m
expect 0 sub 'lossy.*' -g g -n 1
pub -q lossy.a m -n 15 --sleep 1ms
expect 0 sub 'lossy.*' -g g -n 5
tells 'missed 10 of the messages in lossy.a;'

# Any bytes.
head -c 1048576 /dev/urandom >large
pub -q bytes <large
sub bytes -n 1 --raw --delimiter none | cmp - large
expect 254 sh -c 'seedbed-pub bytes </dev/zero'
tells 'larger than 1 MiB'
printf '"é\\\t\n\n\377\000' | pub -q lines --lines
expect 0 sub lines -n 3
prints '[lines 0] "é\\x09' '[lines 1] ' '[lines 2] \xff\x00'
pub -q escaped '\x0a'
expect 0 sub escaped -n 1
prints '[escaped 0] \x5cx0a'
expect 0 sub lines -g json -n 1 --json
json topic offset producer sequence time_ns priority deliveries missed data
expect 0 sub lines -g json -n 2 --json
says '"data_base64":"/wA="'

# Options of messages, and outcomes.
pub -q order later --delay 1h --priority 9
pub -q order later --at 2199-01-01T00:00:00Z --priority 9
pub -q order -- -low
pub -q order high --priority 5
expect 0 sub order -n 2 --raw
prints high -low
pub -q once m --producer p --sequence 7
expect 0 pub once m --producer p --sequence 7 -n 2 --json
prints '{"topic":"once","sequence":7,"outcome":"duplicate","level":"received"}' \
    '{"topic":"once","sequence":8,"outcome":"confirmed","level":"received","offset":1}'
expect 0 pub once m --producer p --sequence 7
tells 'published 0 messages; skipped 1 whose sequence number'
expect 1 pub once m --level synced
tells 'refused message 1: '
pub -q tiny m
is_full() {
    expect 2 seedbed-pub tiny m --timeout 1s
    tells '1 message is unconfirmed: the topic tiny is full'
}
soon is_full
seedbed-pub tiny m --timeout 0s 2>waiting &
writer=$!
pids="$pids $writer"
await 'waiting: the topic tiny is full .* its first group' waiting
expect 0 sub tiny -n 2
wait $writer

# A named producer stops at a refusal, so a repeated import loses nothing.
set -- pub import '{{Count}}' -n 15 --producer p --sequence 101
expect 1 "$@" --sleep 5ms
await 'refused sequence number 111, so the producer stopped there: .*full' stderr
await 'from message 11 on with --sequence 111$' stderr
sub import -n 10 --raw >imported
expect 0 "$@"
sub import -n 5 --raw >>imported
seq 15 | cmp - imported
printf 'a\n%065d\nc\n' 0 >input
expect 1 sh -c 'seedbed-pub short -l --producer p --sequence 1 <input'
expect 1 sh -c 'seedbed-pub short -l --producer p --sequence 1 --keep-going --json <input'
says '"sequence":3,"outcome":"confirmed"'

# Two TLV messages for market_data, which tests no checksum.
tlv() {
    perl -e 'print pack("VC4Q<Q<VVCCa", 0xDEADBEEF, 1, 1, 1, 0, 1, 0, 3, 0, $_, 1, "x")
        for @ARGV' "$@"
}
tlv 3 4 | pub -q --tlv
# A filter discards the messages of a queue only for a group that is named.
expect 1 sub market_data --type 4 -n 1
tells 'would discard messages of a queue'
expect 0 sub market_data -n 1 --raw --delimiter none --nack 1ms
tlv 3 | cmp - stdout
expect 0 sub market_data -g default --type 4 -n 1 --raw --delimiter none
tlv 4 | cmp - stdout
expect 254 sh -c 'echo text | seedbed-pub --tlv'

# A running subscriber prints at once, and ends in order.
seedbed-sub 'news.*' -g readers >news 2>notes &
reader=$!
pids="$pids $reader"
await subscribed notes
pub -q news.eu hello
await '^\[news.eu 0\] hello$' news
expect 1 sub news.eu --delete-group readers
kill $reader
wait $reader
