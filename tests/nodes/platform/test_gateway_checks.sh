#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The checks of calls judge what the gateway answers.
# tests/sim/search/test_planted_runs.sh shows that they can fail.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
stale=$srcdir/tests/nodes/platform/stale_read.yaml

expect 0 "$seedbed" run "$stale" --trace text --out "$folder/run"
[ "$(grep -c 'reply to a query' "$folder/run/trace.txt")" = 9 ] ||
    fail "the checks have not seen all nine queries"
