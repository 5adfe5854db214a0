#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Does share $SHARE of $SHARES of what `make check-determinism` does.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
[ -n "${SHARE:-}" ] || skip "is only for make check-sanitized-share"
golden=$srcdir/tests/golden/digests.txt

sed '/^#/d; s/ [^ ]*$//' "$golden" |
    sh "$srcdir/tests/sanitize/share.sh" "$SHARE" "$SHARES" >"$folder/runs"
[ -s "$folder/runs" ] || fail "share $SHARE of $SHARES is empty"
while read -r scenario seed; do
    echo "$scenario $seed"
    expect 0 "$seedbed" verify "$scenarios/$scenario.yaml" --seed "$seed"
    says "^one digest $(sed -n "s,^$scenario $seed ,,p" "$golden")\$"
done <"$folder/runs"
