/* SPDX-License-Identifier: Apache-2.0 */
/* Looks at a run after it has been cut, in a branch that is then discarded. */
#ifndef SEEDBED_TRY_LOOK_H
#define SEEDBED_TRY_LOOK_H

#include <json-glib/json-glib.h>

#include "sim/tries/try_requests.h"

typedef enum TryDepth {
    /* The tests are held while the system settles for a moment. Then the state
     * is read, and the tests send a few more requests. */
    TRY_QUICK,
    TRY_PATIENT,  /* likewise with time to recover, and all that a page needs */
    TRY_THOROUGH, /* likewise, and the tests send all their requests */
    TRY_WHOLE, /* the tests have run to their end, and the world stays still */
    TRY_BASELINE, /* likewise, to find the tables that change by themselves */
} TryDepth;

typedef struct TryLook {
    TryDepth depth;
    unsigned from, asked; /* as in TryMoment */
    unsigned heals;   /* not 0: the fault ends when `asked` has its answer */
    SimTime duration; /* of the fault */
    SimTime until;    /* the time for settling counts from then or later */
} TryLook;

/* Returns what was seen, as an object that the caller owns. */
JsonNode *try_look_at(World *world, const Scenario *scenario,
                      const TryLook *look);

#endif
