# shellcheck shell=sh disable=SC2154,SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What test_order.sh and test_order_quick.sh share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 sqlite3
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
          posix._exit(not all(call(b"api", *("GET /" + x).split(":")) for x in routes))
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
    expect "$code" "$seedbed" test s.yaml -j1 --repeat 0 --strict --for 1h --out out --set "clients.0.variables.ROUTES=$routes" "$@"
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

suite='g:pxq h:pqrxy i:pQr'
