/* SPDX-License-Identifier: Apache-2.0 */
/* Sums waits in slots of time, which double in width as a run goes on. */
#include "sim/util/wait_trend.h"

#define WAIT_TREND_SLOT_BITS 26 /* 67 ms */
#define WAIT_TREND_MIN       20 /* a smaller queue may be chance */

void
wait_trend_add(WaitTrend *trend, uint64_t began, uint64_t wait)
{
    uint64_t slot = began >> WAIT_TREND_SLOT_BITS >> trend->doublings;

    for (; slot >= WAIT_TREND_SLOTS; slot /= 2, trend->doublings++) {
        for (unsigned i = 1; i < WAIT_TREND_SLOTS; i++) {
            trend->counts[i / 2] += trend->counts[i];
            trend->sums_us[i / 2] += trend->sums_us[i];
            trend->counts[i] = trend->sums_us[i] = 0;
        }
    }
    trend->total++;
    trend->counts[slot]++;
    trend->sums_us[slot] += wait / 1000;
}

uint64_t
wait_trend_time(const WaitTrend *trend, unsigned percent)
{
    uint64_t slot = 0, seen = trend->counts[0];

    while (100 * seen < percent * trend->total) {
        seen += trend->counts[++slot];
    }
    return slot << WAIT_TREND_SLOT_BITS << trend->doublings;
}

bool
wait_trend_grows(const WaitTrend *trend, bool saturated)
{
    uint64_t counts[4] = {0}, mean[4] = {0}, seen = 0;
    uint64_t span = wait_trend_time(trend, 100) - wait_trend_time(trend, 1);
    bool grows = true;

    for (unsigned i = 0; seen < trend->total; seen += trend->counts[i++]) {
        counts[4 * seen / trend->total] += trend->counts[i];
        mean[4 * seen / trend->total] += trend->sums_us[i];
    }
    for (unsigned i = 4; i-- > 0;) {
        mean[i] /= counts[i] ?: 1;
        grows &= i == 3 || mean[i] + mean[3] / 16 < mean[i + 1];
    }
    if (saturated && 2 * mean[3] > 3 * mean[0]) {
        return true;
    }
    /* By Little's law, the length of a queue is the wait times the rate. */
    return grows && mean[3] > 2 * mean[0] &&
           (mean[3] - mean[0]) * 1000 > span / trend->total * WAIT_TREND_MIN;
}
