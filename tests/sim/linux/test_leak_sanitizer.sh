#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# LeakSanitizer, which stops the threads of its process with ptrace().
set -eu
. "${srcdir:-.}/tests/sim/linux/sanitizers.sh"

works gcc leak
