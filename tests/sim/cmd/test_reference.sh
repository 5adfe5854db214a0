#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The page of scenario keys is up to date, and each page of docs/reference gives
# a man page that is formatted without a warning.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

reference=$srcdir/docs/reference
cd "$folder"

"$seedbed" list keys --man >scenario.5
awk -f "$srcdir/docs/scenario_page.awk" scenario.5 >scenario.md
diff "$reference/seedbed-scenario.5.md" scenario.md >difference ||
    fail "docs/reference/seedbed-scenario.5.md is out of date; run \
'make update-reference' and commit the page:
$(head -20 difference)"

for source in "$reference"/*.[1-9].md; do
    page=$(basename "$source" .md)
    man=$build/man/$page
    [ -s "$man" ] || fail "found no man/$page; add it to docs/local.mk"
    # whatis(1) reads this line.
    sed -n '/^\.SH NAME$/ { n; s/\\-/-/g; p; }' "$man" |
        grep -qE "^${page%.*}(, [a-z-]+)* - ." || fail "$page has no NAME"
    if sed '/^\./d' "$man" | grep -E '\]\(|\.[1-9]\.md|\\\(ga|IN.?-LIST'; then
        fail "man/$page shows Markdown; see docs/reference/README.md"
    fi
done

if available groff; then
    for man in "$build"/man/*.[1-9] scenario.5; do
        groff -t -man -ww -Tutf8 "$man" 2>warnings >/dev/null
        [ ! -s warnings ] || fail "$man: $(head -5 warnings)"
    done
fi
