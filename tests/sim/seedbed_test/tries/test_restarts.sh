#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Restarts and repeated faults name their mistakes, and accuse no correct program that looks alike.
# With the argument `night`, it has all cases.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
cadence=${1:-}
. "${srcdir:-.}/tests/sim/seedbed_test/tries/restarts.sh"

tries 1 restart-app 'ids migrate'
replays ids ''
tries 0 restart-app 'session seed'
tries 1 restart-app shrug
says '^BUG .*POST /orders answers 500 for good'
says 'when api cannot reach redis at its start'
replays shrug 'shrug lazy'

if [ "$cadence" = night ]; then
    tries 1 restart-store 'script pool'
    replays 'script pool' 'script pool reload'
fi
tries 0 restart-store 'seed volatile'

tries 1 repeat leak
replays 'leak larger' ''
tries 0 repeat breaker
tries 1 repeat tired
says '^BUG  *after 5 faults, api exits'
[ "$cadence" = night ] || exit 0

tries 1 restart-app 'ids alive'
says '^BUG  *after a restart of api, POST /orders answers 500'
tries 1 restart-app 'jobs rewind'
says '^SUSPECT  *after a restart of worker, redis parcels gains 2 rows instead of 1'
tries 1 restart-app timer
says '^SUSPECT  *after a restart of api, redis RPUSH parcels arrives 0 times'
tries 1 restart-app stuck
says '^BUG  *after a restart of api, api does not listen again'
tries 1 restart-app cart
says '^SUSPECT  *after a restart of api, api fails a test .restarts.py:'
tries 0 restart-app 'slow alive'
tries 0 restart-app 'wipe cart'

tries 1 restart-store 'script inside volatile'
says '^SUSPECT  *after a restart of redis, .* stops working'
replays 'script inside' 'script inside reload' 0
tries 1 restart-store 'jobs group volatile'
says '^SUSPECT  *after a restart of redis, worker stops working'
tries 1 restart-store 'script swallow'
says '^SUSPECT  *after a restart of redis, api stops working .restarts.py:'
tries 0 restart-store 'script swallow fallback'
tries 0 restart-store 'jobs volatile'
tries 0 restart-store 'pool breaker'
tries 0 restart-store 'pool inside'

# A crash is one finding, with or without the single faults.
tries 1 restart-store 'pool crash'
says '^BUG  *after a restart of redis, api exits .restarts.py:'
tries 1 restart-store 'pool crash' --set experiments.faults=on
says ' 1 bug, 0 suspects'

# Only a 503 loses the slot. The mock is not restarted.
tries 1 repeat 'mock script' --set experiments.restart-store=on
says ' 2 bugs, 0 suspects'
says 'keeps getting a 503'
expect 0 "$seedbed" accept out
tries 0 repeat 'mock script' --set experiments.restart-store=on
