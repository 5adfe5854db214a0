/* SPDX-License-Identifier: Apache-2.0 */
/* The clocks of the real machine, for measurements and time limits. The result
 * of a run must never depend on them. */
#ifndef SEEDBED_REAL_CLOCK_H
#define SEEDBED_REAL_CLOCK_H

#include <stdint.h>
#include <sys/types.h>

/* Returns the time in nanoseconds from a clock that never goes back. */
uint64_t real_clock_now(void);
/* Returns the nanoseconds since 1970, as in the times of files. */
uint64_t real_clock_date(void);
/* Returns the CPU time that @process has used, in nanoseconds, or 0 if it does
 * not exist. */
uint64_t real_clock_cpu(pid_t process);
/* Returns the user and system time of this process and of the children that it
 * has waited for, plus real_clock_charged(). */
uint64_t real_clock_used(void);
/* Notes CPU time that another process, no child, has spent for this one. */
void real_clock_charge(uint64_t cpu_ns);
uint64_t real_clock_charged(void);

#endif
