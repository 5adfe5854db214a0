#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# slowest.sh FOLDER [OPTION OF FIND]...
# Prints the five tests in the folder that took the most CPU time.
find "$@" -name '*.trs' -exec sed -n 's/^:cpu-seconds: //p' {} + |
    LC_ALL=C sort -rn | awk '
        NR == 1 { print "The slowest tests, in CPU seconds:" }
        NR <= 5 { printf "%7s  %s\n", $1, $2 }'
