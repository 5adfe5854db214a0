/* SPDX-License-Identifier: Apache-2.0 */
/* Looks at a run after it has been cut, in a branch that is then discarded. */
#ifndef SEEDBED_TRY_LOOK_H
#define SEEDBED_TRY_LOOK_H

#include <string.h>

#include "sim/run/known_failures.h"
#include "sim/seedbed_test/tries/judge/try_experiments.h"
#include "sim/seedbed_test/tries/plan/try_order.h"

/* A try lists at most so many later requests of the tests. */
#define TRY_LOOK_LATER_MAX 1500u

typedef struct TryLook {
    TryScript script;
    unsigned from, asked;          /* as in TryMoment */
    uint8_t large, regrets;        /* likewise */
    uint8_t heals : 5;             /* a TryHeals */
    uint8_t refuses : 1;           /* as in TryFault */
    uint8_t retests : 1, lags : 1; /* TryRuns.retests, TryFault.lag */
    uint8_t sends; /* how often a request is sent again while it fails */
    TryGate gate;
    SimTime duration; /* of the fault */
    SimTime until;    /* the time for settling counts from then or later */
    unsigned partner; /* as in TryRace; TRY_RESEND sends it instead */
    unsigned ahead;   /* requests of the tests up to the horizon; 0: all */
} TryLook;

/* Carries out the actions of @look. Those that use the tests' other requests
 * need the @baseline, and TRY_READ the @known stamps. The result may point into
 * @world. */
TryObservation *try_look_at(Arena *arena, World *world,
                            const Scenario *scenario, const TryLook *look,
                            const TryObservation *baseline, const char *known,
                            const KnownFailures *accepted);

static inline bool
try_look_does(const TryLook *look, TryAction action)
{
    return memchr(look->script.actions, (int)action,
                  sizeof look->script.actions) != NULL;
}

#endif
