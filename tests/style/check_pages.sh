#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# Is the source tree explained? Each folder that has a local.mk has a page,
# README.md, except for the folders of unit tests, which are those of the
# product. Prints one line for each mistake, `file:line: what`.
#
#     cd CHECKOUT && tests/style/check_pages.sh
set -u
export LC_ALL=C

folders() {
    find proto nodes netmodel sim tests plots packaging -name local.mk 2>/dev/null |
        sed 's,/local.mk$,,' | grep -vE '^tests/(netmodel|nodes|sim)(/|$)' | sort
}

# The folders of sim/ are layers, in the order of sim/local.mk. The pages
# have to say the same.
has_the_layers() {
    local layers folder previous=netmodel

    layers=$(sed -n 's,^include \(sim/[a-z_/]*\)/local.mk,\1,p' sim/local.mk)
    for folder in $layers; do
        [ ! -f "$folder/README.md" ] ||
            grep -qF "up to \`$previous\`" "$folder/README.md" ||
            echo "$folder/README.md:1: does not say that it may include the" \
                "layers up to \`$previous\`"
        previous=$folder
    done
    for folder in $(xargs dirname <<<"$layers" | uniq); do
        [ "$(grep -x "$folder/[a-z_]*" <<<"$layers")" = "$(sed -n \
            "s,^| \[\([a-z_]*\)\].*,$folder/\1,p" "$folder/README.md" | grep -xF "$layers")" ] ||
            echo "$folder/README.md:1: the order of the layers is not that of sim/local.mk"
    done
}

# A reader gets to folder $1 from ARCHITECTURE.md, or from a folder above it.
is_linked() {
    local above=$1

    while [ "$above" != "${above%/*}" ]; do
        above=${above%/*}
        ! grep -qsF "](${1#"$above"/}/README.md" "$above/README.md" || return 0
    done
    grep -qF "]($1/README.md" ARCHITECTURE.md
}

for folder in $(folders); do
    page=$folder/README.md
    if [ ! -f "$page" ]; then
        echo "$folder/local.mk:1: found no README.md beside it"
        continue
    fi
    lines=$(wc -l <"$page")
    [ "$lines" -le 80 ] || echo "$page:81: found $lines lines, expected 80 at most"
    grep -qF '%D%/README.md' "$folder/local.mk" ||
        echo "$folder/local.mk:1: does not put README.md into EXTRA_DIST"
    is_linked "$folder" || echo "$page:1: found no link to it on a page above"
done
has_the_layers
