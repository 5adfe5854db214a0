/* SPDX-License-Identifier: Apache-2.0 */
/* Semaphores of System V. They last until a power loss. */
#ifndef SEEDBED_SEMAPHORES_H
#define SEEDBED_SEMAPHORES_H

#include "sim/linux/kernel/base/thread.h"

/* Takes back what @process has done with SEM_UNDO. */
void semaphores_undo(const Process *process);

#endif
