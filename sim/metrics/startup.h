/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when the start of the cluster ends, for all protocols. Each metric
 * that begins with steady_ leaves it out. seedbed-output(7) has the definition.
 *
 * Observers report the steps of the start, and the last step ends it. So the
 * end can move later while the run goes on. */
#ifndef SEEDBED_STARTUP_H
#define SEEDBED_STARTUP_H

#include <glib.h>
#include <stdbool.h>

#include "nodes/node.h"

typedef struct Startup {
    SimTime end;   /* the time of the last step so far; 0: there was none */
    SimTime up;    /* when a node first led or served; or SIM_NEVER */
    SimTime limit; /* later steps do not count; a fault lowers it */
} Startup;

/* Returns the state at the beginning of a run that may last @duration. */
static inline Startup
startup_make(SimTime duration)
{
    return (Startup){0, SIM_NEVER, duration / 2};
}

/* Reports that a wait from @since ends at @now with something that happens for
 * the first time, such as a client's first connection. Returns true if that is
 * a step of the start. Use @since 0 for a wait of the cluster itself. */
static inline bool
startup_step(Startup *startup, SimTime since, SimTime now)
{
    bool counts = (since < startup->up || since == 0) && now <= startup->limit;

    g_assert(since <= now && startup->end <= now);
    startup->end = counts ? now : startup->end;
    return counts;
}

/* Reports that a node leads or serves. Only the first call has an effect. */
static inline void
startup_up(Startup *startup, SimTime now)
{
    if (startup->up == SIM_NEVER) {
        startup->up = now;
        startup_step(startup, 0, now);
    }
}

/* Returns the part of the time from @since to @until that follows the start. */
static inline SimTime
startup_after(const Startup *startup, SimTime since, SimTime until)
{
    return until - MIN(MAX(since, startup->end), until);
}

#endif
