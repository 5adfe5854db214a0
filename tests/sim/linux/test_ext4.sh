#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each state that real ext4 left is one that some seed leaves, and no seed leaves
# a forbidden one. The argument is a file like ext4_cases.txt, which is the default.
# test_ext4_syncs.sh has the rest of the cases.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/stories.sh"

agrees_with_ext4 others "$@"
