#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Tests that share their host with the application get the whole judge, and their fixtures no faults.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
[ -x /usr/bin/python3 ] && command -v redis-server >/dev/null || exit 77
cp "$srcdir/tests/sim/tries/inside.py" .
: >fixed
cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
nodes: {groups: [{name: redis, count: 1, command: exec redis-server --protected-mode no --hz 1 --save ""}]}
clients: [{name: api, command: "true", share: [inside.py, fixed]}]
END
python='exec python3 -S inside.py'

# exit code, functions, options
tries() {
    code=$1 functions=$2 && shift 2
    expect "$code" "$seedbed" test s.yaml --repeat 0 --jobs 1 --for 1h --out out \
        --set "clients.0.command=$python $functions" "$@"
}

# query, its result
has() {
    found=$("$build/tests/sim/sweep/ask_sqlite" out/results.sqlite "$1")
    [ "$found" = "$2" ] || fail "$1: $found"
}
requests="SELECT test_request || ': ' || statement FROM requests"

# The connection is kept alive, the application calls a mock, and the test reads the store itself.
tries 1 'api mock mocked'
says '^BUG  *POST /mocked answers 201, but redis orders'
has "$requests" 'POST /mocked: SADD orders'
grep -q '>the test<' out/report.html || fail 'the diagram has no lane for the test'
expect 1 "$seedbed" replay out/findings/lost-*
expect 1 "$seedbed" retest out
echo yes >fixed
expect 0 "$seedbed" retest out

tries 0 'api child'
has "$requests WHERE statement LIKE 'GET%'" 'POST /child: GET rate'

# Overlapping requests get no fault, and the next one does.
for way in threads workers; do
    tries 0 "api $way suite"
    says '^PASS.*is partial'
    says 'overlapped others.*--runInBand'
    has "$requests" 'POST /orders: SADD orders'
done

tries 2 'api threads'
says '^unknown  *all requests overlapped'

# Without marks, the first failed test decides. Here it has timed out.
tries 0 'mock unmarked'
says ' 0 suspects'
: >fixed
tries 0 'mock unmarked'
says '^SUSPECT  *test1 fails, and not with the error'
has 'SELECT statement FROM request_tries t JOIN requests USING (request) ORDER BY t.rowid LIMIT 1' 'GET user'

tries 1 'api stay' --set "clients.0.exec=$python mock mocked"
says '^BUG  *POST /mocked answers 201, but redis orders'
has "$requests" 'POST /mocked: SADD orders'
tries 1 'api stay' --set "clients.0.exec=$python crash"
says '^BUG  *api exits, and stays down'
tries 0 'api stay' --set "clients.0.exec=$python crash" --set clients.0.restart=100ms
says '^SUSPECT  *api exits, and is restarted'
