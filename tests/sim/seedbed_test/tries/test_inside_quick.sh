#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# An application on the host of its tests: a finding, and requests that cannot be judged.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/inside.sh"

# The connection is kept alive, the application calls a mock, and the test reads the store itself.
tries 1 'api mock mocked'
says '^BUG  *POST /mocked answers 201, but redis orders'
has "$requests" 'POST /mocked: SADD orders'
grep -q '>the test<' out/report.html || fail 'the diagram has no lane for the test'
expect 1 "$seedbed" replay out/findings/lost-*

# If no request can be judged, the suite is tried as one without marks, and cannot pass.
tries 2 hasty
says 'no state was compared'

# A finding from tries without marks is retested without them.
tries 2 'api threads hidden'
says '^SUSPECT  *test1 fails, and not with the error'
sed -i 's/beside(post, /post(/' inside.py
expect 1 "$seedbed" retest out/findings/hidden-error-*
says 'still fails as before'
echo yes >fixed
expect 0 "$seedbed" retest out/findings/hidden-error-*
