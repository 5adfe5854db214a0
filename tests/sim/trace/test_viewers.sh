#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Traces for other people's viewers, read by other people's tools: protoc with
# Perfetto's public field numbers, and awk for the vector clocks of ShiViz. Both
# have as many messages as run.json.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/trace/lossy_runs.sh"
requires protoc

judge() {
    dropped=$(number dropped "$run/run.json")
    delivered=$(number delivered "$run/run.json")

    awk -f "$srcdir/tests/sim/trace/check_shiviz.awk" "$run/trace.shiviz" \
        >"$folder/clocks" || fail "$run: $(cat "$folder/clocks")"
    same "$run: arrivals in trace.shiviz" \
        "$(cut -d ' ' -f 2 "$folder/clocks")" "$delivered"

    protoc --decode=perfetto.protos.Trace -I"$srcdir/tests/sim/trace" perfetto.proto \
        <"$run/trace.perfetto-trace" >"$folder/decoded" ||
        fail "$run: protoc cannot read the trace"
    if grep -n -E '^ *[0-9]+(:| \{)' "$folder/decoded" | head -n 3 | grep .; then
        fail "$run: a field that Perfetto does not have"
    fi
    awk -f "$srcdir/tests/sim/trace/check_perfetto.awk" "$folder/decoded" \
        >"$folder/counts" || fail "$run: $(cat "$folder/counts")"
    same "$run: arrivals for Perfetto" "$(number received "$folder/counts")" \
        "$delivered"
    same "$run: losses for Perfetto" "$(number lost "$folder/counts")" \
        "$dropped"
}

everything="--trace text --trace perfetto --trace shiviz --capture pcap
    --capture pcapng"

for each in chaos streams regions killed partition; do
    # shellcheck disable=SC2086
    lossy_run $each $everything
    judge
done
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
if awk -f "$srcdir/tests/sim/trace/check_shiviz.awk" "$folder/bad.shiviz" >/dev/null; then
    fail "a wrong clock went unseen"
fi
awk '/terminating_flow_ids/ && !done { sub(/[0-9]+$/, "12345"); done = 1 }
    { print }' "$folder/decoded" >"$folder/bad.decoded"
if awk -f "$srcdir/tests/sim/trace/check_perfetto.awk" "$folder/bad.decoded" \
    >/dev/null; then
    fail "a flow from nowhere went unseen"
fi
run=$folder/regions
sed 's/"dropped" : /"dropped" : 1/' "$run/run.json" >"$folder/copy/run.json"
mv "$folder/copy/run.json" "$run/run.json"
if (judge) 2>/dev/null; then
    fail "a wrong number of drops went unseen"
fi
