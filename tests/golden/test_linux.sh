#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A Linux program has the digests of linux/digests.txt, alone and from an image.
# With --update, writes that file.
# shellcheck disable=SC2154  # prepare.sh sets the variables
set -eu
. "${srcdir:-.}/tests/golden/linux/prepare.sh"

{
    echo "# scenario seed digest; \`make update-digests ONLY=linux\` writes this."
    echo "# The program's cksum is $(cksum <bare)."
    for scenario in alone image; do
        for seed in 1 2 3; do
            expect 0 "$seedbed" run $scenario.yaml --seed $seed --out run
            says '3 clients finished'
            says 'crash 1 of 1, pause 1 of 1'
            printed 'client 2 \| done'
            echo "$scenario $seed $(sed -n 's/^ *digest *//p' stdout)"
        done
    done
} >digests.txt
[ "${1:-}" != --update ] || cp digests.txt "$here"
diff "$here/digests.txt" digests.txt ||
    fail "not the digests of tests/golden/linux/digests.txt (<)"
