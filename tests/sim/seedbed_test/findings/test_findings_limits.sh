#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed test` names all that its pass does not show.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3

# The client of `db` sends the first records of TLS.
cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
nodes:
  texts: &texts
    app.py: |
      import _socket, sys
      role = sys.argv[1]
      POST = b"POST /a HTTP/1.1\r\nContent-Length: 0\r\n\r\n"
      def call(host, text, port=80):
          s = _socket.socket()
          s.settimeout(2)
          s.connect((host, port))
          s.send(text)
          return s.recv(999)
      if role == "tests":
          call(b"api", POST), call(b"odd", b"\1\2?\n")
          sys.exit(print("1..3\nok 1 - a\nok 2 - b # SKIP\nok 3 - c # SKIP"))
      if role == "odd":
          open("/data/all", "w").close()
      server = _socket.socket()
      server.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
      server.bind((b"", 3306 if role == "db" else 80))
      server.listen()
      while True:
          s = _socket.socket(fileno=server._accept()[0])
          try:
              text = s.recv(999)
              if role == "api":
                  call(b"db", b"\x16\3\1\0\6\1\0\0\2\3\3\x17\3\3\0\1x", 3306)
                  call(b"odd", b"\1\2?\n"), call(b"web", POST)
              s.send(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n" if text == POST else text)
          except OSError:
              pass
          s.close()
  groups:
    - {name: db, count: 1, command: /usr/bin/python3 -S app.py db, state: {command: "echo '<shut>' >&2; false"}}
    - {name: odd, count: 1, command: /usr/bin/python3 -S app.py odd, mounts: {/data: volume=data}}
    - {name: web, count: 1, command: /usr/bin/python3 -S app.py web}
    - {name: api, count: 1, command: /usr/bin/python3 -S app.py api, state: {command: "echo >>n; wc -l <n"}}
clients:
  - {texts: *texts, command: sleep 2; /usr/bin/python3 -S app.py tests}
faults: {start: 1 s}
END
echo '- {message: when, reason: only the limits matter}' >seedbed-known.yaml

# exit code, options
try() {
    code=$1
    shift
    expect "$code" "$seedbed" test s.yaml --jobs 1 --repeat 0 --out out "$@"
}

try 0 --junit junit.xml
while read -r type text; do
    grep -q "\"type\" : \"$type\"" out/summary.json || fail "no $type: $(cat stdout)"
    for file in stdout junit.xml out/summary.json out/report.html; do
        grep -q "$text" $file || fail "$file lacks '$text': $(cat stdout)"
    done
done <<'END'
encrypted from api to db: it is encrypted.*--tls-version=
unknown-protocol from api to odd:80
unread-answers answers of odd
unread-store state of db: .*shut
unknown-store state of odd: its protocol
http-store state of web: .*only by its requests
restless-table state of api state: it changes
skipped-tests 2 tests were skipped
END
! grep '<shut>' junit.xml out/report.html || fail "a text has become markup"
try 2 --resume --strict
says '^unknown +a store could not be read'

# Older builds stored no types.
sqlite3 out/results.sqlite "UPDATE sweep SET value = json_remove(value, '\$.limits') WHERE name = 'test_baseline'"
expect 0 "$seedbed" report out
grep -q 'state of db: ' out/report.html || fail "an older folder has lost its notes"

try 0 --strict --set 'nodes.groups.db.state.ignore=["*"]' --set nodes.groups.odd.state.command=true
says_not 'state of (db|odd)'

# Most runners only count their skipped tests.
for summary in '=== 1 passed, 12 skipped in 0.10s ===' '  1 passing (1ms)\n  12 pending' \
    'Tests:       12 skipped, 1 passed, 13 total' '      Tests  1 passed | 12 skipped (13)' \
    'ℹ pass 1\nℹ skipped 12'; do
    printf '%b\n' "$summary" >printed
    echo '{duration: 9 s, end_when: [clients], nodes: {count: 1, command: sleep 999},
        clients: [{command: cat printed, share: [printed]}]}' >skips.yaml
    expect 2 "$seedbed" test skips.yaml --repeat 0 --jobs 1 --restart --out skips
    says '12 tests were skipped'
done
