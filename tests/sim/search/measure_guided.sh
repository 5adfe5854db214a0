#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Compares the failures per CPU second of blind and guided sweeps over the same
# seeds. Run it in a build with --enable-bugs. It takes the 20 slowest bugs of
# bugs.csv and those of rare.txt. SCALE multiplies the numbers of seeds.
set -eu
tests=$(dirname "$0")/../..
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
seed=${FIRST_SEED:-60000000}

{
    sed 's/$/ 150/' "$tests/bugs/rare.txt"
    tail -20 "$tests/bugs/bugs.csv" | awk -F, '{ print $1, $2, ($5 > 25 ? 150 : 6 * $5) }'
} | while read -r bug scenario seeds; do
    seed=$((seed + 1000000))
    set -- ./seedbed sweep "$tests/scenarios/$scenario.yaml" --bug "$bug"
    # If the scenario has no faults to aim, both sweeps are blind.
    "$@" --guided --dry-run >/dev/null 2>&1 && option=--guided || option=
    for guided in '' --guided; do
        "$@" ${guided:+$option} \
            --seed $seed --repeat $((seeds * ${SCALE:-1})) --jobs 1 --no-out \
            --quiet --csv "$folder/runs$guided" >/dev/null || [ $? -le 2 ]
    done
    sed 's/"[^"]*"//g' "$folder/runs" "$folder/runs--guided" | awk -F, -v bug="$bug" '
        /,cpu_ns/ { for (i = 1; i <= NF; i++) at[$i] = i; side++; next }
        { cpu[side] += $at["cpu_ns"] / 1e9 }
        $at["verdict"] == "violated" { failed[side]++; both += seen[$at["seed"]]++ }
        END { print bug, NR / 2 - 1, failed[1] + 0, cpu[1], failed[2] + 0, cpu[2], both + 0 }'
done >"$folder/counts"

# The intervals are those of a ratio of paired counts. Adding a half keeps a
# ratio finite, and moves it towards 1.
awk 'function gain(mean, error) {
        return sprintf("%.2f,%.2f,%.2f", exp(mean),
                       exp(mean - 1.96 * error), exp(mean + 1.96 * error))
    }
    BEGIN { print "bug,seeds,blind,blind_cpu_s,guided,guided_cpu_s,gain,gain_low,gain_high" }
    {
        ratio = log(($5 + 0.5) / $6 * $4 / ($3 + 0.5))
        variance = ($3 + $5 - 2 * $7 + 1) / ($3 + 0.5) / ($5 + 0.5)
        ratios += ratio
        variances += variance
        printf "%s,%d,%d,%.2f,%d,%.2f,%s\n", $1, $2, $3, $4, $5, $6, gain(ratio, sqrt(variance))
    }
    END { print "geometric mean,,,,,," gain(ratios / NR, sqrt(variances) / NR) }
' "$folder/counts"
