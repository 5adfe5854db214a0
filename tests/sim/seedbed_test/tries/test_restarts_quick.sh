#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# One finding of each kind of restart, and one of repeated faults.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/restarts.sh"

tries 1 restart-app 'ids migrate'
says '^BUG  *after a restart of api, POST /orders answers 500 .restarts.py:'
says 'step c: got 500'
sed -n '/The test gets<.b> 201/,$p' out/report.html | grep -q '<b>api</b> is stopped' || fail 'no restart is drawn'

tries 1 restart-store 'script pool'
says '^BUG  *after a restart of redis, POST /orders answers 500 for good'
says 'redis EVALSHA.*NOSCRIPT'

tries 1 repeat leak
says '^BUG  *after 3 faults, POST /orders hangs until api is restarted'
grep -q '<i>fault 3</i>' out/report.html || fail 'the faults are not counted'
