# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of merge share. Makes the sweep `whole` and its shards in `parts`,
# and the sweeps a, b and c, whose runs pass.
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder" || exit 1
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

ring() {
    "$seedbed" sweep echo-ring -q --out "$@" || fail "cannot sweep $*"
}
ring a --seeds 1..5
ring b --seeds 6..10
ring c --seeds 14..20
