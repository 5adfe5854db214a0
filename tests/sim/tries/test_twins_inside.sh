#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Twins over loopback and in a hook. The real frameworks are in tests/frameworks.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server
cp "$srcdir"/tests/sim/tries/*inside.py .
: >fixed
cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, twins: on}
nodes: {groups: [{name: redis, count: 1, command: exec redis-server --protected-mode no --hz 1 --save ""}]}
clients: [{name: api, command: "true", share: [inside.py, twins_inside.py, fixed]}]
END
suite='clients.0.command=exec python3 -S twins_inside.py'

# way, keys of the fault, what the test then sees
sees() {
    printf '# hooks: clients.0\n- {at: 1 ms, kind: request-twin, nodes: c2, %s}\n' "$2" >plan.yaml
    expect 0 "$seedbed" run s.yaml --plan plan.yaml --out run --set "$suite $1 /plain"
    grep -q "/plain 201 $3$" run/output.txt || fail "$1, $2: $(tail run/output.txt)"
}
for way in loopback hook; do
    sees $way 'before: "request * POST /plain"' ':2 after 0'
    sees $way 'after: "request * POST /plain"' ':2 after 0'
done
sees get 'before: "request * GET /plain"' ':2 after 0'
sees plain 'before: "request * POST /plain"' ':1 after 0'
sees serial 'before: "request * POST /plain"' ':1 after 30'

# exit code, way and paths
tries() {
    expect "$1" "$seedbed" test s.yaml --repeat 0 --jobs 1 --for 1h --restart --out out --set "$suite $2"
}
for way in loopback $(sample_or_all '' process) 'hook /login'; do
    tries 1 "$way /racy /locked"
    says '^BUG +POST /racy twice at once'
    says ' 1 bug, 0 suspects'
    says_not 'no race was tried.*(routes|/locked)'
done
says 'no race was tried at POST /login'
expect 0 "$seedbed" replay out/findings/twins-*
says '^the same'
echo yes >fixed
expect 0 "$seedbed" retest out

: >fixed
for way in serial plain; do
    tries 2 "$way /racy"
    says 'no race was tried at all'
done
