#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed test`: options, verdicts and known findings.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/findings/lost_note.sh"

for option in --for=0 --repeat=x --shard=3/2 --guided --known=missing; do
    try 254 "$option"
done
expect 254 "$seedbed" test -- true
refused 'no Compose file'
expect 254 "$seedbed" test "$scenarios/echo-ring.yaml"
refused 'no Linux program'

# Prints the entries that accept the failing findings in a folder.
entries() {
    python3 -c 'import json, sys; print(*(one["entry"] for one in json.load(sys.stdin)["findings"] if one["fails"]), sep="")' <"$1/summary.json"
}

try 1 --repeat 2 --junit junit.xml
says '^VIOLATED .* 1 test passed without faults'
says_not '^left'
says '^BUG .*POST /note'
says '^SUSPECT .*POST /charge'
says 'notes: <no> note'
bugs=$(grep -c ^BUG stdout) suspects=$(grep -c ^SUSPECT stdout)
junit "$bugs" 0 "$suspects"
grep -q 'name="GET /notes"' junit.xml || fail "no case passes"
grep -q '<pre>- kind: ' out/s/test/report.html || fail 'the page has no entry'
entries out/s/test >known.yaml
cp out/s/test/summary.json stdout
json 'verdict="violated"' "bugs=$bugs" "suspects=$suspects" tries_left=0 verdicts.pass=2

# The verdict.
harmless="DELETE FROM try_symptoms; UPDATE request_tries SET kind = '', outcome = 'survived';"
changed 0 "$harmless UPDATE runs SET verdict = 'unknown';
    DELETE FROM request_tries WHERE request = (SELECT max(request) FROM requests)"
says '^left .* 1 of 3 statements got no fault'
junit 0 0 1
try 2 --for 1ms --out secret --set clients.0.variables.PASSWORD=zebra-secret
says '^continue repeat your command'
changed 2 "$harmless UPDATE request_tries SET outcome = 'missed'"
says '^note +faults: [0-9]+ tries proved nothing'
junit 0 1 4
changed 2 "$harmless UPDATE request_tries SET outcome = 'error', what = 'odd' WHERE rowid > 1"
says '^errors .*odd'
random="$harmless UPDATE runs SET verdict = 'violated', signature = 'panic: t' WHERE seed = 2;"
changed 1 "$random"
says 'when random faults strike, seed 2'
changed 0 "$random UPDATE runs SET signature = 'test: t' WHERE seed = 2"
says '^SUSPECT'
changed 0 "$harmless UPDATE requests SET statement = 'other'"
expect 254 "$seedbed" merge mixed copy out/s/test
refused 'other requests'
try 2 --for 1ms --out short
says 'longer --for' && says '^continue .*short --resume$'
grep -q ' 0 seeds' short/report.html
try 1 --repeat 2 --out failing --set clients.0.command=false
grep -q ' 0 seeds' failing/report.html
says '^VIOLATED.* nothing was tried'
says_not '^(accept|retest)'

# One cause is one finding. These are symptoms of a single try.
# class, tables, route, perhaps a detail
symptom() {
    echo "INSERT INTO try_symptoms SELECT min(request), 'closed', 'bug', '$1', 'api', 'store',
        '[\"' || replace('$2', ' ', '\",\"') || '\"]', '$3', '$1: $2', '[]', 9, '$1 $2', '', '', '', 0, '${4:-}', ''
        FROM requests;"
}
chain="$(symptom lost a /x; symptom lost 'a b' /x; symptom lost b /x; symptom lost b '')"
changed 1 "$harmless $chain"
entries judged >>stdout
says ' 1 bug, 0 suspects' && says '^ +1 try;' && says 'routes: \["", "/x"\]'
[ "$(grep -c '^- kind' stdout)" = 3 ] || fail "entries are missing: $(cat stdout)"
changed 1 "$harmless $chain UPDATE try_symptoms SET entry = 1 WHERE route = '/x'"
entries judged >>stdout
says '^BUG +lost b' && says_not '"/x"|lost: a'
changed 1 "$harmless $(symptom exit a /x) UPDATE try_symptoms SET part = 'pay (a.py)'"
entries judged >>stdout
says 'routes: \["/x"\]' && says 'parts: \["pay \(a.py\)"\]'
# Rough edges share a line, even with the kind of a bug. Statements are cut.
changed 1 "$harmless $(symptom lost a /x; symptom lost a /y; symptom lost b /z)
    UPDATE try_symptoms SET cause = 'at db SELECT a, b FROM notes WHERE c', what = 'db db.a';
    UPDATE try_symptoms SET level = 'suspect', rank = -5, what = 'slight' WHERE route <> '/x'"
for line in ' 1 bug, 0 suspects' '^BUG +db a$' 'at db SELECT FROM notes$' '^rough .*: /y .a., /z .b.$'; do says "$line"; done
says_not slight
cp judged/summary.json stdout
json suspects=2 rough_edges=2
entries judged | tr -d '\n' >stdout
says '"/x"]  reason.*"/y"]  level: rough'
changed 1 "$harmless $(symptom lost 'db 0eaf4efb-14da-499e-85ae-6b65f0b66a9c.a' /x)"
says '^VIOLATED  1 bug' && says '^BUG +lost db a$'
noted=$(symptom lost a /x '{"signature": "test: t", "notes": ["it gets 409"]}')
changed 1 "$random $noted UPDATE runs SET signature = 'test: t' WHERE seed = 2"
says ' 1 bug, 0 suspects' && says '1 random seed failed in the same way'
for file in stdout junit.xml judged/summary.json judged/report.html; do
    grep -q 'it gets 409' $file || fail "$file lacks the note"
done
changed 1 "$random $noted UPDATE runs SET signature = 'test: u' WHERE seed = 2"
says ' 1 bug, 1 suspect'
changed 1 "UPDATE request_tries SET excused = json_array(json_object('excuse', 'a', 'subject', 'x'),
    json_object('excuse', 'b', 'reason', '<why>', 'subject', 'y', 'guessed', json('true')))"
says '^excused +only by a guess: y$'
grep -q 'differences</h2>.*b (a guess): &lt;why' judged/report.html || fail "the guess is not first"
# An older build has stored no symptoms.
changed 1 'DROP TABLE try_symptoms; ALTER TABLE request_tries DROP excused'
says '^BUG .*POST /note' && says_not 'no folder'
expect 0 "$seedbed" report copy

# Known findings. A merge does not need the file.
echo '- {kind: gone, reason: old}' >>known.yaml
try 1 --resume --known known.yaml --strict --junit junit.xml
junit "$suspects" 0 "$bugs"
try 0 --resume --known known.yaml
says 'gone <- did not occur'
says '<- not fixed yet'
sed '/routes:/a\  level: rough' known.yaml >rough.yaml
try 1 --resume --known rough.yaml
sed -i s/rough/bug/ rough.yaml
try 254 --known rough.yaml
refused 'expected the word rough'
sed -i '/routes:/s,/note,/other,' known.yaml
try 1 --resume --known known.yaml
for routes in '[]' '' '[[a]]'; do
    echo "- {kind: a, reason: b, routes: $routes}" >known.yaml
    try 254 --known known.yaml
    refused 'expected a route'
done
