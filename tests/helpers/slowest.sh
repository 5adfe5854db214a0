#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# slowest.sh FOLDER: prints the five tests in it that took the most CPU time.
find "$1" -name '*.trs' -exec sed -n 's/^:cpu-seconds: //p' {} + |
    LC_ALL=C sort -rn | awk '
        NR == 1 { print "The slowest tests, in CPU seconds:" }
        NR <= 5 { printf "%7s  %s\n", $1, $2 }'
