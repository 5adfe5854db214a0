#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# replay --gdb stops in the step that fails, or at --until, and keeps its
# breakpoints when the node restarts.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
# Neither the user's settings nor a server for symbols.
HOME=$folder
XDG_CONFIG_HOME=$folder/none
# LeakSanitizer does not work under a debugger.
ASAN_OPTIONS=${ASAN_OPTIONS:-}:detect_leaks=0
export HOME XDG_CONFIG_HOME ASAN_OPTIONS
unset DEBUGINFOD_URLS

expect 0 "$seedbed" run "$scenarios/raft-steady.yaml" --set duration=1s --set 'expect={}' --out plain
expect 254 env SEEDBED_NODE="$folder/none" "$seedbed" replay plain --gdb 1
grep -q 'put seedbed-node beside seedbed' stderr || fail "no advice without seedbed-node"

# The symbols of the C library take long to read.
# Long paths must not make gdb wrap its lines.
printf '%s\n' 'set debug-file-directory /none' 'set width 0' >.gdbinit
if ! gdb -q -batch -ex run /bin/true 2>&1 | grep -q 'exited normally'; then
    skip "gdb is missing, or may not trace processes"
fi

# Each node ticks every 100 ms. Node 2 misbehaves at its fifth tick.
cat >node.c <<'END'
#include <stdlib.h>
#include <string.h>
#include "nodes/effects.h"
static int self, ticks;
static char deed;
static void *make(const NodeSetup *setup, char *error, size_t size)
{ self = setup->self; ticks = 0; deed = setup->config[5]; return malloc(1); }
static void broken(void) { abort(); }
static void my_step(void *node, const Input *input, Effects *fx)
{
    ticks++;
    if (self == 2 && ticks == 5 && deed == 'a')
        broken();
    if (self == 2 && ticks == 5 && deed == 'e')
        exit(3);
    effects_timer(fx, 1, input->now + 100 * SIM_MS + self);
}
static const NodeProgram program = {.abi = NODE_ABI, .name = "mine",
    .make = make, .step = my_step, .free = free};
NODE_EXPORT const NodeProgram *seedbed_node_program(void) { return &program; }
END
odd="a 'b': \"c\""
mkdir "$odd"
# shellcheck disable=SC2046  # several flags
${CC:-cc} -g -O0 -shared -fPIC -I"$srcdir" node.c -o "$odd/node.so" \
    "$build/libseedbed-node.a" $(pkg-config --libs glib-2.0)
echo 'duration: 1 s
nodes: {count: 3, program: ./node.so}' >"$odd/s.yaml"

# EXIT-CODE COMMANDS ARGUMENT...: types the commands, which ";" separates.
debug() {
    printf '%s\n' "$2" | tr ';' '\n' >commands
    code=$1
    shift 2
    expect "$code" sh -c '"$@" <commands 2>&1' sh "$seedbed" replay "$@"
}
where='printf "at %d of node %d\n", ticks, self'
run() {
    code=$1 out=$2
    shift 2
    expect "$code" "$seedbed" run "$odd/s.yaml" -i process --out "$out" "$@"
}

# A crash: at its place. `run` begins again.
run 1 abort --set nodes.config.deed=abort
debug 1 "$where;break broken;run;$where" --gdb abort
says '^node 2 runs under gdb; it stops in its step at 0\.400000009 s$'
says '^#[0-9]+ .* in broken \(\)'
says 'Breakpoint [0-9]+, broken \(\)'
[ "$(grep -c 'at 5 of node 2$' stdout)" = 2 ] || fail "$(cat stdout)"
says '^the same: VIOLATED'

# Another failure: at the beginning of its step, whose arguments can be read.
run 1 exit --set nodes.config.deed=exit
debug 1 "$where;print input->kind" exit --gdb
says '^#0  my_step \('
says 'at 4 of node 2$'
says '= INPUT_TIMER$'

# --until: the step at that time, although another node fails later.
debug 0 "$where" abort --gdb --until 0.200000007
says 'at 2 of node 3$'
says '^gdb was left at 0\.200000007 s, after [0-9]+ of [0-9]+ events$'

# A node by its group.
echo 'duration: 1 s
nodes: {program: ./node.so, groups: [{name: a, count: 1}, {name: db, count: 2}]}' >"$odd/groups.yaml"
expect 0 "$seedbed" run "$odd/groups.yaml" -i process --out groups
debug 0 "run;$where" groups --gdb db:2 --until '250 ms'
says '^node [0-9] \(db:2\) runs under gdb'
says 'at [0-9]+ of node 3$'
expect 254 "$seedbed" replay groups --gdb db
complains "seedbed replay: --gdb: found 'db', expected a node such as 2 or GROUP:2"

# Breakpoints and --until in later incarnations.
run 0 restarts --set 'faults.timed=[{at: 250 ms, kind: crash, nodes: n1, for: 50 ms},
    {at: 550 ms, kind: kill, nodes: n1, for: 50 ms}]'
debug 0 "break make;run;continue;continue;continue;$where;continue" restarts \
    --gdb 1 --until '850 ms'
says '^node 1 runs under gdb: set breakpoints, then type `run`; it stops in its step'
[ "$(grep -c 'Breakpoint [0-9.]*, make ' stdout)" = 3 ] || fail "$(cat stdout)"
says 'at 2 of node 1$'
says '^the same so far: PASS'
debug 0 run restarts -g n1
says '^the same: PASS'

# The user leaves gdb at once.
mkdir bin
printf '#!/bin/sh\n' >bin/gdb
chmod +x bin/gdb
expect 0 env PATH="$folder/bin:$PATH" "$seedbed" replay restarts --gdb 1 --json
json same=true cut=true gdb_left=true

# A script stops before its input.
printf '#!/bin/sh\nexec "%s" "$@"\n' "$build/tests/nodes/echo" >"$odd/script"
chmod +x "$odd/script"
run 0 script --set nodes.program=./script
debug 0 continue script --gdb --until '500 ms'
says '^#0 '
says '^the same so far: PASS'

expect 254 "$seedbed" replay restarts --gdb --quiet
complains "seedbed replay: --gdb: the run in restarts did not fail; expected \
--gdb NODE or --until TIME"
expect 254 "$seedbed" replay restarts --gdb --until 0 --quiet
complains "seedbed replay: --gdb: found no step to stop in; expected a later \
--until or another node"
expect 254 env PATH=/none "$seedbed" replay abort --gdb --quiet
grep -q gdb stderr || fail "no word about the missing gdb"
nothing_left
