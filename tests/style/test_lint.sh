#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# `make lint` finds a mistake planted in a C file, a shell script, a Lua script
# and JavaScript, and fails when a tool is missing or crashes.
set -u

top=${srcdir:-$(dirname "$0")/../..}
top=$(cd "$top" && pwd) || exit 99
. "$top/tests/helpers/skip.sh"
requires clang-tidy-22 shellcheck luacheck mypy eslint tsc
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
failed=0

# Lint has to exit with status $1 and to say $2, a pattern. $3 is its PATH.
expect() {
    local said status

    said=$(PATH=${3:-$PATH} "$BASH" "$top/tests/style/lint.sh" "$work/tree" \
        -std=gnu23 2>&1)
    status=$?
    # shellcheck disable=SC2053  # a pattern
    [ "$status" = "$1" ] && [[ $said == $2 ]] && return
    echo "FAIL: expected status $1 and '$2', found $status and: $said"
    failed=$((failed + 1))
}

mkdir -p "$work/tree/nodes" "$work/tree/tests" "$work/tools"
cp "$top/.clang-tidy" "$top/.luacheckrc" "$work/tree"
echo 'int first(const int *from) { return from ? *from : 0; }' \
    >"$work/tree/nodes/good.c"
printf '#!/bin/sh\ncd /tmp || exit\n' >"$work/tree/tests/good.sh"
echo 'sleep("1 s")' >"$work/tree/tests/good.lua"
expect 0 'lint: no mistakes'

mkdir -p "$work/tree/sim/linux/hooks"
echo 'count: int = ""' >"$work/tree/sim/linux/hooks/bad.py"
expect 1 'sim/linux/hooks/bad.py:1:*Incompatible types*lint: 1 mistakes'
rm "$work/tree/sim/linux/hooks/bad.py"

echo 'const unused = document.titel;' >"$work/tree/tests/bad.js"
expect 1 "tests/bad.js:1:25:*'titel'*no-unused-vars*lint: 2 mistakes"
rm "$work/tree/tests/bad.js"

echo 'slep(os.time())' >"$work/tree/tests/bad.lua"
expect 1 "tests/bad.lua:1:1:*'slep'*'os'*lint: 2 mistakes"
rm "$work/tree/tests/bad.lua"

echo 'int first(const int *from) { return from ? 0 : *from; }' \
    >"$work/tree/nodes/bad.c"
expect 1 'nodes/bad.c:1:*NullDereference]*lint: 1 mistakes'
rm "$work/tree/nodes/bad.c"

printf '#!/bin/sh\ncd /tmp\n' >"$work/tree/tests/bad.sh"
expect 1 'tests/bad.sh:2:*SC2164]*lint: 1 mistakes'
echo tests/good.sh >"$work/only"
LINT_ONLY=$work/only expect 0 'lint: no mistakes'
echo tests/bad.sh >"$work/only"
LINT_ONLY=$work/only expect 1 'tests/bad.sh:2:*'
rm "$work/tree/tests/bad.sh"

printf '#!/bin/sh\nexit 3\n' >"$work/tools/clang-tidy-22"
chmod +x "$work/tools/clang-tidy-22"
expect 1 'nodes/good.c:1:1: error: clang-tidy fails*lint: 1 mistakes' \
    "$work/tools:$PATH"
mv "$work/tools/clang-tidy-22" "$work/tools/shellcheck"
expect 1 'tests/good.sh:1:1: error: shellcheck fails*lint: 1 mistakes' \
    "$work/tools:$PATH"
mv "$work/tools/shellcheck" "$work/tools/clang-tidy-22"
expect 255 'lint: found no shellcheck; install the Debian package shellcheck' \
    "$work/tools"
expect 255 'lint: found no clang-tidy-22; install the Debian package clang-tidy-22' \
    "$work/tree"

[ "$failed" = 0 ]
