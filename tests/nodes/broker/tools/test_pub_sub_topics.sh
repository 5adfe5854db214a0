#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Lists, purges and deletes the topics of a single broker and of a cluster.
set -eu
. "${srcdir:-.}/tests/nodes/broker/tools/brokers.sh"

sub() {
    seedbed-sub --timeout 60s "$@"
}

fill() {
    head -c 3000000 /dev/zero | tr '\0' x | fold -w 10000 | seedbed-pub -q -l --timeout 60s "$1"
}

# Succeeds if the folders no longer have the bytes of fill.
has_shrunk() {
    [ "$(cat data*/broker-* data*/raft-* 2>/dev/null | wc -c)" -lt 1000000 ]
}

begin() {
    for n in $nodes; do
        start "$n" "$peers" "listen.clients = unix:c$n" 'config.durable = yes' \
            'config.topic.big.routing = queue' 'config.election_timeout = 1..2 s'
    done
}

end() {
    # shellcheck disable=SC2086
    kill -9 $pids
    wait
    pids=
}

for nodes in 1 '1 2 3'; do
    export SEEDBED_BROKER=unix:c1
    peers=
    if [ "$nodes" != 1 ]; then
        SEEDBED_BROKER=unix:c1,unix:c2,unix:c3
        peers=$(printf '%s\n' 'peer.2 = unix:peer2' 'peer.3 = unix:peer3' 'config.segment_size = 64 KiB')
    fi
    rm -rf data*
    begin
    fill big
    expect 0 sub big -g work -n 100
    expect 0 sub --topics --json
    says '^\{"backlog":200,"consumers":[01],"messages":300,"bytes":3001200,"routing":"queue","durable":true,"topic":"big"\}$'
    expect 0 sub big --groups
    says '^ +200 +[01] +100 +300  big +work$'
    expect 254 sub big --purge -g work
    expect 254 sub '*' --purge
    expect 0 sub big --purge
    wait_until has_shrunk
    end
    begin
    seedbed-pub -q --timeout 60s big after
    expect 0 sub big -g work -n 1
    says '^\[big 300\] after$'

    seedbed-sub --timeout 60s '*' --watch >seen 2>notes &
    pids="$pids $!"
    await subscribed notes
    fill big
    await 'big 600' seen
    expect 0 sub big --delete-topic
    wait_until has_shrunk
    seedbed-pub -q --timeout 60s big anew
    await '^\[big 0\] anew$' seen
    expect 0 sub big --delete-topic
    end
    begin
    expect 0 sub --topics --json
    [ ! -s stdout ] || fail "$(cat stdout)"
    end
done

# Pages end between topics and between groups.
export SEEDBED_BROKER=unix:c1
rm -rf data*
start 1 'listen.clients = unix:c1'
for group in a b; do
    for from in 100 160 220; do
        # shellcheck disable=SC2046
        expect 0 sub -g $group -w 1ms $(seq -f t%g $from $((from + 59)))
    done
done
expect 1 sub none --purge
expect 0 sub --groups
[ "$(awk 'NR > 1 { print $5 $6 }' stdout)" = "$(seq 100 279 | sed 's/.*/t&a\nt&b/')" ] || fail "$(cat stdout)"
expect 0 sub --topics '*'
[ "$(wc -l <stdout)" = 181 ] || fail "$(cat stdout)"

# mock [REFUSAL]: a broker that sends WELCOME with a time-out of over an hour, and
# then BYE with INVALID, or nothing. If the file `cut` exists, it adds a line
# there for each request, and closes the connection.
mock() {
    rm -f mock listens
    perl -MIO::Socket::UNIX -e '$server = IO::Socket::UNIX->new(Local => "mock", Listen => 9);
        $SIG{PIPE} = "IGNORE"; print "listens\n"; close STDOUT;
        while ($client = $server->accept) {
            for ("\x08\x02\xa0\x01" . "\x80" x 6 . "\x01",
                 map { pack "a6 C/a", "\x08\x04\x68\x04\x92\x02", $_ } @ARGV) {
                read $client, $size, 4; read $client, $body, unpack "N", $size;
                print $client pack "N/a", $_ }
            if (-e "cut") {
                system "echo >>cut" if read $client, $body, 1;
                close $client; next }
            1 while read $client, $body, 1 }' "$@" >listens &
    pids="$pids $!"
    await listens listens
}

for option in --topics --purge --delete-topic; do
    mock 'the kind of a packet is unknown'
    expect 1 sub -s unix:mock t $option
    tells 'too old for this'
done
# On a loaded machine, the time may be over before the WELCOME.
for time in 300ms 3s 30s; do
    mock
    ! seedbed-sub -s unix:mock --timeout $time t --purge 2>stderr || fail "it is confirmed"
    grep -q 'cannot connect' stderr || break
done
tells 'the purge is unconfirmed'

# A second request would remove the messages that came after the first.
for option in --purge --delete-topic; do
    : >./cut
    mock
    expect 2 sub -s unix:mock t $option
    tells 'is unconfirmed: the connection ended before the answer'
    [ "$(wc -l <./cut)" = 1 ] || fail "$option was sent again"
done
