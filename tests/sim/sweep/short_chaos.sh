# shellcheck shell=sh disable=SC2034,SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of sweep share: a short scenario with many faults.
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder" || exit 1
disable_tools gnuplot addr2line
# So short a run cannot judge its liveness.
chaos=$folder/raft-chaos.yaml
sed '/^  liveness:/d' "$scenarios/raft-chaos.yaml" >"$chaos"
short='duration=2 s'

# sweep folder, SQL: what the database answers.
ask() {
    "$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" "$2"
}

# What must not depend on how a sweep went: all columns of the first 60 seeds,
# except their cost.
rows() {
    ask "$1" "SELECT group_concat(name, ', ') FROM (SELECT name FROM
        pragma_table_info('runs') WHERE name NOT IN ('wall_ns', 'cpu_ns')
        ORDER BY name)" >"$2.columns"
    ask "$1" "SELECT $(cat "$2.columns") FROM runs WHERE seed <= 60 ORDER BY seed" >"$2"
}
