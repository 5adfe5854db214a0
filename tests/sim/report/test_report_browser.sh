#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The log of a report in Chromium.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires chromium node

expect 1 "$seedbed" run "$srcdir/tests/sim/report/till.yaml" --out run
cp run/output.txt run/output_without_faults.txt
awk 'BEGIN { for (n = 0; n < 100000; n++)
    printf "[  4.%09d] node 2 (job:1) | line %d of a job that prints a lot\n", n * 9000, n }' |
    tee -a run/output_without_faults.txt >>run/output.txt
printf '[  4.500000000] node 3 (job:2) | odd %b\n' '</pre><script>ran=1</script>' \
    '<img src=x onerror=ran=1><!--' '\0\0377\r\t&lt;\0342\0200\0250(end' >>run/output.txt
awk 'BEGIN { for (n = 10; n < 60; n++) for (k = 0; k < 2; k++)
    printf "[  1.3%d00000%d] node 2 (job:1) | 12:00:%d %s\n", n, k, n, k ? "refused" : "attempt " n
    print "[  1.330500000] node 3 (job:2) | another host does not end the fold" }' |
    tee -a run/output_without_faults.txt >>run/output.txt
echo 2,clock-step,1250000000,1250000000,n1 >>run/faults.csv
for outcome in failed tolerated skipped passed passed passed passed passed; do
    printf '{"name": "<i>pays</i>", "outcome": "%s", "begin_ns": 500000000, "end_ns": 3000000000, "reason": "why"}\n' $outcome
done >run/tests.jsonl
expect 0 "$seedbed" report run
timeout 300 node "$srcdir/tests/sim/report/browse_report.js" "file://$folder/run/report.html"
