#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed test` loads hooks, whatever the tests do with their variables.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
[ -x /usr/bin/python3 ] && [ -x /usr/bin/node ] || exit 77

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
[ ! -w /.seedbed/preload.cjs ] && [ ! -w /.seedbed ]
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
tested 2 --set clients.0.variables.LOADS=1 --set 'clients.0.command=sleep 999' \
    --set 'clients.0.exec=sh own/tests.sh'
tested 1
expect 1 "$seedbed" replay out/findings/*/
