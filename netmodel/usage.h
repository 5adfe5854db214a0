/* SPDX-License-Identifier: Apache-2.0 */
/* How long a resource was busy. */
#ifndef SEEDBED_USAGE_H
#define SEEDBED_USAGE_H

#include "nodes/node.h"

typedef struct Usage {
    SimTime busy_ns;
} Usage;

/* The intervals of one resource come in order, and do not overlap. */
static inline void
usage_add(Usage *usage, SimTime from, SimTime to)
{
    usage->busy_ns += to - from;
}

#endif
