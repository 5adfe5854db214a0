#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each job must wait as long as in plain_scheduler.awk, on one large node and on
# many small ones. Further traces may be given, each with its processors:
#
#     test_waits.sh [TRACE PROCESSORS]...
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# policy, processors: adds the waits of the reference to the jobs on stdin.
plain() {
    awk -v policy="$1" -v size="$2" -f "$srcdir/tests/nodes/scheduler/jobs/plain_scheduler.awk"
}

# trace, processors, processors of a small node
compare() {
    for policy in fcfs easy; do
        for node in "$2" "$3"; do
            expect 0 "$build/tests/nodes/scheduler/jobs/replay_jobs" "$1" $policy $(($2 / node)) "$node"
            plain $policy "$2" <"$folder/stdout" |
                awk -v title="${1##*/}, $policy, $(($2 / node)) x $node" '
                    { same += $5 == $6; sum += $5 }
                    END {
                        printf "%s: %d of %d waits agree, mean %.1f s\n", title, same, NR, sum / NR / 1000
                        exit same < NR
                    }' || fail "the waits differ from those of the reference"
        done
    done
}

# jobs, unit of time, unit of size: prints a trace that overloads 16 such units. A
# quarter of the estimates are exact, and an eighth too short.
generate() {
    awk -v count="$1" -v tick="$2" -v unit="$3" '
        function draw(n) { seed = seed * 16807 % 2147483647; return seed % n }
        BEGIN {
            seed = 4711 * tick
            print "submit,run,estimate,cpus"
            while (count-- > 0) {
                time += draw(5 * tick)
                run = 1 + draw(draw(4) ? 6 * tick : 30 * tick)
                kind = draw(8)
                estimate = kind < 2 ? run : kind == 2 ? 1 + draw(run) : run + draw(20 * tick)
                print time "," run "," estimate "," unit * (1 + draw(draw(3) ? 4 : 16))
            }
        }'
}

if [ $# -gt 0 ]; then
    while [ $# -gt 0 ]; do
        compare "$1" "${2:?expected the processors after each trace}" 1
        shift 2
    done
    exit
fi

cd "$folder"
# With a unit of a second, many jobs arrive, end and are expected to end together.
generate 600 1 1 >ties.csv
compare ties.csv 16 1
generate 600 1000 4 >spread.csv
compare spread.csv 64 4

# Without a limit that is a time, the estimate is the run time.
printf '%s\n' 'Submit|Elapsed|Timelimit|NCPUS' '0|7|1-00:00:00|1' '0|7|Partition_Limit|1' >limits.psv
expect 0 "$build/tests/nodes/scheduler/jobs/replay_jobs" limits.psv easy 1 2
says '^0 7000 86400000 '
says '^0 7000 7000 '

# A whole simulated cluster needs some milliseconds for each start.
# In the end, a wide job ends early, and a narrow one must not take its first node.
generate 40 100 8 >short.csv
printf '%s\n' 25000,100,36000,128 25010,100,200,128 25020,300,300,8 >>short.csv
# After hours, a job that ends 3 s too late must still wait, and one that ends 3 s early must pass.
printf '%s\n' 26000,14000,14000,64 26001,60,60,128 35000,5003,5003,32 35010,4987,4987,32 >>short.csv
# Small jobs share a node, and leave the others to a large one.
printf '%s\n' 46000,100,100,1 46001,100,100,1 46010,10,10,120 >>short.csv
for policy in fcfs easy; do
    sed '1d; y/,/ /' short.csv | plain $policy 128 >expected
    for nodes in 1 16; do
        set --
        [ $nodes = 1 ] || set -- --set nodes.config.role-n5-n19=worker --set nodes.config.cpus-n5-n19=8
        expect 0 "$seedbed" run "$scenarios/jobs-trace.yaml" --out run --set 'faults={}' \
            --set clients.0.input_file=short.csv --set duration=13h --set nodes.config.policy=$policy \
            --set nodes.count=$((3 + nodes)) --set nodes.config.cpus-n4=$((128 / nodes)) "$@" \
            --set 'expect.criteria=[tasks-completed >= 50]'
        sed 1d run/jobs.csv | cut -d, -f11 | paste expected - >both
        awk '$6 < $5 - 1 || $6 > $5 + 1 { exit 1 }' both || fail "$policy on $nodes nodes: $(cat both)"
        ! grep -q 'later attempt' run/charts.csv || fail "the chart has retries"
    done
done
