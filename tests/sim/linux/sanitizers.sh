# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of programs with sanitizers share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

cat >s.yaml <<'END'
duration: 9 s
shared_start: {until: 0.5 s}
nodes: {count: 1, share: [program], command: ./program}
END
# bug, its kind
finds() {
    run 1 --set "nodes.command=./program $1; sleep 9"
    grep -q "\"signature\" : \"sanitizer: $2" run/run.json ||
        fail "$compiler, $sanitizer: expected $2, found $(grep '"signature"' run/run.json)"
    expect 1 "$seedbed" replay run
}

# compiler, sanitizer
works() {
    compiler=$1 sanitizer=$2
    "$compiler" -g -pthread -fsanitize="$sanitizer" -o program \
        "$srcdir/tests/sim/linux/crashes/sanitized.c" || {
        skip_part "$compiler has no $sanitizer sanitizer"
        return
    }
    snapshots_agree 0
    printed 'counted 2'
    printed_times 0 'Sanitizer|=='
    if [ "$sanitizer" != thread ]; then
        run 2 --set 'nodes.command=ulimit -v 9000000; ./program'
        says '(Address|Leak)Sanitizer cannot run here'
    fi
    [ "$sanitizer" != address ] || finds overflow 'AddressSanitizer: heap-buffer-overflow in use'
    [ "$sanitizer" != thread ] || finds race 'ThreadSanitizer: data race in add'
    [ "$sanitizer" = thread ] || finds leak 'LeakSanitizer: detected memory leaks in use'
}
