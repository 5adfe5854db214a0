/* SPDX-License-Identifier: Apache-2.0 */
/* The fault stall: a thread that enters a chosen function freezes the node, and
 * goes on later than all other threads. */
#ifndef SEEDBED_STALL_H
#define SEEDBED_STALL_H

#include "sim/linux/kernel/base/thread.h"

/* Call it with each input. Returns true if the input was only for the stall. */
bool stall_input(const Input *input);
/* Call it whenever a thread leaves the kernel. */
void stall_depart(void);
/* Returns true if a breakpoint of the stall has caused @cause. May wait. */
bool stall_hit(const siginfo_t *cause);
/* Call it before a range is mapped, unmapped, moved, emptied or protected. */
void stall_avoid(uintptr_t start, size_t size);

#endif
