# shellcheck shell=sh disable=SC2154,SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What test_tries.sh and test_tries_quick.sh share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 sqlite3
cp "$srcdir/tests/sim/seedbed_test/tries/services.py" "$srcdir/tests/sim/seedbed_test/tries/lean.py" .

cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, faults: on}
nodes:
  share: [services.py, lean.py]
  variables: {FIXED: 0}
  groups:
    - {name: store, count: 1, command: touch rows; exec python3 -S services.py store, state: {command: cat rows}}
    - {name: api, count: 1, command: exec python3 -S services.py api, never_kill: true}
clients: [{command: python3 -S services.py tests, share: [services.py, lean.py], variables: {ROUTES: half}}]
END

# exit code, routes, options: the findings are exactly those on standard input.
finds() {
    sort >wanted
    code=$1 routes=$2 && shift 2
    expect "$code" "$seedbed" test s.yaml --repeat 0 --jobs 1 --for 1h --out out --set "clients.0.variables.ROUTES=$routes" "$@"
    # Twins miss, because the API has one thread.
    sqlite3 -separator ' ' out/results.sqlite "SELECT min(outcome), kind FROM request_tries
        WHERE outcome NOT IN ('survived', 'admitted') AND NOT (outcome = 'missed' AND fault GLOB 'twins*')
        GROUP BY kind" | sort | diff wanted - || fail "wrong findings for $routes $*"
}
