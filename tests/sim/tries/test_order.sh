#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The order of tries: rounds, inference, the record, and the first line.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3
export XDG_CACHE_HOME="$folder/cache"

# The route `g:pQ` reads /gp and writes /gQ. Errors at x, y and z give a 401.
cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, faults: on}
nodes:
  texts: &texts
    app.py: |
      import _socket, sys, posix
      def call(host, line, head=""):
          s = _socket.socket()
          try:
              s.settimeout(2 if host == b"store" else 9)
              s.connect((host, 80))
              s.send(f"{line} HTTP/1.1\r\nDo: {head}\r\nContent-Length: 0\r\n\r\n".encode())
              return b" 200 " in s.recv(999)
          except OSError:
              return False
          finally:
              s.close()
      def api(words):
          for x in words[4]:
              if not call(b"store", ("PUT " if x.isupper() else "GET ") + words[1][:2] + x):
                  return 401 if x in "xyz" else 503
          return 200
      if sys.argv[1] == "tests":
          routes = posix.environ[b"ROUTES"].decode().split()
          sys.exit(not all(call(b"api", *("GET /" + x).split(":")) for x in routes))
      server = _socket.socket()
      server.bind((b"", 80))
      server.listen()
      while True:
          s = _socket.socket(fileno=server._accept()[0])
          try:
              words = s.recv(999).decode().split()
              s.send(b"HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n" % (api(words) if sys.argv[1] == "api" else 200))
          except OSError:
              pass
          s.close()
  groups:
    - {name: store, count: 1, command: exec python3 -S app.py store}
    - {name: api, count: 1, command: exec python3 -S app.py api, never_kill: true}
clients:
  - {texts: *texts, variables: {ROUTES: ""}, command: sleep 2; python3 -S app.py tests}
faults: {start: 1 s}
END

# exit code, routes, options
try() {
    code=$1 routes=$2 && shift 2
    expect "$code" "$seedbed" test s.yaml -j1 --repeat 0 --out out --set "clients.0.variables.ROUTES=$routes" "$@"
}
# The first tries, as a pattern. A lost request has only its path.
begins() {
    found=$(sqlite3 out/results.sqlite "SELECT substr(statement, 6) || replace('-' || fault, '-lost-request', '')
        FROM request_tries JOIN requests USING(request) ORDER BY request_tries.rowid" | tr '\n' ' ')
    echo "$found" | grep -q "^$1 " || fail "the order is $found, expected $1"
}
results() {
    sqlite3 "$1/results.sqlite" 'SELECT request, fault, outcome, kind FROM request_tries ORDER BY 1, 2'
}
# exit code, SQL: judges the test as if it had made only these tries.
only() {
    rm -rf copy judged
    cp -r out copy
    sqlite3 copy/results.sqlite "DELETE FROM request_tries WHERE NOT ($2);
        DELETE FROM try_symptoms WHERE (request, fault) NOT IN (SELECT request, fault FROM request_tries)"
    expect "$1" "$seedbed" merge judged copy
}

# Equal ends hide gx until later. Different ones are bisected. A commit ends a stretch.
suite='g:pxq h:pqrxy i:pQr'
try 1 "$suite" --record /dev/null
begins 'gp gq hp hy hr hx ip iQ-closed iQ ir .*hx-outage .* gx hq gp-outage'
grep -q '"partial" *: *false' out/summary.json || fail "tries were dropped"
results out >whole
only 1 "rowid <= (SELECT json_extract(value, '$.tries') FROM sweep WHERE name = 'test_covered')"
says '^VIOLATED.* 10 faults at 9 of 11 requests. Inferred 2 more requests.'
only 0 'rowid IN (1, 2, 7, 10)'
says '^PASS.* Inferred 1 more request. Surveyed 0 of 1 writing route. The pass is partial. No record tells'
grep -q 'title="inferred"' judged/report.html || fail "the page hides the inference"
sqlite3 out/results.sqlite "UPDATE request_tries SET outcome = 'missed' WHERE rowid < 3"
only 1 'rowid < 5'
says_not Inferred
sqlite3 copy/results.sqlite 'DROP TABLE request_order'
expect 0 "$seedbed" report copy

# Shards with different records divide the work exactly, and have the same results.
try 2 'g:pxq' --for 1ms
try 1 "$suite" --shard 1/2 --out one -j2
try 1 "$suite" --shard 2/2 --out two --record /dev/null
{ results one && results two; } | sort -n | cmp - whole
expect 1 "$seedbed" merge both one two
results both | cmp - whole
rm -r cache/seedbed/records

try 0 'g:p h:p i:p' --seed 2 --record /dev/null
begins 'hp ip gp'
says_not 'partial|record'

# The other experiments do not wait until a large suite has had its first round.
try 0 "$(for x in g h i j k l m n o p q r s t u v w; do echo "$x:PQ"; done | xargs)" --record /dev/null \
    --set experiments.restart-app=on --set 'nodes.groups.0.state.ignore=["*"]'
begins '.*-restart-app .*wP'

# A test without time has seen j, so k comes before it. k stays new until it is tried.
old='g:p h:x i:pq j:p'
try 2 "$old" --for 1ms
try 1 'g:p h:x i:pq'
try 2 "$old k:p" --for 1ms
says '^UNKNOWN.* Tried only 0 of 1 new request'
new='g:p h:x i:p j:p k:p l:p'
try 1 "$new"
begins 'lp kp ip \([kl]p-[^ ]* \)*hx[^ ]* jp gp'
says '^VIOLATED.* Tried all new requests \(2\)'
try 1 "$new" --resume
says 'Tried all new requests \(2\)'

# After `accept`, only a new finding fails, and the others no longer come first.
printf '# ours\n- {kind: other, reason: old}' >seedbed-known.yaml
expect 0 "$seedbed" accept out
cp seedbed-known.yaml once
expect 0 "$seedbed" accept out
cmp once seedbed-known.yaml
try 0 "$new" --resume --strict
says 'other <- did not occur'
try 1 'g:p h:x m:xyz'
begins 'mx mz my \(m.-[^ ]* \)*gp hx'
for style in '[]' '# ours\n--- [ ] # none' '~' '{}' '# ours\n[{kind: ours, reason: b}] # x' '  - {kind: ours, reason: b}'; do
    printf '%b' "$style" >flow.yaml
    expect 0 "$seedbed" accept out --known flow.yaml
    cp flow.yaml once
    expect 0 "$seedbed" accept out --known flow.yaml
    cmp once flow.yaml
    [ "$(printf '%b' "$style" | grep -c ours)" = "$(grep -c ours flow.yaml)" ] || fail "$style has lost a line"
    grep -q 'routes: \["GET /m"\]' flow.yaml || fail "$style has no new entry"
done
echo '[{kind: a}]' | tee once >flow.yaml
expect 254 "$seedbed" accept out --known flow.yaml
cmp once flow.yaml
expect 254 "$seedbed" accept cache
rm seedbed-known.yaml

# A random name replaces a route, but a further route with its statements is new.
try 2 'gone:p' --for 1ms --record names
try 2 'gtwo:p' --for 1ms --record names
says 'No request is new'
try 2 'gsix:p gtwo:p' --for 1ms --record names
says 'Tried only 0 of 1 new request'

# A damaged record is replaced, but another file is not.
truncate -s -16 cache/seedbed/records/*
try 0 n:p
grep -q 'records/.* is damaged' stderr || fail "the damage is not named"
says_not 'new request'
try 2 n:p --for 1ms
[ ! -s stderr ] || fail "$(cat stderr)"
try 2 n:p --for 1ms --record flow.yaml
grep -q 'flow.yaml is damaged' stderr && cmp once flow.yaml || exit 1

# A run without faults that never ends shows progress on a terminal, and can be stopped.
cat >stop.py <<'END'
import os, pty, subprocess, sys, termios
ours, theirs = pty.openpty()
termios.tcsetwinsize(theirs, (24, 80))
test, shown = subprocess.Popen(sys.argv[1:], stderr=theirs), b""
os.close(theirs)
while shown.count(b"s: 2 tests so far") < 3 or b"one by one: pytest -n 0\r" not in shown:
    shown += os.read(ours, 999)
test.terminate()
sys.exit(test.wait())
END
for memory in 0 1GiB; do
    expect 2 env TERM=xterm SEEDBED_SNAPSHOT_MEMORY=$memory timeout -s KILL 100 /usr/bin/python3 stop.py \
        "$seedbed" test s.yaml -j1 --restart --set duration=1000h \
        --set 'clients.0.command=printf "pytest\n2 workers [9]\n.."; while :; do sleep 0.01; done'
    says 'interrupted; continue'
done
