/* SPDX-License-Identifier: Apache-2.0 */
/* Decides from a row of single instructions whether a thread waits in a loop.
 * The result does not depend on where in the loop the row begins. */
#ifndef SEEDBED_LOOP_PROOF_H
#define SEEDBED_LOOP_PROOF_H

#include "sim/linux/kernel/base/thread.h"

#define LOOP_PROOF_STEPS_MAX 32768u

typedef enum LoopKind {
    LOOP_UNDECIDED, /* execute one more instruction */
    LOOP_WORKS,     /* there is no sign that it waits */
    LOOP_REPEATS,   /* registers and memory repeat */
    LOOP_COUNTS, /* some change, but no branch and no address depends on them */
} LoopKind;

typedef struct Loop {
    LoopKind kind;
    uintptr_t address; /* the first instruction of its outermost function */
    unsigned steps;    /* so many are enough to recognise it again */
} Loop;

/* Begins a row of about @steps instructions of the current thread. */
void loop_proof_begin(unsigned steps);
/* Call it before each instruction of the row. If it returns LOOP_REPEATS, the
 * thread is at the loop's address, and always in the same state. */
Loop loop_proof_step(const mcontext_t *machine);

#endif
