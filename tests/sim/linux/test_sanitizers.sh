#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Programs with sanitizers pass if they are correct, and else fail with the report.
set -eu
. "${srcdir:-.}/tests/sim/linux/sanitizers.sh"

works gcc address
works gcc thread
[ "$(sample_or_all no yes)" = yes ] || exit 0
requires clang-22
for each in address thread leak; do
    works clang-22 $each
done
