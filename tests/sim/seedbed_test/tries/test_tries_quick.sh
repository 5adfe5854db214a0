#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed test` finds a lost and a doubled write, and `retest` tells a fix from none.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/tries.sh"

finds 1 'twice swallow' <<'END'
suspect doubled: store twice
bug lost: store swallow
END
says 'POST /twice answers 200, but store twice gains 2 rows instead of 1'
says 'when api loses the answer to: store PUT /add/twice'
expect 1 "$seedbed" replay out/findings/lost-*
expect 0 "$seedbed" retest --jobs 1 out/findings/lost-* --set nodes.groups.1.variables.FIXED=1
says 'is fixed'
# To drop the retry is no fix, because the row is then lost.
sed -i 's/route == "twice"/route == "never"/' services.py
expect 1 "$seedbed" retest --jobs 1 "$(dirname "$(grep -l 'doubled: store twice' out/findings/*/finding.json)")"
says 'store twice gains 0 rows'
cp "$srcdir/tests/sim/seedbed_test/tries/services.py" .

# All tables of a lost write are named.
echo 'bug lost: store left, store right' | finds 1 both
says 'but store left gains 0 rows'
says 'also lost in: store right$'

# Requests that come before faults may begin are named, and prove nothing.
finds 2 half --set faults.start=ready --set 'nodes.groups.1.log.ready=late' \
    --set 'nodes.groups.1.command=python3 -S services.py api & sleep 2; echo late; wait' \
    --set 'clients.0.command=python3 -S services.py tests; sleep 3' </dev/null
says '^early  *1 request of the tests'
