#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The key `experiments`, and what the summary says about each experiment.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3

# The API has one thread, and swallows the errors of its store.
cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, faults: on, late: off}
nodes:
  texts: &texts
    app.py: |
      import _socket, sys
      def call(host):
          s = _socket.socket()
          try:
              s.settimeout(9)
              s.connect((host, 80))
              s.send(b"POST /a HTTP/1.1\r\nContent-Length: 0\r\n\r\n")
              return s.recv(999)
          except OSError:
              pass
      if sys.argv[1] == "tests":
          sys.exit(not call(b"api"))
      server = _socket.socket()
      server.bind((b"", 80))
      server.listen()
      while True:
          s = _socket.socket(fileno=server._accept()[0])
          try:
              if s.recv(999) and sys.argv[1] == "api":
                  call(b"store")
              s.send(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
          except OSError:
              pass
          s.close()
  groups:
    - {name: store, count: 1, command: exec python3 -S app.py store}
    - {name: api, count: 1, command: exec python3 -S app.py api, never_kill: true}
clients:
  - {texts: *texts, command: sleep 2; python3 -S app.py tests}
faults: {start: 1 s}
END

# exit code, options
try() {
    code=$1 && shift
    expect "$code" "$seedbed" test s.yaml -j1 --repeat 0 --record /dev/null --strict --out out "$@"
}
# exit code, SQL that changes the test before it is merged
merged() {
    sqlite3 out/results.sqlite "$2"
    rm -rf all
    expect "$1" "$seedbed" merge all out --junit junit.xml
}
annotates() {
    ! available jq || jq '.findings[].source.path = "a"' all/summary.json |
        jq -rf "$srcdir/packaging/annotations.jq" | grep -q "^::$1" || fail "the annotation is no $1"
}

for wrong in .twin=off .twinss=off .twins=no .twins= '.twins=[on]' =off; do
    try 254 --set "experiments$wrong"
    [ "$(grep -c 'experiments.*found.*expected' stderr) $(wc -l <stderr)" = '1 1' ] || fail "$(cat stderr)"
done
try 254 --set nodes.groups.api.experiments.twins=off
try 2 --set experiments.faults=off
says '^unknown +no experiment that is on'

echo '- {message: when, reason: only the note matters}' >known.yaml
try 0 --set experiments.twins=strict --known known.yaml
says '^PASS .* No race could be tried'
says '^note +no race was tried at POST /a: .* one thread'
try 2 --set 'experiments={default: off, twins: on}' --set 'clients.0.command=sleep 2; sed s/POST/GET/ app.py | python3 -S - tests'
says '^note +no race was tried at GET /a'
try 2 --set 'experiments={default: off, twins: on}' --set 'nodes.groups.api.command=sed s/200/400/ app.py | python3 -S - api' \
    --set 'clients.0.command=sleep 2; sed s/POST/GET/ app.py | python3 -S - tests'
says '^note +no race was tried: the tests wait for no'

try 1
says '^VIOLATED.* 0 bugs, 1 suspect'
grep -q 'faults 6, twins 0, late 0' out/report.html || fail 'the page has no counts'
for file in stdout out/report.html; do
    grep -q 'switches off twins, late, .* again' $file || fail "$file has no limit"
done
expect 2 "$seedbed" retest out/findings/* --set experiments.faults=off
says 'switches off faults'

# The same suspect counts only on request if another experiment has found it.
merged 0 "UPDATE request_tries SET fault = 'late-' || fault; UPDATE try_symptoms SET fault = 'late-' || fault"
says '^PASS.* 1 suspect.* partial'
says '^left .* 1 of 1 statements'
grep -rq --include=report.html 'faults 0 of 6, twins 0, late 6' . || fail 'the page lacks the tries'
says 'strict leaves out 1 suspect'
! grep '<failure' junit.xml || fail "JUnit fails"
annotates warning
merged 1 "UPDATE sweep SET value = json_set(value, '\$.experiments.late.setting', 'strict') WHERE name = 'test_baseline'"
grep -q '<failure' junit.xml || fail "JUnit passes"
annotates error
merged 2 "DELETE FROM try_symptoms; UPDATE request_tries SET fault = 'closed', outcome = 'missed' WHERE rowid = 1"

# Other experiments give no pass while all faults are still to come.
try 0 --restart --set experiments.again=on --known known.yaml
merged 2 "DELETE FROM request_tries WHERE fault <> 'again'; DELETE FROM try_symptoms"
says '^unknown +the time was over before the first fault'
