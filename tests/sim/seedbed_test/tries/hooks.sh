# shellcheck shell=sh disable=SC2154,SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What test_hooks.sh and test_hooks_quick.sh share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 /usr/bin/node

mkdir own
tested() {
    code=$1 && shift
    expect "$code" "$seedbed" test s.yaml --repeat 0 --jobs 1 --for 1h --restart --out out "$@"
}

# The real frameworks are in tests/frameworks. These tests fail if hooks are loaded.
fragile_suite() {
    cp "$srcdir/tests/sim/seedbed_test/tries/services.py" "$srcdir/tests/sim/seedbed_test/tries/lean.py" own
    echo >own/httpx.py
    cat >own/tests.sh <<'END'
cd own
hooked=$(python3 -c 'import httpx, sys; print("not " * ("seedbed_site" in sys.modules))')
[ -z "$hooked" ] || [ -z "$BREAKS" ] || exit 3
[ "$BREAKS" != 4 ] || exec printf '1..1\nnot ok 1 - real\n'
echo "1..$((RED + 2))"
n=0
for name in $(seq "$RED" | tr 0-9 g-p); do echo "not ok $((n += 1)) - red_$name"; done
echo "${hooked}ok $((n + 1)) - needs_rollback"
sleep 1
python3 -S services.py tests | sed "1d; s/ok 1/ok $((n + 2))/"
END
    cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, faults: on}
nodes:
  share: [own]
  variables: {FIXED: 0}
  groups:
    - {name: store, count: 1, command: touch rows; exec python3 -S own/services.py store, state: {command: cat rows}}
    - {name: api, count: 1, command: exec python3 -S own/services.py api, never_kill: true}
    - {name: idle, count: 1, command: "sleep 99999; exec redis-server"}
clients: [{command: sh own/tests.sh, share: [own], variables: {ROUTES: swallow, RED: 0}}]
END
}
