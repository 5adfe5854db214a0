/* SPDX-License-Identifier: Apache-2.0 */
/* Points are the system calls and printed lines that faults can wait for. At a
 * point of Mailbox.points, all threads stand still until the simulator has
 * begun the fault. Any other point leaves the program's course as it is. */
#ifndef SEEDBED_POINT_H
#define SEEDBED_POINT_H

#include "sim/linux/kernel/base/thread.h"

/* Call it before the current thread makes a call. Returns 0, or the negative
 * errno value with which the call must fail without any effect. */
long point_before(long number, const long *arguments);
void point_after(long number, const long *arguments, long result);
/* A line has been printed. It does not wait, so point_wait() should follow. */
void point_line(const uint8_t *bytes, size_t size);
/* Lets the current thread wait if it has reached a point. Returns like
 * point_before(). */
long point_wait(void);
/* Ignores the orders for other parts of the kernel. */
void point_obey(MailboxOrder order);

#endif
