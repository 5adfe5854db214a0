# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of the fault stall share.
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
# shellcheck disable=SC2034  # the tests use it
fixed='nodes.variables={FIXED: 1}'
