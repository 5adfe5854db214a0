#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The 20 tests on live nodes, all at the same time. Arguments of the form
# KEY=VALUE change the scenarios.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/suite/groups.sh"
cd "$folder"
trap 'kill $(cat ./*.pid) 2>/dev/null || true; wait; exit 1' HUP INT TERM

# play NAME SCENARIO [KEY=VALUE...]
play() {
    mkdir "$1"
    (cd "$1" && shift && exec "$build/tests/suite/stage" "$build/seedbed-node" "$@") 2>"$1.said" &
    echo $! >"$1.pid"
}

# ends NAME: returns its exit code.
ends() {
    code=0
    wait "$(cat "$1.pid")" || code=$?
    rm "$1.pid"
    return $code
}

began=$(milliseconds)
for test in $tests; do
    play "$test" "$scenarios/$test.yaml" "$@"
done
play canary "$scenarios/cluster-lifecycle-retry.yaml" nodes.config.retry_backoff=1ms \
    'clients.0.input="submit a false\nawait a completed"'
passed=0 failed=0
for test in $tests; do
    if ends "$test"; then
        echo "PASS  $test"
        passed=$((passed + 1))
    else
        echo "FAIL  $test: $(cat "$test.said")"
        grep -hv ': probe ' "$test"/*.log | sort | tail -n 40
        failed=$((failed + 1))
    fi
done
if ends canary || ! grep -q 'found the event dead-letter' canary.said; then
    fail "a wrong expectation did not fail as it should: $(cat canary.said)"
fi
echo "live: $passed passed and $failed failed in $(($(milliseconds) - began)) ms"
[ $failed = 0 ]
