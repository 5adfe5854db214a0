#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The experiment `late` finds what is overtaken, and excuses impatient tests.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/late.sh"

tested 1 early
retested 1 early retry
retested 2 early long-sleep
says 'if the fix sleeps'

tested 1 edition
says '^BUG .*redis copy'
says 'SET copy new. from worker overtakes .SET copy old'
grep -q 'races.*SET copy new' out/report.html || fail 'the page does not mark what overtakes'
retested 0 edition lock

tested 1 replica
says '^BUG .*GET /text answers .none. instead of .new'
says 'overtakes the stream from redis to replica'
retested 1 replica long-sleep
retested 2 replica longest-sleep

tested 1 shared
says '^SUSPECT .*redis parcels gains 2 rows instead of 1.*late.py:'
retested 0 shared claim
retested 1 shared lease

# The test waits for its job, so its next request must come early.
tested 1 once
says '^(BUG|SUSPECT) .*parcels'
says "the tests' next write"
retested 0 once NX
tested 1 gone
says 'a later DELETE'
tested 0 gone atomic

tested 0 views
[ -n "${TEST_FULL:-}" ] || exit 0

for trap in order replica-views sleeps burst thread-order; do
    tested 0 "$trap"
done
tested 0 early wait
tested 0 hasty lock
tested 1 hasty
says '^BUG .*redis copy'
tested 1 thread
says '^SUSPECT .*redis copy'
for fix in early:wait edition:check replica:primary; do
    tested 1 "${fix%:*}"
    retested 1 "${fix%:*}" sleep
    retested 0 "${fix%:*}" "${fix#*:}"
done
scenario replica
expect 0 "$seedbed" accept out --known known.yaml
expect 0 "$seedbed" test s.yaml --known known.yaml --strict --repeat 0 --jobs 1 --for 1h --restart --out out
