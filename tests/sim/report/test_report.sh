#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The page about a run: there after a violation, made by `seedbed report` for
# any run, self-contained, the same twice; what the files hold stays text; what
# is no run is one clear line.
set -eu

srcdir=${srcdir:-.}
. "$srcdir/tests/helpers/skip.sh"
source=$(cd "$srcdir" && pwd)
seedbed=$(pwd)/seedbed
SEEDBED_PLOTS=$source/plots
export SEEDBED_PLOTS

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

fail() {
    echo "test_report: $*" >&2
    exit 1
}

has() {
    grep -q -F -e "$2" "$1" || fail "$1: no $2"
}

has_not() {
    if grep -n -F -e "$2" "$1" | cut -c 1-200 | grep .; then
        fail "$1: has $2"
    fi
}

# page: nothing of it comes from elsewhere, and what opens closes.
judge() {
    [ -s "$1" ] || fail "no $1"
    if grep -n -E -i '<(link|iframe|object|embed|base)|@import|src="[^d]|href=' \
        "$1" | cut -c 1-200 | grep .; then
        fail "$1: not self-contained"
    fi
    for tag in html head body section div svg g text title style script pre \
        details table figure dl ul; do
        opened=$(grep -o -E "<${tag}[ >]" "$1" | wc -l)
        closed=$(grep -o "</$tag>" "$1" | wc -l)
        [ "$opened" -eq "$closed" ] ||
            fail "$1: $opened <$tag>, $closed </$tag>"
    done
    has "$1" "default-src 'none'"
    has "$1" 'id="timeline"'
    has "$1" '>virtual time (s)</text>'
}

# A violation leaves the page by itself: of a title that means harm, too.
harm='<script>alert("1")</script> & "so" on'
run=$folder/run
if "$seedbed" run "$source/tests/scenarios/raft-partition.yaml" --seed 7 \
    --set "title=$harm" --set duration="6 s" \
    --set 'expect.elections=40..' --quiet --out "$run"; then
    fail "40 elections: pass"
fi
page=$run/report.html
judge "$page"
has "$page" '✗ VIOLATED'
has "$page" 'elections &gt;= 40: it was'
has "$page" '<tr class="broken"><td>✗</td><td>elections &gt;= 40</td>'
has "$page" "$seedbed replay $run"
has "$page" 'fault 1 of the plan: partition'
has "$page" '<h1>Expectation not met: elections'
has "$page" 'id="steps"'
has_not "$page" 'id="diagram"'
has "$page" 'is elected leader of term 1'
has "$page" '&lt;script&gt;alert(&quot;1&quot;)&lt;/script&gt; &amp;'
has_not "$page" '<script>alert'
tail -n 1 "$run/last_events.txt" | sed 's/&/\&amp;/g; s/</\&lt;/g;
    s/>/\&gt;/g; s/"/\&quot;/g' >"$folder/last"
has "$page" "$(cat "$folder/last")"
if available gnuplot; then
    has "$page" '<img alt="latency" src="data:image/svg+xml;base64,'
else
    has "$page" 'Not drawn: gnuplot is not installed'
fi

# The folder of an earlier release has no steps.
rm "$run/trace.steps.gz"
"$seedbed" report "$run" --quiet
has "$page" 'id="diagram"'
has "$page" 'class="m arrived"'

# How wrong the clocks were, and when a fault changed one.
"$seedbed" run "$source/tests/scenarios/raft-steady.yaml" --quiet \
    --out "$folder/clocks" --trace text --trace perfetto --set 'expect={}' \
    --set 'duration=2 s' --set 'nodes.clock={offset: 50 ms, drift: 90 ppm}' \
    --set "faults.timed=[
        {at: 1 s, kind: clock-step, nodes: n2, amount: -7 s}]"
"$seedbed" report "$folder/clocks" --quiet
judge "$folder/clocks/report.html"
[ "$(grep -c '^\[  0.* node [0-9]* ! clock [0-9.]*ms ahead, [0-9.]*ppm ' \
    "$folder/clocks/trace.txt")" -eq 5 ] || fail "not each clock in the trace"
has "$folder/clocks/trace.txt" '[  1.000000000] node 2 ! clock 6.9'
has "$folder/clocks/report.html" '<dt>n5</dt><dd>'
has "$folder/clocks/report.html" '1 change by faults</summary>'
has "$folder/clocks/report.html" '<td>n2</td><td>6.9'
has "$folder/clocks/trace.perfetto-trace" 'n2 clock ahead (us)'
"$seedbed" replay "$folder/clocks" --until '1.5 s' >"$folder/out"
grep -q '^  node 2 .*, clock 69[0-9.]* ms behind$' "$folder/out" ||
    fail "replay: $(cat "$folder/out")"
rm "$folder/clocks/clocks.csv" "$folder/clocks/story.txt"
"$seedbed" report "$folder/clocks" --quiet
judge "$folder/clocks/report.html"

# The command works in any folder, however program and folder were named.
# What the summary leaves out of the story is there to unfold.
top=$(pwd)
(cd "$folder" && ln -s "$top/seedbed" near && ./near run \
    "$source/tests/scenarios/raft-chaos.yaml" --seed 3 --out 'a run' \
    --set 'expect.criteria=[elections <= 0]' >summary) && fail "no election"
sed -n 's/.*id="command">\([^<]*\)<.*/\1/p' "$folder/a run/report.html" |
    sed "s/&apos;/'/g; s/&amp;/\&/g" >"$folder/command"
(cd / && sh "$folder/command") >"$folder/out" || [ $? -eq 1 ] ||
    fail "not from elsewhere: $(cat "$folder/command" "$folder/out")"
has "$folder/out" 'the same: VIOLATED'
# The page also has a command for a copy of the folder.
has "$folder/a run/report.html" '<code>seedbed replay .</code>'
cp -r "$folder/a run" "$folder/copy"
(cd "$folder/copy" && "$top/seedbed" replay .) >"$folder/out" || [ $? -eq 1 ] ||
    fail "no replay in a copy"
has "$folder/out" 'the same: VIOLATED'
gap=$(sed -n 's/^ *\.\.\. \([0-9]*\) more \.\.\.$/\1/p' "$folder/summary" | head -n 1)
[ "${gap:-0}" -gt 0 ] || fail "the story is too short for this test"
judge "$folder/a run/report.html"
[ "$(grep -c -E '^<li( class="onset")?>[ >] +[0-9.]+ s  ' \
    "$folder/a run/report.html")" -eq "$(wc -l <"$folder/a run/story.txt")" ] ||
    fail "not the whole story"

# Of a large cluster, nodes with the same roles share a row.
"$seedbed" run "$source/tests/scenarios/echo-ring.yaml" --quiet \
    --out "$folder/large" --set 'duration=3 s' --set nodes.count=40
"$seedbed" report "$folder/large" --quiet
has "$folder/large/report.html" '>n1 +38</text>'
has "$folder/large/report.html" '>n3</text>'
judge "$folder/large/report.html"

# Times are rounded as in the summary, faults have the names of the scenario, and
# the pictures show when the run failed and when that began.
"$seedbed" run "$source/tests/scenarios/raft-partition.yaml" --quiet \
    --out "$folder/words" --set 'duration=9 s' \
    --set 'expect={criteria: [outage <= 1 ms]}' --set "faults.timed=[
        {at: 5 s, kind: partition, nodes: leader, for: 3 s},
        {at: 5000.6 ms, kind: crash, nodes: n3, for: 2 s},
        {at: 8 s, kind: link, nodes: n3, netem: loss 5%, for: 1 ms}]" &&
    fail "no outage"
has "$folder/words/story.txt" '  5.001 s  fault 2: crash n3'
has "$folder/words/report.html" ': crash n3, 5.001 s to 7.001 s<'
has "$folder/words/report.html" '</i>crash</li>'
has "$folder/words/report.html" '</i>link</li>'
if available gnuplot; then
    for picture in roles latency rate; do
        for word in partition crash link failed began; do
            has "$folder/words/$picture.svg" ">$word<"
        done
    done
fi

# Seventy faults at once get a lane each. A clog releases dozens of messages at
# once, of which only a few get whole arrows.
faults=$(seq 70 | sed 's/.*/{at: & ms, kind: slow, nodes: n1, amount: 1 us},/')
"$seedbed" run "$source/tests/scenarios/raft-steady.yaml" --quiet --trace text \
    --out "$folder/crowd" --set 'expect={}' --set 'duration=2001 ms' \
    --set 'clients=[]' --set 'nodes.config.heartbeat=10 ms' --set "faults.timed=[
        $faults {at: 1900 ms, kind: clog, nodes: leader, for: 100 ms}]"
"$seedbed" report "$folder/crowd" --quiet
page=$folder/crowd/report.html
judge "$page"
[ "$(grep -o 'class="z fault [^>]* y="[0-9]*"' "$page" | sed 's/.* y=//' |
    sort -u | wc -l)" -eq 71 ] || fail "faults share a lane"
[ "$(grep -c 'class="tip"' "$page")" -ge 20 ] || fail "too many whole arrows"
has "$page" '</i>slow</li>'

# The page has the warnings of a replay.
has_not "$run/report.html" 'This folder has a copy'
own=$folder/own/report.html
cp "$top/tests/nodes/echo_stuck.so" "$folder/<node>.so"
"$seedbed" run "$source/tests/scenarios/echo-ring.yaml" --quiet \
    --set "nodes.program=$folder/<node>.so" --out "$folder/own" && fail "not stuck"
has "$own" 'a replay runs the copy with your rights'
has_not "$own" 'class="warning"'
cp "$top/tests/nodes/echo.so" "$folder/<node>.so"
"$seedbed" report "$folder/own" --quiet
has "$own" '/&lt;node&gt;.so, the program of the nodes, has changed since the run'
has "$own" '<p class="warning">To run the stored copy instead, add --program '
rm "$folder/<node>.so"
echo '# edited' >>"$folder/own/plan.yaml"
"$seedbed" report "$folder/own" --quiet 2>"$folder/out"
has "$own" 'A replay runs the stored copy '
has "$own" 'plan.yaml was edited after the run'
judge "$own"

# A client is no node.
if "$seedbed" run "$source/tests/scenarios/echo-clients.yaml" --quiet \
    --set "nodes.companion=$top/tests/sim/protocols/bad_client.so" \
    --set 'clients=[{program: crashing}]' --out "$folder/client"; then
    fail "a client that crashes: pass"
fi
has "$folder/client/report.html" '<h1>Client '
has "$folder/client/report.html" '<p class="message">client 4: '
has_not "$folder/client/report.html" '<code>crash</code>, node'

# What any other file says is text as well; a picture stays a picture.
cp -r "$run" "$folder/harm"
printf '<svg xmlns="http://www.w3.org/2000/svg"><script>x</script></svg>' \
    >"$folder/harm/linear.svg"
sed 's/it was/<script>x<\/script>/; s/"elections"/"<b>"/' \
    "$run/run.json" >"$folder/harm/run.json"
printf '# </pre><script>x</script>\n' >>"$folder/harm/plan.yaml"
printf '[  5.999999999] node 1 * </title><script>x</script>\n' \
    >>"$folder/harm/last_events.txt"
sed '2s/partition/<script>x<\/script>/' "$run/faults.csv" \
    >"$folder/harm/faults.csv"
"$seedbed" report "$folder/harm" >"$folder/out"
[ "$(cat "$folder/out")" = "$folder/harm/report.html" ] || fail "said otherwise"
judge "$folder/harm/report.html"
has_not "$folder/harm/report.html" '<script>x'
has "$folder/harm/report.html" '&lt;script&gt;x'
has "$folder/harm/report.html" '<img alt="linear"'

# The same twice; and without gnuplot it says so.
cp "$folder/harm/report.html" "$folder/first"
"$seedbed" report "$folder/harm" --quiet
cmp "$folder/first" "$folder/harm/report.html" || fail "not the same twice"
rm -f "$folder/harm"/*.svg "$folder/harm"/*.png
PATH=/nowhere "$seedbed" report "$folder/harm" --quiet
judge "$folder/harm/report.html"
has "$folder/harm/report.html" 'Not drawn: gnuplot is not installed'

# A run that passes has no page until it is asked for; a trace gives it its
# last events.
"$seedbed" run "$source/tests/scenarios/echo-ring.yaml" --quiet \
    --out "$folder/pass"
[ ! -e "$folder/pass/report.html" ] || fail "a page nobody asked for"
"$seedbed" report "$folder/pass" --quiet
judge "$folder/pass/report.html"
has "$folder/pass/report.html" '✓ PASS'
has "$folder/pass/report.html" 'seedbed replay --trace text'
"$seedbed" replay "$folder/pass" --trace text --quiet
"$seedbed" report "$folder/pass" --quiet
has "$folder/pass/report.html" 'class="m arrived"'

# A folder that was moved says where it is now.
mv "$folder/pass" "$folder/moved"
"$seedbed" report "$folder/moved" --quiet
has "$folder/moved/report.html" "$seedbed replay $folder/moved<"

# What is no run, or not all of one: one line, 254, and no page.
refuse() {
    rm -f "$folder/odd/report.html"
    if "$seedbed" report "$folder/odd" >"$folder/out" 2>"$folder/err"; then
        fail "$1: taken"
    elif [ $? -ne 254 ] || [ "$(wc -l <"$folder/err")" -ne 1 ] ||
        [ -s "$folder/out" ]; then
        fail "$1: $(cat "$folder/err")"
    fi
    has "$folder/err" "$1"
    [ ! -e "$folder/odd/report.html" ] || fail "$1: a page is left"
}
refuse 'found no folder, expected a run folder'
mkdir "$folder/odd"
refuse 'found no run.json in it, expected a run folder'
while IFS='|' read -r file text line; do
    rm -rf "$folder/odd"
    cp -r "$run" "$folder/odd"
    if [ -n "$text" ]; then
        # shellcheck disable=SC2059
        printf "$text" >"$folder/odd/$file"
    else
        rm "$folder/odd/$file"
    fi
    refuse "$line"
done <<'END'
run.json|{|run.json:1:1: Parse error
run.json|[]|run.json: found no JSON object, expected one
run.json|{"scenario": 7}|found no valid key "scenario", expected
run.json|{"scenario": "a", "seed": "1", "verdict": []}|found no valid key "verdict", expected
roles.csv||no roles.csv in it
roles.csv|a,b\n|found other columns
roles.csv|node,role,term,start_ns,end_ns\n1,9,0,0,1\n|roles.csv:2: found '1,9,0,0,1'
roles.csv|node,role,term,start_ns,end_ns\n1,1\n|roles.csv:2: found '1,1'
roles.csv|node,role,term,start_ns,end_ns\n\0\n|roles.csv: found a NUL byte
roles.csv|node,role,term,start_ns,end_ns\n1,1,0,0,1|roles.csv: found half a line
faults.csv|line,kind,start_ns,end_ns,whom,pa|faults.csv: found half a line
metrics.csv|at_ns,ok|metrics.csv: found half a line
operations.csv|invoke_ns|operations.csv: found half a line
faults.csv||no faults.csv in it
faults.csv|line,kind,start_ns,end_ns,whom\n1,crash,9,8,n1\n|faults.csv:2: found
END
# Older ones without the rest still get their page.
rm -rf "$folder/odd"
mkdir "$folder/odd"
cp "$run/run.json" "$run/roles.csv" "$folder/odd"
echo 'line,kind,start_ns,end_ns,whom' >"$folder/odd/faults.csv"
"$seedbed" report "$folder/odd" --quiet
judge "$folder/odd/report.html"

requires gnuplot
