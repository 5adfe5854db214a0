# shellcheck shell=sh disable=SC2154,SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What test_source_line.sh and test_source_line_quick.sh share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3
mkdir .git src other
sed 's/peer.sendall(f"{line}.*/& # <b>/' "$srcdir/tests/sim/seedbed_test/tries/services.py" >src/services.py
cp "$srcdir/tests/sim/seedbed_test/tries/lean.py" src
seq 999 >other/services.py
line=$(grep -n '# <b>' src/services.py | cut -d: -f1)
caller=$(grep -n 'PUT /add/wipe' src/services.py | cut -d: -f1)
cat >src/s.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, faults: on}
nodes:
  share: [services.py, lean.py]
  groups:
    - {name: store, count: 1, command: touch rows; exec python3 -S services.py store, state: {command: cat rows}}
    - {name: api, count: 1, command: cp services.py main.py; exec python3 -S main.py api, never_kill: true}
clients: [{command: python3 -S services.py tests, share: [services.py, lean.py], variables: {ROUTES: login}}]
END
