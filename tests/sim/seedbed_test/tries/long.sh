# shellcheck shell=sh disable=SC2154,SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of long suites share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 sqlite3
for file in long.py lean.py long.yaml; do cp "$srcdir/tests/sim/seedbed_test/tries/$file" .; done

# exit code, options
try() {
    code=$1 && shift
    expect "$code" "$seedbed" test long.yaml -j1 --repeat 0 --for 1h --record /dev/null --out out --restart \
        --set 'experiments={default: off, faults: on}' "$@"
}
# A try that is made again gets a later row.
order() {
    sqlite3 out/results.sqlite "SELECT test_request || ' ' || fault FROM request_tries
        JOIN requests USING(request) ORDER BY request_tries.rowid" | tr '\n' ' ' >order
    grep -q "$1" order || fail "the order is $(cat order), expected $1"
}
# The bug's run has so many failed tests: one soon after the fault, and one at the end.
fails() {
    expect 1 "$seedbed" replay out/findings/lost*
    says "FAILED .failures=$1"
}
