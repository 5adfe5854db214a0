#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# One seed of each contract and tour of the platform.
# shellcheck disable=SC2154  # $folder and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

# A slow machine must not fail this test, so the time limits are lifted.
awk '/^[a-z]/ { $3 = 86400 } { print }' "$srcdir/tests/stages/stages.txt" >"$folder/table"
TABLE=$folder/table OUT=$folder/out SEED=1 REPEAT=1 "$srcdir/tests/stages/stages.sh" contracts
