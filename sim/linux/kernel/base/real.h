/* SPDX-License-Identifier: Apache-2.0 */
/* The only way to the real Linux. A seccomp filter traps every system call from
 * another place. From here it lets pass only the calls in real.c: none opens a
 * socket, sends a signal, or opens a file for writing.
 *
 * All real processes of a node share one table of real descriptors. */
#ifndef SEEDBED_REAL_H
#define SEEDBED_REAL_H

#include <sys/syscall.h>

#include "sim/linux/kernel/base/base.h"

/* Returns the result, or a negative errno value. */
long real_call(long number, long a, long b, long c, long d, long e, long f);

/* REAL(pread64, fd, buffer, size, offset) */
#define REAL(name, ...) REAL_PADDED(SYS_##name, __VA_ARGS__, 0, 0, 0, 0, 0, 0)
#define REAL_PADDED(number, a, b, c, d, e, f, ...)                             \
    real_call(number, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e),   \
              (long)(f))

/* Returns @result. If it is negative, ends the real process, and the carrier
 * tells that errno value. */
long real_need(long result);
/* Returns from a real signal handler. The stack pointer is at its context. */
void real_return(void);
/* Installs the filter. Returns 0 or a negative errno value. */
long real_confine(void);
/* Sets the futex @word to @value, and wakes who waits for that. */
void real_wake(uint32_t *word, uint32_t value);
/* Sleeps until the futex @word has @value. */
void real_await(uint32_t *word, uint32_t value);

#endif
