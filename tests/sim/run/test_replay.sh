#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# replay: the same run again, as far as it is asked for, and what it says of
# folders that are damaged, edited, or made by another build.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line
# A run of 12 s ends before the crash.
early='expect.may_idle=[faults.timed.1]'
expect 0 "$seedbed" run "$scenarios/raft-partition.yaml" --seed 7 --out run \
    --trace text --set 'duration=12 s' --set "$early" --quiet

expect 0 "$seedbed" replay run
says '^raft-partition, seed 7, inline, 1 worker$'
says '^the same: PASS, [0-9]+ events, ([1-9][0-9]*) of \1 checkpoints alike'
says_not 'another build'

expect 0 "$seedbed" replay run --json
json same=true cut=false difference=null 'folder="run"' run.digest \
    'run.seed="7"' 'run.verdict="pass"'
expect 0 "$seedbed" replay run --quiet
[ ! -s stdout ] || fail "--quiet says something"

# The trace is the one the run left, whole and in part.
expect 0 "$seedbed" replay run --print-trace
cmp -s stdout run/trace.txt || fail "--print-trace is not trace.txt"
expect 0 "$seedbed" replay run --print-trace --until '3 s'
[ -s stdout ] || fail "--print-trace --until prints nothing"
cmp -s -n "$(wc -c <stdout)" stdout run/trace.txt ||
    fail "--print-trace --until is not the beginning of trace.txt"
status=0
: >stdout
"$seedbed" replay run --print-trace --quiet >/dev/full 2>stderr || status=$?
[ "$status" = 255 ] || fail "a trace to a full disk ends with $status"
complains 'seedbed replay: cannot write to standard output: No space left on device'
"$seedbed" replay run --print-trace 2>stderr | head -1 >/dev/null
grep -q 'died' stderr && fail "a reader that goes away: $(cat stderr)"
"$seedbed" replay run --print-trace --until '3 s' >stdout 2>/dev/null
tail -1 stdout | grep -q '^\[  2\.9' || fail "--until 3 s does not end there"

expect 0 "$seedbed" replay run --until 5.5 --verbose
grep -q '^ *5\.000 s  real [0-9.]* s  fault 1: partition' stderr ||
    fail "--verbose does not tell what happens"
says '^at 5\.4[0-9]+ s, after [0-9]+ events:$'
says '^  node 1 +incarnation 1, (leader|follower|candidate|pre-candidate) of'
says '^  fault #1  partition .*, at 5\.000 s$'
says '^    \[  5\.4[0-9]+\] '
says '^the same so far: PASS'

# Of a large cluster, nodes in the same state share a line.
expect 0 "$seedbed" run echo-ring --set nodes.count=40 --set 'duration=3 s' \
    --set expect={} --out large --quiet
expect 0 "$seedbed" replay large --until '2.5 s'
says '^  39 nodes incarnation 1: 1\.\.2 4\.\.40$'
says '^  node 3    down since 2\.000 s$'

# Processes and threads do the same.
for options in '--isolation process' '--workers 2' '--explore-order 5'; do
    # shellcheck disable=SC2086 # two words
    expect 0 "$seedbed" run "$scenarios/raft-partition.yaml" --seed 7 \
        --out other $options --set 'duration=12 s' --set "$early" --quiet
    expect 0 "$seedbed" replay other
    says '^the same: PASS'
done

# A failed node: the replay stops where the original did.
cat >assert.yaml <<EOF
duration: "1 s"
nodes:
  count: 3
  program: "$build/tests/helpers/unsteady.so"
  config: {mode: assert}
EOF
for isolation in inline process; do
    expect 1 "$seedbed" run assert.yaml --out crash --isolation $isolation \
        --trace text --quiet
    expect 1 "$seedbed" replay crash
    says '^crash at 0\.0[0-9]+ s: .*fail'
    says '^the same: VIOLATED'
    says '^    \[  0\.0[0-9]+\] node 2 < timer 1$'
    expect 1 "$seedbed" replay crash --print-trace
    cmp -s stdout crash/trace.txt ||
        fail "--print-trace of a crash is not trace.txt"
    expect 1 "$seedbed" replay crash --trace shiviz --capture pcapng
    [ -s crash/trace.shiviz ] || fail "no trace of a crash"
    [ -z "$(find crash -name '*.partial')" ] ||
        fail "the first look at a crash left $(find crash -name '*.partial')"
done

# A failure that is seen only at the end: what went on when it began.
expect 1 "$seedbed" run "$scenarios/raft-partition.yaml" --seed 7 --out slow \
    --set 'duration=9 s' --set 'expect.criteria=[progress within 100 ms of last-change]'
says '^> +5\.000 s  no operation that begins after this succeeds in time$'
expect 1 "$seedbed" replay slow
says '^at 5\.000000000 s, after [0-9]+ events:$'
says '^  since 5\.000000000 s: no operation that begins after this succeeds in time$'
says '^    \[  5\.0000'
says '^the same: VIOLATED'
awk '{ at = substr($0, 2) + 0; before += at < 5 }
    END { exit !(before > 100 && at > 5 && at < 6) }' slow/last_events.txt ||
    fail "last_events.txt has another time"
grep -q 'class="onset"' slow/report.html || fail "the page does not show it"

# What heal-core healed is no longer in force.
expect 0 "$seedbed" run "$scenarios/raft-steady.yaml" --out core --quiet \
    --set 'duration=3 s' --set 'expect={may_idle: [faults.timed.1]}' --set "faults.timed=[
        {at: 1 s, kind: crash, nodes: [n1, n2]},
        {at: 1100 ms, kind: partition, nodes: n1, to: n3},
        {at: 1200 ms, kind: pause, nodes: n3},
        {at: 2 s, kind: heal-core, nodes: [n1, n3, n4]}]"
expect 0 "$seedbed" replay core --until '1.9 s'
says '^  fault #1  crash n1 n2, at 1\.000 s$'
says '^  fault #2  partition n1, at 1\.100 s$'
says '^  fault #3  pause n3, at 1\.200 s$'
expect 0 "$seedbed" replay core --until '2.5 s'
says '^  fault #1  crash n2, at 1\.000 s$'
says_not '^  fault #[2-9]'
grep -q '^3,pause,1200000000,2000000000,n3,pause$' core/faults.csv ||
    fail "the picture does not end it: $(cat core/faults.csv)"

# Another build: a line about it, and on it goes.
cp -r run elsewhere
sed -i 's/"build" : "[^"]*"/"build" : "seedbed 0.0"/
    s/"commit" : "[^"]*"/"commit" : "75ca445e01d2"/' elsewhere/run.json
expect 0 "$seedbed" replay elsewhere
says '^another build made this folder: seedbed 0\.0; this is seedbed '
says '^its commit is 75ca445e01d2; this one is [0-9a-z-]+$'
says '^the same: PASS'
sed -i '2s/ [0-9a-f]\{32\}$/ 00000000000000000000000000000000/' \
    elsewhere/digest.ckpt
expect 1 "$seedbed" replay elsewhere
says '^DIFFERENT: this run diverges from the original between event 4096 at .* and event 8192'
says '^The likely reason: another build made the folder; replay it with that build\.'
says "^  $seedbed run elsewhere/scenario.yaml --seed 7 --plan elsewhere/plan.yaml\$"
expect 1 "$seedbed" replay elsewhere --json
json same=false difference.after_event=4096 difference.by_event=8192

# A replay that stops at a difference judges no bound of the whole run.
expect 0 "$seedbed" run "$scenarios/raft-partition.yaml" --seed 7 --out bound \
    --set 'duration=12 s' --set 'expect={criteria: [messages_sent >= 3000]}' --set "$early"
sed -i '1s/ [0-9a-f]\{32\}$/ 00000000000000000000000000000000/' bound/digest.ckpt
expect 1 "$seedbed" replay bound --trace text
says '^DIFFERENT: this run diverges'
says_not '>= 3000'
says '^bound/replayed/trace.txt$'

# The seed of another run: the digest does not fit.
cp -r run edited
sed -i 's/"seed" : "7"/"seed" : "8"/' edited/run.json
expect 1 "$seedbed" replay edited
says '^DIFFERENT: '

# What was edited is named; where that changes nothing, it is still the same.
rm -rf edited
cp -r run edited
echo '# a remark' >>edited/scenario.yaml
expect 0 "$seedbed" replay edited
says '^edited/scenario\.yaml was edited after the run$'
says_not 'plan\.yaml was edited'
says '^the same: PASS'
sed -i 's/delay [0-9]*ms/delay 9ms/' edited/scenario.yaml
expect 1 "$seedbed" replay edited
says '^DIFFERENT: '
says '^The likely reason: the scenario or the plan was edited\.'
rm -rf edited
cp -r run edited
sed -i '1d' edited/plan.yaml
expect 1 "$seedbed" replay edited
says '^edited/plan\.yaml was edited after the run$'
says "^  $seedbed run edited/scenario.yaml --seed 7 --plan edited/plan.yaml\$"
expect 1 "$seedbed" replay edited --json
json same=false plan_edited=true scenario_edited=false program_changed=false
# What it says to go on with works.
expect 1 "$seedbed" run edited/scenario.yaml --seed 7 --plan edited/plan.yaml \
    --out "a folder" --quiet
expect 1 "$seedbed" replay "a folder"
says '^the same: VIOLATED'

# A capsule has all that it borrows from: it is the same wherever it is.
mkdir -p borrow/sub
seq -s ' ' -8000 100 8000 >borrow/sub/steep.dist
cat >borrow/borrow.yaml <<'EOF'
duration: "2 s"
nodes: {count: 3}
network: {links: "delay 2ms 1ms distribution sub/steep.dist"}
clients: [{count: 2}]
faults:
  random:
    - {kind: link, every: "300 ms", nodes: one, to: all, for: "100 ms",
       netem: "delay 9ms 3ms distribution sub/steep.dist"}
EOF
expect 0 "$seedbed" run borrow/borrow.yaml --out borrow/run --quiet
expect 0 "$seedbed" run borrow/borrow.yaml --no-out --json
cp stdout borrow/whole
mv borrow/run moved
rm -r borrow/sub
expect 0 "$seedbed" replay moved
says '^the same: PASS'
(cd / && "$seedbed" replay "$folder/moved" --quiet) ||
    fail "a capsule is not the same from elsewhere"
expect 0 "$seedbed" run moved/scenario.yaml --plan moved/plan.yaml --json \
    --no-out
[ "$(grep '"digest"' stdout)" = "$(grep '"digest"' borrow/whole)" ] ||
    fail "a capsule's scenario and plan are another run"
rm moved/*.dist
expect 254 "$seedbed" replay moved

# The nodes' own program, when that is a file.
cp "$build/tests/nodes/echo.so" own.so
cat >own.yaml <<EOF
duration: "1 s"
nodes: {count: 3, program: "$folder/own.so"}
EOF
expect 0 "$seedbed" run own.yaml --out own --quiet
expect 0 "$seedbed" replay own
says_not 'has changed since'
echo >>own.so
expect 0 "$seedbed" replay own
says 'own\.so, the program of the nodes, has changed since the run$'
says '^the same: PASS'

# It is found from the scenario's folder, and the run folder from anywhere.
mkdir far
cp "$build/tests/nodes/echo.so" far/near.so
sed 's|program: .*|program: ./near.so}|' own.yaml >far/own.yaml
expect 0 "$seedbed" run far/own.yaml --out near --quiet
(cd / && expect 0 "$seedbed" replay "$folder/near") || exit 1
says '^the same: PASS'
# Gone without a copy, it is missing and not another one; it may come with the
# folder.
mv far/near.so .
rm -r near/program
expect 254 "$seedbed" replay near
says_not 'has changed since'
[ "$(wc -l <stderr)" = 1 ] || fail "more than a line: $(cat stderr)"
mv near.so near/
expect 0 "$seedbed" replay near
says '^the same: PASS'

# Damage: one line, exit 254.
for file in run.json scenario.yaml plan.yaml digest.ckpt; do
    rm -rf broken
    cp -r run broken
    rm broken/$file
    expect 254 "$seedbed" replay broken
    complains "seedbed replay: broken: found no $file in it, expected a run folder"
    for bytes in 1 100; do
        cp -r run/$file broken/$file
        size=$(wc -c <run/$file)
        [ "$size" -gt "$bytes" ] || continue
        head -c "$bytes" run/$file >broken/$file
        printf '\001{' >>broken/$file
        expect 254 "$seedbed" replay broken
        [ "$(wc -l <stderr)" -eq 1 ] ||
            fail "$file cut at $bytes: not one line: $(cat stderr)"
        grep -q "^seedbed replay: broken/$file" stderr ||
            fail "$file cut at $bytes: $(cat stderr)"
    done
done
printf '{"scenario": 3}\n' >broken/run.json
expect 254 "$seedbed" replay broken
complains 'seedbed replay: broken/run.json: found no valid key "scenario", expected the JSON object of a run'
printf '[]\n' >broken/run.json
expect 254 "$seedbed" replay broken
complains 'seedbed replay: broken/run.json: found no JSON object, expected one'
nothing_left
exit 0
