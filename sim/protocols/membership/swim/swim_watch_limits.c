/* SPDX-License-Identifier: Apache-2.0 */
/* The limits as the manual states them. They share no code with the members,
 * which compute in integers. */
#include <math.h>

#include "sim/protocols/membership/swim/swim_watch.h"

/* Returns the smallest exponent whose power is at least @number. */
static unsigned
log_rounded_up(double number, double base)
{
    unsigned exponent = 0;
    double power = 1;

    for (; power < number; exponent++) {
        power *= base;
    }
    return exponent;
}

unsigned
swim_watch_transmissions(const SwimWatchMember *member)
{
    const SwimSettings *settings = &member->settings;

    return (unsigned)settings->retransmit_factor *
           log_rounded_up(MAX(member->live, 1) + 1,
                          settings->logarithm.chosen == SWIM_LN ? G_E : 10);
}

unsigned
swim_watch_confirmations(const SwimSettings *settings, unsigned live)
{
    bool small = live < settings->confirmations + 2;

    return small || !settings->dynamic_suspicion
               ? 0
               : (unsigned)settings->confirmations;
}

SimTime
swim_watch_suspicion(const SwimSettings *settings,
                     const SwimWatchSuspicion *suspicion, SimTime *tolerance)
{
    unsigned wanted = swim_watch_confirmations(settings, suspicion->live);
    double min = (double)(settings->suspicion_factor * settings->probe_period) *
                 (settings->logarithm.chosen == SWIM_LN
                      ? log_rounded_up(suspicion->live + 1, G_E)
                      : log10(MAX(suspicion->live, 10)));
    double max = min * (double)settings->suspicion_max_factor;

    /* Members round to microseconds, and their logarithms have 30 bits. */
    *tolerance =
        (settings->suspicion_max_factor + 1) * SIM_US + (SimTime)(max / 1e7);
    if (wanted == 0) {
        return (SimTime)min;
    }
    return (SimTime)(max - (max - min) * log(suspicion->confirmations + 1) /
                               log(wanted + 1));
}

SimTime
swim_watch_exchange_interval(const SwimWatchMember *member)
{
    return member->settings.exchange_interval *
           (1 + log_rounded_up(member->live / 32.0, 2));
}
