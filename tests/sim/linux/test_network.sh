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

expect 0 "$seedbed" run "$here/two_hosts.yaml" --out run --trace text
grep -q 'all checks passed' run/output.txt || fail "$(cat run/output.txt)"
# With this seed, the fault block comes after the last byte.
expect 0 "$seedbed" run "$here/rough.yaml" --no-out --set 'expect.may_idle=[faults.timed.3]'
says '1 client finished'

expect 0 /usr/bin/python3 "$here/outside.py" "$seedbed"
grep -q 'all refused' run/output.txt || fail "$(cat run/output.txt)"
