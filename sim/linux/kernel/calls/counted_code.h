/* SPDX-License-Identifier: Apache-2.0 */
/* Runs a thread in a copy of its code that counts its work. The program cannot
 * tell the difference, and the count is the same on every machine.
 *
 * An instruction is one unit of work. A jump that is taken, a locked
 * instruction and `pause` are more. A few instructions before a return or a
 * jump forward are free. The thread goes back to the original code for a
 * special instruction, such as a system call. */
#ifndef SEEDBED_COUNTED_CODE_H
#define SEEDBED_COUNTED_CODE_H

#include "sim/linux/kernel/base/thread.h"

typedef enum CountedSignal {
    COUNTED_FOREIGN, /* the program has caused the signal */
    COUNTED_GO_ON,   /* return to the program */
    COUNTED_DONE,    /* the thread has done its work */
} CountedSignal;

#define COUNTED_CODE_WORK_MAX (1 << 20)

/* Returns false if the thread with the registers @general is in the copy, takes
 * single steps, or stands before a special instruction. */
bool counted_code_can_enter(const greg_t *general);
/* Changes the registers @general so that the thread goes on in the copy. A
 * signal comes at its first jump after @work units. */
void counted_code_enter(greg_t *general, int32_t work);
/* Returns what is left of that work. */
int32_t counted_code_work_left(void);
/* Call it when all of @work is done. Returns how often about @gap units in a
 * row had no locked instruction and no `pause`. */
unsigned counted_code_gaps(int32_t work, int32_t gap);
/* Returns true if the thread with the registers @general is in the copy. */
bool counted_code_runs(const greg_t *general);
/* Handles a real signal that came in the copy. Unless it returns COUNTED_GO_ON,
 * @info and @general are then those of the original code. After a signal of a
 * timer they only tell the place, and the thread cannot go on. */
CountedSignal counted_code_signal(siginfo_t *info, greg_t *general);

#endif
