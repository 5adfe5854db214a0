#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Repeats the experiments of Dadgar, Phillips and Currey, "Lifeguard", 2018, on a
# smaller grid. Exits 1 if a judged figure is further off than chance explains.
# Run it in the build folder.
#
#     tests/papers/lifeguard.sh [THRESHOLD [INTERVAL]]
#
# The arguments (default 10 and 4) are the seeds for each point of the grid.
# The variables below change the grid; times are in ms.
set -eu

# shellcheck source=tests/papers/figures.sh
. "$(dirname "$0")/figures.sh"
threshold_runs=${1:-10}
interval_runs=${2:-4}
need_runs "$threshold_runs" "$interval_runs"
: "${VARIANTS:=LHA-Probe LHA-Suspicion Buddy Lifeguard}" # compared with SWIM
: "${THRESHOLD_BLOCKED:=4 16 28}" "${INTERVAL_BLOCKED:=16}" # C in the paper
: "${LENGTHS:=512 8192 32768}" "${GAPS:=16 1024}"           # D and I
: "${STALL:=yes}" # no: a blocked member goes on probing

# Prints the column with the name $2 for variant $1.
published() {
    awk -v variant="$1" -v name="$2" '
        $1 == "variant" { for (i = 1; i <= NF; i++) column[$i] = i }
        $1 == variant { print $column[name] }
    ' "$papers/lifeguard.txt"
}

# Like simulate, with the switches of $variant.
simulate_variant() {
    for switch in local_health nacks dynamic_suspicion buddy; do
        set -- "$@" --set "nodes.config.$switch=$(published "$variant" $switch)"
    done
    simulate "$@"
}

# Prints the stories of all runs. The paper has medians over single failures,
# but the metrics have only the mean of a run.
threshold() {
    seed=0
    for blocked in $THRESHOLD_BLOCKED; do
        for _ in $(seq "$threshold_runs"); do
            seed=$((seed + 1))
            simulate_variant run lifeguard --seed "$seed" \
                --set "faults.timed.0.nodes=random:$blocked"
            cat "$folder/last/story.txt"
        done
    done
}

# Prints the median time from a block to the lines that match $1, and its
# standard error: the ranks within sqrt(n) of the middle span four of them.
median() {
    awk -v words="$1" '/ fault 1: / { began = $1 } $0 ~ words { print $1 - began }' \
        "$folder/stories" | LC_ALL=C sort -n | awk '
        function at(rank) { return (x[int(rank)] + x[int(rank + 0.5)]) / 2 }
        { x[NR] = $1 }
        END {
            middle = (NR + 1) / 2
            if (NR >= 8)
                print at(middle), (at(middle + sqrt(NR)) - at(middle - sqrt(NR))) / 4
        }'
}

# Sets $faults and $end for blocks of $1 members that last $2 ms, $3 ms apart.
# In memberlist, a blocked send also stops the loop that probes. So a member runs
# for one period of each block, and is then paused until just before its end.
plan_blocks() {
    nodes="nodes: [$(seq -s , -f n%g "$1")]"
    faults="{at: 15 s, kind: block, $nodes, for: 1 h,"
    faults="$faults amount: $2 ms, period: $(($2 + $3)) ms}"
    end=$((15000 - $3))
    while [ "$end" -lt 120000 ]; do
        if [ "$STALL" != no ] && [ "$2" -gt 1001 ]; then
            faults="$faults, {at: $((end + $3 + 1000)) ms, kind: pause, $nodes,"
            faults="$faults for: $(($2 - 1001)) ms}"
        fi
        end=$((end + $3 + $2))
    done
}

# Writes a file for each figure of $variant, with a line for each point of the
# grid. Each point has its own seeds, so that their errors are independent.
interval() {
    seed=1
    for blocked in $INTERVAL_BLOCKED; do
        for length in $LENGTHS; do
            for gap in $GAPS; do
                plan_blocks "$blocked" "$length" "$gap"
                simulate_variant sweep lifeguard --seed "$seed" \
                    --repeat "$interval_runs" --set "duration=$end ms" \
                    --set "faults.timed=[$faults]"
                seed=$((seed + interval_runs))
                mean metric_false_positives >>"$folder/$variant.FP"
                mean metric_false_positives_healthy >>"$folder/$variant.FP-"
                mean messages_sent >>"$folder/$variant.messages"
                mean "metric_period_bytes * virtual_ns / 1e9 * 128 / 1024" \
                    >>"$folder/$variant.KiB"
            done
        done
    done
}

# Prints the mean over the grid of figure $2 of variant $1, and its error.
per_run() {
    awk '{ sum += $1; variance += $2 ^ 2 }
        END { print sum / NR, sqrt(variance) / NR }' "$folder/$1.$2"
}

# The same in % of plain SWIM. Prints nothing if that has 0.
share() {
    echo "$(per_run "$1" "$2") $(per_run SWIM "$2")" | awk '$3 > 0 {
        print 100 * $1 / $3, 100 * sqrt($2 ^ 2 + ($4 * $1 / $3) ^ 2) / $3 }'
}

# Prints the published total of figure $2 of variant $1, divided by $3.
published_by() {
    published "$1" "$2" | awk "{ x = \$1 / ($3); printf x < 1000 ? \"%.2f\" : \"%.0f\", x }"
}

for variant in $VARIANTS; do
    [ -n "$(published "$variant" buddy)" ] || {
        echo "$0: found \"$variant\", expected a variant of lifeguard.txt" >&2
        exit 2
    }
done

heading "Lifeguard, threshold: median time in s"
for variant in SWIM $VARIANTS; do
    threshold >"$folder/stories"
    figure "$variant, first detection" "$(median 'first to consider')" \
        = "$(published "$variant" first)"
    figure "$variant, all members know" "$(median 'all members know')" \
        = "$(published "$variant" all)"
    interval
done

for name in FP FP- messages KiB; do
    heading "Lifeguard, interval: $name in a run"
    for variant in SWIM $VARIANTS; do
        figure "$variant" "$(per_run "$variant" $name)" \
            shown "$(published_by "$variant" $name 4320)"
    done
done

heading "Lifeguard, interval: in % of SWIM"
for name in FP messages KiB; do
    for variant in $VARIANTS; do
        case $name.$variant in
        FP.LHA-Suspicion | FP.Lifeguard) rule='<=' ;;
        *) rule=shown ;;
        esac
        figure "$name, $variant" "$(share "$variant" $name)" "$rule" \
            "$(published_by "$variant" $name "$(published SWIM $name) / 100")"
    done
done

echo "Figures in brackets are not judged: the paper has a larger grid."
verdict
