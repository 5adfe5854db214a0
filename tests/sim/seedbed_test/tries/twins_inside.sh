# shellcheck shell=sh disable=SC2154,SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What test_twins_inside.sh and test_twins_inside_quick.sh share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server
cp "$srcdir"/tests/sim/seedbed_test/tries/*inside.py "$srcdir/tests/sim/seedbed_test/tries/lean.py" .
: >fixed
cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, twins: on}
nodes: {groups: [{name: redis, count: 1, command: exec redis-server --protected-mode no --hz 1 --save ""}]}
clients: [{name: api, command: "true", share: [lean.py, inside.py, twins_inside.py, fixed]}]
END
suite='clients.0.command=exec python3 -S twins_inside.py'

# way, keys of the fault, what the test then sees
sees() {
    printf '# hooks: clients.0\n- {at: 1 ms, kind: request-twin, nodes: c2, %s}\n' "$2" >plan.yaml
    expect 0 "$seedbed" run s.yaml --plan plan.yaml --out run --set "$suite $1 /plain"
    grep -q "/plain 201 $3$" run/output.txt || fail "$1, $2: $(tail run/output.txt)"
}
# exit code, way and paths
tries() {
    expect "$1" "$seedbed" test s.yaml --repeat 0 --jobs 1 --for 1h --restart --out out --set "$suite $2"
}
