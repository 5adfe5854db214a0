#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed test` loads hooks, whatever the tests do with their variables.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 /usr/bin/node

mkdir own
echo 'OWN = 1' >own/sitecustomize.py
cat >own/check.py <<'END'
import os, sys, sitecustomize
assert sitecustomize.OWN and os.system('test "$PYTHONPATH" = own') == 0
print(int("seedbed_site" in sys.modules))
END
cat >own/tests.sh <<'END'
set -ex
[ -z "${PYTHONPATH+set}${NODE_OPTIONS+set}" ]
[ "$(env -i PYTHONPATH=own python3 own/check.py 2>&1)" = $LOADS ]
[ "$(NODE_OPTIONS=--title=own node -p 'process.title + Object.keys(require.cache).length')" = own$LOADS ]
[ ! -w /.seedbed/preload.cjs ]
[ ! -w /.seedbed ]
printf '1..1\nok 1 - loads\n'
END
cat >s.yaml <<'END'
duration: 1 min
end_when: [clients]
nodes: {count: 1, command: "[ ! -e /.seedbed ] && sleep 999"}
clients: [{command: sh own/tests.sh, share: [own], variables: {LOADS: 0}}]
END
tested() {
    code=$1 && shift
    expect "$code" "$seedbed" test s.yaml --repeat 0 --jobs 1 --for 1h --restart --out out "$@"
}
expect 0 "$seedbed" run s.yaml --out run
# Without requests there is no verdict, but a failed test would give 1.
tested 2 --set clients.0.variables.SEEDBED_HOOKS=off
says_not 'stepped aside'
tested 2 --set clients.0.variables.LOADS=1 --set 'clients.0.command=sleep 999' \
    --set 'clients.0.exec=sh own/tests.sh'
says_not 'stepped aside'
# This suite also fails without hooks. Its plan loads them into the first suite.
tested 1 --set clients.0.variables.LOADS=2
expect 1 "$seedbed" replay out/findings/*/
expect 1 "$seedbed" run s.yaml --plan out/findings/*/plan.yaml --out run
expect 1 "$seedbed" sweep s.yaml --plan out/findings/*/plan.yaml --seeds 1..1 \
    --out sweep

# The real frameworks are in tests/frameworks. These tests fail if hooks are loaded.
cp "$srcdir/tests/sim/tries/services.py" own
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
nodes:
  share: [own]
  variables: {FIXED: 0}
  groups:
    - {name: store, count: 1, command: touch rows; exec python3 -S own/services.py store, state: {command: cat rows}}
    - {name: api, count: 1, command: exec python3 -S own/services.py api, never_kill: true}
    - {name: idle, count: 1, command: "sleep 99999; exec redis-server"}
clients: [{command: sh own/tests.sh, share: [own], variables: {ROUTES: login, RED: 0}}]
END
# The test that proves the bug fails behind all red ones.
tested 1 --set clients.0.variables.RED=300
[ "$(grep ^BUG stdout | cut -c 10-32 | xargs)" = 'POST /login answers 401 300 tests failed when t' ] ||
    fail "wrong findings: $(head -40 stdout)"
[ "$(grep -c red_h$ stdout)" = 1 ] && [ "$(wc -l <stdout)" -lt 50 ] || fail "red tests fill the summary"
tested 0 --set nodes.variables.FIXED=1
says "left out 1 test that fails only with Seedbed's hooks: needs_rollback"
says 'stepped aside.* httpx: .*ASGITransport'
says 'idle got no request to try; if the tests use SQLite or mocks'
tested 0 --set nodes.variables.FIXED=1 --set clients.0.variables.BREAKS=1
says 'all hooks have stepped aside'
tested 1 --set nodes.variables.FIXED=1 --set clients.0.variables.BREAKS=4
says 'all hooks have stepped aside'
# An entry also accepts a test behind the first sixteen.
echo '- {kind: "test: red_ig", reason: old}' >seedbed-known.yaml
tested 1 --set nodes.variables.FIXED=1 --set clients.0.variables.RED=20
says '^BUG  *19 tests failed'
says 'red_ig <- old'
