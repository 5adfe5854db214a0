#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each installed header compiles alone as C11, and its functions and variables
# link with the flags that docs/simulate/own-program.md gives for it.
# `make installcheck` runs this in the build folder.
#
#     link_headers.sh DESTDIR PKGCONFIGDIR PKGINCLUDEDIR
# shellcheck disable=SC2046,SC2086  # several flags
set -eu
export LC_ALL=C
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# A name counts if Seedbed defines it. A user's program defines the others.
nm -g --defined-only ./*.a | awk 'NF == 3 { print $3 }' | sort -u >"$work/defined"
for file in "$1$2"/seedbed*.pc; do
    sed "s,^\([a-z_]*\)=/,\1=$1/," "$file" >"$work/${file##*/}"
done
export PKG_CONFIG_PATH="$work:${PKG_CONFIG_PATH:-}"
headers=$(cd "$1$3" && find . -name '*.h' | cut -c3- | sort)
cd "$work"
status=0
for header in $headers; do
    case $header in
    seedbed_client.h | nodes/tlv/*) package=seedbed-client ;;
    nodes/service/* | nodes/tables/* | nodes/declared/* | proto/*) package=seedbed-service ;;
    *) package=seedbed ;;
    esac
    printf '#include "%s"\nint main(void) { return 0; }\n' "$header" >use.c
    # Takes the names from the header's own lines, with those in its macros.
    ${CC:-cc} -E -dD use.c $(pkg-config --cflags $package) |
        awk -v own="/$header\"" '/^# [0-9]/ { on = index($0, own); next } on' |
        grep -oE '^extern .*|\w+\(' | grep -oE '\w+' | sort -u | comm -12 - defined |
        tee -a all | sed 's/.*/const void *use_& = \&&;/' >uses
    cat uses >>use.c
    ${CC:-cc} -std=gnu11 ${CFLAGS:-} -o use use.c $(pkg-config --cflags --libs $package) || {
        echo "$header: does not link with \`pkg-config $package\`" >&2
        status=1
    }
done
grep -qx frame_feed all || { echo "found no names in the headers" >&2; exit 1; }
exit $status
