#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# The manual tells the truth: its commands work, and they print the lines that it
# shows. README.md explains how pages are read.
#
#     tests/docs/test_docs.sh [PAGE...]
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

here=$srcdir/tests/docs
said=$folder/said
unset SEEDBED_SCENARIOS SEEDBED_ALL_WORKERS

# The next three functions are called by the script that page_script.awk writes.
begin_block() {
    block=$1
}

# end_block STATUS EXPECTED
end_block() {
    [ "$1" = "$2" ] || fail "$page:$block: exit status $1, expected $2"
    ! grep 'warning: .* without authentication' "$said" || fail "$page:$block: unsafe"
    set -e
}

# shows LINE TEXT: the last block has printed this whole line.
shows() {
    grep -qxF -- "$2" "$said" || fail "$page:$1: the commands do not print: $2"
}

# Stops the servers that a page has started, and explains a failure.
end_page() {
    local status=$? job

    for job in $(jobs -p); do
        kill "$job" 2>/dev/null || true
    done
    wait
    if [ $status != 0 ]; then
        echo "$name: $page:$block: these commands failed, with this output:"
        tail -n 60 "$said"
    fi >&3
}

# Runs the commands of $page in an empty folder. PATH begins with a build folder
# that has only the programs that the page's reader has built.
run_page() {
    local top=$folder/${page//\//-} program

    mkdir -p "$top/build" "$top/work"
    ln -s "$srcdir/tests" "$top/tests"
    cp "$seedbed" "$top/build"
    [ "$commands" = 0 ] || cp "$build/seedbed-linux" "$top/build"
    case $page in
    docs/simulate/broker.md | docs/simulate/live.md)
        for program in node kv pub sub; do
            ln -s "$build/seedbed-$program" "$top/build"
        done
        ;;
    esac
    awk -v commands="$commands" -f "$here/page_script.awk" "$srcdir/$page" >"$top/script"
    # Only TEST_FULL=1 lets the long searches finish, and compares their output.
    [ "${TEST_FULL:-}" = 1 ] ||
        sed -i -E -e '/^seedbed (shrink|why) /,/^begin_block/{/^shows /d}' \
            -e 's/^seedbed shrink .*/briefly & --jobs 1/' \
            -e 's/--futures 20 /--futures 2 /' "$top/script"
    (
        trap end_page EXIT
        PATH=$top/build:$PATH
        cd "$top/work"
        . "$top/script"
    ) </dev/null 3>&2
}

commands=0
if available redis-server && (requires_commands); then
    commands=1
fi

# test_tutorials.sh has the other pages.
if [ $# = 0 ]; then
    set -- docs/simulate/{design-reviews,membership,scheduler}.md \
        docs/test/{own-server,sweeps,debugging,snapshots,maelstrom,own-cluster}.md
fi
for page in "$@"; do
    case $commands,${page##*/} in
    0,own-server.md | 0,sweeps.md | 0,debugging.md | 0,snapshots.md | 0,maelstrom.md) ;;
    *,own-cluster.md) [ $commands = 0 ] || ! available etcd || run_page ;;
    *) run_page ;;
    esac
done
