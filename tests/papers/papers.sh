#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Repeats published experiments and prints our figures beside the published
# ones, with the standard error of ours. Exits 1 if one is further off than
# chance explains.
#
#     tests/papers/papers.sh [RUNS [SLOW]]
#
# RUNS (default 2000) is the number of seeds for each figure, SLOW (default
# RUNS) that for wan-logs, whose runs are slower. Run it in the build folder.
set -eu

srcdir=${srcdir:-$(dirname "$0")/../..}
papers=$srcdir/tests/papers
runs=${1:-2000}
runs_logs=${2:-$runs}
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

# Runs scenario $1 with the options that follow and prints the mean and the
# standard error of $2, an expression in SQL, over all seeds.
measure() {
    scenario=$1
    value=$2
    shift 2
    rm -rf "$folder/sweep"
    ./seedbed sweep "$papers/$scenario.yaml" --seeds "1..$runs" \
        --out "$folder/sweep" "$@" >"$folder/said" || {
        cat "$folder/said" >&2
        exit 1
    }
    tests/sim/sweep/ask_sqlite "$folder/sweep/results.sqlite" \
        "SELECT avg(x), sqrt((avg(x * x) - avg(x) * avg(x)) / count(*))
         FROM (SELECT $value AS x FROM runs)"
}

# The same for wan-logs, in which $1 nodes stay down; ten seeds in a row cover
# all choices of them. The first leader may be deposed at once, and no metric has
# the time of the last election, so it is taken from each run's summary.
measure_logs() {
    absent=$1
    for seed in $(seq "$runs_logs"); do
        one=$((seed % 5))
        other=$(((one + 1 + seed / 5 % 2) % 5))
        set --
        [ "$absent" -lt 1 ] || set -- --set "faults.timed.$one.for=1 h"
        [ "$absent" -lt 2 ] || set -- "$@" --set "faults.timed.$other.for=1 h"
        ./seedbed run "$papers/wan-logs.yaml" --seed "$seed" --no-out "$@" || {
            echo "wan-logs: seed $seed does not pass" >&2
            exit 1
        }
    done >"$folder/said"
    # Seeds in which node 1 was not elected first have other logs.
    awk -v runs="$runs_logs" '
        /node 1 is elected leader of term 1$/ { prepared = 1 }
        / is elected leader / { x = ($1 - 3) * 1000; if (x < 0) early++ }
        /^  digest / {
            if (prepared && early == 1) { n++; sum += x; squares += x * x }
            if (x <= 0) leaderless++
            prepared = early = x = 0
        }
        END {
            if (leaderless > 0 || n < 0.95 * runs) {
                print "wan-logs: the expected leaders are missing" >"/dev/stderr"
                exit 1
            }
            print sum / n "|" sqrt((squares / n - (sum / n) ^ 2) / n)
        }
    ' "$folder/said"
}

while read -r scenario nodes down delay figure unit; do
    set -- --set "nodes.count=$nodes"
    case $scenario in
    '#'*) continue ;;
    wan-elections) value='metric_first_leader_ns / 1e6' ;;
    split-votes) value='100.0 * (metric_first_leader_term != 1)' ;;
    failover) value='(metric_leaderless_ns - metric_first_leader_ns) / 1e6' ;;
    esac
    [ "$scenario" = wan-elections ] ||
        set -- "$@" --set "network.links=delay ${delay}ms"
    [ "$down" = 0 ] ||
        set -- "$@" --set "expect.may_idle=[$(seq -s , -f nodes.n%g "$down")]" \
            --set "faults.timed=[$(for i in $(seq "$down"); do
                echo "{at: 0 s, kind: kill, nodes: n$i},"
            done)]"
    if [ "$scenario" = wan-logs ]; then
        said=$(measure_logs "$down")
    else
        said=$(measure "$scenario" "$value" "$@")
    fi
    echo "$scenario|$nodes servers, $down down, $delay ms|$unit|$figure|$said"
done <"$papers/published.txt" >"$folder/figures"

echo "$runs runs for each figure, $runs_logs for wan-logs"
# Chance exceeds four standard errors once in 16,000 figures.
awk -F '|' '
    BEGIN {
        printf "%-14s %-28s %9s %10s %6s %8s\n", "experiment", "conditions",
            "measured", "published", "ratio", "error"
    }
    {
        off = $5 > $4 ? $5 - $4 : $4 - $5
        far = off > 4 * $6
        bad += far
        printf "%-14s %-28s %6.1f %-2s %7.1f %-2s %6.3f %5.1f %-2s%s\n", $1, $2,
            $5, $3, $4, $3, $5 / $4, $6, $3, far ? "  too far" : ""
    }
    END {
        print NR == 0 ? "no figures" : \
            bad == 0 ? "all differences are within chance" : \
            bad " of " NR " figures differ by more than chance explains"
        exit NR == 0 || bad > 0
    }
' "$folder/figures"
