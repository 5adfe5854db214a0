#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# In a long suite: late damage, which paths are one route, and tests that all fail.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/long.sh"

# Damage that only the last test meets is a suspect first. Its first proof fails.
try 1 --set clients.0.variables.FAR=1
grep -q '^first suspect: POST /north' stderr || fail "the proof was not postponed"
fails 1

# Slugs are one route, but an equal handler that looks nothing up is another.
set -- --set clients.0.variables.MORE=0 --set
try 1 "$@" clients.0.variables.ROUTES=my-cat
expect 0 "$seedbed" accept out --known known.yaml
grep -q /my-cat/ known.yaml || fail "a single path is called a slug"
try 0 "$@" 'clients.0.variables.ROUTES=my-dog my-cat' --known known.yaml
says 'Surveyed 2 of 2 writing routes'
try 1 "$@" 'clients.0.variables.ROUTES=my-dog my-cat north' --known known.yaml
says '^BUG +POST /north'
try 1 "$@" 'clients.0.variables.ROUTES=my-dog my-cat'
says '^BUG +POST /#/# '
says 'taken for one route: POST /my-.../#, POST /my-.../#$'
expect 0 "$seedbed" accept out --known wide.yaml
mv out both
try 0 "$@" clients.0.variables.ROUTES=my-cat --known wide.yaml
try 1 "$@" clients.0.variables.ROUTES=north --known wide.yaml
# A word after an id is an action.
try 1 "$@" 'clients.0.variables.ROUTES=7/pay-in 7/pay-out'
says 'Surveyed 3 of 3 writing routes'
expect 1 "$seedbed" retest both
sed -i 's/or "safe" in path/or True/' long.py
expect 0 "$seedbed" retest both

# If all tests fail, that is one error, and there is nothing to continue.
sed -i 's/line), 200)/line), 0)/' long.py
try 1 "$@" clients.0.variables.ROUTES=north
says '^ERROR +3 tests'
says_not '^(left|continue)'
cp out/summary.json stdout
json bugs=1
