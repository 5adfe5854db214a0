#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How commands end, and what that means for the verdict.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

cat >s.yaml <<'YAML'
duration: 5 s
nodes: {count: 1, command: sleep 100}
clients: [{command: "true"}]
YAML

# exit code, command, options
node() {
    code=$1 text=$2
    shift 2
    run "$code" --set "nodes.command='$text'" "$@"
}
client() {
    code=$1 text=$2
    shift 2
    run "$code" --set "clients.0.command='$text'" "$@"
}

run 0
says 'commands    1 client finished'
client 1 'seq 20; echo lost 3; exit 4'
says '^  client-exit at .*, client 2: its command ended with status 4; its last line: lost 3$'
says '^ *\| 14$'
says_not '^ *\| 13$'
client 2 'sleep 10'
says 'the command of client 2 has not finished: it still runs; raise the duration'
client 2 'sleep 10' --set 'faults.timed=[{at: 1 s, kind: crash, nodes: n1}]'
says 'it still runs; a fault is still in force; if it is the cause'
client 0 'sleep 10' --set clients.0.background=true
client 2 true --set 'clients.0.start=6 s'
says 'it has not begun'

node 0 true
node 1 'exit 3'
says '^  node-exit at .*, node 1: its command ended with status 3$'
node 0 'sleep 2; exit 3' --set nodes.restart=never
node 2 'exit 3' --set nodes.restart=never
node 2 'echo run; exit 3' --set 'nodes.restart=2 s'
printed_times 3 run
says 'restarts    3,'
says '^  node 1 has failed at every start since 0\..*status 3; its last line: run$'
node 2 'printf "java.io.EOFException\n\tat Log.open(Log.java:7)\n"; exit 1' --set 'nodes.restart=2 s'
says '^  node 1 has failed at every start since 0\..*status 1; its error: java.io.EOFException$'
echo '{duration: 9 s, nodes: {count: 1, command: "mkdir once || exit 3; sleep 99", restart: 1 s},
  faults: {timed: [{at: 1..2 s, kind: kill, nodes: n1, for: 1 s}]}}' >fails.yaml
expect 2 "$seedbed" sweep fails.yaml --seeds 1..3 --jobs 1 --no-out
[ "$(grep -c 'failed to start' stdout)" = 1 ] || fail "$(cat stdout)"

# Any process counts, whatever follows an exit. Other signals are ordinary.
node 1 'sh -c "kill -SEGV \$\$"; sleep 100' --set nodes.restart=never
says '^  fatal-signal at .*, node 1: .*sh was killed by SIGSEGV .*at 0x[0-9a-f]+$'
client 1 'kill -ABRT $$'
says '^  fatal-signal at .* was killed by SIGABRT .*at 0x[0-9a-f]+$'
node 0 'sleep 9 & kill -KILL $!; yes | head -1; sleep 100'

node 1 'echo "panic: oh no" >&2; exit 2'
says '^  panic at .*, node 1: panic: oh no$'
client 1 'printf "thread \047main\047 panicked at a.rs:1:1:\n"'
says '^  panic at '
node 1 'echo "panicked at a.rs:1:1:"; sleep 9' # as a hook of Rust prints it
says '^  panic at '
node 0 'echo "panic: planned"; echo no panic: here' --set nodes.log.ignore=planned
node 1 'printf "\377 bad sum\n"; sleep 9' --set 'nodes.log.violation=bad s.m'
says '^  log-violation at .* bad sum$'

# The last words are kept, but are not part of the run.
node 1 'echo "panic: x"; sleep 0.1; seq 3000; printf culprit; exit 2' --set nodes.restart=100ms
says 'and then +\| 1$'
printed_times 1 'culprit$'
expect 1 "$seedbed" replay run
says '^the same'
node 1 'seq -f %01000g 11000; echo Traceback; sleep 1; echo culprit; sleep 9' \
    --set nodes.log.violation=Traceback
printed 'more bytes left out'
printed 'culprit$'

# Text without a line end counts when the run or the node ends, and not before.
bad=nodes.log.violation=bad
node 1 'sleep 4.5; printf "a bad sum"; sleep 9' --set $bad
says '^  log-violation at 5\..*: a bad sum$'
node 1 'printf "panic: x" >&2; echo; sleep 9' \
    --set 'faults.timed=[{at: 0.5 s, kind: crash, nodes: n1}]'
says '^  panic at 0\.5.*: panic: x$'
node 0 'printf bad; sleep 0.1; echo ge; sleep 9' --set $bad --set nodes.log.ignore=badge
node 1 'printf b; sleep 0.5; echo ad; sleep 9' --set $bad \
    --set 'faults.timed=[{at: 0.2 s, kind: pause, nodes: n1, for: 3 s}]'

# Any daemon can fail, but its children and orphans are its own business.
node 1 'sleep 100 & (sleep 1; exit 3) &'
says '^  node-exit at 1\..*status 3$'
node 1 '(sleep 0.5; (sleep 1; exit 3) &) & sleep 100 &'
node 0 '( (sleep 1; exit 3) &); sleep 2; echo alive; sleep 100'
printed alive
node 0 '(sleep 1; ( (sleep 1; exit 3) &); sleep 2; echo alive; sleep 100) &'
printed alive
node 0 '(sleep 1; sh -c "exit 3"; sleep 100) & sleep 2 &'

node 0 'sleep 1; echo up; sleep 9' --set 'nodes.log.ready=^up$'
says 'ready       1 node after 1\.0'
node 2 'echo down' --set 'nodes.log.ready=^up$'
says 'no node became ready: no line matches nodes.log.ready'

# The client would fail later, but only because the node is missing.
cat >odd.c <<'C'
#include <err.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(void) { if (syscall(SYS_modify_ldt, 0, NULL, 0) < 0) err(1, "no table"); }
C
compile odd.c odd
node 2 ./odd --set "clients.0.command=sleep 1; false"
says '^  node 1 at .*: node-exit: .*; Seedbed may be the cause: it lacks modify_ldt'
expect 2 "$seedbed" replay run

# A misspelt program is no exit that `restart` allows. A line needs no end.
echo '{nodes: {count: 1, command: pyhton3, restart: 1 s}}' >s.yaml
run 1
echo '{nodes: {count: 1, command: printf bad; sleep 99, log: {violation: bad}}}' >s.yaml
run 1

# Endless output ends with the run, and what is printed is part of the digest.
echo '{duration: 100 ms, nodes: {count: 1, command: cat word; yes, share: [word]}}' >s.yaml
for word in one two; do
    echo $word >word
    run 0
    grep ' digest ' stdout >>digests
done
[ "$(sort -u digests | wc -l)" = 2 ] || fail "other output has the same digest"
