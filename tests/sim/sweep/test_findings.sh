#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed test`: options, verdicts, known findings, shards and resuming.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3

# The API hides that a note is lost, and repeats a charge.
cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, faults: on}
nodes:
  texts: &texts
    app.py: |
      import _socket, sys
      def call(host, line):
          s = _socket.socket()
          try:
              s.settimeout(2 if host == b"store" else 9)
              s.connect((host, 80))
              s.send(line + b" HTTP/1.1\r\nContent-Length: 0\r\n\r\n")
              answer = s.recv(999)
              return answer[-1:] if b" 200 " in answer else None
          except OSError:
              return None
          finally:
              s.close()
      def store(line, seen=[]):
          seen.append(line)
          return b"%d" % seen.count(b"POST /note")
      def api(line):
          answer = call(b"store", line)
          if line == b"POST /charge":
              return answer or call(b"store", line)
          return b"1" if line == b"POST /note" else answer
      if sys.argv[1] == "tests":
          got = [call(b"api", x) for x in (b"POST /charge", b"POST /note", b"GET /notes")]
          print("1..1\n" + ("ok 1 - notes" if got[2] == b"1" else "not ok 1 - notes\n# <no> note"))
          sys.exit()
      server = _socket.socket()
      server.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
      server.bind((b"", 80))
      server.listen()
      while True:
          s = _socket.socket(fileno=server._accept()[0])
          try:
              answer = globals()[sys.argv[1]](s.recv(999).split(b" HTTP")[0])
              s.send(b"HTTP/1.1 %d X\r\nContent-Length: 1\r\n\r\n%s" % (200 if answer else 503, answer or b"-"))
          except OSError:
              pass
          s.close()
  groups:
    - {name: store, count: 1, command: /usr/bin/python3 -S app.py store}
    - {name: api, count: 1, command: /usr/bin/python3 -S app.py api}
clients:
  - {texts: *texts, command: sleep 2; /usr/bin/python3 -S app.py tests}
faults: {start: 1 s}
END

# exit code, options
try() {
    code=$1
    shift
    expect "$code" "$seedbed" test s.yaml --jobs 1 "$@"
}
ask() {
    "$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" "$2"
}
tries() {
    ask "$1" 'SELECT request, fault, outcome, kind FROM request_tries ORDER BY 1, 2'
    ask "$1" 'SELECT request, fault, level, kind FROM try_symptoms ORDER BY 1, 2, 4'
}
refused() {
    grep -q -- "$1" stderr || fail "stderr does not say '$1': $(cat stderr)"
}
# The numbers of failures, errors and skipped cases. Two more cases are skipped,
# because the store is judged only by its requests, and experiments are off.
junit() {
    found=$("$build/tests/sim/sweep/check_junit" <junit.xml)
    [ "${found#* }" = "$1 $2 $(($3 + 2))" ] || fail "JUnit has $found: $(cat junit.xml)"
}
# exit code, SQL: judges a changed copy of the first test.
changed() {
    rm -rf copy judged
    cp -r out/s/test copy
    sqlite3 copy/results.sqlite "$2"
    expect "$1" "$seedbed" merge judged copy --junit junit.xml
}

for option in --for=0 --repeat=x --shard=3/2 --guided --known=missing; do
    try 254 "$option"
done
expect 254 "$seedbed" test -- true
refused 'no Compose file'
expect 254 "$seedbed" test "$scenarios/echo-ring.yaml"
refused 'no Linux program'

try 1 --repeat 2 --junit junit.xml
says '^VIOLATED .* 1 test passed without faults.* at 3 of 3 requests'
says '^BUG .*POST /note'
says '^SUSPECT .*POST /charge'
says 'notes: <no> note'
says '^random  *2 seeds passed'
bugs=$(grep -c ^BUG stdout) suspects=$(grep -c ^SUSPECT stdout)
junit "$bugs" 0 "$suspects"
grep -q 'name="GET /notes"' junit.xml || fail "no case passes"
sed -n '/^# To accept/,$p' stdout >known.yaml
cp out/s/test/summary.json stdout
json 'verdict="violated"' "bugs=$bugs" "suspects=$suspects" tries_left=0 verdicts.pass=2
tries out/s/test >whole

# The verdict.
harmless="DELETE FROM try_symptoms; UPDATE request_tries SET kind = '', outcome = 'survived';"
changed 0 "$harmless UPDATE runs SET verdict = 'unknown';
    DELETE FROM request_tries WHERE request = (SELECT max(request) FROM requests)"
says '1 from api to store: '
junit 0 0 1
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
says 'longer --for'
says 'no seed was run'
try 1 --repeat 2 --out failing --set clients.0.command=false
says 'no seed was run'

# One cause is one finding. These are symptoms of a single try.
# class, tables, route, perhaps a detail
symptom() {
    echo "INSERT INTO try_symptoms SELECT min(request), 'closed', 'bug', '$1', 'api', 'store',
        '[\"' || replace('$2', ' ', '\",\"') || '\"]', '$3', '$1: $2', '[]', 9, '$1 $2', '', '', '', 0, '${4:-}', ''
        FROM requests;"
}
chain="$(symptom lost a /x; symptom lost 'a b' /x; symptom lost b /x; symptom lost b '')"
changed 1 "$harmless $chain"
says ' 1 bug, 0 suspects' && says '^ +1 try;' && says 'routes: \["", "/x"\]'
[ "$(grep -c '^- kind' stdout)" = 3 ] || fail "entries are missing: $(cat stdout)"
changed 1 "$harmless $chain UPDATE try_symptoms SET entry = 1 WHERE route = '/x'"
says '^BUG +lost b' && says_not '"/x"|lost: a'
changed 1 "$harmless $(symptom exit a /x) UPDATE try_symptoms SET part = 'pay (a.py)'"
says 'routes: \["/x"\]' && says 'parts: \["pay \(a.py\)"\]'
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
says '^excused +6 differences.* word: y$'
grep -q 'differences</h2>.*b (a guess): &lt;why' judged/report.html || fail "the guess is not first"
# An older build has stored no symptoms.
changed 1 'DROP TABLE try_symptoms; ALTER TABLE request_tries DROP excused'
says '^BUG .*POST /note' && says_not 'no folder'
expect 0 "$seedbed" report copy

# Tests and sweeps stay apart, and older sweeps lack the tables.
expect 0 "$seedbed" sweep s.yaml --repeat 1 --out plain
sqlite3 plain/results.sqlite "DROP TABLE requests; DROP TABLE request_tries;
    DROP TABLE try_symptoms; DROP TABLE known_tries; DELETE FROM sweep WHERE name = 'test_seed'"
expect 0 "$seedbed" sweep s.yaml --repeat 2 --out plain --resume
expect 0 "$seedbed" merge older plain
try 254 --out plain
expect 254 "$seedbed" sweep s.yaml --repeat 1 --out out/s/test --resume
expect 254 "$seedbed" merge mixed plain out/s/test
try 254 --resume --seed 2

# Known findings. A merge does not need the file.
echo '- {kind: gone, reason: old}' >>known.yaml
try 1 --resume --known known.yaml --strict --junit junit.xml
junit "$suspects" 0 "$bugs"
try 0 --resume --known known.yaml
says 'gone <- did not occur'
says '<- not fixed yet'
sed -i '/routes:/s,/note,/other,' known.yaml
try 1 --resume --known known.yaml
for routes in '[]' '' '[[a]]'; do
    echo "- {kind: a, reason: b, routes: $routes}" >known.yaml
    try 254 --known known.yaml
    refused 'expected a route'
done
# An entry for one try leaves the others, and the folder is then of one of them.
cp -r out/s/test partly
cause=$(sed -n '/"cause"/{s/.*"cause":"\(when[^"]*\)".*/\1/p;q}' partly/findings/lost*/finding.json)
printf -- "- {message: '%s', reason: one}\n" "$cause" >known.yaml
sqlite3 partly/results.sqlite "UPDATE try_symptoms SET detail = '', was = '[\"old\"]'"
try 1 --resume --known known.yaml --out partly
says '^BUG .*POST /note' && says_not "^ +$cause|no folder"
! grep -q "$cause" partly/findings/lost*/finding.json || fail "the folder is of the accepted try"
# A former kind fits only entries of older builds, which have no routes.
echo '- {kind: old, reason: renamed}' >known.yaml
try 0 --resume --known known.yaml --out partly --strict
# An entry hides no other mistake with its kind and its route.
sqlite3 partly/results.sqlite "UPDATE try_symptoms SET part = iif(rowid = (SELECT max(rowid) FROM try_symptoms), 'b', 'a')"
echo '- {kind: old, parts: [a, b], reason: both}' >known.yaml
try 0 --resume --known known.yaml --out partly --strict
echo '- {kind: old, parts: a, reason: one}' >known.yaml
try 1 --resume --known known.yaml --out partly --strict
echo '- {kind: old, routes: POST /note, reason: another}' >known.yaml
try 1 --resume --known known.yaml --out partly
echo '- {message: "POST .* when ", reason: all}' >known.yaml
try 0 --resume --known known.yaml --strict -q
rm known.yaml
changed 0 ';'
try 1 --resume --json
json "bugs=$bugs"

# Shards give the same result, and their folders replay without them.
for shard in 1 2; do
    "$seedbed" test s.yaml -j1 --repeat 0 --shard $shard/2 --out parts/$shard -q || [ $? = 1 ]
done
"$seedbed" merge nights/1 parts/2 >stdout && fail "half of a test passes"
says '^unknown .*incomplete'
says 'shard 1/2 is missing'
expect 1 "$seedbed" merge nights/1 parts/1
says_not '^unknown|no folder|missing'
for text in 'Request lost:</b> POST /note' '<i>repeated' '&lt;no&gt; note' 'Later, GET /notes'; do
    for page in out/s/test/report.html nights/1/report.html; do
        grep -q "$text" $page || fail "$page lacks $text"
    done
done
tries nights/1 | cmp - whole
rm -r parts
expect 1 sh -c "$(sed -n 's/^replay  *//p' stdout)"
says '^the same'
expect 0 "$seedbed" trend nights
says 'POST /note'

# Without --repeat, only a signal ends the test.
has_tried() {
    [ -n "$(tries "$1" 2>/dev/null)" ]
}
"$seedbed" test s.yaml -j1 --out stopped >stdout &
wait_until has_tried stopped
kill -KILL $!
wait $! || true
# The check of the scenario has a handler, too, so wait until the folder is entered.
owned_by() {
    [ -n "$(sqlite3 -readonly stopped/results.sqlite "SELECT 1 FROM owners WHERE process = $1" 2>/dev/null)" ]
}
"$seedbed" test s.yaml -j1 --out stopped --resume >stdout &
wait_until owned_by $!
wait_until handles_interrupt $!
kill -INT $!
wait $! && fail "a test passes after an interrupt"
says '^unknown .*interrupted'
try 1 --out stopped --resume --repeat 0
says_not '^unknown|no folder'
tries stopped | cmp - whole
