#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# merge: the parts give the same as one sweep, and what is wrong with them is
# reported.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/sim/sweep/merge_parts.sh"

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
for capsule in $(find broken/failures -mindepth 1 -maxdepth 1 | sort | tail -n 2); do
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
expect 1 eval "$command"
same most sums
# A resumed sweep keeps its examples, so only the rows of the runs are the same.
[ "$(runs most | sed -n 1,60p)" = "$(head -n 60 whole.runs)" ] || fail "most has other runs"

# The rest needs only runs that pass.
expect 0 "$seedbed" merge ab a b --junit ab/junit.xml
says '^PASS  echo-ring, 10 seeds: '
expect 2 "$seedbed" merge abc c ab
says '^  gap         3 of 20 seeds are missing: 11\.\.13$'

# JUnit has an error for the gap.
expect 2 "$seedbed" merge abc c ab --junit abc.xml
grep -q 'tests="18" failures="0" errors="1"' abc.xml &&
    grep -q 'seeds are missing: 11\.\.13$' abc.xml || fail "$(head abc.xml)"
# A later merge does not forget a part that was left out.
ring alien --seeds 11..12 --set duration=2s
expect 2 "$seedbed" merge lower ab alien --leave-out
expect 2 "$seedbed" merge upper lower
says '^  left out    from lower: alien: '
expect 2 "$seedbed" merge lower lower ab
says '^  left out    alien: '
expect 0 "$seedbed" merge lower ab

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
diff -r -x .seedbed-files -x report.html -I '^  "replay" : ' -I '^  "out" : ' \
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
wrong "whole: found a sweep with another scenario (chaos), expected echo-ring as \
in a" new a whole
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
