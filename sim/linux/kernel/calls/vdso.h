/* SPDX-License-Identifier: Apache-2.0 */
/* The library through which programs read clocks without a system call. That of
 * the real Linux would show the real time. */
#ifndef SEEDBED_VDSO_H
#define SEEDBED_VDSO_H

#include "sim/linux/kernel/base/thread.h"

void vdso_start(void);
uintptr_t vdso_address(void);
/* Call it at each system call. Returns how often clocks were read since the
 * previous one. */
unsigned vdso_rest(void);
/* Counts down with each reading. The one that makes it 0 is a system call. */
extern uint64_t vdso_readings_left;

#endif
