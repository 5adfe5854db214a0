/* SPDX-License-Identifier: Apache-2.0 */
/* What the simulator knows about the scheduler and the executor. */
#ifndef SEEDBED_TASK_COMPANION_H
#define SEEDBED_TASK_COMPANION_H

#include "sim/companion/companion.h"

extern const Companion task_companion;

#endif
