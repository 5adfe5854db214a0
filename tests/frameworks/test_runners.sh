#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# After end-tests, each runner skips its remaining tests, and reports the failed ones.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/frameworks/common.sh"
need_pip runners-python pytest
need_npm runners-node mocha jest

# Each of nine tests takes 100 s, and fails.
mkdir app
echo '{}' >app/package.json
printf 'import time, unittest\nclass Tests(unittest.TestCase):\n' >app/test_all.py
for i in $(seq 9); do
    echo "    def test_$i(self): self.assertTrue(time.sleep(100))" >>app/test_all.py
    echo "it('t$i', () => new Promise((_, no) => setTimeout(no, 1e5, Error('no'))))" >"app/$i.test.js"
done
printf '# hooks: clients.0\n- {at: 150 s, kind: end-tests, nodes: clients}\n' >plan.yaml
bin=$FRAMEWORKS/runners-node/node_modules/.bin
for command in 'python3 -m unittest' "PYTHONPATH=$FRAMEWORKS/runners-python python3 -m pytest" \
    "$bin/mocha --timeout 0 *.test.js" "$bin/mocha -n enable-source-maps --timeout 0 *.test.js" \
    "$bin/jest -i --testTimeout 200000"; do
    with_postgres "$command"
    expect 1 "$seedbed" run s.yaml --plan plan.yaml --no-out
    says ' 0 passed, [23] failed'
    says_not seedbed-marks
done

# The error is printed before the next test, so that a try can tell it from a hang.
echo "it('a', done => { setTimeout(() => { throw Error('closed') }) }); it('b', () => console.log('next'))" >app/uncaught.js
with_postgres "$bin/mocha uncaught.js 2>&1 | grep -m 1 -E 'Uncaught|next' | grep -x 'Uncaught Error: closed'"
printf '# hooks: clients.0\n[]\n' >plan.yaml
expect 0 "$seedbed" run s.yaml --plan plan.yaml --no-out
