#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Traces and captures for other people's viewers, read by other people's tools:
# protoc with Perfetto's public field numbers, tshark for pcapng, awk for the
# vector clocks of ShiViz. All three and the text trace tell of the same
# messages by the same names, and of as many as run.json.
set -eu

srcdir=${srcdir:-.}
source=$(cd "$srcdir" && pwd)
. "${srcdir:-.}/tests/helpers/skip.sh"
requires tshark protoc

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

fail() {
    echo "test_viewers: $*" >&2
    exit 1
}

. "$source/tests/helpers/tshark.sh"

# name, file: a number of run.json
number() {
    awk -F '[:,]' -v name="\"$1\"" '$1 ~ name" *$" { print $2 + 0; exit }' "$2"
}

same() {
    [ "$2" = "$3" ] || fail "$1: found $2, expected $3"
}

# folder: messages lost on their way or at their end, by name, as the capture,
# the trace in text, ShiViz's and Perfetto's tell them. Also checks the filters
# that were noted.
judge() {
    run=$1
    dropped=$(number dropped "$run/run.json")
    delivered=$(number delivered "$run/run.json")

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

    awk -f "$source/tests/sim/trace/check_shiviz.awk" "$run/trace.shiviz" \
        >"$folder/clocks" || fail "$run: $(cat "$folder/clocks")"
    same "$run: arrivals in trace.shiviz" \
        "$(cut -d ' ' -f 2 "$folder/clocks")" "$delivered"

    protoc --decode=perfetto.protos.Trace -I"$source/tests/sim/trace" perfetto.proto \
        <"$run/trace.perfetto-trace" >"$folder/decoded" ||
        fail "$run: protoc cannot read the trace"
    if grep -n -E '^ *[0-9]+(:| \{)' "$folder/decoded" | head -n 3 | grep .; then
        fail "$run: a field that Perfetto does not have"
    fi
    awk -f "$source/tests/sim/trace/check_perfetto.awk" "$folder/decoded" \
        >"$folder/counts" || fail "$run: $(cat "$folder/counts")"
    same "$run: arrivals for Perfetto" "$(number received "$folder/counts")" \
        "$delivered"
    same "$run: losses for Perfetto" "$(number lost "$folder/counts")" \
        "$dropped"
}

everything="--trace text --trace perfetto --trace shiviz --capture pcap
    --capture pcapng"

# scenario, duration, options
judge_scenario() {
    scenario=$1 duration=$2
    shift 2
    # shellcheck disable=SC2086
    ./seedbed run "$source/tests/scenarios/$scenario.yaml" --seed 3 \
        --set duration="$duration" $everything --quiet \
        --out "$folder/$scenario" "$@" || [ $? -le 2 ]
    judge "$folder/$scenario"
}

some 'frame.comment contains " again: duplicate"'
some 'frame.comment contains " damaged: a bit"'
judge_scenario raft-chaos "3 s"
# Lost messages of several fragments, and lost segments.
some 'frame.verdict.ebpf_tc == 2 && ip.flags.mf == 1'
some 'frame.verdict.ebpf_tc == 2 && tcp.len == 1448'
judge_scenario raft-streams "1 s" --set network.links.loss=3% --set network.links.rate=80mbit \
    --set "faults.timed=[{at: 500 ms, kind: partition, nodes: followers}]" \
    --set clients.0.value_size="100 KiB" --set clients.1.value_size="2..20 KiB"
judge_scenario raft-regions "3 s"

# Clients that knock at the door of a dead process: nobody's messages.
# shellcheck disable=SC2086
./seedbed run "$source/tests/scenarios/raft-steady.yaml" --seed 1 \
    --set duration="4 s" --set expect={} \
    --set 'faults.timed=[{at: 1 s, kind: crash, nodes: majority, for: 2 s}]' \
    $everything --quiet --out "$folder/killed"
some 'tcp.flags.syn == 1 && frame.comment contains "dropped: node down"'
judge "$folder/killed"

# Names, cards and rules where a human looks for them.
run=$folder/raft-partition
# shellcheck disable=SC2086
./seedbed run "$source/tests/scenarios/raft-partition.yaml" --seed 7 \
    --set duration="8 s" $everything --quiet --out "$run" || [ $? -le 2 ]
some 'frame.interface_name == "n3" && frame.interface_description == "node 3"'
some 'frame.comment contains "lost: partition\x2c fault 1"'
some 'frame.interface_name == "client6" && tcp'
some 'frame.packet_flags_direction == 1 && udp'
some 'frame.packet_flags_direction == 2 && frame.verdict.ebpf_tc == 2'
some 'seedbed.id == "m3.6"'
judge "$run"
capinfos "$run/capture.pcapng" >"$folder/infos"
grep -q 'seed 7; virtual time 0' "$folder/infos" || fail "no word of the seed"
grep -q 'Time resolution = 0x09' "$folder/infos" || fail "no nanoseconds"
for what in 'name: "faults"' 'name: "partition n' 'name: "leader, term 3"' \
    'name: "n1 commit index"' 'name: "messages on their way"' \
    'name: "client 6 operations"' 'name: "write .* without an answer"'; do
    grep -q "$what" "$folder/decoded" || fail "Perfetto: no $what"
done

# A replay writes the same, into the folder; and only what was asked for.
cp -r "$run" "$folder/copy"
rm "$folder/copy"/trace.* "$folder/copy"/capture.*
# shellcheck disable=SC2086
./seedbed replay "$folder/copy" $everything --quiet || [ $? -eq 2 ]
for file in trace.txt trace.perfetto-trace trace.shiviz capture.pcap \
    capture.pcapng; do
    cmp "$run/$file" "$folder/copy/$file" || fail "replayed: another $file"
done
rm "$folder/copy"/trace.* "$folder/copy"/capture.*
./seedbed replay "$folder/copy" --until "1 s" --trace shiviz --quiet
[ -s "$folder/copy/trace.shiviz" ] || fail "replayed up to 1 s: no file"
[ ! -e "$folder/copy/trace.txt" ] || fail "replayed: a file nobody asked for"
[ "$(wc -c <"$folder/copy/trace.shiviz")" -lt \
    "$(wc -c <"$run/trace.shiviz")" ] || fail "replayed: not cut at 1 s"

# A wrong form is one line.
for option in "--trace jaeger" "--capture pcapngng"; do
    # shellcheck disable=SC2086
    if ./seedbed replay "$folder/copy" $option >"$folder/out" 2>"$folder/err"; then
        fail "$option: taken"
    elif [ $? -ne 254 ] || [ "$(wc -l <"$folder/err")" -ne 1 ]; then
        fail "$option: $(cat "$folder/err")"
    fi
done

# The judges see what is wrong: a clock that goes back, a flow from nowhere, a
# message that nobody dropped.
sed '2000s/:\([0-9]\)/:9\1/' "$run/trace.shiviz" >"$folder/bad.shiviz"
if awk -f "$source/tests/sim/trace/check_shiviz.awk" "$folder/bad.shiviz" >/dev/null; then
    fail "a wrong clock went unseen"
fi
awk '/terminating_flow_ids/ && !done { sub(/[0-9]+$/, "12345"); done = 1 }
    { print }' "$folder/decoded" >"$folder/bad.decoded"
if awk -f "$source/tests/sim/trace/check_perfetto.awk" "$folder/bad.decoded" \
    >/dev/null; then
    fail "a flow from nowhere went unseen"
fi
run=$folder/raft-regions
sed 's/"dropped" : /"dropped" : 1/' "$run/run.json" >"$folder/copy/run.json"
mv "$folder/copy/run.json" "$run/run.json"
if (judge "$run") 2>/dev/null; then
    fail "a wrong number of drops went unseen"
fi
