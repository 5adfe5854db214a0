/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out rdtsc and the instructions of sim/linux/kernel/opcode.h. */
#ifndef SEEDBED_EMULATION_H
#define SEEDBED_EMULATION_H

#include "sim/linux/kernel/base/thread.h"

/* Returns true if such an instruction has caused @fault in the current thread,
 * which can now go on. If the instruction has a bad address, changes @fault. */
bool emulation_run(siginfo_t *fault);

#endif
