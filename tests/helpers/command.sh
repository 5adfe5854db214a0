# shellcheck shell=sh disable=SC2034  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of the command share; sourced by them. They run in the build
# folder.

srcdir=$(cd "${srcdir:-.}" && pwd)
. "$srcdir/tests/helpers/skip.sh"
build=$(pwd)
seedbed=$build/seedbed
scenarios=$srcdir/tests/scenarios
name=$(basename "$0" .sh)
# Wrong paths and old files must not be found by accident.
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
TMPDIR=$folder/scratch
mkdir "$TMPDIR"
export TMPDIR
unset SEEDBED_NODE SEEDBED_PLOTS NOTIFY_SOCKET WATCHDOG_USEC WATCHDOG_PID
LC_ALL=C
export LC_ALL

fail() {
    echo "$name: $*" >&2
    exit 1
}

# Ends the test if this machine cannot simulate Linux programs.
requires_commands() {
    echo '{duration: 1 ms, nodes: {count: 1, command: "true"}}' >"$folder/true.yaml"
    ! "$seedbed" run "$folder/true.yaml" --no-out 2>&1 | grep 'cannot run commands' ||
        skip "this machine cannot run commands"
}

# exit code, then the command: runs it, keeps its stdout and stderr.
expect() {
    want=$1
    shift
    got=0
    "$@" >"$folder/stdout" 2>"$folder/stderr" </dev/null || got=$?
    [ "$got" -eq "$want" ] ||
        fail "exit code $got, expected $want: $*
$(head -40 "$folder/stdout" "$folder/stderr")"
    # A test may check something by the exit status of an optional service.
    if [ "$got${services_may_fail:-}" = 0 ] && [ "$1" = "$seedbed" ]; then
        says_not 'services that failed to start:'
    fi
}

# pattern (grep -E): in stdout of the last command.
says() {
    grep -qE -- "$1" "$folder/stdout" ||
        fail "stdout does not say '$1':
$(head -60 "$folder/stdout")"
}

says_not() {
    if grep -qE -- "$1" "$folder/stdout"; then
        fail "stdout says '$1'"
    fi
}

# One line on stderr, exactly this, and nothing on stdout.
complains() {
    printf '%s\n' "$1" | cmp -s - "$folder/stderr" ||
        fail "stderr, expected: $1
found: $(cat "$folder/stderr")"
    [ ! -s "$folder/stdout" ] || fail "stdout is not empty: $1"
}

# A function with checks that need an answer within a short time-out. A loaded
# machine may miss that, so the function is repeated until it passes.
soon() {
    for _ in $(seq 30); do
        ! ("$@") 2>/dev/null || return 0
    done
    "$@"
}

# The command of a search: runs it with about the shortest --for that gives a
# result on this machine.
briefly() (
    ms=50
    while code=0 && "$@" --for ${ms}ms 2>"$folder/briefly" || code=$?; do
        [ $code = 255 ] && grep -q 'try a longer --for' "$folder/briefly" &&
            [ $((ms *= 2)) -lt 600000 ] || break
    done
    cat "$folder/briefly" >&2
    exit $code
)

# A condition that must become true. The limit only ends a test that hangs.
wait_until() {
    for _ in $(seq 6000); do
        ! "$@" || return 0
        sleep 0.05
    done
    fail "never true: $*"
}

# process: it is seedbed by now, and has a handler for SIGINT.
handles_interrupt() {
    ps -o comm= -o caught= -p "$1" | grep -q '^seedbed .*[2367abef]$'
}

# keys: stdout is one JSON object that has them.
json() {
    "$build/tests/helpers/check_json" "$@" <"$folder/stdout" ||
        fail "stdout is no such JSON object: $(head -c 2000 "$folder/stdout")"
}

# sweep folder: waits until a running sweep has written a result.
wait_for_runs() {
    wait_until sweep_has_runs "$1"
}

sweep_has_runs() {
    [ "$("$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" \
        'SELECT count(*) > 0 FROM runs' 2>&1)" = 1 ]
}

# sample, all: prints the first, or the second if TEST_FULL is 1.
sample_or_all() {
    if [ "${TEST_FULL:-}" = 1 ]; then echo "$2"; else echo "$1"; fi
}

# Makes the named programs fail at once. A failed run starts gnuplot for the
# pictures of its page, and a crash starts addr2line for its backtrace. Both cost
# far more than a short run, and the run folder is also written without them.
disable_tools() {
    mkdir -p "$folder/.disabled"
    for tool; do
        printf '#!/bin/sh\nexit 1\n' >"$folder/.disabled/$tool"
        chmod +x "$folder/.disabled/$tool"
    done
    PATH=$folder/.disabled:$PATH
}

# Undoes disable_tools.
enable_tools() {
    rm -r "$folder/.disabled"
}

nothing_left() {
    [ -z "$(ls -A "$TMPDIR")" ] || fail "left over: $(ls -A "$TMPDIR")"
}
