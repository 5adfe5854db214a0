#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Builds the manual's site in FOLDER, which it empties first. Fails if a link or
# an anchor is dead.
#
#     build.sh FOLDER
set -eu

command -v mkdocs >/dev/null ||
    { echo "build.sh: found no mkdocs; run ./autogen.sh setup" >&2; exit 1; }
here=$(cd "$(dirname "$0")" && pwd)
site=$(realpath -m "${1:?FOLDER is missing}")
export SITE_PAGES PYTHONDONTWRITEBYTECODE=1
SITE_PAGES=$(mktemp -d)
trap 'rm -r "$SITE_PAGES"' EXIT
trap 'exit 130' INT TERM HUP

"$here/../copy_manual.sh" "$SITE_PAGES"
check() (cd "$1" && perl "$here/../../tests/docs/check_links.pl")
check "$SITE_PAGES"
mkdocs build --quiet --config-file "$here/mkdocs.yml" --site-dir "$site"
check "$site"
echo "open $site/index.html"
