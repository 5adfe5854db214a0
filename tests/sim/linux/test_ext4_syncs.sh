#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The cases of ext4_cases.txt, or of the argument, in which an immediate power loss
# can leave only one state.
set -eu
. "${srcdir:-.}/tests/sim/linux/stories.sh"

agrees_with_ext4 certain "$@"
