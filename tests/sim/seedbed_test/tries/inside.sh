# shellcheck shell=sh disable=SC2154,SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What test_inside.sh and test_inside_quick.sh share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server
cp "$srcdir/tests/sim/seedbed_test/tries/inside.py" "$srcdir/tests/sim/seedbed_test/tries/lean.py" .
: >fixed
cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
nodes: {groups: [{name: redis, count: 1, command: exec redis-server --protected-mode no --hz 1 --save ""}]}
clients: [{name: api, command: "true", share: [lean.py, inside.py, fixed]}]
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
