#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Prints the man page for a page of docs/reference. LOWDOWN names the converter.
#
#     man_page.sh docs/reference/seedbed.1.md >seedbed.1
#
# docs/reference/README.md describes the Markdown that this script expects.
set -eu

name=$(basename "$1" .md)

# Removes the title, and marks the code blocks that belong to a list item. A
# terminal cannot follow a link to the guide, so the text says where the page is.
markdown=$(sed -E '
    1d
    s/<a id="[^"]*"><.a>//
    s/^  ```[a-z]+$/&\n  IN-LIST-ITEM/
    s,\[(docs/[^]]*)\]\([^)]*\),\1,g
    s,\[([^]]*)\]\(\.\./([A-Za-z/-]+\.md)[^)]*\),\1 (docs/\2),g
    ' "$1")
case $markdown in *docs/*) markdown="$markdown

The folder docs is in share/doc/seedbed, beside share/man. On Debian, the package seedbed-doc has it." ;;
esac

roff=$(printf '%s\n' "$markdown" | "${LOWDOWN:-lowdown}" -tman \
    -M shiftheadinglevelby=-1 --nroff-nolinks --out-no-smarty \
    --parse-no-autolink --parse-no-deflists --parse-no-intraemph \
    --parse-no-metadata --parse-no-strike --parse-no-super)

cat <<END
'\\" t
.\\" Generated from docs/reference/$name.md.
.TH $(echo "${name%.*}" | tr '[:lower:]' '[:upper:]') ${name##*.} "" "Seedbed" "Seedbed manual"
.nh
.nr HY 0
.ad l
.ss 12 0
END
printf '%s\n' "$roff" | awk -f "$(dirname "$0")/man_page.awk"
