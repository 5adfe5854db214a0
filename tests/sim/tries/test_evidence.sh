#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Fresh observations get the rulings of labels.txt. With RECORD=1, they replace the stored ones.
set -eu
programs=$PWD/tests/sim/tries
. "${srcdir:-.}/tests/sim/linux/commands.sh"
[ -x /usr/bin/python3 ] && command -v redis-server >/dev/null || exit 77
here=$srcdir/tests/sim/tries

grep '^[a-z]' "$here/labels.txt" | while IFS='|' read -r route fault statement _; do
    case $route in *@*) scenario=inside ;; *) scenario=ledger ;; esac
    "$programs/record_try" "$here/$scenario.yaml" "$route" "$fault" "$statement" </dev/null
done >evidence.jsonl
[ -z "${RECORD:-}" ] || cp evidence.jsonl "$here"
srcdir=$srcdir "$programs/test_rules" evidence.jsonl
