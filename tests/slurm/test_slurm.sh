#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# sbatch on a real Slurm, and the examples of docs/simulate/nightly.md. Runs
# in cluster.sh.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

PATH=$build:$PATH
# Names that a script or a pattern of Slurm could get wrong.
mkdir "$folder/it's 100%j"
cd "$folder/it's 100%j"

ask() {
    "$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" "$2"
}

# Repeats a command until it succeeds, for at most two minutes.
await() {
    tries=0
    until "$@" 2>/dev/null; do
        tries=$((tries + 1))
        [ $tries -lt 600 ] || fail "waited in vain for $*: $(squeue)"
        sleep 0.2
    done
}

is_idle() {
    [ -z "$(squeue --noheader --states=PENDING,RUNNING)" ]
}

# folder, number: parts 1 to 3 have more runs than this.
have_runs() {
    for part in 1 2 3; do
        [ "$(ask "$1/parts/$part" 'SELECT count(*) FROM runs')" -gt "$2" ] ||
            return 1
    done
}

# folder: waits for the merge, and makes its report the last output.
report() {
    await is_idle
    expect 0 cat "$1/report.txt"
}

# Sets $array and $merge to the jobs of the last submission.
jobs_submitted() {
    array=$(awk '/^Submitted batch job / { print $4; exit }' "$folder/stdout")
    merge=$(awk '/^Submitted batch job / { job = $4 } END { print job }' \
        "$folder/stdout")
}

job_has() {
    scontrol show job "$1" | grep -qE -- "$2" ||
        fail "job $1 lacks $2: $(scontrol show job "$1")"
}

# Prints the N-th example of the manual, for a second instead of a night.
example() {
    awk -v want="$1" '/^## / { on = /Many machines/ }
        /^```$/ { inside = 0 } inside && count == want
        on && /^```./ { inside = 1; count++ }' "$srcdir/docs/simulate/nightly.md" |
        sed 's/--for [0-9]*h/--for 1s/'
}

echo "the array and its merge give the same as one sweep"
set -- raft-chaos --seeds 1..60 --set 'duration=2 s' --set expect.elections=1..2
expect 1 seedbed sweep "$@" --out whole
expect 1 seedbed sbatch -a 0-3%3 -p night --comment='a b' --wait "$@" \
    --junit all.xml --since whole
says '^VIOLATED  raft-chaos, 60 seeds: '
says '^    ongoing, '
says '^  merged      4 parts: '
says_not '^  (gap|overlap|unfinished|to continue) '
jobs_submitted
job_has "${array}_0" 'JobState=COMPLETED'
job_has "${array}_0" 'Comment=a b'
all=out/raft-chaos/cluster
for query in 'SELECT seed, verdict, digest FROM runs ORDER BY seed' \
    'SELECT * FROM capsules' 'SELECT * FROM reached'; do
    [ "$(ask whole "$query")" = "$(ask $all "$query")" ] || fail "other: $query"
done
[ -s all.xml ] && [ -s "$all/slurm/slurm-${array}_3.out" ] ||
    fail "files are missing: $(find .)"
expect 1 seedbed replay "$(echo $all/failures/*)"

echo "an earlier sweep is never lost"
expect 254 seedbed sbatch -a 0-3 "$@"
grep -q 'found an earlier sweep, expected --resume' "$folder/stderr" ||
    fail "no advice"
expect 254 seedbed sbatch -a 1-2 "$@" --resume
complains "seedbed sbatch: --array: found 2 tasks, expected 4 as in $all"
expect 254 seedbed sbatch -a 0-3 raft-chaos --resume
grep -q 'found a sweep with another --set' "$folder/stderr" || fail "not checked"
expect 0 seedbed sbatch -a 1-2 --test-only raft-chaos --restart
expect 254 seedbed sbatch -a 1-2 -p none raft-chaos --out refused
is_idle && [ -e $all/report.txt ] || fail "a test or a mistake has done something"

echo "time limits, and which job gets which option"
expect 0 seedbed sbatch -a 1-2 --hold --mail-type=END -Jmine raft-chaos \
    --for 8h --restart
jobs_submitted
[ -s $all.~1~/report.txt ] || fail "--restart has lost the earlier sweep"
job_has "$array" 'TimeLimit=08:10:00'
job_has "$array" 'JobName=mine'
job_has "$merge" "Dependency=afterany:$array"
job_has "$merge" 'MailType=END'
expect 254 seedbed sbatch -a 1-2 raft-chaos --resume
grep -qE "scancel ($array $merge|$merge $array)\$" "$folder/stderr" ||
    fail "a second submission is not refused: $(cat "$folder/stderr")"
scancel "$merge" "$array"
expect 0 seedbed sbatch -a 1-2 --hold --parsable --time=1-0 raft-chaos
job_has "$(cat "$folder/stdout")" 'JobName=seedbed-raft-chaos-merge'
grep -q -- '--for=85800s' $all/slurm/sweep.sbatch || fail "--time gives no --for"
scancel --state=PENDING

echo "scancel, and resume"
expect 0 seedbed sbatch -a 1-3 raft-steady --for 1h --out stopped
jobs_submitted
await have_runs stopped 0
scancel "$array"
report stopped
says '^UNKNOWN  raft-steady, '
says '^  unfinished  stopped/parts/1 .*stopped/parts/3 '
says '^  to continue seedbed sbatch -a 1-3 raft-steady .* --resume$'
grep -q '^  interrupted' "stopped/slurm/slurm-${array}_1.out" ||
    fail "the task did not end in good order"
before=$(ask stopped 'SELECT count(*) FROM runs')
expect 0 seedbed sbatch -a 1-3 raft-steady --for 2s --out stopped --resume
report stopped
says '^PASS  raft-steady, '
says_not '^  (gap|overlap|unfinished) '
[ "$(ask stopped 'SELECT count(*) FROM runs')" -gt "$before" ] ||
    fail "the sweep has not continued"

echo "a merge job that is cancelled leaves no old verdict"
set -- echo-ring --seeds 1..4 --out twice --junit twice.xml
expect 0 seedbed sbatch -a 1-2 --wait "$@"
expect 0 seedbed sbatch -a 1-2 --hold "$@" --resume
jobs_submitted
scancel "$merge" "$array"
await is_idle
grep -q '<error .*cancelled' twice.xml && [ ! -e twice/summary.json ] &&
    [ ! -e twice/report.txt ] || fail "the old verdict is left"

echo "the manual: Slurm"
mkdir slurm parallel ci
cd slurm
expect 0 sh -ec "$(example 1 | sed 's/1-20/1-3/; s/task=16/task=1/')"
report night
says '^PASS  raft-chaos, '
says '^  merged      3 parts: '
expect 0 sh -ec "$(example 2 | sed 's/1-20/1-2/')"
set -- nights/*
report "$1"
says '^  merged      2 parts: '
[ "$(ask "$1" 'SELECT min(seed) > 1000000000 FROM runs')" = 1 ] ||
    fail "the seeds do not come from the date"

echo "the manual: GNU parallel"
cd ../parallel
echo : >machines
HOME=$folder expect 0 sh -ec "$(example 3)"
says '^  merged      4 parts: '

echo "the manual: a CI matrix, with a folder for each job"
cd ../ci
# Lines that are indented further continue a command.
example 4 | sed -z 's/\n      / /g' | sed -n 's/^ *- //p' >commands
mkdir -p merge/parts
for job in 1 2 3 4; do
    mkdir $job
    (cd $job && CI_NODE_INDEX=$job CI_NODE_TOTAL=4 CI_COMMIT_SHA=$(
        echo commit | sha1sum | cut -c 1-40
    ) expect 0 sh -c "$(head -n 1 ../commands)")
    mv $job/parts/* merge/parts
done
cd merge
expect 0 sh -c "$(tail -n 1 ../commands)"
says '^  merged      4 parts: '
[ -s junit.xml ] || fail "no junit.xml"
cd ../..

echo "a node dies"
expect 0 seedbed sbatch -a 1-3 raft-steady --for 15s --out died
jobs_submitted
await have_runs died 0
node=$(squeue --noheader --jobs="${array}_2" --format=%N)
kill -9 "$(cat "$SLURM_TEST/$node.pid")"
report died
job_has "${array}_2" 'JobState=NODE_FAIL'
says '^UNKNOWN  raft-steady, '
says '^  merged      3 parts: '
says '^  unfinished  died/parts/2 \([1-9][0-9]* runs?\)$'
runs=0
for part in 1 2 3; do
    runs=$((runs + $(ask died/parts/$part 'SELECT count(*) FROM runs')))
done
says ", $runs seeds: $runs passed"
expect 0 seedbed sbatch -a 1-3 raft-steady --for 1s --out died --resume
report died
says '^PASS  raft-steady, '
