#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# sbatch: what it passes to Slurm, and its messages. The commands of Slurm only
# note their arguments here; tests/slurm has the real ones.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
unset SBATCH_TIMELIMIT SBATCH_CLUSTERS SLURM_CLUSTERS
mkdir bin
cat >bin/sbatch <<'END'
#!/bin/sh
case $* in *--mail-type=NONSENSE*) exit 1 ;; esac
echo "$*" >>calls
wc -l <calls
END
printf '#!/bin/sh\n' >bin/squeue
printf '#!/bin/sh\necho "$*" >cancelled\n' >bin/scancel
chmod +x bin/*
PATH=$folder/bin:$PATH

# The scripts sweep and merge when they are run as Slurm would.
expect 0 "$seedbed" sbatch --array 5-6%1 -c4 -pnight --mail-user=me --hold \
    echo-ring --seeds 1..9 --set 'duration=2 s' --csv all.csv -o night
says '^Submitted batch job 1$'
says '^  to stop     scancel 1$'
here=$(pwd -P)/night/slurm
cat >wanted <<END
--parsable --output=$here/slurm-%A_%a.out --hold --array=5-6%1 \
--cpus-per-task=4 --partition=night $here/sweep.sbatch
--parsable --output=$here/slurm-%j.out --hold --mail-user=me --partition=night \
--dependency=afterany:1 $here/merge.sbatch
END
diff wanted calls || fail "other calls of sbatch"
SLURM_CPUS_ON_NODE=1
export SLURM_CPUS_ON_NODE
expect 0 env SLURM_ARRAY_TASK_ID=6 sh night/slurm/sweep.sbatch
expect 2 sh night/slurm/merge.sbatch
says '^  gap         shard 1/2 is missing: seeds 1, 3, 5, \.\.\.$'
says "^  to continue .*seedbed sbatch .* 'duration=2 s' .* --resume\$"
expect 0 env SLURM_ARRAY_TASK_ID=5 sh night/slurm/sweep.sbatch
expect 0 sh night/slurm/merge.sbatch
says '^PASS  echo-ring, 9 seeds: '
cmp stdout night/report.txt && [ -s all.csv ] || fail "files are missing"

# Old results do not stand in for a task that never begins. A submission that
# fails changes nothing.
set -- echo-ring --seeds 1..20 --set 'duration=2 s' -o night --resume
expect 254 "$seedbed" sbatch -a 5-6 --mail-type=NONSENSE "$@"
grep -q '^PASS' night/report.txt && [ -s night/summary.json ] ||
    fail "the last report is lost"
expect 0 "$seedbed" merge night night/parts/*
expect 0 "$seedbed" sbatch -a 5-6 "$@"
[ ! -e night/report.txt ] && [ ! -e night/report.txt~ ] || fail "an old report"
expect 2 sh night/slurm/merge.sbatch
says '^  not run  '
says '^ +night/parts/1, night/parts/2$'
says '^  to continue '
for task in 5 6; do
    expect 0 env SLURM_ARRAY_TASK_ID=$task sh night/slurm/sweep.sbatch
done
expect 0 sh night/slurm/merge.sbatch
says '^PASS  echo-ring, 20 seeds: '

# The scenario is edited while a task waits. The folder looks like an option.
cp "$scenarios/canary.yaml" my.yaml
expect 0 "$seedbed" sbatch -a 1-2 my.yaml --seeds 1..4 --out=-d
expect 0 env SLURM_ARRAY_TASK_ID=1 sh ./-d/slurm/sweep.sbatch
sed -i 's/^title:/& Edited/' my.yaml
expect 0 env SLURM_ARRAY_TASK_ID=2 sh ./-d/slurm/sweep.sbatch
expect 1 sh ./-d/slurm/merge.sbatch
says '^VIOLATED  '
says '^  left out    ./-d/parts/2: .*scenario file.*; 2 of its 2 runs are violated$'
says_not 'resume'
expect 254 "$seedbed" sbatch -a 1-2 my.yaml --seeds 1..4 --out=-d --resume
expect 1 sh ./-d/slurm/merge.sbatch
expect 0 eval "$(sed -n 's/^  start again //p' stdout)"

# The program is rebuilt after --resume was submitted.
cp "$build/tests/nodes/echo.so" my.so
set -- -a 1-2 echo-ring --set nodes.program=./my.so --seeds 1..2 -o rebuilt
expect 0 "$seedbed" sbatch "$@"
expect 0 env SLURM_ARRAY_TASK_ID=1 sh rebuilt/slurm/sweep.sbatch
expect 0 "$seedbed" sbatch "$@" --resume
echo >>my.so
expect 254 env SLURM_ARRAY_TASK_ID=1 sh rebuilt/slurm/sweep.sbatch
expect 2 sh rebuilt/slurm/merge.sbatch
says '^  changed     rebuilt/parts/1: found a sweep with another step program'
says_not 'resume'
expect 0 eval "$(sed -n 's/^  start again //p' stdout)"
for task in 1 2; do
    expect 0 env SLURM_ARRAY_TASK_ID=$task sh rebuilt/slurm/sweep.sbatch
done
expect 0 sh rebuilt/slurm/merge.sbatch

# No task has ever run.
expect 0 "$seedbed" sbatch -a 1-2 echo-ring -o never --junit 'no ne.xml'
expect 2 sh never/slurm/merge.sbatch
says '^UNKNOWN  no task of the array has run'
[ "$("$build/tests/sim/sweep/check_junit" <'no ne.xml')" = '1 0 1 0' ] ||
    fail "no error in the JUnit file"
expect 0 "$seedbed" sbatch -a 1-2 echo-ring -o never --json
expect 2 sh never/slurm/merge.sbatch
json merge.complete=false

# No earlier verdict is left if the merge job never starts, if no task runs, or
# if the merge fails.
no_verdict() {
    [ "$("$build/tests/sim/sweep/check_junit" <s.xml)" = '1 0 1 0' ] &&
        grep -q "$1" s.xml && [ ! -s s.csv ] || fail "$1: old results are left"
}
set -- echo-ring --seeds 1..2 --set duration=200ms --set faults=null --junit s.xml --csv s.csv
for into in idle broken; do
    expect 0 "$seedbed" sweep "$@" -o $into
    expect 0 "$seedbed" sbatch -a 1-2 "$@" -o $into --resume
    no_verdict 'the merge job has not run'
    [ "$(echo $into/summary*)" = "$into/summary*" ] || fail "an old summary"
    if [ $into = idle ]; then
        expect 2 sh idle/slurm/merge.sbatch
        expect 0 cat idle/summary.json
        says '"verdict" : "unknown"'
        no_verdict 'no task of the array has run'
    else
        mkdir -p broken/parts/1
        touch broken/parts/1/results.sqlite
        expect 254 sh broken/slurm/merge.sbatch
        [ ! -e broken/summary.json ] || fail "the old summary is left"
        no_verdict broken/parts/1
    fi
done
expect 254 "$seedbed" sbatch -a 1-2 --mail-type=NONSENSE "$@" -o idle --resume
no_verdict 'sbatch did not accept the job'
echo kept >log
expect 0 "$seedbed" sbatch -a 1-2 echo-ring -o logged --junit /dev/fd/3 3>>log
grep -q kept log || fail "a log is emptied"

# A second submission begins while the first one calls Slurm.
mkdir meanwhile
cat >meanwhile/sbatch <<END
#!/bin/sh
PATH='$PATH'
"$seedbed" sbatch -a 1-2 canary -o both >second 2>&1
echo \$? >>second
exec sbatch "\$@"
END
chmod +x meanwhile/sbatch
expect 0 env PATH="$folder/meanwhile:$PATH" "$seedbed" sbatch -a 1-2 echo-ring \
    -o both
grep -q 'both: found another seedbed sbatch' second && grep -qx 254 second ||
    fail "the second submission is not refused: $(cat second)"

# With --json, the report is only JSON, and the hint goes to the log.
expect 0 "$seedbed" sbatch -a 1-2 echo-ring --seeds 1..4 --json -o data
expect 0 env SLURM_ARRAY_TASK_ID=1 sh data/slurm/sweep.sbatch
expect 2 sh data/slurm/merge.sbatch
json merge.complete=false
grep -q '^  to continue .* --resume$' stderr || fail "no hint with --json"
echo damaged >data/results.sqlite
expect 254 sh data/slurm/merge.sbatch
[ -s stderr ] && [ ! -s data/report.txt ] || fail "an error is in the JSON"

# --dry-run only asks Slurm.
rm calls
expect 0 "$seedbed" sbatch -a 1-2 echo-ring --dry-run -o dry
[ ! -e dry ] && ! grep -v -- --test-only calls || fail "--dry-run has submitted"

# Each form of a time limit gives a shorter --for, and the other way round.
while read -r limit minutes seconds; do
    expect 0 "$seedbed" sbatch -a 1-2 -t "$limit" echo-ring
    grep -qx "#SBATCH --time=$minutes" out/echo-ring/cluster/slurm/sweep.sbatch &&
        grep -q -- "--for=${seconds}s " out/echo-ring/cluster/slurm/sweep.sbatch ||
        fail "--time $limit: $(cat out/echo-ring/cluster/slurm/sweep.sbatch)"
done <<END
1 1 30
59:30 60 3420
8:00:00 480 28200
1-2 1560 93000
1-0:30 1470 87600
0-1:00:00 60 3420
END
expect 0 "$seedbed" sbatch -a 1-2 echo-ring --for 1h
grep -qx '#SBATCH --time=63' out/echo-ring/cluster/slurm/sweep.sbatch ||
    fail "--for gives no time limit"

# An array without its merge is cancelled.
rm calls
expect 254 "$seedbed" sbatch -a 1-2 --mail-type=NONSENSE echo-ring
[ "$(cat cancelled)" = 1 ] || fail "the array is not cancelled"

# A Slurm with several clusters. Its sbatch takes the last cluster of a list, and
# prints a greeting; its squeue obeys the user's filters.
mkdir clusters
cat >clusters/sbatch <<'END'
#!/bin/sh
on=${SBATCH_CLUSTERS:-}
for word; do
    case $word in --clusters=*) on=${word#*=} ;; esac
done
on=${on##*,}
echo "7 $word" >>"queue-$on"
echo "$*" >submitted
echo '2 days until the maintenance'
case $* in *' --qui'*) ;; *) echo "7${on:+;$on}" ;; esac
END
cat >clusters/squeue <<'END'
#!/bin/sh
on=${SLURM_CLUSTERS:-}
[ "${5:-}" != --clusters ] || on=$6
[ "$on" != gone ] || exit 1
[ -n "${SQUEUE_PARTITION:-}${SQUEUE_USERS:-}" ] || cat "queue-$on" 2>/dev/null || true
END
chmod +x clusters/*
(
    PATH=$folder/clusters:$PATH
    busy() {
        out=$1 jobs=$2
        shift 2
        expect 254 env "$@" "$seedbed" sbatch -a 1-2 echo-ring -o "$out" --restart
        complains "seedbed sbatch: $out: found jobs that still work on it; wait \
for them, or end them with: scancel $jobs"
    }
    expect 0 "$seedbed" sbatch -a 1-2 --clusters=near,far echo-ring -o far
    says '^  to stop     scancel --clusters far 7$'
    grep -q -- 'afterany:7 --clusters=far ' submitted || fail "the merge is elsewhere"
    busy far '--clusters far 7'
    rm far/slurm/cluster
    busy far '--clusters far 7' SBATCH_CLUSTERS=near,far
    expect 0 "$seedbed" sbatch -a 1-2 --quiet echo-ring -o 'lo: "cal'
    says_not .
    grep -q -- 'afterany:7 ' submitted || fail "--quiet loses the merge"
    busy 'lo: "cal' 7 SQUEUE_PARTITION=other SQUEUE_USERS=other SLURM_CLUSTERS=far
    ln -s 'lo: "cal' link
    busy link 7
    expect 254 "$seedbed" sbatch -a 1-2 --clusters=gone echo-ring -o gone
    complains 'seedbed sbatch: squeue cannot list the jobs of the cluster gone'
    # sbatch takes this for --quiet.
    expect 254 "$seedbed" sbatch -a 1-2 --qui --clusters=far echo-ring -o mute
    complains "seedbed sbatch: the sweep is cancelled, as it cannot be merged: \
sbatch printed no job number"
    [ "$(cat cancelled)" = '--clusters far 7' ] || fail "the array runs on"
)

# Mistakes: one line, and nothing is submitted.
rm calls
wrong() {
    line=$1
    shift
    expect 254 "$seedbed" sbatch "$@"
    complains "seedbed $line"
    [ ! -e calls ] || fail "submitted in spite of: $line"
}
wrong "sbatch: --array: found '4', expected FIRST-LAST such as --array=1-20, \
before the scenario" -a 4 echo-ring
wrong "sbatch: found '8h', expected a scenario; write options of sbatch before \
it as --name=value, and those of the sweep after it" -a 1-2 --for 8h echo-ring
wrong "sbatch: --time: found '8h', expected minutes, H:MM:SS or DAYS-HOURS" \
    -a 1-2 -t 8h echo-ring
wrong "sbatch: --for: found 1h, expected less than the time limit 60" \
    -a 1-2 -t 60 echo-ring --for 1h
wrong "sbatch: --shard: expected only --array, which makes a shard of each task" \
    -a 1-2 echo-ring --shard 1/2
wrong "sweep: --jobs: found '0', expected 1 to 1024" -a 1-2 echo-ring --jobs 0
wrong "sbatch: night: found an earlier sweep, expected --resume to continue it, \
--restart to set it aside, or --out DIR for another folder" \
    -a 1-2 echo-ring --out night
wrong "sbatch: --out bin: found a folder with other files, expected a new one, \
an empty one or one with a sweep" -a 1-2 echo-ring --out bin
expect 0 "$seedbed" sweep echo-ring --seeds 1..2 --set 'duration=2 s' -o plain
wrong "sweep: plain: found a sweep with another --set (duration=2 s), expected \
none; use --out DIR for another folder" -a 1-2 echo-ring --out plain --resume
wrong "sbatch: --no-out: expected a folder, because the merge reads the parts \
from it" -a 1-2 echo-ring --no-out
wrong "sbatch: --since: found night/, which --restart renames; expected a \
sweep outside night" -a 1-2 echo-ring --out night --restart --since night/
mkdir fresh
ln -s fresh alias
for file in fresh/report.txt alias/report.txt~ fresh/parts fresh/slurm \
    night/report.txt night/slurm/merge.sbatch night/parts/1/all.csv; do
    wrong "sbatch: --csv: found '$file', which is a file of a sweep; expected \
another name" -a 1-2 echo-ring --out fresh --csv $file
done
wrong "sbatch: --output: found 'new/report.txt', which is a file of a sweep; \
expected another name" -a 1-2 --output=new/report.txt echo-ring --out new
for job in 123 12 123; do
    echo "echo '$job $here/sweep.sbatch'"
done >>bin/squeue
wrong "sbatch: night: found jobs that still work on it; wait for them, or end \
them with: scancel 123 12" -a 1-2 echo-ring --out night --restart
expect 254 env PATH=/none "$seedbed" sbatch -a 1-2 echo-ring
complains "seedbed sbatch: cannot start squeue; run this on a machine that can \
submit jobs to Slurm"

# The check of the sweep alone writes nothing.
expect 0 "$seedbed" sweep echo-ring --dry-run --out dry
[ ! -e dry ] || fail "--dry-run has written a folder"
expect 254 "$seedbed" sweep echo-ring --dry-run --out night --resume
nothing_left
