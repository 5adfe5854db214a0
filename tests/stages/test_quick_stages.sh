#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The scenarios of the platform that run on every change, with few seeds.
# test_contracts.sh has the first seed of the stage `contracts`.
# shellcheck disable=SC2154  # $folder and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# A slow machine must not fail this test, so the time limits are lifted.
awk '/^[a-z]/ { $3 = 86400 } { print }' "$srcdir/tests/stages/stages.txt" >"$folder/table"
export TABLE="$folder/table" OUT="$folder/out"
stages=$srcdir/tests/stages/stages.sh
seeds=$(sample_or_all 2 10)
SEED=2 REPEAT=$((seeds - 1)) "$stages" contracts
# shellcheck disable=SC2046  # names
REPEAT=$seeds "$stages" $(awk '$2 == "change" && $1 != "contracts" { print $1 }' "$TABLE")

# One seed of the swarm may be without a quorum during all its faults, but most are not.
expect 0 "$seedbed" sweep "$scenarios/platform/swarm.yaml" --seeds 1..5 --out "$folder/swarm"
for name in steps_under_faults events_compared; do
    grep -Eq "\"${name}_mean\" *: *[1-9][0-9]" "$folder/swarm/summary.json" || fail "$name is below 10"
done
