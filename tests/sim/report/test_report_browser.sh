#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The log of a report in Chromium, with TEST_FULL=1.
set -eu
[ "${TEST_FULL:-}" = 1 ] && command -v chromium && command -v node || exit 77
. "${srcdir:-.}/tests/sim/linux/commands.sh"

expect 1 "$seedbed" run "$srcdir/tests/sim/report/till.yaml" --out run
cp run/output.txt run/output_without_faults.txt
awk 'BEGIN { for (n = 0; n < 100000; n++)
    printf "[  4.%09d] node 2 (job:1) | line %d of a job that prints a lot\n", n * 9000, n }' |
    tee -a run/output_without_faults.txt >>run/output.txt
printf '[  4.500000000] node 3 (job:2) | odd %b\n' '</pre><script>ran=1</script>' \
    '<img src=x onerror=ran=1><!--' '\0\0377\r\t&lt;\0342\0200\0250(end' >>run/output.txt
expect 0 "$seedbed" report run
timeout 300 node "$srcdir/tests/sim/report/browse_report.js" "file://$folder/run/report.html"
