/* SPDX-License-Identifier: Apache-2.0 */
/* What a signal does to the thread that takes it. */
#ifndef SEEDBED_DELIVERY_H
#define SEEDBED_DELIVERY_H

#include "sim/linux/kernel/base/thread.h"

#define DELIVERY_AUTODISARM INT32_MIN /* a flag of sigaltstack() */

/* Removes the lowest pending signal of @signals, and describes it in @out.
 * Returns its number, or 0 if there is none. */
int delivery_take(Signals signals, siginfo_t *out);
/* Lets the current thread handle its pending signals, on its way out of the
 * kernel. @call is the system call that it returns from, or -1. */
void delivery_run(long call);
/* Delivers the signal of a fault, which cannot be blocked or ignored. */
void delivery_fault(const siginfo_t *fault);
/* Takes back the frame of a handler that has returned. */
void delivery_return(void);
bool delivery_on_signal_stack(void);

#endif
