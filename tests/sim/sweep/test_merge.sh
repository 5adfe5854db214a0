#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# merge: the parts give the same as one sweep, and what is wrong with them is
# reported.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line
sed '/^  liveness:/d' "$scenarios/raft-chaos.yaml" >chaos.yaml

# sweep folder, SQL: prints the answer of the database.
ask() {
    "$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" "$2"
}

# folder, options: a sweep with two variants and two kinds of failures.
sweep() {
    "$seedbed" sweep chaos.yaml --set 'duration=2 s' --vary nodes.count=3,5 \
        --set expect.elections=1..2 --set 'expect.criteria=[latency.p99 <= 150 ms]' \
        -q --out "$@" || [ $? -le 2 ] || fail "cannot sweep $*"
}

# Prints the runs, states and run folders of a sweep, without real times.
runs() {
    ask "$1" "SELECT $(ask "$1" "SELECT group_concat(name) FROM (SELECT name FROM
        pragma_table_info('runs') WHERE name NOT IN ('wall_ns', 'cpu_ns',
        'recheck') ORDER BY name)") FROM runs ORDER BY variant, seed"
    ask "$1" "SELECT state, words, again, iif(again, 0, seed) FROM states"
    ask "$1" "SELECT * FROM capsules"
    ask "$1" "SELECT * FROM variants JOIN variant_values USING(variant)"
    (cd "$1/failures" && find . | sort && cat ./*/plan.yaml ./*/history.jsonl &&
        grep -E '^  "(seed|digest)"' ./*/run.json)
}

sums() {
    ask "$1" "SELECT name, variant, trials, observed, round(expected, 5),
        round(variance, 6) FROM rates"
    for table in reached criteria idle; do
        ask "$1" "SELECT * FROM $table"
    done
}

# folder, runs or sums: it has the same as one sweep over all seeds.
same() {
    "$2" "$1" | diff "whole.$2" - >difference ||
        fail "$1 has other $2: $(head -c 2000 difference)"
}

is_whole() {
    same "$1" runs
    same "$1" sums
}

# Prints the summary on the screen without the lines about the parts.
screen() {
    sed -E "/^  (this sweep|reused|merged|folder) /d; s| $1/| FOLDER/|" stdout
}

sweep whole --seeds 1..30 --junit whole.xml
runs whole >whole.runs
sums whole >whole.sums
[ "$(ask whole 'SELECT count(*) FROM capsules')" -ge 2 ] &&
    [ "$(ask whole 'SELECT count(DISTINCT again) FROM states')" = 2 ] &&
    grep -q '^loss|2|' whole.sums || fail "the sweep has too little to compare"
for shard in 1 2 3; do
    sweep parts/$shard --seeds 1..30 --shard $shard/3
done

# Shards give the whole: tables, run folders, summary and JUnit.
expect 1 "$seedbed" merge all parts/* --junit all.xml --csv all.csv
is_whole all
says '^  merged      3 parts: '
says_not '^  (overlap|gap|builds|unfinished|left out) '
screen all >all.screen
expect 1 "$seedbed" sweep chaos.yaml --set 'duration=2 s' --seeds 1..30 \
    --vary nodes.count=3,5 --set expect.elections=1..2 --out whole --resume \
    --set 'expect.criteria=[latency.p99 <= 150 ms]'
screen whole | diff - all.screen || fail "the summaries differ"
sed -i 's/ time="[0-9.]*"//' all.xml whole.xml
diff whole.xml all.xml || fail "the JUnit files differ"
[ "$(wc -l <all.csv)" = 61 ] || fail "all.csv does not have all runs"
for capsule in all/failures/*; do
    expect 1 "$seedbed" replay "$capsule" -q
done

# Merging again changes nothing, and keeps the user's work.
touch "$capsule/notes" all/notes
expect 1 "$seedbed" merge all parts/* --json --since whole
json merge.complete=true merge.overlap=0 merge.missing_seeds=0 seed_count=30 \
    runs_done=60 since
says '"state" : "ongoing"'
rm "$capsule/notes" all/notes || fail "the user's files are lost"
is_whole all
expect 1 "$seedbed" merge all all parts/2
is_whole all

# A damaged run folder gives way to an intact one, also in the target.
cp -r whole spare
cp -r whole broken
for capsule in broken/failures/*; do
    rm "$capsule/scenario.yaml"
done
rm "$capsule/run.json"
for into in sound broken; do
    expect 1 "$seedbed" merge $into broken spare
    says '^  damaged  '
    says "^ +$capsule \\(run.json\\)\$"
    rm -rf $into/failures/*~
    is_whole $into
done

# A gap is reported. A later part fills it, and so does the printed command.
expect 1 "$seedbed" merge most parts/1 parts/3
says '^  gap         shard 2/3 is missing: seeds 2, 5, 8, \.\.\.$'
says '^  gap         10 of 30 seeds are missing: 2, 5, 8, 11, \.\.\.'
command=$(sed -n 's/^ *to run them: //p' stdout)
cp -r most filled
expect 1 "$seedbed" merge filled parts/2 parts/3
says "^  merged      2 parts and the folder's own runs: "
says_not '^  (overlap|gap) '
is_whole filled
cp -r most before
expect 1 eval "$command"
is_whole most

# Overlaps: a part that is in the others adds nothing.
sweep low --seeds 1..20
sweep high --seeds 16..30
expect 1 "$seedbed" merge covered low parts/*
says '^  overlap     40 runs are in more than one part'
says '^ +low \(40 of 40\), parts/1 \(14 of 20\), '
says_not '^  inexact '
is_whole covered
expect 1 "$seedbed" merge halves low high
says '^  overlap     10 runs are in more than one part'
same halves runs

# The sums of parts that overlap partly count no run twice. Every later summary
# says that they lack runs, until other parts make them exact.
lacking='criteria lack up to 20 of 60 runs'
says "$lacking"
[ "$(ask halves 'SELECT * FROM rates')" = "$(ask low 'SELECT * FROM rates')" ] ||
    fail "the rates are not those of the larger part"
facts='SELECT kind || name, runs FROM reached'
ask whole "$facts" >exact
ask halves "$facts" | paste -d '|' exact - |
    awk -F '|' '$1 != $3 || $2 < $4 { exit 1 }' &&
    [ "$(ask halves 'SELECT max(runs) FROM criteria')" -le 60 ] ||
    fail "facts and criteria are not lower bounds: $(sums halves)"
expect 1 "$seedbed" merge again halves --json
json runs_without_sums=20
expect 1 eval "$(ask again "SELECT value FROM sweep WHERE name = 'command'")" \
    --resume
says "$lacking"
for parts in "halves low high" "again"; do
    # shellcheck disable=SC2086  # several words
    expect 1 "$seedbed" merge $parts parts/*
    says_not '^  inexact '
    is_whole "${parts%% *}"
done

# A part whose sums are not added still shows its facts and its wrong rates.
cp -r high skewed
ask skewed "UPDATE rates SET observed = trials WHERE name = 'loss'"
ask skewed "INSERT INTO idle VALUES ('rare', 2)"
ask skewed "INSERT INTO criteria VALUES ('seldom', 30, 27, 27, NULL)"
expect 1 "$seedbed" merge skew low skewed
says 'OUTSIDE THE EXPECTED RANGE'
says '<- in at least 2 of 60 runs$'
says 'seldom <- not judged in 3 or more runs$'

# An error gives way to a verdict, in either order.
cp -r low erred
ask erred "UPDATE runs SET verdict = 'error', signature = NULL WHERE seed = 17"
expect 255 "$seedbed" merge mended erred
expect 1 "$seedbed" merge mended high
same mended runs
expect 1 "$seedbed" merge mended erred
same mended runs

# Killed at any write, the target has the old or the new runs, and whole run
# folders. The steps are larger than one, because most writes are alike.
old=0
at=1
while :; do
    rm -rf killed
    cp -r before killed
    status=0
    { ODD_DISK_KILL=$at LD_PRELOAD=$build/tests/sim/sweep/odd_disk.so \
        ASAN_OPTIONS=verify_asan_link_order=0 \
        "$seedbed" merge killed parts/2 -q || status=$?; } 2>stderr
    [ $status != 1 ] || break
    [ $status = 137 ] || fail "write $at: exit code $status: $(cat stderr)"
    case $(ask killed 'SELECT count(*) FROM runs') in
    40) old=$((old + 1)) ;;
    60) ! grep -qs '"runs_done" : 40' killed/summary.json ||
        fail "killed at write $at: the old summary describes new runs" ;;
    *) fail "killed at write $at: a part of the runs" ;;
    esac
    for slug in $(ask killed 'SELECT slug FROM capsules'); do
        [ -s "killed/failures/$slug/run.json" ] || fail "write $at: no $slug"
    done
    expect 1 "$seedbed" merge killed parts/2 -q
    is_whole killed
    at=$((at + 1 + at / $(sample_or_all 2 4)))
done
[ $old -ge 5 ] || fail "only $old kills before the end"

# The rest needs only runs that pass.
ring() {
    "$seedbed" sweep echo-ring -q --out "$@" || fail "cannot sweep $*"
}
ring a --seeds 1..5
ring b --seeds 6..10
ring c --seeds 14..20
expect 0 "$seedbed" merge ab a b --junit ab/junit.xml
says '^PASS  echo-ring, 10 seeds: '
expect 2 "$seedbed" merge abc c ab
says '^  gap         3 of 20 seeds are missing: 11\.\.13$'

# JUnit has an error for the gap.
expect 2 "$seedbed" merge abc c ab --junit abc.xml
grep -q 'tests="18" failures="0" errors="1"' abc.xml &&
    grep -q 'seeds are missing: 11\.\.13$' abc.xml || fail "$(head abc.xml)"
# A later merge does not forget a part that was left out.
ring alien --seeds 11..12 --set duration=1s
expect 2 "$seedbed" merge lower ab alien --leave-out
expect 2 "$seedbed" merge upper lower
says '^  left out    from lower: alien: '
expect 2 "$seedbed" merge lower lower ab
says '^  left out    alien: '
expect 0 "$seedbed" merge lower ab

# A timed part hides no gap between the others, also not in a later merge.
timed() {
    tries=0
    while [ "$(ask "$1" 'SELECT count(*) >= 4 FROM runs' 2>&1)" != 1 ]; do
        tries=$((tries + 1))
        [ $tries -le 20 ] || fail "too few runs in $1"
        "$seedbed" sweep echo-ring -q -j1 --for $((tries * tries * 50))ms --resume \
            --out "$@" || [ $? = 2 ] || fail "cannot sweep $*"
    done
}
timed far --seed 1000000
expect 0 "$seedbed" merge near ab far
for parts in "ab c far" far; do
    # shellcheck disable=SC2086  # several words
    expect 2 "$seedbed" merge hidden $parts
    says '^  gap         3 of 20 seeds are missing: 11\.\.13$'
done
expect 0 eval "$(sed -n 's/^ *to run them: //p' stdout)"
expect 0 "$seedbed" merge hidden far
timed cut --seeds 11..9999999
expect 0 "$seedbed" merge short ab cut
expect 2 "$seedbed" merge holed a cut
says ' seeds are missing: 6\.\.10, '

# With a time limit, the parts end at different seeds. That is no gap.
timed timed/1 --shard 1/2
timed timed/2 --shard 2/2
expect 0 "$seedbed" merge night timed/*
says_not '^  gap '
expect 2 "$seedbed" merge half timed/1 far
says '^  gap         shard 2/2 is missing: seeds 2, 4, 6, \.\.\.$'
command=$(sed -n 's|^ *to run 2/2: ||p' stdout)
tries=0
until eval "$command" >stdout; do
    tries=$((tries + 1))
    [ $tries -le 100 ] || fail "the gap is not filled by: $command"
done

timed astray --shard 2/2 --seed 900000
expect 2 "$seedbed" merge strayed timed/1 astray
says 'first seeds of the shards differ: 1 in timed/1, 900000 in astray;$'

# A time limit excuses only the seeds that its own part was to run.
ring two --seeds 1..2
ring few --seeds 1..4 --shard 2/2
timed third --shard 1/3
timed aligned --shard 2/2 --seed 900001
for shard in 1/2 2/4 4/4; do
    timed "ends/${shard%/*}" --seeds 1..9999999 --shard $shard
done
for parts in "ends/1 two" "ends/1 few" "ends/1 ends/2" "timed/1 two" \
    "timed/1 third" "timed/1 aligned" "aligned timed/1"; do
    rm -rf lacking
    # shellcheck disable=SC2086  # several words
    expect 2 "$seedbed" merge lacking $parts
done
says 'first seeds of the shards differ: 900001 in aligned, 1 in timed/1;$'
expect 2 "$seedbed" merge stepwise ends/1 two
expect 2 "$seedbed" merge stepwise ends/2
expect 0 "$seedbed" merge stepwise ends/4
expect 2 "$seedbed" merge later timed/1 two
expect 2 "$seedbed" merge later two
expect 0 "$seedbed" merge later timed/2
cp -r timed/1 shared
ms=100
until [ "$(ask shared 'SELECT count(*) > 0 FROM runs WHERE seed = 2')" = 1 ]; do
    "$seedbed" sweep echo-ring -q --out shared --for $((ms *= 2))ms --shard 2/2 -j1 ||
        [ $? = 2 ] || fail "cannot sweep the second shard"
done
expect 0 "$seedbed" merge one shared

# A part that is still running, and then killed.
"$seedbed" sweep echo-ring --for 1h --shard 2/2 -j1 -q --out running &
running=$!
trap 'kill -9 $running 2>/dev/null || :; rm -rf "$folder"' EXIT
wait_for_runs running
expect 2 "$seedbed" merge early timed/1 running
says '^  unfinished  running \([0-9]+ runs?\)$'
expect 254 "$seedbed" merge running timed/1
complains "seedbed merge: running: found a sweep that is running, expected \
another folder to merge into"
kill -9 $running
wait $running 2>/dev/null || :
expect 2 "$seedbed" merge early timed/1 running
says '^  unfinished  running \([0-9]+ runs?\)$'
says_not '^  overlap '

# Parts that cannot be read cost only their own runs.
mkdir empty
cp -r c damaged
page=$(ask c "SELECT rootpage FROM sqlite_master WHERE name = 'reached'")
head -c 64 /dev/zero | tr '\0' '\377' |
    dd of=damaged/results.sqlite bs=4096 seek=$((page - 1)) conv=notrunc 2>dd.log
expect 2 "$seedbed" merge rest a empty damaged b
says '^UNKNOWN  echo-ring, 10 seeds: 10 passed'
says '^  left out    empty: found no results.sqlite'
says '^ +damaged/results.sqlite: .*(damaged|malformed)'

# The same seed must have the same digest everywhere.
cp -r a odd
ask odd "UPDATE runs SET digest = '0' WHERE seed = 3"
expect 1 "$seedbed" merge odds a odd
says '^  determinism: the seed came to different digests'
says 'seedbed verify .*echo-ring.yaml --seed 3$'

# A sweep of the first release, and one of today's build.
tar -xzf "$srcdir/tests/released/75ca445.tar.gz" sweep small.yaml
expect 1 "$seedbed" merge released sweep
says '^VIOLATED  small, 2 seeds: '
expect 1 "$seedbed" sweep small.yaml --seeds 3..4 --out today -q
expect 1 "$seedbed" merge mixed sweep today
says '^VIOLATED  small, 4 seeds: '
says '^  builds      differ'
says '^ +seedbed itself differs$'
says '^ +sweep: seedbed 0.1.0 c86c974c53512aaf '
expect 1 "$seedbed" merge mixed sweep today
expect 254 "$seedbed" sweep small.yaml --out mixed --resume
expect 254 "$seedbed" merge released today
grep -q 'released: found a sweep of another build' stderr || fail "$(cat stderr)"

# A node program that was rebuilt is another build. Files of any kind in a run
# folder are copied.
cp "$build/tests/helpers/unsteady.so" own.so
echo '{duration: 100 ms, nodes: {count: 3, program: ./own.so}}' >own.yaml
expect 0 "$seedbed" sweep own.yaml --seeds 1..2 --out first -q
echo >>own.so
expect 0 "$seedbed" sweep own.yaml --seeds 3..4 --out second -q
expect 2 "$seedbed" merge both first second --junit both.xml
says '^  builds      differ'
says '^ +your program, or a library, input or .dist file, differs'
says_not 'seedbed itself'
grep -q '<error .*different builds' both.xml || fail "$(head both.xml)"
expect 1 "$seedbed" sweep own.yaml --set nodes.config.mode=assert --seeds 1..2 \
    --out failed -q
capsule=$(cd failed && echo failures/*)
mkdir "failed/$capsule/more"
cp own.so "failed/$capsule/more/program"
ln -s program "failed/$capsule/more/link"
touch "failed/$capsule/more/empty"
expect 1 "$seedbed" merge copied failed
diff -r -x report.html -I '^  "replay" : ' -I '^  "out" : ' \
    "failed/$capsule" "copied/$capsule" || fail "the run folders differ"
for file in run.json report.html; do
    grep -q "replay .*copied/$capsule" "copied/$capsule/$file" &&
        ! grep -q "failed/$capsule" "copied/$capsule/$file" ||
        fail "$file replays the folder of the part"
done
[ -x "copied/$capsule/more/program" ] && [ -L "copied/$capsule/more/link" ] ||
    fail "a program or a link has become a plain file"
rm -r failed own.so
expect 1 "$seedbed" replay "copied/$capsule"
says_not ' 0 of 0 '
grep -q "copied/$capsule/program/own.so" stderr ||
    fail "the stored program is not used: $(cat stderr)"

# Mistakes: one line, and nothing is written.
wrong() {
    line=$1
    shift
    expect 254 "$seedbed" merge "$@"
    complains "seedbed merge: $line"
    [ ! -e new ] || fail "written in spite of: $line"
}
ring longer --seeds 6..7 --set 'duration=3 s'
wrong "found 1 operand, expected: seedbed merge INTO DIR..." new
wrong "none: found no such folder, expected the folder of a sweep" new a none
wrong "empty: found no results.sqlite, expected the folder of a sweep" new empty
wrong "low: found a sweep with another scenario (chaos), expected echo-ring as \
in a" new a low
wrong "longer: found a sweep with another --set (duration=3 s), expected none \
as in a" new a longer
wrong "longer: found a sweep with another --set (duration=3 s), expected none \
as in a" longer a
wrong "parts: found a folder with other files, expected a new one, an empty one \
or one with results.sqlite to merge into" parts a
wrong "--junit: found 'a/summary.json/x', expected a file in a writable folder" new a \
    --junit a/summary.json/x
wrong "found an empty name, expected a folder to merge into" '' a
ln -s a/results.sqlite link
for file in a/results.sqlite link a/summary.json a/failures \
    "copied/$capsule/run.json"; do
    wrong "--csv: found '$file', which is a file of a sweep; expected another \
name" new a --csv $file
done
wrong "--csv: found 'new', which is a file of a sweep; expected another name" \
    new a --csv new
wrong "--csv: found 'empty/summary.json', which is a file of a sweep; expected \
another name" empty a --csv empty/summary.json
expect 254 "$seedbed" sweep echo-ring --seeds 1..2 -o empty/ \
    --csv empty/summary.json
wrong "--junit and --csv: found './same' twice, expected two files" new a \
    --junit same --csv ./same
expect 254 "$seedbed" sweep chaos.yaml --seeds 1..2 --csv ./chaos.yaml
complains "seedbed sweep: --csv: found './chaos.yaml', which is an input; \
expected another name"

# A merge that fails leaves an error in the JUnit file, and no old results.
mkdir verdict
set -- --junit verdict/j.xml --csv j.csv
for part in empty 'no/*' longer; do
    expect 254 "$seedbed" merge verdict "$part" "$@"
    [ "$("$build/tests/sim/sweep/check_junit" <verdict/j.xml)" = '1 0 1 0' ] &&
        grep -q ": found " verdict/j.xml && [ ! -s j.csv ] ||
        fail "$part: $(cat verdict/j.xml)"
    expect 0 "$seedbed" merge verdict a "$@"
done

# No command is offered for the seeds between two distant ranges.
expect 0 "$seedbed" sweep echo-ring --seeds 1..4 -o near
expect 0 "$seedbed" sweep echo-ring --seed 261226000000 --repeat 4 -o distant
expect 2 "$seedbed" merge apart near distant
says 'far apart'
says_not resume

# A full disk has one exit code, wherever the merge notices it.
for blocks in 1 8 64; do
    # shellcheck disable=SC2016  # the inner shell expands them
    expect 255 sh -c 'trap "" XFSZ; ulimit -f $1; shift; exec "$@"' sh $blocks \
        "$seedbed" merge full$blocks a
done
nothing_left
