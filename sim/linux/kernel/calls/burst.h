/* SPDX-License-Identifier: Apache-2.0 */
/* Lets time pass in a long computation that makes calls, as one with a garbage
 * collector does. A burst is a row of such calls in one thread. Only few of
 * them may move data, and it may wait only for a futex. */
#ifndef SEEDBED_BURST_H
#define SEEDBED_BURST_H

#include "sim/linux/kernel/base/thread.h"

/* So much work (counted_code.h) takes so much virtual time, if it takes any. */
#define BURST_SLICE_WORK (1 << 20)
#define BURST_SLICE_TIME (250 * SIM_US)

/* All of these are about the current thread. */
void burst_end(void);
void burst_note_data(void);
/* Adds @count calls. Returns the virtual time for the work before them. */
SimTime burst_add_calls(unsigned count);
/* Returns true if the thread's work must now be counted exactly, and added to
 * ThreadBurst.work. */
bool burst_wants_work(void);

#endif
