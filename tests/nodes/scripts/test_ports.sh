#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Scripts with TCP and UDP ports, and these ports in traces and captures.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
scenario=$srcdir/tests/nodes/scripts/ports.yaml
cd "$folder"

expect 0 "$seedbed" run "$scenario" --no-out --set network.stream.read=700B
expect 0 "$seedbed" run "$scenario" --out run --trace text --capture pcapng
for line in 'syn of stream [0-9]+>6379 to' 'message 4001>4000 from' \
    'on stream [0-9]+>80: GET /a' 'timed out: stream [0-9]+>6379'; do
    grep -qE "$line" run/trace.txt || fail "the trace lacks: $line"
done
grep -qF '"f":"write"' run/history.jsonl || fail "resp has no history"

requires tshark
HOME=$folder tshark -r run/*.pcapng -T fields -E separator=, -e ip.src -e udp.dstport \
    -e tcp.srcport -e tcp.flags.reset -e http.request.uri -e resp.bulk_string.length \
    -e _ws.malformed >packets 2>stderr
for line in '^10.0.0.3,4000,' '^10.0.0.1,,1,(1|True),' ',/a,' \
    '^10.0.0.1,,6379,(0|False),,4,'; do
    grep -qE "$line" packets || fail "tshark finds no packet like $line"
done
if grep -i malformed packets; then
    fail "tshark finds malformed packets"
fi
