/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when the loop looks for inputs without sleeping.
 *
 * In a virtual machine, waking an idle core takes 20 to 50 us, and a write to a
 * cluster needs five such wake-ups in a row. Polling saves them, but keeps a
 * core busy. So the loop polls only while inputs keep coming within a `window`
 * of time, and only while nobody else needs the core. */
#ifndef SEEDBED_LIVE_POLL_H
#define SEEDBED_LIVE_POLL_H

#include "nodes/node.h"

/* It is all zero at first. */
typedef struct LivePoll {
    SimTime heard;   /* the caller sets it to the time of each input */
    SimTime since;   /* the end of the last turn with an input */
    SimTime resumes; /* no polling before this time */
    int credit;      /* rises with short waits, and falls with long ones */
} LivePoll;

/* Call it before each wait. Returns true if the loop should not sleep. */
bool live_poll_is_due(LivePoll *poll, SimTime now, SimTime window);
/* Notes that the core was offered to others, and came back after @away. */
void live_poll_yielded(LivePoll *poll, SimTime now, SimTime away);

#endif
