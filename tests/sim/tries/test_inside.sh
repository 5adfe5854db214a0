#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Tests that share their host with the application get the whole judge, and their fixtures no faults.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server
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

# If no request can be judged, the suite is tried as one without marks, and cannot pass.
tries 2 'api threads; jest'
says 'overlapped others.*one: jest --runInBand$'
says '^UNKNOWN.*they overlapped'
tries 2 hasty
says 'no state was compared'
tries 2 rolled_back --set 'nodes.share=[inside.py]' \
    --set "nodes.groups.0.command=$python postgres" --set nodes.groups.0.name=db
says '^UNKNOWN.*open transaction'
says 'no state was compared'

# A runner abandons its test, and then cleans up or finishes.
: >fixed
for path in /abandoned /finished; do
    tries 0 "api $path"
    says ' 0 bugs, 1 suspect'
    says "^SUSPECT  *POST $path leaves an error unhandled"
done
tries 0 'api clean /silent'
says ' 0 bugs, 0 suspects'

# A frozen runner reads no log from its pipe or socket, and the application still answers.
tries 0 'runner api /loud'
says ' 0 bugs, 0 suspects'
says_not 'partial|not judged'

tries 0 'importing /orders'
says ' 0 bugs, 0 suspects'
says_not 'partial|not judged'
tries 0 'impatient /orders'
says '^SUSPECT  *POST /orders is not answered before the tests give up'
tries 0 'mailing /orders'
says 'takes effect in api mail, but not in redis orders'
has "$requests" 'POST /orders: SADD orders'

# A finding from tries without marks is retested without them.
tries 2 'api threads hidden'
says '^SUSPECT  *test1 fails, and not with the error'
sed -i 's/beside(post, /post(/' inside.py
expect 1 "$seedbed" retest out/findings/hidden-error-*
echo yes >fixed
expect 0 "$seedbed" retest out/findings/hidden-error-*

tries 0 'api unawaited'
says '^note  *1 statement outside requests.*does not await'
says '^not read  *the results of single tests'

tries 0 'api /count'
says_not 'outside requests'
says 'when the application in api '
says 'the state is then that of two requests'

tries 1 'api red'
has "SELECT min(t.rowid) FILTER (WHERE test_request = 'POST /red') >
    max(t.rowid) FILTER (WHERE test_request <> 'POST /red')
    FROM request_tries t JOIN requests USING (request)" 1

tries 0 'api suite' --set 'nodes.groups=[
    {name: redis, count: 1, command: exec redis-server --protected-mode no},
    {name: idle, count: 1, command: exec redis-server}]'
says 'idle got no request to try$'
says_not 'single tests'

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
