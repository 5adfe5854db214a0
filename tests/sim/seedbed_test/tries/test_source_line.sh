#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The line of source in unusual places, and in a runtime that dies.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/tries/source_line.sh"

# The scenario lies above the repository.
mkdir -p src/inner/.git
cp src/services.py src/inner/app.py
expect 0 env -C src/inner "$build/tests/sim/seedbed_test/tries/ask_stacks" ../s.yaml login
says "[(]app.py:${line}[)]"

# `pip install --target` has put the file there, so it is a library.
sed 's/cp services.py main.py;/& mkdir a.dist-info; printf main.py >a.dist-info\/RECORD;/' src/s.yaml >src/pip.yaml
expect 0 "$build/tests/sim/seedbed_test/tries/ask_stacks" src/pip.yaml login
says '"function":"ask","own":0'

# A runtime that dies when it is asked costs only the line.
sed -i 's/^broken = .*/&; sys.addaudithook(lambda what, _: what == "sys._getframe" and os.abort())/' src/services.py
expect 1 "$seedbed" test src/s.yaml --repeat 0 --jobs 1 --for 1h --out dies --set clients.0.variables.ROUTES=swallow
says '^BUG .*0 rows instead of 1$'
says 'dies/findings/'
