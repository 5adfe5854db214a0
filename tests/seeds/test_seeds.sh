#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each seed of seeds.list passes, and still reaches its situation: it fails with
# its planted bug, or meets the criterion of its line.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
here=$srcdir/tests/seeds

"$seedbed" bugs >"$folder/bugs"
planted=true
grep -q '^Compiled in' "$folder/bugs" || planted=false
$planted || echo "This build has no planted bugs, so the seeds only run without them."

grep -v '^#' "$here/seeds.list" >"$folder/list"
while read -r scenario seeds bug sign || [ -n "$scenario" ]; do
    numbers=$(seq "${seeds%..*}" "${seeds#*..}")
    [ -n "$numbers" ] && [ -n "$sign" ] || fail "incomplete line: $scenario $seeds $bug"
    [ "$bug" = - ] || grep -q "^$bug " "$folder/bugs" || fail "$bug is no planted bug"
    for seed in $numbers; do
        echo "$scenario, seed $seed"
        set -- "$seedbed" run "$here/$scenario.yaml" --seed "$seed" --no-out
        expect 0 "$@"
        if [ "$bug" = - ]; then
            says " ok $sign"
        elif $planted; then
            expect 1 "$@" --bug "$bug"
            says "^  $sign"
        fi
    done
done <"$folder/list"
