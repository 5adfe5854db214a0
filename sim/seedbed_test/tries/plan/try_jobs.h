/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the background jobs of the run without faults, and chooses what the
 * experiment `late` holds. */
#ifndef SEEDBED_TRY_JOBS_H
#define SEEDBED_TRY_JOBS_H

#include "sim/seedbed_test/tries/judge/try_record.h"
#include "sim/seedbed_test/tries/judge/try_times.h"
#include "sim/seedbed_test/tries/plan/try_requests.h"

/* A request has slots for three occurrences, for two replicas, for a try
 * with a TryLate.gap, and for two with a TryLate.rival. */
enum {
    TRY_JOBS_TURNS = 3,
    TRY_JOBS_SPREAD = 5,
    TRY_JOBS_WRITE,
    TRY_JOBS_DELETE,
    TRY_JOBS_SLOTS,
    TRY_JOBS_STARTS = 3
};
/* A test that sends nothing for so long waits for something. */
#define TRY_JOBS_PAUSE (20 * SIM_MS)

typedef struct TryPoint {
    SimTime at;
    NodeId caller, service;
    char name[READER_NAME_SIZE];
} TryPoint;

/* Plain data, because it comes from the process of the run. */
typedef struct TryLate {
    TryMoment moment;
    unsigned request, slot; /* the first is an index of a TryRequest */
    unsigned score;         /* 0: nothing can overtake it */
    unsigned writes;   /* the most that the tests send from TryMoment.from on */
    bool job, claimed; /* without a claim, the job's start is a guess */
    unsigned starts;
    /* What is held, and then the requests with which its work may begin. */
    TryPoint points[1 + TRY_JOBS_STARTS];
    /* If two writes of the tests come before the job of the first has begun,
     * the `second` waits for `gap` in all runs. Otherwise that is 0. */
    TryPoint second;
    SimTime gap;
    /* A partner as in TryRace, or 0. In all runs, it is sent `gap` after the
     * `second`, which is then the cause of the job and does not wait. */
    unsigned rival;
    SimTime lag; /* the longest time that the work of one of `writes` takes */
} TryLate;

/* Returns an array of TryLate, which the caller owns. The tests have ended at
 * @end. Adds the rivals to the partners of @baseline. */
GArray *try_jobs_list(const World *world, const Scenario *scenario,
                      const GArray *requests, SimTime end, Arena *arena,
                      TryObservation *baseline);

#endif
