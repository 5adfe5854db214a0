#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A request twice at once, and again: findings, replay and retest.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server

cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, twins: on, again: on, pairs: on}
nodes:
  groups:
    - {name: redis, count: 1, command: exec redis-server --protected-mode no --hz 1 --save ""}
    - {name: api, count: 1, command: exec python3 -S twins.py api, share: [twins.py]}
    - {name: rates, count: 1, command: exec python3 -S twins.py api, share: [twins.py]}
clients: [{command: python3 -S twins.py tests, share: [twins.py], variables: {ROUTES: teams}}]
END
fix() {
    sed "s/^FIX = .*/FIX = '$1'/" "$srcdir/tests/sim/tries/twins.py" >twins.py
}
# exit code, routes
try() {
    expect "$1" "$seedbed" test s.yaml -j1 --repeat 0 --record /dev/null --out "$3" --set "clients.0.variables.ROUTES=$2"
}
line_of() {
    echo "twins.py:$(grep -n "# the $1" twins.py | cut -d: -f1)"
}

fix none
try 1 'hits fragile left right seats seats coupon coupon?b prize prize?b watched login rates quote crash names paid index sent notes likes pin red blue green grey tidied' all
sqlite3 all/results.sqlite 'SELECT DISTINCT level, what FROM try_symptoms ORDER BY what' >found
diff - found <<'END'
suspect|POST /coupon and POST /coupon at once: both succeed, but in a row, the second is refused
suspect|POST /coupon twice at once: both succeed, but in a row, the second is refused
bug|POST /crash twice at once: api exits
suspect|POST /fragile sent again: api exits
suspect|POST /hits twice at once: redis hits has value=1 instead of 2
suspect|POST /index twice at once: one gets 500
bug|POST /left and POST /right at once: api exits
suspect|POST /names twice at once: both succeed, but in a row, the second is refused
suspect|POST /paid sent again: redis paid-runs gains 2 rows instead of 1
suspect|POST /quote twice at once: rates POST /free arrives 2 times instead of 1
bug|POST /seats twice at once: redis seats gains 2 rows instead of 1
END
! sqlite3 all/results.sqlite 'SELECT * FROM request_tries' | grep -E '[|](missed|error)[|]' || fail "a try proved nothing"

try 0 'get-count/11 edit/12=a edit/13=b drop/14 get-member/15 join/16' bound
sqlite3 bound/results.sqlite "SELECT DISTINCT fault || ' ' || outcome || ' ' || test_request FROM request_tries
    JOIN requests USING(request) WHERE fault LIKE 'pairs%' OR test_request LIKE 'GET%' ORDER BY 1" >found
printf '%s\n' 'pairs-body suspect POST /edit/#' 'pairs-delete missed POST /edit/#' 'pairs-read suspect POST /join/#' \
    'pairs-update suspect POST /edit/#' 'twins survived GET /get-count/#' 'twins-held survived GET /get-count/#' | diff - found

# A job commits while the next request is open, and is no part of that.
try 0 'batch grey' job
[ "$(sqlite3 job/results.sqlite "SELECT test_request = '' FROM requests WHERE statement GLOB 'EXEC*'")" = 1 ] || fail 'the job is misplaced'

try 1 teams out
says "^VIOLATED.* Other experiments made $(sqlite3 out/results.sqlite 'SELECT count(*) FROM request_tries') tries"
says "^BUG +POST /teams twice at once: redis teams gains 2 rows instead of 1 .*$(line_of write)"
says "both pass SCARD teams .*$(line_of check). before either has committed SADD teams"
for text in '<h3>twice in a row.*<h3>twice at once' 'twin1 races' 'twin2 races' 'is held from' '<mark>.*# the check'; do
    grep -q "$text" out/report.html || fail "the page lacks '$text'"
done
! grep -Ei 'with(out)? the fault|Request lost|Answer lost' out/report.html all/report.html || fail "the page tells of a fault"

# The stored runs have both requests.
expect 0 "$seedbed" replay out/findings/*
expect 0 "$seedbed" replay out/findings/* --exec redis -- redis-cli scard teams
says '^2$'
expect 0 "$seedbed" replay "$(dirname "$(grep -l 'again: redis paid' all/findings/*/finding.json)")" --exec redis -- redis-cli llen paid-runs
says '^2$'

try 0 'title text' pair
says '^SUSPECT +POST /title and POST /text at once: redis page'
expect 0 "$seedbed" replay pair/findings/* --exec redis -- sh -c 'redis-cli info commandstats; redis-cli hget page b'
says 'hset:calls=2'
says_not '^new'
expect 1 "$seedbed" retest pair/findings/* -j1
fix atomic
expect 0 "$seedbed" retest pair/findings/* -j1

fix none
expect 0 "$seedbed" test s.yaml -j1 --repeat 0 --record /dev/null --out outside --strict \
    --set 'experiments={default: off, reorder: on, throttle: on}' --set 'clients.0.variables.ROUTES=plan/a=1 plan/a=2 mood/a=1 mood/a=2 tell'
sqlite3 outside/results.sqlite 'SELECT fault, kind FROM request_tries ORDER BY 1' >found
printf '%s\n' 'reorder|reorder: redis plan' 'reorder-again|reorder: redis plan' 'throttle|throttle: rates POST /free' | diff - found
fix atomic
expect 0 "$seedbed" retest outside -j1

fix none
try 0 paid hook
for case in 1:narrow 1:lease9000 0:lease900000 0:atomic; do
    fix "${case#*:}"
    expect "${case%:*}" "$seedbed" retest hook/findings/* -j1
done

fix index
expect 0 "$seedbed" retest out/findings/* -j1
says 'another finding: twins: 5xx at POST /teams'
for case in 1:narrow 1:nap 1:jitter 1:lease1000 0:lease5000 1:hang 2:unchecked 0:lock 0:atomic 2:nothing 2:serial; do
    fix "${case#*:}"
    expect "${case%:*}" "$seedbed" retest out/findings/* -j1
done
says 'the server may have only one thread'
expect 2 "$seedbed" retest pair/findings/* -j1
says 'the server may have only one thread'
