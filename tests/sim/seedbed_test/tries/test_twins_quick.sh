#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# One finding of each race, of `reorder` and of `throttle`.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/twins.sh"

fix none
try 1 teams out
says 'Surveyed 1 of 1 writing route, but only for races'
grep -q '<td>POST /teams.*<td>yes.*href="#f1"' out/report.html || fail "the route has no link"
says "^BUG +POST /teams twice at once: redis teams gains 2 rows instead of 1 .*$(line_of write)"
says "both pass SCARD teams .*$(line_of check). before either has committed SADD teams"
for text in '<h3>twice in a row.*<h3>twice at once' 'twin1 races' 'twin2 races' 'is held from' '<mark>.*# the check'; do
    grep -q "$text" out/report.html || fail "the page lacks '$text'"
done
! grep -Ei 'with(out)? the fault|Request lost|Answer lost' out/report.html || fail "the page tells of a fault"

# The stored runs have both requests.
expect 0 "$seedbed" replay out/findings/*
expect 0 "$seedbed" replay out/findings/* --exec redis -- redis-cli scard teams
says '^2$'
fix atomic
expect 0 "$seedbed" retest out/findings/* -j1

fix none
try 0 'title text' pair
says '^SUSPECT +POST /title and POST /text at once: redis page'
expect 0 "$seedbed" replay pair/findings/* --exec redis -- sh -c 'redis-cli info commandstats; redis-cli hget page b'
says 'hset:calls=2'
says_not '^new'

# The line is that of the route, although only its write goes through a helper.
try 1 'memos clubs' helper
says "^BUG +POST /clubs .*$(line_of caller)"

# Two messages with one id count once.
try 0 relay relay rates.yaml
says ' 0 bugs, 0 suspects' && says_not excused

outside
sqlite3 outside/results.sqlite 'SELECT fault, kind FROM request_tries ORDER BY 1' >found
printf '%s\n' 'reorder|reorder: redis plan' 'reorder-again|reorder: redis plan' 'throttle|throttle: rates POST /free' | diff - found
