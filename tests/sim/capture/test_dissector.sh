#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Our dissector for Wireshark knows the messages of SWIM, the scheduler and the
# broker.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires tshark
# shellcheck disable=SC2034  # tshark.sh reads it
source=$srcdir
. "$srcdir/tests/helpers/tshark.sh"
run=$folder/run

# Wireshark decodes all of SWIM's messages, and leaves other bytes alone.
expect 0 "$seedbed" run "$scenarios/swim-slow-member.yaml" --out "$run" --capture pcap
expect 0 read_capture "$run/capture.pcap" -T fields -e _ws.col.Info \
    -e pbf.seedbed.swim.Update.accuser
says '^gossip.3'
says '^ping_request'
says_not 'bytes|damaged'
printf '0 08 01\n0 08 01 ff 79 01 02 03 04 05 06 07 08\n' |
    text2pcap -q -u 46004,46004 - "$folder/other.pcap"
expect 0 read_capture "$folder/other.pcap" -T fields -e _ws.col.Info
says '^2 bytes$'
says '^12 bytes$'

expect 0 "$seedbed" run "$scenarios/cluster.yaml" --out "$run" --capture pcap
expect 0 read_capture "$run/capture.pcap" -T fields -e _ws.col.Info \
    -e pbf.seedbed.scheduler.Request.task \
    -Y 'seedbed.channel == "Scheduler" or seedbed.channel == "Executor"'
says '^submit'
says '^reply'
says '^finish.100$'
says_not 'bytes|damaged'

# Wireshark finds the same packets as the trace.
expect 0 "$seedbed" run "$srcdir/tests/sim/protocols/three_messages.yaml" --out "$run" \
    --trace text --capture pcap
sed -n 's/.* broker [0-9]* < \([a-z]*\) from .* m[0-9].*/\1/p' "$run/trace.txt" |
    sort >"$folder/packets"
expect 0 read_capture "$run/capture.pcap" -2 -Y 'seedbed.channel == "Broker"' \
    -T fields -e seedbed.message -e pbf.seedbed.broker.Packet.count
says '^publish.3$'
cut -f1 "$folder/stdout" | tr , '\n' | sort | diff - "$folder/packets" ||
    fail "the capture and the trace have different packets"

# Another program uses the channel of the broker.
echo "{duration: 1 s, nodes: {count: 2, program: $build/tests/sim/protocols/own_bytes.so}}" \
    >"$folder/own.yaml"
expect 0 "$seedbed" run "$folder/own.yaml" --out "$run" --capture pcap
expect 0 read_capture "$run/capture.pcap" -Y seedbed -T fields -e ip.proto -e _ws.col.Info
says '^6.12 bytes$'
says '^17.12 bytes$'
