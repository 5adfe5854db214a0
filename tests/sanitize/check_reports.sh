#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# check_reports.sh FOLDER: prints the sanitizers' reports that hooks.c has left
# there, and fails if there are any.
set -eu
[ -d "$1" ]
status=0
for file in "$1"/*; do
    if grep -sqE 'ERROR: |runtime error: |CHECK failed' "$file"; then
        echo "FAIL: a sanitizer has reported this, in $file:"
        head -n 40 "$file"
        status=1
    fi
done
exit $status
