#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Failed tests are judged by their requests, not by their messages.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3
cp "$srcdir"/tests/sim/linux/requests/*.py "$srcdir/tests/sim/seedbed_test/tries/lean.py" .

cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
nodes:
  groups:
    - {name: store, count: 1, command: python3 -S store.py, share: [store.py, lean.py]}
    - {name: worker, count: 1, command: sleep 999}
clients: [{command: python3 -S runner.py, share: [runner.py, lean.py, tests], variables: {STYLE: tap}}]
faults: {timed: [{at: 2 s, kind: kill, nodes: store, for: 2 s}]}
expect: {may_idle: [nodes.n2]}
END
pause=--set=faults.timed.0.kind=pause
worker=--set=faults.timed.0.nodes=worker

# outcomes, options: the tests in the file `tests` have these outcomes.
again() {
    outcomes=$1 && shift
    case $outcomes in *failed*) run 1 "$@" ;; *) run 0 "$@" ;; esac
    [ "$(sed '/"t1"/d; s/.*"outcome":"\([a-z]*\)".*/\1/' run/tests.jsonl | xargs)" = "$outcomes" ] ||
        fail "expected $outcomes with $*: $(cat tests run/tests.jsonl)"
}
# The same for the tests on standard input.
judged() {
    cat >tests
    again "$@"
}

# One test's error excuses no other, however the runner reports.
cat >tests <<'END'
at(3); ask("GET /old")  # AssertionError: no page
at(5); assert ask("GET /status/503") == 200  # KeyError
at(6); assert ask("GET /old") == 200  # Connection refused
at(20); assert ask("GET /status/503") == 200  # Service Unavailable
END
for style in tap dots verbose junit; do
    again 'tolerated tolerated failed failed' --set clients.0.variables.STYLE=$style
    says 'a connection to store:8000 at 3.* was refused \(fault 1: kill\)'
    says 'all its requests were answered'
    says_not 'unclear'
done
again 'failed tolerated failed failed' --set clients.0.tests.tolerate=KeyError
again 'failed failed failed failed' --set clients.0.tests.tolerate=none

# Quick tests overlap if only their durations are known.
judged 'failed tolerated tolerated failed' --set clients.0.variables.STYLE=junit $pause <<'END'
at(5); assert ask("GET /old") == 0
assert ask("GET /status/503") == 200  # got 503
assert ask("GET /status/503") == 200  # got 503
assert ask("GET /old") == 0
END

# Without times, a test has to mention the error.
judged 'tolerated failed tolerated' --set clients.0.variables.STYLE=untimed <<'END'
at(3); ask("GET /old")  # Cannot connect to host
at(5); assert ask("GET /old") == 200
at(6); assert ask("GET /status/503") == 200  # AssertionError: 503 is not 200
END
says 'unclear which error a failed test met'

# A retry repairs an error. A slow answer is none.
echo 'at(3); assert retry("GET /old") == 200' | judged failed
says 'answered, after retries'
echo 'at(2.5); assert retry("GET /old") == 0' | judged failed $pause
echo 'at(2.5); assert ask("GET /old", 9) == 0' | judged failed $pause
echo 'at(2.5); ask("GET /old")' | judged tolerated $pause
says 'GET /old to store:8000 at 2.5.* got no answer'
echo 'at(5); ask("PUT /status/500"); assert ask("GET /old") == 0' | judged tolerated $pause
echo 'at(2.5); assert retry("PUT /status/409") == 200' | judged tolerated $pause
echo 'at(2.5); retry("PUT /status/409"); assert ask("GET /old") == 0' | judged failed $pause

# A 429 or an error in the body is admitted near a fault, unless that body is usual.
judged 'passed failed failed failed tolerated tolerated failed' $worker <<'END'
ask('GET /status/200?{"errors":["usual"]}')
at(2.2); ask('GET /status/200?{"errors":["usual"]}'); assert False  # a
at(2.4); ask('GET /status/200?{"error":null}'); assert False  # b
at(2.6); ask('GET /status/400?{"error":"yours"}'); assert False  # c
at(2.8); ask('GET /status/200?{"errors":["down"]}'); assert False  # d
at(3); assert ask("GET /status/429") == 200  # e
at(40); ask('GET /status/200?{"errors":["late"]}'); assert False  # f
END
says 'got 200 with an error in its body \(fault 1: kill\)'
echo 'at(40); assert ask("GET /status/429") == 200' | judged failed $worker

# Answers may come in any order, and a client may give up one request.
for cancel in False True; do
    echo "at(5); streams('/a', '/b', cancel=$cancel); assert False" | judged tolerated
    says 'GET /a to store:8000 at 5.* got no answer'
done

# A test that catches errors still finds a lost write.
echo 'at(5); ask("PUT /status/500"); assert ask("GET /old") == 200' | judged failed
says 'a confirmed write is missing: GET /old'

# Later tests may need what an earlier one could not prepare.
judged 'tolerated tolerated tolerated tolerated failed' <<'END'
at(3); ask("PUT /new")
at(4); assert False  # no fixture
at(5); assert ask("GET /new") == 200
at(5.5); assert ask("GET /status/200") == 0
at(6); ask("PUT /own"); assert ask("GET /own") == 0
END
judged 'tolerated tolerated failed' <<'END'
at(3); ask("PUT /new")  # no fixture
at(5); ask("PUT /clean"); assert False  # no fixture
at(6); assert ask("PUT /own") == 0
END
judged 'tolerated tolerated failed failed' $pause <<'END'
at(2.5); ask("PUT /late")
at(5); assert ask("GET /late") == 404
at(6); assert ask("GET /old") == 0
ask("PUT /late?again"); assert ask("GET /late") == 0
END
judged 'tolerated failed' $pause <<'END'
at(2.5); ask("POST /status/401?first")  # late
at(5); assert ask("POST /status/401") == 201
END

# A test that waits in vain counts if the system had time to recover.
echo 'poll("GET /mail", 8)' | judged tolerated $worker
says 'gave up waiting before the system could recover'
again failed $worker --set clients.0.tests.recovery=2s
echo 'poll("GET /mail", 60)  # Read timed out' | judged failed $worker
says 'waited in vain'
again tolerated $worker --set faults.timed.0.for=30s
judged 'failed tolerated tolerated failed' $worker <<'END'
ask("PUT /own"); at(2.5); assert ask("GET /own") == 0
ask("PUT /job"); at(3); ask("GET /log"); assert ask("GET /mail") == 200
ask("POST /status/202"); at(5); assert ask("GET /mail") == 200
ask("PUT /job"); at(7); assert ask("GET /mail") == 200
END

# A runner may fail in its set-up, before it names a test.
echo 'at(3); os._exit(__import__("_socket").socket().connect_ex((b"10.0.0.1", 8000)) > 0)' >tests
run 2
says 'tolerated +the command itself'
echo 'at(3); retry("GET /old"); os._exit(1)' >tests
run 1
says 'client-exit at'

# A run is unknown if the fault of its plan has missed its request.
echo 'retry("GET /old")' >tests
echo '- {at: 100 ms, kind: request-reset, nodes: c3, before: request store GET /old}' >plan.yaml
run 0 --plan plan.yaml
says_not 'never struck'
sed -i s/old/new/ plan.yaml
run 2 --plan plan.yaml
says 'faults.plan.* never (struck|began)'

sweep() {
    status=$1 && shift
    expect "$status" "$seedbed" sweep s.yaml --jobs 1 --no-out "$@"
}
# A runner that names only failures: the test has held in the other runs.
echo 'at(3); ask("GET /old")' >tests
sweep 0 --seeds 1..1 --vary faults.timed.0.at=2s,9s --set clients.0.variables.STYLE=dots \
    --set 'expect.may_idle=[faults.timed.0,nodes.n2]' # The run ends before 9 s.
says '^ +1 +0 +1  test: t.py::t2$'
# Faults have to meet the tests.
echo 'at(5); ask("GET /old")' >tests
sweep 0 --seeds 1..1 --set faults.start=ready
sweep 2 --seeds 1..1 --set faults.start=ready --set clients.0.start=15s
says 'unknown: no fault met a test'
nothing_left
