#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each state that real ext4 left is one that some seed leaves, and no seed leaves
# a forbidden one. The argument is a file like ext4_cases.txt, which is the default.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/stories.sh"

grep '^[a-z]' "${1:-$srcdir/tests/sim/linux/ext4_cases.txt}" >cases
while IFS='|' read -r steps at_once later early always; do
    leaves ext4 1 "$steps" "$at_once" "$early $always"
    leaves ext4 7 "$steps" "$later" "$always"
done <cases
echo "all $(wc -l <cases) cases agree"
