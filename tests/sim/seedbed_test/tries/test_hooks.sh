#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Tests that fail only with hooks, or also without them.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/hooks.sh"

fragile_suite

# The test that proves the bug fails behind all red ones.
tested 1 --set clients.0.variables.RED=300
[ "$(grep -E '^(BUG|FAILED)' stdout | cut -c 10-32 | xargs)" = 'POST /swallow answers 2 300 tests failed when t' ] ||
    fail "wrong findings: $(head -40 stdout)"
[ "$(grep -c red_h$ stdout)" = 1 ] && [ "$(wc -l <stdout)" -lt 50 ] || fail "red tests fill the summary"
tested 0 --set nodes.variables.FIXED=1
says "left out 1 test that fails only with Seedbed's hooks: needs_rollback"
says 'stepped aside.* httpx: .*ASGITransport'
says 'idle got no request to try; if the tests use SQLite or mocks'
tested 0 --set nodes.variables.FIXED=1 --set clients.0.variables.BREAKS=1
says 'all hooks have stepped aside'
tested 1 --set nodes.variables.FIXED=1 --set clients.0.variables.BREAKS=4
says '^ERROR +1 test failed'
says_not 'all hooks|^accept'
