#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A long suite: the horizon, the survey, and sequels.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/long.sh"

try 1 --set experiments.restart-app=on
says '^VIOLATED.* 1 bug, 0 suspects.* Surveyed 3 of 3 writing routes'
says_not unconfirmed
fails 1
expect 1 "$seedbed" retest out

# Alike tries wait, and are told. --resume confirms them.
sqlite3 out/results.sqlite "DELETE FROM try_symptoms; UPDATE request_tries SET outcome = 'unconfirmed',
    kind = '', what = 'it begins like a try at another route' WHERE kind <> ''"
expect 0 "$seedbed" merge merged out
says '^PASS.* The pass is partial'
says 'tries are unconfirmed, as at POST /north'
expect 1 "$seedbed" test long.yaml -j1 --repeat 0 --for 1h --record /dev/null --out out --resume \
    --set 'experiments={default: off, faults: on}' --set experiments.restart-app=on

# A finding that is accepted at one route does not let the next one wait.
expect 0 "$seedbed" accept out --known known.yaml
try 1 --known known.yaml --set 'clients.0.variables.ROUTES=north west'
order 'west[^ ]* lost-request .*safe[^ ]* 503'

# An accepted bug does not stand in for the proof at another route.
try 1 --known known.yaml --set 'clients.0.variables.ROUTES=north west' --set clients.0.variables.FAR=1
says '^BUG +POST /west'

# Any damage is a suspect first if no hook can end the runner.
try 1 --set clients.0.variables.SEEDBED_HOOKS=off
grep -q '^first suspect: POST /north' stderr || fail "the proof was not postponed"
fails 2
sed -i 's/or "safe" in path/or True/' long.py
expect 0 "$seedbed" retest out

# The survey only lists a rough edge. Its sequel runs the tests, and makes the folder.
cp "$srcdir/tests/sim/seedbed_test/tries/long.py" .
try 0 --set clients.0.variables.ROUTES=blame
says '^rough .*POST /blame'
order 'POST /safe/# 503 .*POST /blame/# closed'
grep -q '"tests":.{' out/findings/wrong-status*/finding.json || fail "the failed test is not named"
expect 0 "$seedbed" accept out --known rough.yaml
"$seedbed" replay out/findings/wrong-status* >stdout || :
says 'the run of a rough edge'
# A retest uses today's level.
sed -i 's/"level":"suspect"/"level":"bug"/; s/"rank":-/"rank":/' out/findings/*/finding.json
expect 0 "$seedbed" retest out
says ' 1 rough, 0 violated'
try 1 --set clients.0.variables.ROUTES=blame --strict --set clients.0.variables.MORE=0
says '^VIOLATED  0 bugs, 0 suspects. --strict fails on 1 rough edge'
try 0 --set clients.0.variables.ROUTES=blame --known rough.yaml
says_not '^rough'

# The record of a few tests leaves the survey of the whole suite in front.
try 0 --record record --set clients.0.variables.ROUTES=safe
try 1 --record record --set 'clients.0.variables.ROUTES=north south east west'
says_not 'new statement'
order '^POST /safe/# [^5]*POST /west/# [^5]*503'
