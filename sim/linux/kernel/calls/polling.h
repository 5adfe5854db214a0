/* SPDX-License-Identifier: Apache-2.0 */
/* A thread that only polls sleeps longer and longer between its attempts, so
 * that a virtual minute of it costs little real time. */
#ifndef SEEDBED_POLLING_H
#define SEEDBED_POLLING_H

#include "sim/linux/kernel/base/thread.h"

/* So many readings of a clock count as one call. */
#define POLLING_READINGS 32u

/* Call them around each system call of the current thread. It has read the
 * clock @readings times since its previous call. */
void polling_before_call(long number);
void polling_after_call(long number, unsigned readings);
/* The current thread has hit a yield point. */
void polling_yield(void);
/* The current thread has computed for another @slice of time. */
void polling_preempt(SimTime slice);

#endif
