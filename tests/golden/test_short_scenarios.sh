#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Seed 1 of each scenario that is not in long.txt passes, with its golden digest
# if it has one.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
compared=0

for file in "$scenarios"/*.yaml "$scenarios"/platform/*.yaml; do
    scenario=${file#"$scenarios"/}
    scenario=${scenario%.yaml}
    ! grep -qxF "$scenario" "$srcdir/tests/golden/long.txt" || continue
    code=0
    [ "$scenario" != canary ] || code=1
    expect $code "$seedbed" run "$file" --seed 1 --no-out
    digest=$(sed -n "s,^$scenario 1 ,,p" "$srcdir/tests/golden/digests.txt")
    if [ -n "$digest" ]; then
        says "^ *digest +$digest"
        compared=$((compared + 1))
    fi
done
[ $compared -gt 0 ] || fail "no scenario has a golden digest"
