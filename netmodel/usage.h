/* SPDX-License-Identifier: Apache-2.0 */
/* When a resource was busy. Only the end of a run shows which time matters, and
 * workers may have run beyond that end. So the busy time is kept for fixed
 * sample times. They are 17 ms apart, or up to 0.8 % of the time if that is
 * more. */
#ifndef SEEDBED_USAGE_H
#define SEEDBED_USAGE_H

#include "nodes/node.h"

/* Initialise it with {0}, and release it with usage_clear(). */
typedef struct Usage {
    SimTime busy_ns;
    SimTime until;           /* the end of the last interval */
    SimTime next_sample;     /* an interval that reaches it is kept */
    struct UsageSpan *spans; /* the kept intervals; owned; may be NULL */
    unsigned count, capacity;
} Usage;

/* Adds an interval. Earlier intervals that reach
 * beyond @from are cut there. */
void usage_add(Usage *usage, SimTime from, SimTime to);
/* Cancels the work that is queued for the time from @at on. */
void usage_cut(Usage *usage, SimTime at);
/* Returns the busy share of the time between the first sample time after
 * @from and the last one up to @to. Returns 0 if there is no such time. */
uint64_t usage_ppb(const Usage *usage, SimTime from, SimTime to);
void usage_clear(Usage *usage);

#endif
