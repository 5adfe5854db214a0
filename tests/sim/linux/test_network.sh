#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Sockets between simulated hosts, also on a bad network. No real socket can be
# reached.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/linux/linux.sh"
requires /usr/bin/python3
here=$srcdir/tests/sim/linux/network
cd "$folder"

two_hosts() {
    expect 0 "$seedbed" run "$here/two_hosts.yaml" --out run "$@"
    grep -q 'all checks passed' run/output.txt || fail "$(cat run/output.txt)"
}
two_hosts --trace text
grep '"digest"' run/run.json >digest
two_hosts --workers 2
grep -qFf digest run/run.json || fail "another digest with two workers"
for seed in $(seq "$(sample_or_all 1 20)"); do
    two_hosts --seed "$seed" --set 'network.links=delay 2ms 1ms loss 0.1%' \
        --set network.stream.read=9000B --set clients.0.variables.LOSSY=1
done
for seed in $(seq "$(sample_or_all 3 60)"); do
    expect 0 "$seedbed" run "$here/rough.yaml" --seed "$seed" --no-out
    says '1 client finished'
done

expect 0 /usr/bin/python3 "$here/outside.py" "$seedbed"
grep -q 'all refused' run/output.txt || fail "$(cat run/output.txt)"
