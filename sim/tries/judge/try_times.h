/* SPDX-License-Identifier: Apache-2.0 */
/* The virtual times on which a verdict depends, each with its reason. */
#ifndef SEEDBED_TRY_TIMES_H
#define SEEDBED_TRY_TIMES_H

#include "nodes/node.h"

/* `late` holds a message longer than workers poll, and shorter than most
 * callers wait. */
#define TRY_TIMES_HOLD (2 * SIM_S)

#endif
