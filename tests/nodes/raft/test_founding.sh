#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Distant founders soon have a leader, although it needs all their votes.
# shellcheck disable=SC2154  # $seedbed and $folder come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

expect 0 "$seedbed" sweep "$srcdir/tests/scenarios/raft-founders.yaml" --seeds 1..60 --jobs 1 --no-out
says '60 passed'
