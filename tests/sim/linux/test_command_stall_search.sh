#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The package `stall` finds the function of a race, and the shrunk plan names it.
set -eu
. "${srcdir:-.}/tests/sim/linux/stalls.sh"

sed -i 's/^faults:.*/faults: {nemesis: [stall]}/' s.yaml
expect 1 "$seedbed" sweep s.yaml --seeds 1..12 --jobs 1 --out all
failed=$(sqlite3 all/results.sqlite "select min(seed) from runs where verdict = 'violated'")
run 1 --seed "$failed"
expect 0 "$seedbed" shrink run --jobs 1
says 'stall of .* in commit '
grep -q 'hit: "*commit' run/shrunk/plan.yaml || fail "$(cat run/shrunk/plan.yaml)"
expect 0 "$seedbed" sweep s.yaml --seeds 1..12 --jobs 1 --out fixed --set "$fixed"
expect 0 "$seedbed" verify s.yaml --seed "$failed" --set "$fixed"
