#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The user's files change during a long command. The program itself calls the
# script that changes them, so the moment is always the same.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot
cat >node.c <<'END'
#include <stdlib.h>
#include "nodes/effects.h"
#include "nodes/host/child.h"
int beside(void);
static void *make(const NodeSetup *setup, char *error, size_t size)
{ return setup->self == 1 && system("sh hook") != 0 ? NULL : malloc(1); }
void broken(void) { *(volatile int *)8 = 0; }
static void step(void *node, const Input *input, Effects *fx)
{ if (BAD) broken(); if (BESIDE != 1) abort(); }
static const NodeProgram program = {.abi = NODE_ABI, .name = "mine",
    .make = make, .step = step, .free = free};
NODE_EXPORT const NodeProgram *seedbed_node_program(void) { return &program; }
#ifdef MAIN
int main(void) { return child_main(&program); }
#endif
END
echo 'int beside(void) { return 1; }' >beside.c
compile() {
    ${CC:-cc} -g -I"$srcdir" "$@"
}
mkdir bin lib
compile -shared -fPIC -o lib/libbeside.so beside.c
# shellcheck disable=SC2016  # the loader expands it
origin='-Wl,-rpath,$ORIGIN/../lib'
sanitize=
"$seedbed" --version | grep -q sanitize && sanitize=-fsanitize=address,undefined
for bad in 0 1; do
    compile -DBAD=$bad -DBESIDE=1 -shared -fPIC -o $bad.so node.c
    set -- -DBAD=$bad -DBESIDE='beside()' node.c -Llib -lbeside "$origin"
    compile "$@" -shared -fPIC -o $bad.origin
    # shellcheck disable=SC2046,SC2086  # several flags, or none
    compile "$@" $sanitize -DMAIN -o $bad.exe "$build/libseedbed-node.a" \
        $(pkg-config --libs glib-2.0)
done
echo '{duration: 1 s, nodes: {count: 2, program: bin/node.so}}' >my.yaml

# N COMMAND: the N-th start of node 1 runs the command.
at_start() {
    : >starts
    printf 'echo >>starts; [ "$(wc -l <starts)" != %s ] || { %s; }\n' \
        "$1" "$2" >hook
}
ask() {
    "$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" "$2"
}
# FILE CHANGE OPTION...: all runs and the run folder have the first build.
keeps() {
    file=bin/node.$1
    first=1.$1
    change=$2
    shift 2
    rm -f "$file"
    cp "$first" "$file"
    at_start 4 "$change"
    expect 1 "$seedbed" sweep my.yaml --seeds 1..8 -j 1 -o kept \
        --set nodes.program="$file" "$@"
    ! cmp -s "$first" "$file" || fail "$change: has not run"
    [ "$(ask kept "SELECT count(*) FROM runs
        WHERE signature LIKE 'crash%broken%'")" = 8 ] ||
        fail "$change: $(cat stdout)"
    cmp "$first" kept/failures/*/program/node.* || fail "$change: another copy"
    grep -q "$folder/$file" kept/failures/*/scenario.yaml &&
        ! grep -r /proc/ stdout kept/failures/*/*.* ||
        fail "$change: the user's path is not named"
    cp "$first" "$file"
    expect 1 "$seedbed" replay kept/failures/*
    says '^the same: VIOLATED'
}
keeps exe 'rm bin/node.exe; cp 0.exe bin/node.exe' --isolation process
keeps so 'cp 0.so bin/node.so' --isolation process
keeps so 'rm bin/node.so'
keeps so 'cp 0.so new; mv new bin/node.so'
keeps so 'cp 0.so bin/node.so'
[ "$(echo bin/*)" = 'bin/node.exe bin/node.so' ] || fail "left over: $(ls bin)"

# The other long commands keep their build, too.
for command in 'shrink kept/failures/*' 'retest kept --repeat 3' \
    'why kept/failures/* --futures 2 --points 1 --no-pictures'; do
    cp 1.so bin/node.so
    at_start 1 'cp 0.so bin/node.so'
    status=0
    [ "${command%% *}" != retest ] || status=1
    # shellcheck disable=SC2086  # several words
    expect $status "$seedbed" $command --jobs 1
    cmp 0.so bin/node.so || fail "$command: the program has not changed"
done
cmp 1.so kept/failures/*/shrunk/program/node.so || fail "shrink: another copy"

# Seedbed itself is replaced.
mkdir own
cp "$seedbed" "$build/seedbed-node" own
at_start 3 'rm own/seedbed own/seedbed-node'
expect 0 own/seedbed sweep my.yaml --seeds 1..4 -j 1 -o self --isolation process

# A table of delays is read once.
seq -8000 100 8000 >delays.dist
at_start 3 'rm delays.dist'
expect 0 "$seedbed" sweep my.yaml --seeds 1..4 -j 1 -o table \
    --set 'network.links=delay 2ms 1ms distribution delays.dist'

# FILE: the command has stopped with one line about it.
stopped() {
    [ "$(wc -l <stderr)" = 1 ] &&
        grep -q "$1: the file changed while it was in use" stderr ||
        fail "$1: $(cat stderr)"
}
at_start 2 'cp 1.so new; mv new bin/node.so'
expect 254 "$seedbed" verify my.yaml
stopped bin/node.so

# No copy can stand in for a shared object with $ORIGIN, or for its library.
for file in bin/node.so lib/libbeside.so; do
    cp 0.origin bin/node.so
    at_start 12 "cp 1.origin new; mv new $file"
    expect 254 "$seedbed" sweep my.yaml --seeds 1..1000 -j 1 -o part --restart
    stopped $file
    [ "$(ask part "SELECT min(verdict = 'pass') FROM runs")" = 1 ] ||
        fail "$file: the earlier results are lost, or mixed with others"
done
# With another library, the sweep cannot go on.
compile -O2 -shared -fPIC -o lib/libbeside.so beside.c
expect 254 "$seedbed" sweep my.yaml --seeds 1..1000 -j 1 -o part --resume
grep -q 'another step program, library' stderr || fail "resumed: $(cat stderr)"

# One process would give both builds the library of the first.
mkdir other
cp -R bin lib other
compile -shared -fPIC -o other/lib/libbeside.so beside.c
set -- my.yaml --repeat 1 --no-out \
    --vary "nodes.program=$folder/bin/node.so,$folder/other/bin/node.so"
expect 254 "$seedbed" sweep "$@"
grep -q 'two different libraries with one name' stderr || fail "$(cat stderr)"
expect 0 "$seedbed" sweep "$@" --isolation process

# Symbols in a separate file still name the function that crashed.
at_start 0 :
objcopy --only-keep-debug 1.so bin/node.debug
objcopy --strip-all --add-gnu-debuglink=bin/node.debug 1.so bin/node.so
expect 1 "$seedbed" sweep my.yaml --seeds 1..2 -j 1 -o split
grep -q 'broken at .*node\.c' split/failures/*/crash.txt ||
    fail "no symbols: $(cat split/failures/*/crash.txt)"
nothing_left
