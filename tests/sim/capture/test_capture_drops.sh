#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# In a pcapng file, tshark finds the same lost messages as the text trace has, and
# as many as run.json.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires tshark
. "$srcdir/tests/sim/trace/lossy_runs.sh"
# shellcheck disable=SC2034  # tshark.sh reads it
source=$srcdir
. "$srcdir/tests/helpers/tshark.sh"

# Also checks the filters that were noted.
judge() {
    dropped=$(number dropped "$run/run.json")

    none '_ws.malformed'
    none 'ip.checksum.status == "Bad" || udp.checksum.status == "Bad" || tcp.checksum.status == "Bad"'
    check_filters "$run/capture.pcapng" -T fields -E separator='|' \
        -e frame.time_epoch -e frame.packet_id -e frame.interface_name \
        -e frame.comment -e frame.verdict.ebpf_tc -e tcp.flags.syn -e tcp.flags.fin -e tcp.seq_raw

    # The fragments of one message are one. Verdict 2 is a drop.
    awk -F '|' '$5 == 2 && $6 $7 !~ /1|True/' "$folder/packets" |
        cut -d '|' -f 1-4,8 | sort -u >"$folder/lost"
    same "$run: dropped packets" "$(wc -l <"$folder/lost")" "$dropped"
    # 2^40 * cell + number, as its name says.
    awk -F '|' '{
        split(substr($4, 2), id, /[. ]/)
        if ($4 !~ /^m[0-9]+\.[0-9]+ (lost|dropped): [a-z]/ ||
            id[1] * 1099511627776 + id[2] != $2 + 0) { print; exit 1 }
        if ($4 ~ /lost:/ && $3 != "n" id[1] && $3 != "client" id[1]) {
            print "not on its sender'\''s card: " $0; exit 1 }
    }' "$folder/lost" || fail "$run: a dropped packet without its rule"

    # Oddities that arrived: as many as were counted.
    for oddity in 'again: duplicate|duplicated' 'damaged: a bit|corrupted'; do
        cut -d '|' -f 2,4 "$folder/packets" | grep -F "${oddity%|*}" |
            sort -u >"$folder/odd"
        [ "$(wc -l <"$folder/odd")" -le \
            "$(number "messages_${oddity#*|}" "$run/run.json")" ] ||
            fail "$run: too many packets are ${oddity#*|}"
    done

    # The same names in the text trace.
    cut -d '|' -f 4 "$folder/lost" | cut -d ' ' -f 1 | sort >"$folder/ours"
    grep -E ' m[0-9]+\.[0-9]+.*; lost: | drop what came from' \
        "$run/trace.txt" | grep -v -E ' > (syn|syn-ack|fin) of stream ' |
        grep -o -E ' m[0-9]+\.[0-9]+' | tr -d ' ' | sort >"$folder/theirs"
    sort -u "$folder/ours" >"$folder/ours.once"
    sort -u "$folder/theirs" >"$folder/theirs.once"
    cmp "$folder/ours.once" "$folder/theirs.once" ||
        fail "$run: the capture and the text trace drop different messages"
}

judge_run() {
    lossy_run "$1" --trace text --capture pcapng
    judge
}

some 'frame.comment contains " again: duplicate"'
some 'frame.comment contains " damaged: a bit"'
judge_run chaos
some 'frame.verdict.ebpf_tc == 2 && ip.flags.mf == 1'
some 'frame.verdict.ebpf_tc == 2 && tcp.len == 1448'
judge_run streams
judge_run regions
some 'tcp.flags.syn == 1 && frame.comment contains "dropped: node down"'
judge_run killed

# Names, cards and rules where a human looks for them.
some 'frame.interface_name == "n3" && frame.interface_description == "node 3"'
some 'frame.comment contains "lost: partition\x2c fault 1"'
some 'frame.interface_name == "client6" && tcp'
some 'frame.packet_flags_direction == 1 && udp'
some 'frame.packet_flags_direction == 2 && frame.verdict.ebpf_tc == 2'
some 'seedbed.id == "m3.6"'
judge_run partition
capinfos "$run/capture.pcapng" >"$folder/infos"
grep -q 'seed 7; virtual time 0' "$folder/infos" || fail "no word of the seed"
grep -q 'Time resolution = 0x09' "$folder/infos" || fail "no nanoseconds"

# The judge sees a message that nobody dropped.
run=$folder/regions
sed -i 's/"dropped" : /"dropped" : 1/' "$run/run.json"
if (judge) 2>/dev/null; then
    fail "a wrong number of drops went unseen"
fi
