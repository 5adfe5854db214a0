#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Restarts and repeated faults name their mistakes, and accuse no correct program that looks alike.
# With the argument `night`, it has all cases.
set -eu
cadence=${1:-}
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server
cp "$srcdir/tests/sim/tries/restarts.py" .
python='share: [restarts.py, ways], command: exec python3 -S restarts.py'

# exit code, experiment, ways, options
tries() {
    code=$1 keeps=yes client=tests others=", {name: api, count: 1, $python api}"
    case $3 in *volatile*) keeps=no ;; esac
    case $3 in *jobs*) others="$others, {name: worker, count: 1, $python worker}" ;; esac
    case $3 in *mock*) others="$others, {name: mock, count: 1, $python serve}" ;; esac
    case $3 in *inside*) others='' client=inside ;; esac
    echo "$3" >ways
    cat >s.yaml <<END
duration: 10 min
end_when: [clients]
experiments: {default: off, $2: strict}
nodes: {groups: [{name: redis, count: 1, command: exec redis-server --protected-mode no --hz 1 --save "" --appendonly $keeps}$others]}
clients: [{$python $client}]
END
    shift 3
    expect "$code" "$seedbed" test s.yaml --repeat 0 --jobs 1 --for 1h --strict --restart --out out "$@"
    [ "$("$build/tests/sim/sweep/ask_sqlite" out/results.sqlite \
        "SELECT min(outcome NOT IN ('missed', 'error')) FROM request_tries")" = 1 ] || fail 'a try was not judged'
}

# ways that are no fix, ways that are one, the exit code without a fix
replays() {
    expect 1 "$seedbed" replay out/findings/re*
    echo "$1" >ways
    expect "${3:-1}" "$seedbed" retest out --jobs 1
    ! grep -q "is fixed" stdout || fail "$1 is called a fix"
    echo "$2" >ways
    expect 0 "$seedbed" retest out --jobs 1
    says "is fixed"
}

tries 1 restart-app 'ids migrate'
says '^BUG  *after a restart of api, POST /orders answers 500 .restarts.py:'
says 'step c: got 500'
sed -n '/The test gets<.b> 201/,$p' out/report.html | grep -q '<b>api</b> is stopped' || fail 'no restart is drawn'
replays ids ''
tries 0 restart-app 'session seed'

tries 1 restart-store 'script pool'
says '^BUG  *after a restart of redis, POST /orders answers 500 for good'
says 'redis EVALSHA.*NOSCRIPT'
[ "$cadence" != night ] || replays 'script pool' 'script pool reload'
tries 0 restart-store 'seed volatile'

tries 1 repeat leak
says '^BUG  *after 3 faults, POST /orders hangs until api is restarted'
grep -q '<i>fault 3</i>' out/report.html || fail 'the faults are not counted'
replays 'leak larger' ''
tries 0 repeat breaker
tries 1 repeat tired
says '^BUG  *after 5 faults, api exits'
[ "$cadence" = night ] || exit 0

tries 1 restart-app 'ids alive'
says '^BUG  *after a restart of api, POST /orders answers 500'
tries 1 restart-app 'jobs rewind'
says '^SUSPECT  *after a restart of worker, redis parcels gains 2 rows instead of 1'
tries 1 restart-app timer
says '^SUSPECT  *after a restart of api, redis RPUSH parcels arrives 0 times'
tries 1 restart-app stuck
says '^BUG  *after a restart of api, api does not listen again'
tries 1 restart-app cart
says '^SUSPECT  *after a restart of api, api fails a test .restarts.py:'
tries 0 restart-app 'slow alive'
tries 0 restart-app 'wipe cart'

tries 1 restart-store 'script inside volatile'
says '^SUSPECT  *after a restart of redis, .* stops working'
replays 'script inside' 'script inside reload' 0
tries 1 restart-store 'jobs group volatile'
says '^SUSPECT  *after a restart of redis, worker stops working'
tries 1 restart-store 'script swallow'
says '^SUSPECT  *after a restart of redis, api stops working .restarts.py:'
tries 0 restart-store 'script swallow fallback'
tries 0 restart-store 'jobs volatile'
tries 0 restart-store 'pool breaker'
tries 0 restart-store 'pool inside'

# A crash is one finding, with or without the single faults.
tries 1 restart-store 'pool crash'
says '^BUG  *after a restart of redis, api exits .restarts.py:'
tries 1 restart-store 'pool crash' --set experiments.faults=on
says ' 1 bug, 0 suspects'

# Only a 503 loses the slot. The mock is not restarted.
tries 1 repeat 'mock script' --set experiments.restart-store=on
says ' 2 bugs, 0 suspects'
says 'keeps getting a 503'
expect 0 "$seedbed" accept out
tries 0 repeat 'mock script' --set experiments.restart-store=on
