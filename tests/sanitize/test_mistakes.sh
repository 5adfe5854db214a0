#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The sanitizers see mistakes in GLib's slices and in our arenas, and their report
# is found even if the program has no environment and nobody reads its output.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
reports=$build/tests/sanitize/reports
mkdir -p "$reports"

# CODE ARGUMENT...: check_reports.sh gives this exit code for one run of `mistakes`.
judged() {
    code=$1
    shift
    rm -rf "$folder/own"
    mkdir "$folder/own"
    env -i "$build/tests/sanitize/mistakes" "$@" >/dev/null 2>&1 &
    wait $! || [ "$code" != 0 ] || fail "mistakes $* has failed"
    find "$reports" -name "$(printf %07d $!)" -exec mv {} "$folder/own" \;
    expect "$code" sh "$srcdir/tests/sanitize/check_reports.sh" "$folder/own"
}

while read -r place report; do
    judged 0 "$place"
    judged 1 "$place" wrong
    says "mistakes $place wrong"
    says "$report"
done <<END
string-freed heap-use-after-free
bytes-overflow heap-buffer-overflow
bytes-released heap-use-after-free
effects-overflow heap-buffer-overflow
arena-reset heap-use-after-free
list-leaked detected memory leaks
integer-overflow signed integer overflow
END
