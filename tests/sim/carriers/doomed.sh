# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Sourced by the tests that run doomed.c.
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder" || exit
unset ASAN_OPTIONS UBSAN_OPTIONS
disable_tools gnuplot

# name, then flags: builds doomed.c, and writes a scenario for it.
compile() {
    module=$1
    shift
    # shellcheck disable=SC2046
    gcc -g -shared -fPIC -I"$srcdir" -o "$module.so" "$@" \
        "$srcdir/tests/sim/carriers/doomed.c" "$build/libseedbed-node.a" \
        $(pkg-config --cflags --libs glib-2.0)
    echo "{duration: 2 s, nodes: {count: 2, program: ./$module.so}}" >"$module.yaml"
}

# A sanitizer in Seedbed cannot start under a limit, nor load another one.
! "$seedbed" --version | grep -q sanitize || skip "needs a build without sanitizers"
requires gcc addr2line

has_library() {
    [ -e "$(gcc -print-file-name="$1")" ] || skip "needs $1"
}
