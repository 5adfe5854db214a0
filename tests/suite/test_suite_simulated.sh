#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The 20 tests, inline and in processes, and the events that components exchange.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/suite/groups.sh"
cd "$folder"

for isolation in inline process; do
    began=$(milliseconds)
    for test in $tests; do
        expect 0 "$seedbed" run "$scenarios/$test.yaml" --seed 1 \
            --isolation $isolation --out "$test-$isolation"
        grep -q 'all steps are done' "$test-$isolation/story.txt" || fail "$test has no steps"
        awk -v test="$test" '$1 == "digest" { printf "PASS  %-30s %s\n", test, $2 }' \
            stdout >>$isolation
    done
    echo "$isolation: $(wc -l <$isolation) tests in $(($(milliseconds) - began)) ms" >>totals
done
[ -s inline ] || fail "found no digests"
diff inline process || fail "the digests differ between inline (<) and process (>)"
cat inline totals

for test in $tests; do
    "$build/tests/suite/exchanges" "$scenarios/$test.yaml"
done >exchanged
sort exchanged | uniq -c | awk '
    NR == FNR {
        new = pair != $2 " " $3
        if (new || width > 60) {
            printf "\n%-10s %-2s %-10s", new ? $2 : "", new ? "->" : "", new ? $3 : ""
            width = 0
        }
        printf "  %s %d", $4, $1
        width += length($4 $1) + 3
        pair = $2 " " $3
        seen[pair, $4] = 1
        next
    }
    !/^#/ {
        for (i = 3; i <= NF; i++) {
            if (!(($1 " " $2, $i) in seen)) {
                printf "\nnever happened: %s -> %s: %s", $1, $2, $i
                missing = 1
            }
        }
        judged = 1
    }
    END { print ""; exit missing || !judged }' - "$srcdir/tests/suite/exchanges.txt"
