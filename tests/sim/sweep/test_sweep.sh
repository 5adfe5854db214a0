#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# sweep: every seed once, whatever is killed, split or run at the same time;
# failures by kind; one screen, JSON, and what is said to wrong options.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line
# So short a run cannot judge its liveness.
chaos=$folder/raft-chaos.yaml
sed '/^  liveness:/d' "$scenarios/raft-chaos.yaml" >"$chaos"
short='duration=2 s'

# sweep folder, SQL: what the database answers.
ask() {
    "$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" "$2"
}

# What must not depend on how a sweep went: all columns but what it cost.
rows() {
    ask "$1" "SELECT group_concat(name, ', ') FROM (SELECT name FROM
        pragma_table_info('runs') WHERE name NOT IN ('wall_ns', 'cpu_ns')
        ORDER BY name)" >"$2.columns"
    ask "$1" "SELECT $(cat "$2.columns") FROM runs ORDER BY variant, seed" >"$2"
}

# A sweep that passes.
expect 0 "$seedbed" sweep "$chaos" --seeds 1..160 --set "$short" --out whole
says '^PASS  raft-chaos, 160 seeds: 160 passed, 0 violated, 0 unknown, 0 errors$'
says '^  run twice   [1-9][0-9]* \([0-9]* by process\), always with the same'
says '^  folder      whole$'
says '^  coverage    [0-9]+ abstract states; the next seed shows a new one with$'
[ "$(ask whole 'SELECT count(*), count(DISTINCT seed), min(seed), max(seed)
    FROM runs')" = '160|160|1|160' ] || fail "not every seed once"
says '^  sometimes   [1-9][0-9]* of [0-9]+ facts; never:$'
[ "$(ask whole "SELECT runs FROM reached WHERE name = 'raft-split-vote'")" \
    -gt 0 ] || fail "nothing is reached"
[ "$(ask whole "SELECT max(runs) FROM reached")" -le 160 ] ||
    fail "what is reached is counted twice"
[ "$(ask whole 'SELECT count(*) FROM claims')" = 0 ] || fail "claims are left"
[ -s whole/summary.json ] || fail "no summary.json"
rows whole whole.rows

# Seed by seed, what `run` finds: nothing leaks from one seed to the next.
for seed in 1 17 60; do
    expect 0 "$seedbed" run "$chaos" --seed $seed --set "$short" --no-out \
        --json
    json "digest=\"$(ask whole "SELECT digest FROM runs WHERE seed = $seed")\""
done

# Nodes that do not speak Raft cannot reach its facts, and have no leader.
expect 0 "$seedbed" sweep echo-ring --seeds 1..3 --no-out \
    --set 'faults.timed.1={at: 1 s, kind: kill, nodes: leader}'
says '^  sometimes   [1-9] of 10 facts; never:$'
says_not 'raft|kv'
says '^              kill <- hit no node$'

# In other batches and another order.
expect 0 "$seedbed" sweep "$chaos" --seeds 1..160 --set "$short" --out one \
    --jobs 1 -q
rows one one.rows
cmp whole.rows one.rows || fail "the number of jobs makes a difference"

# How far it is: a line that a terminal can hold, and nothing in a pipe.
[ ! -s stderr ] || fail "not on a terminal: $(cat stderr)"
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

# How likely news are, when it is next to certain.
expect 0 "$seedbed" sweep "$chaos" --seeds 1..3 --set "$short" --no-out
says '^  coverage    [0-9]+ abstract states; nearly every seed shows a new one$'
# Faults, nodes that are down and one leader say nothing about a program.
expect 0 "$seedbed" sweep "$scenarios/broker.yaml" --seeds 1..3 --no-out
says '^  coverage    unknown: the program showed no situations'

# JSON.
expect 0 "$seedbed" sweep "$chaos" --seeds 1..3 --set "$short" --no-out --json
json scenario first_seed verdict=\"pass\" verdicts.pass=3 runs_done=3 \
    failures faults variants build 'out=""'
nothing_left

# Failures: one capsule a kind, of the seed with the fewest events.
expect 1 "$seedbed" sweep "$chaos" --seeds 1..20 --set "$short" \
    --set 'expect.elections=500..' --out bad
says '^VIOLATED  raft-chaos, 20 seeds: 0 passed, 20 violated'
says '^    20 seeds, first seed 1, fastest'
capsule=$(echo bad/failures/*)
fastest=$(ask bad 'SELECT seed FROM runs ORDER BY events, virtual_ns, seed
    LIMIT 1')
grep -q "\"seed\" : \"$fastest\"" "$capsule/run.json" ||
    fail "the capsule is not of the fastest seed"
says "^    $seedbed replay $capsule\$"
[ "$(wc -l <stdout)" -le 25 ] || fail "more than a screen: $(cat stdout)"
expect 1 "$seedbed" replay "$capsule" --quiet

# A criterion that nothing was about is told: without faults there is no crash.
expect 2 "$seedbed" sweep "$scenarios/raft-steady.yaml" --seeds 1..3 \
    --set 'expect.criteria=[leader within 1 s of crash, consistent]'
says '^  criteria    [1-9] of [1-9] judged$'
says '^ +leader within 1 s of crash <- never judged: it did not happen$'
# Each run leaves a criterion to other seeds, but none of them judges it.
rare() {
    expect "$1" "$seedbed" sweep "$scenarios/raft-steady.yaml" --seeds 1..2 \
        --out rare/2026-01-01/sweep --restart --junit rare.xml --set duration=2s \
        --set 'expect={criteria: [failover-time <= 1 s]}' --set "faults={$2}"
}
rare 0 ''
rare 2 'random: [{kind: crash, every: 1000 s}]'
says '^UNKNOWN .* 2 passed'
says 'unknown: no run judged failover-time <= 1 s'
expect 0 "$seedbed" trend rare --out trend.html
expect 0 "$seedbed" report rare/2026-01-01/sweep --out rare.html
for file in rare.xml rare.html trend.html; do
    grep -qi 'no run judged' $file || fail "$file hides the criterion"
done
# Runs that judge linearizability by default count, too.
printf '%s\n' 'nodes: {count: 3, program: raft-kv}' 'duration: 1 s' \
    'clients: [{count: 1}]' >plain.yaml
expect 0 "$seedbed" sweep plain.yaml --seeds 1..2 --no-out \
    --vary network.links.loss=0,100%
says '^ +linearizable <- not judged in 2 of 4 runs$'

# --fail-fast
expect 1 "$seedbed" sweep "$chaos" --seeds 1..1000 --set "$short" \
    --set 'expect.elections=500..' --out fast --fail-fast 3 --jobs 1
says '^  stopped by --fail-fast 3; to continue: [^ ]*seedbed sweep .* --resume$'
[ "$(ask fast 'SELECT count(*) FROM runs')" -lt 500 ] ||
    fail "--fail-fast went on"

# Shards cover all, exactly.
for shard in 1 2 3; do
    expect 0 "$seedbed" sweep "$chaos" --seeds 1..160 --set "$short" \
        --out shards --shard $shard/3 -q
done
rows shards shards.rows
cmp whole.rows shards.rows || fail "shards are not the whole"

# Nothing that was run is nothing that passed.
expect 2 "$seedbed" sweep "$chaos" --seeds 1..2 --shard 3/3 --out nobody
says '^UNKNOWN  raft-chaos, 0 seeds: '
says '^  no seed was run: there are fewer seeds than shards'
expect 2 "$seedbed" sweep "$chaos" --for '1 ns' --out nobody --restart
says '^  no seed was run: the time of --for was over before'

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
"$seedbed" sweep "$chaos" --seeds 1..160 --set "$short" --out killed -q \
    --jobs 1 --junit killed.xml &
sweep=$!
until [ "$(ask killed 'SELECT count(*) FROM runs' 2>&1)" -ge 10 ] 2>/dev/null
do
    sleep 0.02
done
kill -9 $sweep || fail "it was done before it could be killed"
wait $sweep 2>/dev/null || :
grep -q '<error.*was killed' killed.xml || fail "JUnit has: $(cat killed.xml)"
expect 254 "$seedbed" sweep "$chaos" --seeds 1..160 --set "$short" \
    --out killed -q
grep -q 'found an unfinished sweep with .* expected --resume' stderr ||
    fail "an unfinished sweep is not told: $(cat stderr)"
expect 0 "$seedbed" sweep "$chaos" --seeds 1..160 --set "$short" --out killed \
    -q --resume
rows killed killed.rows
cmp whole.rows killed.rows || fail "resumed is not the whole"
[ "$(ask killed 'PRAGMA integrity_check')" = ok ] || fail "damaged"

# The first of many nights has nothing to go on with.
expect 0 "$seedbed" sweep "$chaos" --seeds 1..3 --set "$short" --out nights \
    --resume
says '^  reused      no runs: the folder had none$'
expect 0 "$seedbed" sweep "$chaos" --seeds 1..5 --set "$short" --out nights \
    --resume
says '^  reused      3 runs that were in the folder$'

# A run that ended in an error is repeated.
ask nights "UPDATE runs SET verdict = 'error' WHERE seed = 2"
expect 0 "$seedbed" sweep "$chaos" --seeds 1..5 --set "$short" --out nights \
    --resume
says '^  reused      4 runs that were in the folder$'

# Killed while it makes a capsule: nothing half is taken for a whole one, and
# the next sweep makes it. With its pictures, a capsule takes long enough for that.
enable_tools
"$seedbed" sweep "$chaos" --seeds 1..160 --set "$short" --out half \
    --set 'expect.elections=500..' -q &
sweep=$!
until [ -e half/failures ]; do sleep 0.01; done
kill -9 $sweep || fail "it was done before it could be killed"
wait $sweep 2>/dev/null || :
disable_tools gnuplot addr2line
for capsule in half/failures/*; do
    case $capsule in
    *.partial | *'*') ;;
    *) [ -s "$capsule/run.json" ] || fail "half a capsule: $capsule" ;;
    esac
done
expect 1 "$seedbed" sweep "$chaos" --seeds 1..160 --set "$short" --out half \
    --set 'expect.elections=500..' -q --resume
[ "$(find half/failures -name run.json | wc -l)" = 1 ] ||
    fail "not one capsule: $(ls half/failures)"
[ -z "$(find half -name '*.partial')" ] || fail "left over: $(ls half/failures)"

# Two at once share the seeds.
"$seedbed" sweep "$chaos" --seeds 1..160 --set "$short" --out two -j1 \
    -q >first.out 2>&1 &
"$seedbed" sweep "$chaos" --seeds 1..160 --set "$short" --out two --jobs 1 \
    -q >second.out 2>&1 || fail "the second: $(cat second.out)"
wait $! || fail "the first: $(cat first.out)"
rows two two.rows
cmp whole.rows two.rows || fail "two at once are not the whole"

# SIGINT: what is begun is finished, and how to go on is said.
"$seedbed" sweep "$chaos" --seeds 1..100000 --set "$short" --out stopped \
    >stopped.out 2>&1 &
sweep=$!
until [ "$(ask stopped 'SELECT count(*) FROM runs' 2>&1)" -ge 1 ] 2>/dev/null
do
    sleep 0.02 # before that, the signal may find nobody who listens
done
kill -INT $sweep
status=0
wait $sweep || status=$?
[ $status = 2 ] || fail "interrupted: exit code $status: $(cat stopped.out)"
grep -q '^  interrupted; to continue: [^ ]*seedbed sweep .* --resume$' stopped.out ||
    fail "does not say how to go on: $(cat stopped.out)"
[ "$(ask stopped "SELECT count(*) FROM runs WHERE verdict <> 'pass'")" = 0 ] ||
    fail "the interrupt got into the results"

# Another scenario, option or set of seeds.
expect 254 "$seedbed" sweep "$chaos" --seeds 1..160 --set 'duration=3 s' \
    --out whole --resume
complains "seedbed sweep: whole: found a sweep with another --set \
(duration=2 s), expected duration=3 s; use --out DIR for another folder"
expect 0 "$seedbed" sweep "$chaos" --seeds 1..170 --set "$short" --out whole \
    --resume
says '^  reused      160 runs that were in the folder$'
expect 0 "$seedbed" sweep "$chaos" --seeds 1..5 --set "$short" --out whole -q
[ "$(ask whole 'SELECT count(*) FROM runs')" = 5 ] ||
    fail "a finished sweep is not replaced"
ln -s whole link
expect 0 "$seedbed" sweep "$chaos" --seeds 1..6 --set "$short" --out link -q
[ -L link ] && [ "$(ask whole 'SELECT count(*) FROM runs')" = 6 ] ||
    fail "what a link points to is not replaced"
[ "$(ls -d whole*)" = "$(printf 'whole\nwhole.rows\nwhole.rows.columns')" ] ||
    fail "left beside it: $(ls -d whole*)"

# A comment makes no other scenario, another node program does.
cp "$build/tests/helpers/unsteady.so" own.so
cat >own.yaml <<EOF
duration: "100 ms"
nodes:
  count: 3
  program: ./own.so
EOF
expect 0 "$seedbed" sweep own.yaml --seeds 1..3 --out own -q
echo "# why" >>own.yaml
expect 0 "$seedbed" sweep own.yaml --seeds 1..3 --out own --resume
says '^  reused      3 runs that were in the folder$'
echo >>own.so
expect 254 "$seedbed" sweep own.yaml --seeds 1..3 --out own --resume
grep -q 'found a sweep with another node program' stderr ||
    fail "a new program gets into old results: $(cat stderr)"

# What cannot be read is neither gone on with nor replaced unasked.
mkdir garbage
echo "no database, but as long as the header of one is: 100 bytes, in which \
there is no magic number" >garbage/results.sqlite
expect 254 "$seedbed" sweep own.yaml --seeds 1..3 --out garbage
complains "seedbed sweep: garbage/results.sqlite: file is not a database"
expect 0 "$seedbed" sweep own.yaml --seeds 1..3 --out garbage --restart -q
[ "$(ask garbage 'SELECT count(*) FROM runs')" = 3 ] ||
    fail "--restart does not replace what it cannot read"

# Nor does a damaged database have a verdict: each query says what is wrong.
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

# A sweep that cannot begin, as on a full disk, leaves the earlier one alone.
cp -r garbage kept
got=0
(ulimit -f 8 && "$seedbed" sweep own.yaml --out garbage --restart) \
    >stdout 2>stderr || got=$?
[ "$got" -eq 255 ] || fail "a file cannot grow: exit code $got"
[ "$(wc -l <stderr)" -eq 1 ] || fail "not one line: $(cat stderr)"
diff -r kept garbage || fail "the earlier sweep is lost"
[ "$(echo garbage*)" = garbage ] || fail "left over: $(echo garbage*)"

# Wrong options: one line, 254.
wrong() {
    line=$1
    shift
    expect 254 "$seedbed" sweep "$chaos" --out wrong "$@"
    complains "seedbed sweep: $line"
    [ ! -e wrong ] || fail "a folder is left: $*"
}
wrong "--seeds: found '5', expected A..B such as 1..1000" --seeds 5
wrong "--seeds: found '5..1', expected A..B such as 1..1000" --seeds 5..1
wrong "--seed and --seeds: expected one of them" --seeds 1..2 --seed 1
wrong "--jobs: found '0', expected 1 to 1024" --jobs 0
wrong "--for: found 'long', expected a time such as 8h or \"90 s\"" --for long
wrong "--shard: found '3/2', expected K/N such as 1/4 with K from 1 to N" \
    --shard 3/2
wrong "--fail-fast: found 'x', expected a number of 1 or more" --fail-fast x
wrong "--resume and --restart: expected one of them" --resume --restart
wrong "--junit: found '/dev/null/x', expected a file in a writable \
folder" --junit /dev/null/x
wrong "--csv: found '', expected a file in a writable folder" \
    --csv ''
wrong "--bug: found 'nonsense', expected a name listed by \`seedbed bugs\`" \
    --bug nonsense
mkdir strange && touch strange/mine
expect 254 "$seedbed" sweep "$chaos" --seeds 1..2 --out strange
complains "seedbed sweep: --out strange: found a folder with other \
files, expected a new one, an empty one or one with results.sqlite"

# --vary: all combinations of the values, the same seeds for each.
expect 0 "$seedbed" sweep "$chaos" --vary network.links.loss=0,10% \
    --vary nodes.count=3,5 --repeat 5 --set "$short" --out vary \
    --junit vary.xml --csv vary.csv
says '^PASS  raft-chaos, 20 runs of 4 variants: 20 passed'
says '^ +5 +0 +0 .* network\.links\.loss=10%, nodes\.count=3$'
[ "$(ask vary 'SELECT count(*), count(DISTINCT digest), min(seed), max(seed)
    FROM runs')" = '20|20|1|5' ] || fail "--vary: not every combination"
[ "$(ask vary "SELECT value FROM variant_values WHERE path = 'nodes.count'
    AND variant = 4")" = 5 ] || fail "--vary: the values are not told"
expect 0 "$seedbed" run "$chaos" --seed 3 --set "$short" --no-out --json \
    --set network.links.loss=10% --set nodes.count=3
json "digest=\"$(ask vary 'SELECT digest FROM runs WHERE seed = 3 AND
    variant = 3')\""
[ "$(ask vary "SELECT count(*) FROM rates WHERE name = 'delay'")" = 4 ] ||
    fail "links are not judged by variant"
[ "$("$build/tests/sim/sweep/check_junit" <vary.xml)" = '20 0 0 0' ] ||
    fail "--junit: $("$build/tests/sim/sweep/check_junit" <vary.xml 2>&1)"
[ "$(wc -l <vary.csv)" = 21 ] || fail "--csv: $(wc -l <vary.csv) lines"
head -1 vary.csv | grep -q '^build,variant_name,variant,seed,verdict,digest,' ||
    fail "--csv: $(head -1 vary.csv)"
grep -q '^A,"network.links.loss=0%, nodes.count=5",2,4,pass,' vary.csv ||
    fail "--csv: no row of variant 2 and seed 4"

# --against: another build, the same seeds. This build is as good as itself; a
# program that is none is told.
cp "$seedbed" other
expect 0 "$seedbed" sweep "$chaos" --seeds 1..5 --set "$short" --out against \
    --against ./other
says '^  A/B         5 pairs, 5 with the same digest; 0 fail with B only, 0 w'
[ "$(ask against 'SELECT build, count(*) FROM runs JOIN variants
    USING(variant) GROUP BY build')" = "$(printf 'A|5\nB|5')" ] ||
    fail "--against: not both builds"
# The same but for what a re-run and two processes may say.
[ "$(ask against 'SELECT count(*) FROM runs AS a JOIN runs AS b USING(seed)
    WHERE a.variant = 1 AND b.variant = 2 AND
    a.metric_commits = b.metric_commits AND a.events = b.events AND
    a.fault_crash_mattered IS b.fault_crash_mattered')" = 5 ] ||
    fail "--against: numbers are lost on the way"
expect 254 "$seedbed" sweep "$chaos" --seeds 1..5 --against ./none
complains "seedbed sweep: --against: found './none', expected a program"
expect 254 "$seedbed" sweep "$chaos" --seeds 1..5 --against /bin/true
complains "seedbed sweep: /bin/true: found no JSON object of a run in its \
output, expected a build of Seedbed"

# Killed, it takes runs of the other build along.
"$seedbed" sweep "$chaos" --seeds 1..4 --set 'duration=1000 s' --jobs 4 \
    --out alone --against ./other -q &
sweep=$!
until pgrep -f "^$folder/other run .*duration=1000 s" >/dev/null; do
    sleep 0.05
done
kill -9 $sweep
wait $sweep 2>/dev/null || :
tries=0
while pgrep -f "^$folder/other run .*duration=1000 s" >/dev/null; do
    tries=$((tries + 1))
    [ $tries -lt 100 ] || fail "the other build runs on"
    sleep 0.05
done

# --since: what is new, what goes on, what is gone.
expect 1 "$seedbed" sweep "$chaos" --seeds 1..5 --set "$short" --out later \
    --set 'expect.elections=500..' --since bad
says '^    ongoing, 5 seeds'
expect 1 "$seedbed" sweep "$chaos" --seeds 1..5 --set "$short" --out news \
    --set 'expect.operations=100000' --since bad/results.sqlite --json
json 'since="bad/results.sqlite"' resolved missed_probability
says '"state" : "new"'
says '^    "elections: '
# The folder that the new sweep replaces, as it was before.
expect 1 "$seedbed" sweep "$chaos" --seeds 1..20 --set "$short" --out replaced \
    --set 'expect.elections=500..' -q
expect 1 "$seedbed" sweep "$chaos" --seeds 1..20 --set "$short" --out replaced \
    --set 'expect.operations=100000' --since replaced
says '^    new, 20 seeds'
# No run has passed, so the new failure may hide the old one.
says '^  not seen    elections: '
expect 0 "$seedbed" sweep "$chaos" --seeds 1..20 --set "$short" --out replaced \
    --since replaced
says '^  resolved    operations: '
expect 254 "$seedbed" sweep "$scenarios/canary.yaml" --seeds 1..2 --out early \
    --since bad
complains "seedbed sweep: --since: bad: found a sweep of raft-chaos, expected \
one of canary"
# One failure in many seeds, gone in few: that says nothing yet.
expect 1 "$seedbed" sweep "$chaos" --seeds 1..20 --set "$short" --out often \
    --set 'expect.elections=2..'
expect 0 "$seedbed" sweep "$chaos" --seeds 1..2 --set "$short" --out seldom \
    --since often
says '^  not seen    elections: '
says '^              passed runs miss it with probability 0\.'
expect 0 "$seedbed" sweep "$chaos" --seeds 1..2 --set "$short" --out quiet \
    --since whole
says '^  since       whole: nothing failed then or now$'
expect 254 "$seedbed" sweep "$chaos" --seeds 1..2 --out early --since nothing
complains "seedbed sweep: --since: nothing: unable to open database file"
[ ! -e early ] || fail "--since is looked at too late"

# What is kept where nobody can write is still good to compare with.
if mkdir archive && mount --bind bad archive 2>/dev/null; then
    got=0
    mount -o remount,ro,bind archive
    "$seedbed" sweep "$chaos" --seeds 1..20 --set "$short" --since archive \
        --out kept >stdout 2>stderr || got=$?
    umount archive
    [ "$got" = 0 ] || fail "--since, read only: $got: $(cat stderr)"
    says '^  resolved    elections: '
fi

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

# Two scenarios may have one name. Neither replaces what the other wrote, but
# an edited or moved scenario is still the same one.
mkdir alike alike/moved
(
    cd alike
    printf 'duration: 10 ms\nclients: []\n' >größe.yaml
    printf 'duration: 20 ms\nclients: []\n' >grüße.yaml
    expect 0 "$seedbed" run größe.yaml --seed 1 --set 'duration=30 ms'
    expect 0 "$seedbed" run "$PWD/größe.yaml" --seed 1
    mv größe.yaml moved/größe.yaml
    expect 0 "$seedbed" run moved/größe.yaml --seed 1
    [ ! -e out/gr____e/1.~1~ ] || fail "a scenario is another one than itself"
    expect 0 "$seedbed" run grüße.yaml --seed 1
    grep -qx 'seedbed run: the earlier folder is of another scenario, so it is kept as .*/gr____e/1.~1~' \
        "$folder/stderr" || fail "run: $(cat "$folder/stderr")"
    grep -q '10 ms' out/gr____e/1.~1~/scenario.yaml || fail "kept another run"

    expect 0 "$seedbed" sweep moved/größe.yaml --seeds 1..2
    expect 0 "$seedbed" sweep moved/größe.yaml --seeds 1..3
    [ ! -e out/gr____e/sweep.~1~ ] || fail "a sweep is kept for nothing"
    expect 0 "$seedbed" sweep grüße.yaml --seeds 1..2 --restart
    grep -qx 'seedbed sweep: the earlier sweep is of another scenario, so it is kept as .*/gr____e/sweep.~1~' \
        "$folder/stderr" || fail "sweep: $(cat "$folder/stderr")"
    [ "$(ask out/gr____e/sweep.~1~ 'SELECT count(*) FROM runs')" = 3 ] ||
        fail "kept another sweep"
)

# What somebody made of a failure outlives the next sweep.
expect 1 "$seedbed" sweep "$scenarios/canary.yaml" --seeds 1..2 --out worked -q
capsule=$(cd worked && echo failures/*)
mkdir "worked/$capsule/shrunk"
expect 1 "$seedbed" sweep "$scenarios/canary.yaml" --seeds 1..2 --out worked -q
[ -d "worked.~1~/$capsule/shrunk" ] || fail "work on a failure is lost: $(ls)"
for _ in 1 2; do
    expect 0 "$seedbed" sweep raft-steady --seeds 1..1 --out noted
    touch noted/notes.txt
done
[ -e noted.~1~/notes.txt ] || fail "a user's file is lost"
grep -q 'other files, so it is kept as' "$folder/stderr" || fail "the kept folder is not named"
[ ! -e "worked/$capsule/shrunk" ] || fail "the sweep was not replaced"
expect 1 "$seedbed" sweep "$scenarios/canary.yaml" --seeds 1..2 --out worked -q
[ ! -e worked.~2~ ] || fail "a sweep that nobody touched is kept"

# What is not deterministic is found by running it twice.
for mode in address rubbish; do
    # AddressSanitizer has an allocator of its own, which gives the same rubbish.
    if [ $mode = rubbish ] && grep -q '^#define SEEDBED_SANITIZE 1' \
        "$build/config.h"; then
        continue
    fi
    expect 1 "$seedbed" sweep unsteady.yaml --seeds 1..3 --out odd-$mode \
        --set nodes.config.mode=$mode
    says '^  determinism: run again '
    says '^    [^ ]*seedbed verify unsteady.yaml --seed 1 --set '
    says '^  run twice   1 .* NOT ALWAYS WITH THE SAME DIGEST$'
done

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

# A full disk is one line, and what was there stays.
if mkdir tiny 2>/dev/null && mount -t tmpfs -o size=160k none tiny 2>/dev/null
then
    got=0
    "$seedbed" sweep "$chaos" --seeds 1..2000 --set "$short" --out tiny/full \
        -q 2>stderr || got=$?
    full=$(cat stderr)
    [ "$(ask tiny/full 'PRAGMA integrity_check')" = ok ] || got=damaged
    umount tiny
    [ "$got" = 255 ] || fail "full disk: $got: $full"
    [ "$(printf '%s\n' "$full" | wc -l)" = 1 ] || fail "full disk: $full"

    for size in 8 48; do
        mount -t tmpfs -o size=${size}k none tiny
        expect 255 "$seedbed" sweep "$chaos" --seeds 1..2 --out tiny/full -q
        umount tiny
        grep -qE 'No space left|disk is full' stderr || fail "$(cat stderr)"
    done

    # A failed run has its page, or there is an error. With more space, the
    # next sweep adds what is missing.
    enable_tools
    late=0
    for size in 50 100 150 200 250 300 350 400; do
        mount -t tmpfs -o size=${size}k none tiny
        got=0
        "$seedbed" run "$scenarios/canary.yaml" --out tiny/run >stdout \
            2>stderr || got=$?
        [ -e tiny/run/report.html ] && page=1 || page=255
        umount tiny
        [ "$got" = $page ] || fail "$size KiB: $got, page: $page"
        [ "$got" = 1 ] || [ "$(grep -c 'tiny/run/[a-z]' stderr)" = 1 ] ||
            fail "$size KiB: $(cat stderr)"
        if grep -qE 'report.html|[.]svg' stderr; then
            late=1
        fi
    done
    [ $late = 1 ] || fail "no disk was full at the end of a run"
    mount -t tmpfs -o size=200k none tiny
    expect 255 "$seedbed" sweep "$scenarios/canary.yaml" --seeds 1..2 \
        --out tiny/sweep -q
    [ "$(wc -l <stderr)" = 1 ] || fail "full disk: $(cat stderr)"
    mount -o remount,size=8m tiny
    expect 1 "$seedbed" sweep "$scenarios/canary.yaml" --seeds 1..2 \
        --out tiny/sweep --resume -q
    [ -e "$(echo tiny/sweep/failures/*/report.html)" ] || full=missing
    umount tiny
    [ "$full" != missing ] || fail "--resume adds no page"
fi
