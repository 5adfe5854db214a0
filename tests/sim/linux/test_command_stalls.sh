#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The fault stall opens a race that no pause can, and harms no correct program.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# A forked child checks a term and then uses it. No call lies between the two.
cat >race.c <<'C'
#include <cpuid.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
static volatile int term, traps;
static void on_trap(int number) { traps += number; }
__attribute__((noinline)) void commit(int seen) { if (seen != term && !getenv("FIXED")) abort(); }
static void *elect(void *none) { for (;; term++) usleep(5000); return none; }
int main(void) {
    pthread_t other;
    __get_cpuid_max(0, NULL); /* the kernel watches such a page */
    if (fork() != 0) pause();
    signal(SIGTRAP, on_trap);
    pthread_create(&other, NULL, elect, NULL);
    for (int i = 1; traps == (i - 1) * SIGTRAP; i++) {
        usleep(20000);
        commit(term);
        __asm__ volatile("int3");
        dprintf(1, "round %d\n", i);
    }
    abort();
}
C
compile race.c race
cat >s.yaml <<'YAML'
duration: 3 s
nodes: {count: 1, command: ./race}
faults: {timed: [{at: 1 s, kind: stall, nodes: n1, function: commit, amount: 800 ms}]}
YAML
run 1
says 'node 1 stalls in commit'
fixed='nodes.variables={FIXED: 1}'
run 0 --set "$fixed"
printed_times 0 '^\[  1\.[1-8]' # 800 ms, and then 100 ms for the thread
printed '^\[  1\.9'
grep -Eq '^1,stall,10[0-9]{8},18[0-9]{8},n1 in commit,' run/faults.csv || fail "$(cat run/faults.csv)"
expect 0 "$seedbed" report run
grep -q 'paused, 1.0.. s to 1.8.. s' run/report.html || fail "the report does not show the standstill"
run 0 --set "$fixed" --set 'faults.timed.0.for=400 ms'
printed '^\[  1\.4[5-9]'
run 0 --set faults.timed.0.function=missing
says_not 'stalls in'
expect 2 "$seedbed" sweep s.yaml --repeat 1 --no-out --set faults.timed.0.function=missing
says 'no run judged a fault at "missing"'

# The package finds the function, and the shrunk plan names it.
sed -i 's/^faults:.*/faults: {nemesis: [stall]}/' s.yaml
expect 1 "$seedbed" sweep s.yaml --seeds 1..12 --jobs 1 --out all
failed=$(sqlite3 all/results.sqlite "select min(seed) from runs where verdict = 'violated'")
run 1 --seed "$failed"
expect 0 "$seedbed" shrink run --jobs 1
says 'stall of .* in commit '
grep -q 'hit: "*commit' run/shrunk/plan.yaml || fail "$(cat run/shrunk/plan.yaml)"
expect 0 "$seedbed" sweep s.yaml --seeds 1..12 --jobs 1 --out fixed --set "$fixed"
expect 0 "$seedbed" verify s.yaml --seed "$failed" --set "$fixed"

# Without symbols, the function has its address.
address=$(nm race | sed -n 's/^0*\(.*\) T commit$/\1/p')
strip race
run 1 --set "faults={timed: [{at: 1 s, kind: stall, nodes: n1, function: race+0x$address, amount: 1 s}]}"
says "stalls in race\+0x$address"
run 0 --set 'nodes.command=while :; do sleep 0.1; done' \
    --set 'faults={timed: [{at: 1 s, kind: stall, nodes: n1, function: free, amount: 1 s}]}'
says 'stalls in free'

# A function is drawn also in a program that seldom wakes.
echo 'int usleep(unsigned); void nap(void) { usleep(700000); }
int main(void) { for (void (*volatile call)(void) = nap;;) call(); }' >slow.c
compile slow.c slow
run 0 --set nodes.command=./slow --set duration=9s \
    --set 'faults={timed: [{at: 1 s, kind: stall, nodes: n1, function: "na*", amount: 1 s, for: 5 s}]}'
says 'stalls in nap'

requires go
echo 'package main; import "time"; func main() { for { time.Sleep(1e7) } }' >nap.go
GOCACHE=$folder/cache go build -ldflags=-s nap.go
run 0 --set nodes.command=./nap --set 'faults={timed: [{at: 1 s, kind: stall, nodes: n1, function: Sleep, amount: 1 s}]}'
says 'stalls in time\.Sleep'
