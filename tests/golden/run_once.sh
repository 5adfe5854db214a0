#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Runs seed 1 of every scenario once, and compares the digests with digests.txt.
# The arguments are the command that starts seedbed.
#
#     run_once.sh ./seedbed
set -eu

here=$(dirname "$0")
golden=$(grep ' 1 ' "$here/digests.txt")
status=0
while read -r name seed digest; do
    found=$("$@" run "$here/../scenarios/$name.yaml" --seed "$seed" --no-out \
        </dev/null | sed -n 's/^ *digest *//p')
    if [ "$found" != "$digest" ]; then
        echo "run_once: $name: found digest '$found', expected $digest" >&2
        status=1
    fi
done <<END
$golden
END
exit $status
