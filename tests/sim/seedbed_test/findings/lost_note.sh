# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# A system with a bug and a suspect, for the tests of `seedbed test`.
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
