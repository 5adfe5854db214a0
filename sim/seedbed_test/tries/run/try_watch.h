/* SPDX-License-Identifier: Apache-2.0 */
/* Lets the world of a look go on, and notes what its programs do. */
#ifndef SEEDBED_TRY_WATCH_H
#define SEEDBED_TRY_WATCH_H

#include "sim/seedbed_test/tries/run/try_look.h"

typedef struct TryWatch {
    Arena *arena;
    World *world;
    const Scenario *scenario;
    const TryLook *look;
    const GPtrArray *all; /* of Exchange */
    TryObservation *seen;
    const Exchange *struck;        /* may be NULL */
    const KnownFailures *accepted; /* may be NULL */
    SimTime now;
    JsonArray *lines, *exchanges; /* of the story */
    GPtrArray *outputs;           /* a GString for each host */
    const Exchange *asked;        /* the request of the tests; may be NULL */
    const char *known;            /* for try_tables_read() */
                                  /* The rest is about TryLook.gate. */
    TapOrderKind held;
    bool suspended;
    bool runs;            /* the clock of its host */
    SimTime ran;          /* so long, since the cut */
    bool deaf, crashed;   /* the application */
    bool cleared;         /* its host has deleted rows */
    bool reported;        /* a runner has printed a failure or its totals */
    TryExit *uncaught;    /* an unhandled error that was printed, or NULL */
    unsigned moments;     /* that it has had to settle */
    unsigned checked;     /* exchanges that show no move of the tests */
    TryState *last_state; /* before they moved on, or NULL */
    SimTime began;
} TryWatch;

TryWatch try_watch_begin(Arena *arena, World *world, const Scenario *scenario,
                         const TryLook *look);
/* Goes on to @until, or until @is_done, which may be NULL. */
void try_watch_until(TryWatch *watch, SimTime until,
                     bool (*is_done)(void *user), void *user);
/* Adds the @most exchanges from TryLook.from on to the story. */
void try_watch_tell(TryWatch *watch, unsigned most);
/* Sums up the exchanges from @first on in TryObservation.uses. */
void try_watch_uses(TryWatch *watch, unsigned first);
/* Returns the record of a request of the tests. */
TryAsked *try_watch_asked(const TryWatch *watch, const Exchange *exchange);
TryObservation *try_watch_end(TryWatch *watch);

#endif
