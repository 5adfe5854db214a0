/* SPDX-License-Identifier: Apache-2.0 */
/* Interrupts threads that make no system call, at places that follow from the
 * seed. A loop that only waits gets a breakpoint, at which threads yield. Any
 * other long computation is preempted in slices. */
#ifndef SEEDBED_YIELD_POINT_H
#define SEEDBED_YIELD_POINT_H

#include "sim/linux/kernel/base/thread.h"

/* The watchdog sends SIGPROF after so much real CPU time. */
#define YIELD_POINT_TICK (10 * SIM_MS)

typedef enum YieldAction {
    YIELD_FOREIGN, /* the signal is a call or a fault of the program */
    YIELD_GO_ON,   /* return to the program, which notices nothing */
    YIELD_NOW,     /* the thread waits in a loop */
    YIELD_PREEMPT, /* the thread has computed for a slice */
    YIELD_STUCK,   /* the thread has reached the limit of CPU time */
} YieldAction;

/* Call it with each real signal that interrupts the program. May change
 * @info and @machine. */
YieldAction yield_point_signal(siginfo_t *info, mcontext_t *machine);
/* Call it when a thread enters the kernel without a signal. */
void yield_point_arrive(void);
/* Call it whenever a thread leaves the kernel. May change its registers. */
void yield_point_depart(void);
/* Lets the thread go on in a copy of its code for a short while. Returns false
 * if its next instruction needs a single step instead. */
bool yield_point_detour(greg_t *general);
/* Ends the run after YIELD_STUCK. */
_Noreturn void yield_point_give_up(void);

#endif
