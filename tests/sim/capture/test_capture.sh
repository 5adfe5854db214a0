#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Captures beside an independent reader: tshark finds every checksum right,
# nothing malformed (with our profile and without), nothing missing from a TCP
# stream, and the fields of our messages. Captures given as arguments are
# judged too: test_capture.sh FILE...
set -eu

srcdir=${srcdir:-.}
source=$(cd "$srcdir" && pwd)
. "${srcdir:-.}/tests/helpers/skip.sh"
requires tshark

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

fail() {
    echo "test_capture: $*" >&2
    exit 1
}

. "$source/tests/helpers/tshark.sh"
mkdir "$folder/plain" # the profile of a user who has none

# file: with no help, tshark takes no message of ours for another protocol's.
plain() {
    WIRESHARK_CONFIG_DIR=$folder/plain WIRESHARK_DATA_DIR=$folder/data \
        tshark -r "$1" -2 -T fields \
        -e frame.protocols -e _ws.malformed 2>"$folder/stderr" |
        sort | uniq -c >"$folder/found"
    [ -s "$folder/found" ] || fail "$1: plain tshark reads nothing"
    if grep -v -E ' eth:ethertype:ip(:data|:(udp|tcp)(:data)?)[[:space:]]*$' \
        "$folder/found" >&2; then
        fail "$1: to plain tshark not just data"
    fi
}

# If the network corrupts nothing, every message is whole and decoded.
sound() {
    none 'seedbed.message == "damaged"'
    none 'udp.port == 46001 && !pbf.seedbed.raft.Message.checksum'
    some 'pbf.seedbed.raft.AppendRequest.term'
    some 'pbf.seedbed.raft.Entry.checksum'
    some 'pbf.seedbed.kv.Request.key'
    some 'pbf.seedbed.kv.Reply.index'
}

# file, just judged: a client's stream holds the bytes of its segments, all of
# them.
follow() {
    stream=$(awk '$2 == 46002 && $3 > 0 { print $1; exit }' "$folder/packets")
    [ -n "$stream" ] || fail "$1: no client spoke"
    read_capture "$1" --disable-protocol seedbed -q -z "follow,tcp,raw,$stream" \
        >"$folder/follow"
    sent=$(awk -v stream="$stream" '$1 == stream { sum += $3 }
        END { print sum + 0 }' "$folder/packets")
    shown=$(grep -E -x '[[:space:]]*([0-9a-f]{2})+' "$folder/follow" |
        tr -d '[:space:]' | wc -c)
    [ "$shown" -eq $((2 * sent)) ] ||
        fail "$1: stream $stream has $sent bytes, followed $shown digits"
}

# file: checks the filters that were noted, and those for every capture.
judge() {
    plain "$1"
    none '_ws.malformed'
    none 'ip.checksum.status == "Bad" || udp.checksum.status == "Bad" || tcp.checksum.status == "Bad"'
    none 'ip.checksum.status == "Unverified"'
    none 'tcp.analysis.flags'
    none '_ws.expert.severity == "Error"'
    check_filters "$1" -T fields -e tcp.stream -e tcp.dstport -e tcp.len
    if grep -q -i lua "$folder/stderr"; then
        cat "$folder/stderr" >&2
        fail "$1: the dissector complains"
    fi
}

for capture in "$@"; do
    cp "$capture" "$folder"
    judge "$folder/$(basename "$capture")"
done

# name, duration: a real run, ended too soon for what its scenario expects.
run() {
    ./seedbed run "$source/tests/scenarios/$1.yaml" --seed 1 \
        --set duration="$2" --capture pcap --quiet \
        --out "$folder/$1" || [ $? -le 2 ]
    real=$folder/$1/capture.pcap
}

# Lost, doubled, damaged and late packets, crashes, resets.
for scenario in raft-chaos raft-regions; do
    run "$scenario" "4 s"
    judge "$real"
    follow "$real"
done
run raft-streams "700 ms"
sound
some 'tcp.port == 46001 && pbf.seedbed.raft.AppendRequest.term'
judge "$real"
run counter-lease "500 ms"
none '_ws.malformed || seedbed.message == "damaged"'
some 'tcp.port == 46007 && pbf.seedbed.counter.Request.lease'
judge "$real"
run members-lifecycle "1 s"
none '_ws.malformed || seedbed.message == "damaged"'
some 'tcp.port == 46008 && pbf.seedbed.cluster.Request.subscriber'
some 'udp.port == 46009 && pbf.seedbed.cluster.Datagram.request'
judge "$real"
run raft-partition "6 s"
sound
judge "$real"
follow "$real"

# A field that the .proto file lacks is seen: every message of Raft has a
# checksum.
sed -i '/fixed64 checksum = 15/d' "$folder/profile/protobuf/proto/raft.proto"
some 'seedbed.message == "damaged" && udp.port == 46001'
check_filters "$real" -q -c 200
cp -f "$source/proto/raft.proto" "$folder/profile/protobuf/proto"

# Our ports belong to nobody else, and those that streams come from neither.
tshark -G decodes 2>/dev/null >"$folder/decodes"
grep -q '^udp\.port' "$folder/decodes" || fail "no list of dissectors"
if awk -F '\t' '($1 == "udp.port" || $1 == "tcp.port") &&
        $2 >= 46000 && $2 <= 46255 ||
        $1 == "tcp.port" && $2 >= 35000 && $2 <= 44000 && $2 != 40000' "$folder/decodes" |
    grep . >&2; then
    fail "a built-in dissector claims a port of ours"
fi

# Wireshark does not guess at the messages of other programs: here at half a
# question to a DNS server, on channel 32.
echo '0000 12 34 01 00 00 01 00 00 00 00 00 00 03 77 77' | sed p >"$folder/bytes"
text2pcap -q -u 46032,46032 "$folder/bytes" "$folder/other.pcap" 2>/dev/null
some 'seedbed.channel == "Channel 32"'
none '_ws.malformed || dns'
check_filters "$folder/other.pcap" -q

tests/helpers/make_run "$folder" 5 2 6 1 >/dev/null
capture=$folder/capture.pcap

# Nanoseconds since 2020, in order.
capinfos -T -m -r -o -a "$capture" >"$folder/infos"
grep -q True "$folder/infos" || fail "packets out of order"
[ "$(od -An -tx4 -N4 "$capture" | tr -d ' ')" = a1b23c4d ] ||
    fail "no nanosecond stamps"
read_capture "$capture" -c 1 -T fields -e frame.time_epoch >"$folder/epoch"
grep -q '^1577836800\.000001015' "$folder/epoch" || fail "$(cat "$folder/epoch")"

# Both protocols, with fields, by port and on a stream.
some 'udp.dstport == 46001 && pbf.seedbed.raft.VoteRequest.term == 2'
some 'pbf.seedbed.raft.VoteReply.granted == 1'
some 'tcp.dstport == 46002 && pbf.seedbed.kv.Request.key == "k3"'
some 'tcp.srcport == 46002 && pbf.seedbed.kv.Reply.index > 0'
some 'seedbed.message == "append_request"'
# Fragments put together again, and a reply of 70,000 bytes over many segments.
some 'ip.fragments && pbf.seedbed.raft.AppendRequest.term'
some 'tcp.segments && seedbed.length > 70000 && pbf.seedbed.kv.Reply.index'
# A datagram with a flipped bit is shown as such, and as nothing else.
some 'seedbed.message == "damaged" && udp'
# The end of streams.
some 'tcp.flags.reset == 1'
some 'tcp.flags.fin == 1'
# Who it is: node 3 of region 2, client 6.
some 'eth.addr == 02:5b:02:00:00:03 && ip.addr == 10.2.0.3'
some 'eth.addr == 02:5b:00:01:00:06 && ip.addr == 10.200.0.6'
judge "$capture"

# Follow the stream of client 7 to node 1: what it said is there.
read_capture "$capture" --disable-protocol seedbed -q -z follow,tcp,ascii,2 \
    >"$folder/follow"
grep -q '^Node 1: 10.1.0.1:46002' "$folder/follow" || fail "no stream to follow"
grep -q 'k3.*value' "$folder/follow" || fail "the stream lost its bytes"

# The judge sees what is wrong: one bit of the first segment's sequence number.
editcap -F nsecpcap -r "$capture" "$folder/bad.pcap" 1-20
printf '\377' | dd of="$folder/bad.pcap" bs=1 seek=78 conv=notrunc 2>/dev/null
if (judge "$folder/bad.pcap") 2>"$folder/said" ||
    ! grep -q 'none .*checksum.status == "Bad"' "$folder/said"; then
    fail "a wrong checksum went unseen"
fi
