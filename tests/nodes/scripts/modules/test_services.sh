#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Scripts call a declared service that is a shared object without a companion.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
here=$srcdir/tests/nodes/scripts/modules
cp tests/nodes/declared/node/bank.so "$here/services.yaml" \
    "$srcdir"/nodes/examples/bank/bank.yaml "$srcdir"/nodes/examples/bank/bank.lua "$folder"
cd "$folder"
disable_tools gnuplot addr2line

expect 0 "$seedbed" run services.yaml
says '2 finished'
for seed in $(sample_or_all 1 "$(seq 30)"); do
    expect 0 "$seedbed" run bank.yaml --seed "$seed"
done
echo "100%: Checks: 1, Failures: 0, Errors: 0"
