#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Tests that share their host with the application get the whole judge, and their fixtures no faults.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/inside.sh"

tries 1 'api mock mocked'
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

# No request can be judged.
tries 2 'api threads; jest'
says 'overlapped others.*one: jest --runInBand$'
says '^UNKNOWN.*they overlapped'
tries 2 rolled_back --set 'nodes.share=[lean.py, inside.py]' \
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
grep -q 'takes effect in api mail, but not in redis orders' out/report.html
has "$requests" 'POST /orders: SADD orders'

echo yes >fixed
tries 0 'api unawaited'
says '^note  *1 statement outside requests.*does not await'
says '^not read  *the results of single tests'

tries 0 'api /count'
says_not 'outside requests'
says '^SUSPECT *POST /count fails, and takes effect in redis RPUSH orders'
grep -q 'when the application in api ' out/report.html
grep -q 'the state is then that of two requests' out/report.html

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
