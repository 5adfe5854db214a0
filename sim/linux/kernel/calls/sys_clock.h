/* SPDX-License-Identifier: Apache-2.0 */
/* What programs have done to the wall clock. It lasts until a power loss. */
#ifndef SEEDBED_SYS_CLOCK_H
#define SEEDBED_SYS_CLOCK_H

#include "sim/linux/kernel/base/border.h"

/* Call it for each input. It notices the jumps that faults cause. */
void sys_clock_input(const Input *input);
/* Reads CLOCK_TAI. */
SimTime sys_clock_atomic(void);
/* Returns the monotonic time in which the wall clock advances by @duration, or
 * less. It is 0 only if @duration is. */
SimTime sys_clock_duration(SimTime duration);

#endif
