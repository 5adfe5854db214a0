# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# Live brokers in a folder of their own, which end with the test.
. "${srcdir:-.}/tests/helpers/command.sh"

PATH=$build:$PATH
unset SEEDBED_BROKER
pids=
# shellcheck disable=SC2086
trap 'kill -9 $pids 2>/dev/null || :; wait; rm -rf "$folder"' EXIT
cd "$folder" || exit 1

# node, then more lines of its configuration.
start() {
    node=$1
    shift
    printf '%s\n' "self = $node" 'program = broker' "data = data$node" \
        'peer.1 = unix:peer1' "$@" 'founding = auto' >"$node.conf"
    seedbed-node --config "$node.conf" 2>"$node.log" &
    pids="$pids $!"
}

# pattern, file: waits until the file has it.
await() {
    for _ in $(seq 2400); do
        ! grep -qsE -- "$1" "$2" || return 0
        sleep 0.05
    done
    fail "$2 does not say '$1': $(cat "$2")"
}

# Stdout of the last command is exactly these lines.
prints() {
    printf '%s\n' "$@" | cmp -s - stdout || fail "expected: $*, found: $(cat stdout)"
}

# pattern, then a command that gets no connection and says so. On a loaded
# machine its time may be over before it knows why, so it is repeated.
cannot_connect() {
    reason=$1
    shift
    for _ in $(seq 30); do
        got=0
        "$@" >stdout 2>stderr </dev/null || got=$?
        [ $got -ne 0 ] || fail "it has connected: $*"
        ! grep -qE -- "$reason" stderr || break
    done
    tells "$reason"
    [ $got -eq 3 ] || fail "exit code $got, expected 3: $*"
}

# pattern: stderr of the last command is one line that has it.
tells() {
    [ "$(wc -l <stderr)" -eq 1 ] && grep -qE -- "$1" stderr ||
        fail "expected one line with '$1', found: $(cat stderr)"
}
