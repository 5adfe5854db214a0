/* SPDX-License-Identifier: Apache-2.0 */
/* Ties the faults of a failure to the requests or system calls that they hit,
 * and finds these again in a run of changed code. Only for Linux programs. */
#ifndef SEEDBED_TIES_H
#define SEEDBED_TIES_H

#include "sim/engine/world_places.h"
#include "sim/run/run_folder.h"

/* A line that the failure needs. */
typedef struct Tie {
    unsigned number;
    /* Its time is that of the line. Its host is 0 if the line is not tied. */
    WorldPlace place;
    SimTime hit_at;          /* when the place came */
    unsigned occurrence, of; /* among equal places, from 1 */
    NodeId only;             /* as in WorldStrike */
} Tie;

/* Plain data. */
typedef struct Ties {
    unsigned count;
    Tie items[WORLD_PLACES_LINES]; /* in the order in which they struck */
    unsigned runs;                 /* that ties_find() has made */
} Ties;

/* Makes runs of one scenario that list their places. */
typedef struct TiesRunner {
    RunOptions run;
    Scenario *scenario;
    SimTime duration;    /* that the scenario had at first */
    Plan *plan;          /* of the folder */
    WorldPlaces *places; /* of the latest run */
    RunResult result;
    bool borrows; /* `run` was prepared by the caller */
} TiesRunner;

/* Lets ties_find() use the snapshots that are made for @run afterwards. */
void ties_prepare(RunOptions *run);
void ties_unprepare(RunOptions *run);
/* A RunOptions.visit that fills the WorldPlaces of ties_prepare(). */
void ties_visit(const RunOptions *run, World *world, const RunResult *result);

/* Returns NULL if scenario or plan of @run cannot be loaded, or if there is no
 * Linux program. Borrows what @run points to. */
TiesRunner *ties_runner_new(const RunOptions *run);
void ties_runner_free(TiesRunner *runner);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(TiesRunner, ties_runner_free)

/* Runs the stored programs of @folder a few times for each fault. Returns false
 * if they do not fail as before, or if there are too many faults. @prepared is
 * NULL, or has the folder's seed and scenario, and lends its snapshots. */
bool ties_find(const RunFolder *folder, const RunOptions *prepared, Ties *ties);
/* Returns plans for the runner's code and seed; the caller owns them. The first
 * has each fault at its place. With @neighbours, the others have one fault at a
 * place nearby. If a place is gone, there are none, and *@gone is its tie. If a
 * place comes later than it did, the runner's scenario gets longer. */
GPtrArray *ties_follow(const Ties *ties, TiesRunner *runner, bool neighbours,
                       const Tie **gone);
/* Returns true if each tied line has struck in the runner's latest run. */
bool ties_struck(const Ties *ties, const TiesRunner *runner);
/* Returns the line @number of @plan that is no order, or NULL. Borrowed. */
const Fault *ties_line(const Plan *plan, unsigned number);

void ties_save(const RunFolder *folder, const Ties *ties);
/* Returns false if @folder has no valid ties for its @plan. */
bool ties_load(const RunFolder *folder, const Plan *plan, Ties *ties);
/* Returns the place of @tie in words. The caller owns the text. */
char *ties_words(const Tie *tie, const Scenario *scenario);

#endif
