#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Measures TCP on this machine's Linux, and compares the simulator with it. That
# needs root, and takes 20 minutes of waiting. The lines that begin with "case"
# are those of network/tcp_linux.txt.
# shellcheck disable=SC2154  # $folder comes from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/linux/linux.sh"
requires /usr/bin/python3
unshare --net ip link add name v1 type veth peer name v2 || exit 77

/usr/bin/python3 -B "$srcdir/tests/sim/linux/network/tcp_real.py" >"$folder/real" ||
    fail "a case did not end on real Linux"
sort "$folder/real"
"$srcdir/tests/sim/linux/test_tcp_faults.sh" "$folder/real"
