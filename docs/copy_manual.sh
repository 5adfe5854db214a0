#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Copies all pages into a folder, with the pictures, scenarios and sources that
# they link to. The files keep their paths. Without a folder, prints their names.
#
#     copy_manual.sh [FOLDER]
set -eu

list() (
    cd "$(dirname "$0")/.."
    files=$(find README.md ARCHITECTURE.md HACKING.md docs netmodel nodes packaging plots proto sim tests \
        \( -name node_modules -o -name out -o -name '.*' \) -prune -o -type f \
        \( -name '*.md' -o -path 'docs/pictures/*' -o -path 'proto/*.proto' \) -print)
    {
        echo "$files"
        echo "$files" | grep '\.md$' | xargs grep -HoE '\]\([^ ():#]+[)#]' |
            sed -E 's,[^/]*:\]\((.*).$,\1,'
    } | xargs realpath -ms --relative-to=. | sort -u | while read -r file; do
        [ ! -f "$file" ] || echo "$file"
    done
)

if [ $# = 0 ]; then
    list
else
    umask 022
    mkdir -p "$1"
    list | tar -C "$(dirname "$0")/.." -c --mode=u+w,go=rX -T - | tar -C "$1" -x --no-same-owner
fi
