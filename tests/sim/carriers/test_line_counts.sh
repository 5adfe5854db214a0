#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A step program that is built for coverage writes its counts in each isolation,
# also in a life that a fault ends, and in a run that it crashes.
set -eu
. "${srcdir:-.}/tests/sim/carriers/doomed.sh"

cat >node.c <<'END'
#include <stdlib.h>
#include "nodes/effects.h"
#include "nodes/host/child.h"
static volatile int sink;
static void *make(const NodeSetup *setup, char *error, size_t size) { return malloc(1); }
static void step(void *node, const Input *input, Effects *fx) {
    if (input->kind == INPUT_START && input->start.incarnation == 1) {
        sink = 1; /* first life */
    } else if (input->kind == INPUT_START) {
        sink = 2; /* second life */
        effects_timer(fx, 1, input->now + SIM_S);
    } else if (input->kind == INPUT_TIMER) {
        sink = 3; /* last step */
        abort();
    }
}
static const NodeProgram program = {.abi = NODE_ABI, .name = "own", .make = make, .step = step, .free = free};
const NodeProgram *seedbed_node_program(void) { return &program; }
int main(void) { return child_main(&program); }
END
echo '{duration: 3 s, nodes: {count: 1}, faults: {timed: [{at: 1 s, kind: kill, nodes: n1, for: 100 ms}]}}' >s.yaml
includes="-I$srcdir $(pkg-config --cflags glib-2.0)"
libraries="$build/libseedbed-node.a $(pkg-config --libs glib-2.0)"

# compiler, its gcov, isolation, program, then options of the linker.
# shellcheck disable=SC2086  # lists of words
counts() {
    compiler=$1 gcov=$2 isolation=$3 program=$4
    shift 4
    $compiler --coverage -fPIC $includes -c node.c
    $compiler --coverage "$@" -o "$program" node.o $libraries
    for case in '0 1500ms second' '1 3s last'; do
        set -- $case
        rm -f node.gcda
        expect "$1" "$seedbed" sweep s.yaml --no-out --repeat 2 --isolation "$isolation" \
            --set "nodes.program=./$program" --set "duration=$2"
        $gcov -t node.c >stdout 2>stderr
        says '^ +[0-9]+:.*first life'
        says "^ +[0-9]+:.*/\\* $3"
    done
}

counts gcc gcov inline node.so -shared
counts gcc gcov process node.so -shared
counts gcc gcov process node

requires clang-22 llvm-cov-22
counts clang-22 'llvm-cov-22 gcov' inline node.so -shared
counts clang-22 'llvm-cov-22 gcov' process node
