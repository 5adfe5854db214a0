#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# sweep in shards, on a terminal, beside another one, and when it is killed,
# interrupted or loses a worker or its database.
set -eu
. "${srcdir:-.}/tests/sim/sweep/short_chaos.sh"

expect 0 "$seedbed" sweep "$chaos" --seeds 1..60 --set "$short" --out whole
rows whole whole.rows

# Shards cover all, exactly.
for shard in 1 2 3; do
    expect 0 "$seedbed" sweep "$chaos" --seeds 1..60 --set "$short" \
        --out shards --shard $shard/3 -q
done
rows shards shards.rows
cmp whole.rows shards.rows || fail "shards are not the whole"

# The line of progress fits into a terminal.
if available script; then
    for width in 100 40; do
        for limit in 400ms 4s 40s; do # until a run has ended in time
            script -qec "stty cols $width; '$seedbed' sweep '$chaos' --no-out \
                --seeds 1..100 --jobs 1 --for $limit >/dev/null" /dev/null \
                </dev/null | tr '\r' '\n' | sed 's/.\[K//' >bar.$width
            ! grep -q '[1-9][0-9]*/100' bar.$width || break
        done
        grep -Eq '[1-9][0-9]*/100  [0-9.]*/(s|min)  0 failed' bar.$width ||
            fail "no progress on a terminal: $(cat bar.$width)"
        [ "$(awk -v width=$width 'length >= width' bar.$width | wc -l)" = 0 ] ||
            fail "progress is wider than a terminal: $(cat bar.$width)"
    done
    grep -q '^\[[#.]*\] ' bar.100 || fail "no bar: $(cat bar.100)"
fi

# Killed at any moment, gone on with: row by row the same.
expect 0 "$seedbed" sweep echo-ring --repeat 1 --out new/one -q \
    --junit new/one/old.xml
cp new/one/old.xml killed.xml
for words in 'sweep echo-ring --seed=' 'sweep echo-ring --sedes 3' \
    'merge new/two new/one --dry-run'; do
    cp killed.xml old.xml
    # shellcheck disable=SC2086  # several words
    expect 254 "$seedbed" $words --junit old.xml
    grep -q '<error.*refused' old.xml || fail "$words: an old verdict stays"
done
"$seedbed" sweep "$chaos" --seeds 1..100000 --set "$short" --out killed -q \
    --jobs 1 --junit killed.xml &
sweep=$!
wait_for_runs killed
kill -9 $sweep
wait $sweep 2>/dev/null || :
grep -q '<error.*was killed' killed.xml || fail "JUnit has: $(cat killed.xml)"
expect 254 "$seedbed" sweep "$chaos" --seeds 1..60 --set "$short" \
    --out killed -q
grep -q 'found an unfinished sweep with .* expected --resume' stderr ||
    fail "an unfinished sweep is not told: $(cat stderr)"
expect 0 "$seedbed" sweep "$chaos" --seeds 1..60 --set "$short" --out killed \
    -q --resume
rows killed killed.rows
cmp whole.rows killed.rows || fail "resumed is not the whole"
[ "$(ask killed 'PRAGMA integrity_check')" = ok ] || fail "damaged"

# Killed while it makes a capsule: nothing half is taken for a whole one, and
# the next sweep makes it. This gnuplot keeps the capsule from being finished.
printf '#!/bin/sh\nuntil [ -e "%s" ]; do sleep 0.05; done; exit 1\n' "$folder/killed.half" \
    >.disabled/gnuplot
"$seedbed" sweep "$chaos" --seeds 1..6 --set "$short" --out half \
    --set 'expect.elections=500..' -q &
sweep=$!
wait_until test -e half/failures
kill -9 $sweep
wait $sweep 2>/dev/null || :
touch killed.half
for capsule in half/failures/*; do
    case $capsule in
    *.partial | *'*') ;;
    *) [ -s "$capsule/run.json" ] || fail "half a capsule: $capsule" ;;
    esac
done
expect 1 "$seedbed" sweep "$chaos" --seeds 1..6 --set "$short" --out half \
    --set 'expect.elections=500..' -q --resume
[ "$(find half/failures -name run.json | wc -l)" = 1 ] ||
    fail "not one capsule: $(ls half/failures)"
[ -z "$(find half -name '*.partial')" ] || fail "left over: $(ls half/failures)"

# Two at once share the seeds.
"$seedbed" sweep "$chaos" --seeds 1..60 --set "$short" --out two -j1 \
    -q >first.out 2>&1 &
"$seedbed" sweep "$chaos" --seeds 1..60 --set "$short" --out two --jobs 1 \
    -q >second.out 2>&1 || fail "the second: $(cat second.out)"
wait $! || fail "the first: $(cat first.out)"
rows two two.rows
cmp whole.rows two.rows || fail "two at once are not the whole"

# SIGINT: what is begun is finished, and how to go on is said.
"$seedbed" sweep "$chaos" --seeds 1..100000 --set "$short" --out stopped \
    >stopped.out 2>&1 &
sweep=$!
wait_for_runs stopped # before that, the signal may find no handler
kill -INT $sweep
status=0
wait $sweep || status=$?
[ $status = 2 ] || fail "interrupted: exit code $status: $(cat stopped.out)"
grep -q '^  interrupted; to continue: [^ ]*seedbed sweep .* --resume$' stopped.out ||
    fail "does not say how to go on: $(cat stopped.out)"
[ "$(ask stopped "SELECT count(*) FROM runs WHERE verdict <> 'pass'")" = 0 ] ||
    fail "the interrupt got into the results"

# A damaged database has no verdict: each query says what is wrong.
echo "{duration: 100 ms, nodes: {count: 3, program: $build/tests/helpers/unsteady.so}}" >own.yaml
expect 0 "$seedbed" sweep own.yaml --seeds 1..3 --out garbage -q
for table in sweep variants rates states reached criteria runs runs_verdict; do
    page=$(ask garbage "SELECT rootpage FROM sqlite_master
        WHERE name = '$table'")
    cp -r garbage damaged
    head -c 64 /dev/zero | tr '\0' '\377' |
        dd of=damaged/results.sqlite bs=4096 seek=$((page - 1)) conv=notrunc \
            2>dd.log
    got=0
    "$seedbed" sweep own.yaml --out damaged --resume >stdout 2>stderr || got=$?
    [ "$got" -ge 254 ] || fail "$table is damaged: exit code $got"
    complains "seedbed sweep: damaged/results.sqlite: database disk image is \
malformed"
    if [ "$table" = runs ] || [ "$table" = variants ]; then
        expect 254 "$seedbed" plot damaged
        complains "seedbed plot: damaged/results.sqlite: database disk image \
is malformed"
    fi
    rm -r damaged
done

# Killed, it takes runs of the other build along.
cp "$seedbed" other
"$seedbed" sweep "$chaos" --seeds 1..4 --set 'duration=1000 s' --jobs 4 \
    --out alone --against ./other -q &
sweep=$!
wait_until pgrep -f "^$folder/other run .*duration=1000 s" >/dev/null
kill -9 $sweep
wait $sweep 2>/dev/null || :
tries=0
while pgrep -f "^$folder/other run .*duration=1000 s" >/dev/null; do
    tries=$((tries + 1))
    [ $tries -lt 100 ] || fail "the other build runs on"
    sleep 0.05
done

# A seed that takes the simulator along costs that seed, and one that takes
# the worker along costs no other.
cat >unsteady.yaml <<EOF
duration: "100 ms"
nodes:
  count: 3
  program: "$build/tests/helpers/unsteady.so"
  config:
    mode: {choose: [none, none, none, none, none, none, abort, parent]}
EOF
first=1
until "$seedbed" run unsteady.yaml --seed $first --no-out --quiet 2>crash; do
    first=$((first + 1))
done
expect 255 "$seedbed" sweep unsteady.yaml --seed $first --repeat 60 \
    --out crashes --junit crashes.xml
says '^ERROR  unsteady, 60 seeds: '
says '^  no verdict, seed [0-9]+: the '
says "^    [^ ]*seedbed run unsteady.yaml --seed [0-9]+\$"
[ "$(ask crashes 'SELECT count(*) FROM runs')" = 60 ] || fail "seeds are lost"
for death in 'the program */unsteady.so died in its make(): *SIGABRT*' \
    'the process that ran it died of signal 9'; do
    [ "$(ask crashes "SELECT count(*) FROM runs WHERE verdict = 'error' AND
        message GLOB '$death'")" -gt 0 ] || fail "nobody: $death"
done
"$build/tests/sim/sweep/check_junit" <crashes.xml | grep -q '^60 0 [1-9][0-9]* 0$' ||
    fail "--junit of crashes"

# A sweep whose folder is removed stops.
"$seedbed" sweep "$chaos" --seeds 1..1000000 --set "$short" --out gone -q \
    --jobs 1 2>stderr &
sweep=$!
wait_for_runs gone
rm -rf gone
got=0
wait $sweep || got=$?
[ "$got" = 255 ] && grep -q '^seedbed sweep: gone' stderr ||
    fail "folder removed: $got, $(cat stderr)"
