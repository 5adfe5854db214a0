/* SPDX-License-Identifier: Apache-2.0 */
/* The sums are brought up to date only when a count changes. */
#include "sim/protocols/membership/views/views_tally.h"

#include <glib.h>

#define FIRST_INTERVAL (10 * SIM_MS)

SimTime
views_tally_interval(const ViewsTally *tally)
{
    return FIRST_INTERVAL << tally->doublings;
}

static void
double_intervals(ViewsTally *tally)
{
    uint64_t last = tally->until_us * SIM_US / views_tally_interval(tally);

    for (unsigned i = 1; i <= last; i++) {
        for (unsigned state = 1; state < VIEWS_TALLY_STATES; state++) {
            tally->sums[i / 2][state] += tally->sums[i][state];
            tally->sums[i][state] = 0;
        }
    }
    tally->doublings++;
}

void
views_tally_advance(ViewsTally *tally, SimTime at)
{
    while (at / VIEWS_TALLY_INTERVALS >= views_tally_interval(tally)) {
        double_intervals(tally);
    }
    while (tally->until_us < at / SIM_US) {
        uint64_t interval_us = views_tally_interval(tally) / SIM_US;
        uint64_t i = tally->until_us / interval_us;
        uint64_t end_us = MIN((i + 1) * interval_us, at / SIM_US);

        for (unsigned state = 1; state < VIEWS_TALLY_STATES; state++) {
            tally->sums[i][state] +=
                tally->now[state] * (end_us - tally->until_us);
        }
        tally->until_us = end_us;
    }
}

void
views_tally_move(ViewsTally *tally, SimTime at, unsigned from, unsigned to)
{
    views_tally_advance(tally, at);
    tally->now[from] -= from != 0;
    tally->now[to] += to != 0;
}

void
views_tally_add(ViewsTally *total, ViewsTally *part, SimTime at)
{
    views_tally_advance(total, at);
    views_tally_advance(part, at);
    for (unsigned i = 0; i < VIEWS_TALLY_INTERVALS; i++) {
        for (unsigned state = 1; state < VIEWS_TALLY_STATES; state++) {
            total->sums[i][state] += part->sums[i][state];
        }
    }
}
