#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A request twice at once, and again: findings, replay and retest.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/twins.sh"

# In a long suite, pairs follow the survey, and only then is its rough edge confirmed.
fix none
try 0 "index title text $(seq 600 | sed s/.*/free/ | xargs)" long
sqlite3 long/results.sqlite 'SELECT fault, rank < 0 FROM request_tries ORDER BY rowid' | xargs >order
grep -Eq '^(twins.0 ){2}(pairs[^ ]* )+.*twins.1' order || fail "the order is $(cat order)"

fix none
try 1 'hits fragile left right seats seats coupon coupon?b prize prize?b watched login rates quote crash names paid index sent notes likes pin red blue green grey tidied' all rates.yaml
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
! grep -Ei 'with(out)? the fault|Request lost|Answer lost' all/report.html || fail "the page tells of a fault"

try 0 'get-count/11 edit/12=a edit/13=b drop/14 get-member/15 join/16' bound
sqlite3 bound/results.sqlite "SELECT DISTINCT fault || ' ' || outcome || ' ' || test_request FROM request_tries
    JOIN requests USING(request) WHERE fault LIKE 'pairs%' OR test_request LIKE 'GET%' ORDER BY 1" >found
printf '%s\n' 'pairs-body suspect POST /edit/#' 'pairs-delete missed POST /edit/#' 'pairs-read suspect POST /join/#' \
    'pairs-update suspect POST /edit/#' 'twins survived GET /get-count/#' 'twins-held survived GET /get-count/#' | diff - found

# A rough edge names the route that fails, which need not be the one that is held.
try 0 'own rival' second
says '^rough .*overlaps it: POST /rival$'

# A job commits while the next request is open, and is no part of that.
try 0 'batch grey' job
[ "$(sqlite3 job/results.sqlite "SELECT test_request = '' FROM requests WHERE statement GLOB 'EXEC*'")" = 1 ] || fail 'the job is misplaced'

# The stored run has both requests.
expect 0 "$seedbed" replay "$(dirname "$(grep -l 'again: redis paid' all/findings/*/finding.json)")" --exec redis -- redis-cli llen paid-runs
says '^2$'

try 0 'title text' pair
expect 1 "$seedbed" retest pair/findings/* -j1
fix atomic
expect 0 "$seedbed" retest pair/findings/* -j1

fix none
outside
fix atomic
expect 0 "$seedbed" retest outside -j1

fix none
try 0 paid hook
for case in 1:narrow 1:lease9000 0:lease900000 0:atomic; do
    fix "${case#*:}"
    expect "${case%:*}" "$seedbed" retest hook/findings/* -j1
done

fix none
try 1 teams out
fix index
expect 0 "$seedbed" retest out/findings/* -j1
says 'another finding: POST /teams twice at once: one gets 500'
for case in 1:narrow 1:nap 1:jitter 1:lease1000 0:lease5000 1:hang 2:unchecked 0:lock 2:nothing 2:serial; do
    fix "${case#*:}"
    expect "${case%:*}" "$seedbed" retest out/findings/* -j1
done
says 'the server may have only one thread'
expect 2 "$seedbed" retest pair/findings/* -j1
says 'the server may have only one thread'

# The check is the read that stops a second request in a row, whatever else reads the doubled table.
fix none
try 1 voucher voucher
says 'both pass EXISTS spent .*LPUSH gifts'
