#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed test` finds each kind of mistake at its level, and nothing once it is fixed.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/tries.sh"

echo 'bug wrong-status: api answers 400, if store fails' | finds 1 'sour sour sour'
says '^BUG .* the failure lasts: it also hits 2 later requests'
all='stuck login token twice pay half swallow ship hang exit'
every='--set=experiments={throttle: off}'
finds 1 "$all" "$every" <<'END'
bug no-recovery: api, if store fails
suspect wrong-status: api answers 401, if store fails
suspect doubled: store twice
suspect doubled: store POST /count/pay
suspect needs-retry: api
bug lost: store swallow
bug lost: store ship
suspect no-answer: api, if store fails
bug exit: api, if store fails
END
says '^rough .*misleading response: POST /login, POST /token'
for finding in out/findings/lost-* out/findings/exit-*; do
    expect 1 "$seedbed" replay "$finding"
done
# Another build has another kernel, too. Its plan may miss the request.
cp -r "$finding" older
sed -i 's/"build" : "[^"]*"/"build" : "0"/; s/"seed" : "[0-9]*"/"seed" : "99"/' older/run.json
sed -i '1s/^[^ ]*/0/' older/host_files.txt
expect 1 "$seedbed" replay older
says '^The likely reason: another build'
says ' retest older$'
# A missing folder is made even without time.
half=$(echo out/findings/needs-retry-*)
rm -r "$half"
expect 1 "$seedbed" test s.yaml --repeat 0 --jobs 1 --for 1ms --out out --resume --set "clients.0.variables.ROUTES=$all" "$every"
expect 0 "$seedbed" replay "$half"
says 'run of a rough edge: POST /half'
says '^the same'
grep -q 'fault 1: request' "$half/story.txt" || fail "the story lacks the fault"
expect 0 "$seedbed" report "$half"
# The fixed `ship` fails its test, too, but only because that waits too briefly.
finds 0 "$all" "$every" --set nodes.variables.FIXED=1 </dev/null

# Without the rows, answers still show mistakes. Snapshots change nothing.
SEEDBED_SNAPSHOT_MEMORY=0 finds 1 'swallow empty' --set nodes.groups.0.state.command=true <<'END'
bug wrong-later: POST /swallow
suspect wrong-content: POST /empty
END

# That also holds if the API closes a connection while the tests are held.
set -- --set nodes.groups.0.state.command=true --set nodes.variables.IDLE=3
finds 1 'kept swallow' "$@" <<'END'
bug wrong-later: POST /twice
bug wrong-later: POST /swallow
END
finds 0 'kept swallow ship' "$@" --set nodes.variables.FIXED=1 </dev/null

# The run waits for work that the last test has left behind.
finds 0 'exit last' --set 'nodes.groups.1.restart=100 ms' <<'END'
suspect restart: api, if store fails
suspect lost: store ship
END
grep -q request-reset out/findings/lost-*/story.txt || grep -q request-503 out/findings/lost-*/story.txt ||
    fail "the fault is not in the run of its folder"

# Without a state.command, a lost PUT is seen, and a repeated one is no effect.
sed -i.all 's/, state: {command: cat rows}//' s.yaml
echo 'bug lost: store PUT /set/swallow' | finds 1 'twice swallow'
mv s.yaml.all s.yaml

# The tests must read a large answer, or it never ends.
finds 0 large </dev/null

# A table that should grow shrinks.
finds 0 wipe --set 'nodes.groups.0.texts={rows: "wipe\told\n"}' <<'END'
suspect lost: store wipe
END
says 'store wipe loses 1 row instead of gaining 1'

# An error in the body is admitted. Failed retries need no failed test. A crash may come late.
finds 1 'regret stuck late' <<'END'
bug no-recovery: api, if store fails
bug exit: api, if store fails
END

echo 'suspect hidden-error: own' | finds 0 own
says '^note .*runs with the tests'

# A scenario names a request. The service has acted only if the fault comes after it.
point() {
    run "$1" --set clients.0.tests.tolerate=none --set 'nodes.groups.0.keep=[rows]' \
        --set "faults.timed=[{at: 0 s, nodes: api, $2: request store PUT /*/right}]"
}
for fault in request-reset request-close 'request-silence, for: 1 s' 'request-outage, for: 1 s' 'kill, for: 1 s'; do
    point 1 "kind: $fault, after"
    grep -rq right run/kept || fail "$fault after a request has lost the request"
done
for fault in request-reset request-close request-503 'request-silence, for: 1 s' 'request-outage, for: 1 s'; do
    point 1 "kind: $fault, before"
    grep -rq left run/kept || fail "$fault has come too soon"
    ! grep -rq right run/kept || fail "the service has acted despite $fault"
done
point 254 'kind: request-503, after'
run 254 --set 'faults.timed=[{at: 0 s, kind: request-reset, nodes: api, after: request stoore}]'
point 254 'kind: call-error, before'
expect 0 "$seedbed" verify s.yaml --set clients.0.variables.ROUTES=twice \
    --set 'faults.timed=[{at: 0 s, kind: request-outage, for: 1 s, nodes: api, after: request store}]'
