#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The scenarios of test_network.sh with lost packets, more seeds and more workers.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

requires /usr/bin/python3
here=$srcdir/tests/sim/linux/network

# seed, options
lossy() {
    expect 0 "$seedbed" run "$here/two_hosts.yaml" --out run --seed "$@" \
        --set 'network.links=delay 2ms 1ms loss 0.1%' \
        --set network.stream.read=9000B --set clients.0.variables.LOSSY=1
    grep -q 'all checks passed' run/output.txt || fail "$(cat run/output.txt)"
}
lossy 1 --trace text
grep '"digest"' run/run.json >digest
lossy 1 --workers 2
grep -qFf digest run/run.json || fail "another digest with two workers"
for seed in $(seq 2 "$(sample_or_all 1 20)"); do
    lossy "$seed"
done
# Each seed draws the times of its faults, so any of them may miss the traffic.
for seed in $(seq 2 "$(sample_or_all 3 60)"); do
    expect 0 "$seedbed" run "$here/rough.yaml" --seed "$seed" --no-out \
        --set 'expect.may_idle=[faults.timed]'
    says '1 client finished'
done
