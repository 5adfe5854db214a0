#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed test` loads hooks, whatever the tests do with their variables.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/hooks.sh"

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

fragile_suite
# An entry also accepts a test behind the first sixteen.
echo '- {kind: "test: red_ig", reason: old}' >seedbed-known.yaml
tested 1 --set nodes.variables.FIXED=1 --set clients.0.variables.RED=20 --for 1ms
says '^VIOLATED  0 bugs, 0 suspects, 19 failed tests\.'
says '^FAILED  *19 tests failed'
says 'red_ig <- old'
says "left out 1 test that fails only with Seedbed's hooks: needs_rollback"
