/* SPDX-License-Identifier: Apache-2.0 */
/* The fault starve: after some system calls, the calling thread waits for a CPU
 * while all others go on, as on a loaded machine. */
#ifndef SEEDBED_STARVE_H
#define SEEDBED_STARVE_H

#include "sim/linux/kernel/base/thread.h"

/* Call it with each input. Returns true if the input was only for this
 * fault. */
bool starve_input(const Input *input);
/* Call it after each system call, with the time that the call @took. May
 * wait. */
void starve_after_call(bool has_slept, SimTime took);

#endif
