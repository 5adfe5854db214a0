# shellcheck shell=sh disable=SC2154  # sourced after command.sh
# SPDX-License-Identifier: Apache-2.0
# What the tests of Linux programs share. They are skipped where there is no
# kernel for them.

[ -x "$build/seedbed-linux" ] || skip "needs x86-64 Linux"

# SOURCE PROGRAM [FLAG...]: without the build's flags, such as those of sanitizers.
compile() {
    compiled=$1 && shift
    gcc -D_GNU_SOURCE -O1 -g -pthread "$compiled" -o "$@" ||
        fail "cannot compile $compiled"
}
