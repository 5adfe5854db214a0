#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Scripts call a declared service that is a shared object without a companion.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
here=$srcdir/tests/nodes/scripts/modules
cp tests/nodes/declared/node/*bank.so "$here/services.yaml" "$here/retry.yaml" \
    "$here/slow-answer.yaml" "$srcdir"/nodes/examples/bank/bank.yaml "$srcdir"/nodes/examples/bank/bank.lua "$folder"
cd "$folder"
disable_tools gnuplot addr2line

expect 0 "$seedbed" run services.yaml --out run --set expect.linearizable=true
says '2 finished'
says 'ok linearizable'
expect 0 "$seedbed" replay run --print-trace
says 'client 5 \* call bank.deposit \{"amount":1000,"name":"a"\}, process'
says '> bank.deposit to .*\{"amount":1000,"name":"a"\}'
says '< reply from .* ok, leader n., \{"name":"a","balance":1000,'
says 'service.command: .*, bank.transfer #'
says_not noise
grep -q '"ok","f":"call","key":"bank.deposit","value":{"balance":1000,' \
    run/history.jsonl || fail "the history lacks the deposit"
expect 1 "$seedbed" run services.yaml --set nodes.program=./broken_bank.so
says 'invariant.*bank: money: it has appeared or vanished'

for retry in "100 ms" "1 s"; do
    expect 0 "$seedbed" run retry.yaml --set clients.0.config.retry="$retry"
done
expect 0 "$seedbed" run slow-answer.yaml

for seed in $(sample_or_all 1 "$(seq 30)"); do
    expect 0 "$seedbed" run bank.yaml --seed "$seed"
done
echo "100%: Checks: 1, Failures: 0, Errors: 0"
