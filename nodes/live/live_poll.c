/* SPDX-License-Identifier: Apache-2.0 */
/* Learns from the last waits whether polling pays. */
#include "nodes/live/live_poll.h"

#include <glib.h>

#define CREDIT_NEEDED 8
#define CREDIT_MAX    32
/* A lone request causes a few inputs in quick succession. They must not earn
 * more than the long wait after them costs. */
#define LONG_WAIT_COST 8
/* The scheduler prefers a process that wakes to one that polls. So beside a
 * busy program, polling delays inputs by whole time slices. A pause limits that
 * to a small part of the time. */
#define AWAY_MAX     SIM_MS
#define PAUSE_FACTOR 50u
#define PAUSE_MAX    SIM_S

bool
live_poll_is_due(LivePoll *poll, SimTime now, SimTime window)
{
    if (poll->heard > poll->since) {
        poll->credit +=
            poll->heard - poll->since < window ? 1 : -LONG_WAIT_COST;
        poll->credit = CLAMP(poll->credit, 0, CREDIT_MAX);
        poll->since = now;
    }
    return poll->credit >= CREDIT_NEEDED && now - poll->since < window &&
           now >= poll->resumes;
}

void
live_poll_yielded(LivePoll *poll, SimTime now, SimTime away)
{
    if (away > AWAY_MAX) {
        poll->resumes = now + MIN(away * PAUSE_FACTOR, PAUSE_MAX);
    }
}
