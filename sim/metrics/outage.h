/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the longest time in which clients waited and no operation succeeded.
 * It begins at the last success or, if no client waited then, at the beginning
 * of the next operation. A client that pauses before it tries again counts as
 * waiting, but for at most OUTAGE_PAUSE. Also measures whether the service
 * recovered from the last fault. */
#ifndef SEEDBED_OUTAGE_H
#define SEEDBED_OUTAGE_H

#include "sim/engine/record.h"

#define OUTAGE_PAUSE SIM_S

/* Outages of at least this length are added up. */
#define OUTAGE_MIN SIM_S

/* Initialise it with {0}. */
typedef struct Outage {
    SimTime longest_at, longest; /* its beginning and its length */
    SimTime longest_until; /* its end; long pauses are not in its length */
    SimTime total;         /* of all outages of at least OUTAGE_MIN */
    SimTime first_at;      /* when the first of those began */
    /* The outage in which the run ends, if it is at least OUTAGE_MIN long or
     * `recovery` has not ended. Else 0: most runs end during an operation. */
    SimTime unfinished;
    /* From the last fault or heal until an operation succeeded that began after
     * it. If none did, or if the run ends in an outage of at least OUTAGE_MIN,
     * until the clients stopped waiting. */
    SimTime recovery;
    SimTime recovery_open; /* `recovery` in the latter case, else 0 */
    SimTime
        recovery_idle; /* the part of `recovery` in which no client waited */
    bool disturbed;    /* no such operation has succeeded so far */
    uint64_t disturbances;
    SimTime disturbed_at;
    unsigned open; /* the number of open operations */
    bool waiting;  /* an operation began after the last success */
    SimTime since;
    SimTime ended; /* end of the last operation, if none is open */
    SimTime idle;  /* long pauses since then, which don't count */
} Outage;

/* Returns a new measurement that begins at @at, with the open operations of
 * @outage. */
static inline Outage
outage_since(const Outage *outage, SimTime at)
{
    return (Outage){
        .open = outage->open, .waiting = outage->open > 0, .since = at};
}

void outage_invoke(Outage *outage, SimTime at);
/* An operation that had begun ends at @at. */
void outage_end(Outage *outage, SimTime at, bool ok);
/* A fault begins or ends, and an operation succeeds. `longest` and `total` do
 * not need these two. */
void outage_disturb(Outage *outage, SimTime at);
void outage_success(Outage *outage, SimTime began, SimTime at);
/* The run ends at @at. Returns until when clients waited without a success, or
 * 0 if they did not. */
SimTime outage_close(Outage *outage, SimTime at);

#endif
