#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Captures are well-formed, and have the same messages as the text trace. A small
# reader of our own judges them; the other scripts of this folder need tshark.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires /usr/bin/python3
. "$srcdir/tests/sim/trace/lossy_runs.sh"
cd "$folder"

read_capture() {
    expect 0 /usr/bin/python3 -S "$srcdir/tests/sim/capture/read_capture.py" "$1"
}

# The arguments of lossy_run. Leaves the lines of the pcapng file in stdout.
judge() {
    lossy_run "$@" --trace text --capture pcap --capture pcapng
    read_capture "$run/capture.pcap"
    # Lost attempts to connect use up ports, but only in pcapng.
    sed 's/:35...//' stdout >arrived
    read_capture "$run/capture.pcapng"
    awk '/^[0-9]/ && $10 != "shot" { print $1, $2, $3, $4, $5, $6 }' stdout |
        sed 's/:35...//' | cmp - arrived || fail "$1: pcap and pcapng have different packets"
    awk '$10 == "shot" && $5 !~ /[SF]/ { print $9 }' stdout | sort -u >lost
    grep -E ' m[0-9]+\.[0-9]+.*; lost: | drop what came from' "$run/trace.txt" |
        grep -v -E ' > (syn|syn-ack|fin) of stream ' | grep -o -E '\bm[0-9]+\.[0-9]+' |
        sort -u | cmp - lost || fail "$1: the trace has other lost messages"
    same "$1: arrivals and drops of all interfaces" \
        "$(awk '$1 == "counts" { seen += $3; lost += $4 } END { print seen - lost, lost }' stdout)" \
        "$(number delivered "$run/run.json") $(number dropped "$run/run.json")"
}

judge chaos
says '^section 4d3c2b1a01000000 raft-chaos, seed 3; virtual time 0 '
says '^interface n3 node 3 10.0.0.3 02:5b:00:00:00:03 link 1 digits 9$'
says '^interface client6 client 6 10.200.0.6 '
says '^name 10.200.0.6 client6$'
says ':46001 10.0.0.([1-5]):46001 udp [0-9]+ n\1 in (m[0-9.]+) passed \2 again: duplicate$'
says ' in (m[0-9.]+) passed \1 damaged: a bit is flipped$'
says ' 10.0.0.([1-5]):46001 udp [0-9]+ n\1 in (m[0-9.]+) shot \2 dropped: node down$'
says ' n([1-5]) out m\1\.[0-9]+ shot .* lost: partition, fault [0-9]+$'
says_not ' in .* lost: | out .* dropped: '

judge streams --set duration=700ms
says ' udp [0-9]{5} '
says ' tcp-PA 1448 .* shot '
says ' 10.200.0.6:35000 10.0.0.[1-5]:46002 tcp-S 0 '
says ' tcp-FA 0 '

# A run of made-up records has regions and a reset.
expect 0 "$build/tests/helpers/make_run" . 5 2 6 1
read_capture capture.pcap
says '^1577836800000001015 02:5b:00:01:00:06 10.200.0.6:35000 10.1.0.1:46002 tcp-S 0$'
says ' 02:5b:02:00:00:03 10.2.0.3:46001 .* udp '
says ' tcp-RA 0$'

# The reader sees a damaged sequence number.
printf '\377' | dd of=capture.pcap bs=1 seek=78 conv=notrunc 2>/dev/null
expect 1 /usr/bin/python3 -S "$srcdir/tests/sim/capture/read_capture.py" capture.pcap
