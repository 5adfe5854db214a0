/* SPDX-License-Identifier: Apache-2.0 */
/* Tells whether waits grow during a run. */
#ifndef SEEDBED_WAIT_TREND_H
#define SEEDBED_WAIT_TREND_H

#include <stdbool.h>
#include <stdint.h>

#define WAIT_TREND_SLOTS 128u

/* A histogram of when waits began, in ns. All zero is an empty one. */
typedef struct WaitTrend {
    uint64_t total, counts[WAIT_TREND_SLOTS], sums_us[WAIT_TREND_SLOTS];
    unsigned doublings; /* of the time that a slot covers */
} WaitTrend;

void wait_trend_add(WaitTrend *trend, uint64_t began, uint64_t wait);
/* Returns when @percent of the waits had begun, rounded down to a slot. */
uint64_t wait_trend_time(const WaitTrend *trend, unsigned percent);
/* Returns the value of the metric waits_grew. If a resource was @saturated, a
 * small rise is no chance. */
bool wait_trend_grows(const WaitTrend *trend, bool saturated);

#endif
