/* SPDX-License-Identifier: Apache-2.0 */
/* Enforces the setting memory_limit, as a control group without swap does. */
#ifndef SEEDBED_MEMORY_LIMIT_H
#define SEEDBED_MEMORY_LIMIT_H

#include "sim/linux/kernel/base/thread.h"

/* Call it in the first real process. */
void memory_limit_start(void);
/* Call it before each system call. Does not return if the current process is
 * killed for its memory. */
void memory_limit_before_call(long number);
/* Call it before the current space is forked into @copy. */
void memory_limit_fork(Space *copy);
/* Lets the pages of a new anonymous mapping count. */
void memory_limit_populate(uintptr_t start, size_t size);

#endif
