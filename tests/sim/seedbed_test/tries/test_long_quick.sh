#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# In a long suite, the survey comes first, and a try ends at its horizon.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/long.sh"

try 1
says '^VIOLATED.* 1 bug, 0 suspects.* Surveyed 3 of 3 writing routes'
says_not unconfirmed
grep -q '^first bug: POST /north' stderr || fail "the bug was not told at once"
grep -q '<td>POST /south[^<]*<td>1 of 1' out/report.html || fail "the page lacks the route"
order '^\(POST [^ ]* closed POST [^ ]* lost-request \)\{2\}POST /south/# closed POST /safe/# 503 .*south[^ ]* lost-request'
