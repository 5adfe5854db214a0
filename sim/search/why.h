/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the results of `seedbed why` for a failing run: which faults it
 * needs, and how likely the same failure was from each moment on.
 *
 * Many runs fork at a moment and draw another future (forked_runs.h). The odds
 * of this moment are the share of them that fail in the same way. If the odds
 * rise suddenly, this is when the failure was decided. A fault is needed if the
 * odds are lower without it. */
#ifndef SEEDBED_WHY_H
#define SEEDBED_WHY_H

#include "sim/run/run.h"
#include "sim/run/signature.h"
#include "sim/scenario/plan.h"
#include "sim/util/statistics.h"

/* How many futures from one moment failed. */
typedef struct OddsShare {
    unsigned futures;            /* that ran to their end */
    unsigned alike;              /* failed in the same way */
    unsigned other;              /* failed in another way */
    unsigned unjudged;           /* did not fail, but the check lacked data */
    StatisticsInterval interval; /* of alike / futures, 95 % (Wilson) */
} OddsShare;

typedef struct OddsPoint {
    SimTime at; /* from here on, everything is drawn anew */
    OddsShare share;
    unsigned tried; /* futures that were begun; they have the salts from 1 */
    uint64_t failing, passing; /* salts of two examples; 0: there was none */
} OddsPoint;

/* The chance that any fault at all is called needed by mistake. */
#define ODDS_CHANCE 0.05

typedef enum OddsNeed {
    ODDS_NEEDED,  /* the run fails less without it, and not by chance */
    ODDS_UNCLEAR, /* the difference may be chance */
    ODDS_RARE,    /* too few futures fail from there on, even with it */
    ODDS_LATER,   /* it begins after the failure */
} OddsNeed;

/* A line of the plan, or clocks that are wrong from the start. Futures are
 * drawn anew from its beginning. */
typedef struct OddsFault {
    unsigned number; /* of the line; 0: clocks */
    char *words;     /* owned */
    SimTime at;
    OddsShare with, without;
    double vanished; /* the share of the failures that need it */
    double chance;   /* of such a difference if the fault has no effect */
    OddsNeed need;
} OddsFault;

typedef struct OddsProgress {
    uint64_t runs, wall_ns;
    const char *step;
    unsigned points, faults; /* done */
    unsigned fault_count;
} OddsProgress;

struct OddsResult;

typedef struct OddsOptions {
    const char *folder;  /* of a failing run */
    const char *program; /* a file for the nodes; NULL: that of the run */
    const char *out;     /* NULL: FOLDER/why */
    unsigned jobs;       /* 0: one for each core */
    unsigned points;     /* at most, without those of the faults; 0: 16 */
    unsigned futures;    /* from each; 0: 100 */
    /* The real time for all futures. If this and `futures` are 0, Linux
     * programs get as many futures as fit into an estimated CPU time. */
    uint64_t limit_ns;
    bool loosely;
    bool no_pictures;
    const volatile int *stop; /* not 0: stop; or NULL */
    void (*progress)(void *user, const OddsProgress *progress); /* or NULL */
    /* Called once, when all faults are judged. May be NULL. */
    void (*judged)(void *user, const struct OddsResult *result);
    void *user;
} OddsOptions;

typedef struct OddsResult {
    char name[SCENARIO_NAME_MAX + 1];
    char signature[SIGNATURE_SIZE];
    uint64_t seed;
    SimTime failed_at;
    GArray *points; /* of OddsPoint, by time */
    GArray *faults; /* of OddsFault, by time */
    /* If not SIM_NEVER, no single fault is needed, and those up to this time
     * were judged without the later ones. 0: it fails without all of them. */
    SimTime faults_until;
    /* The failure became likely between the points with these indexes. They are
     * equal if it was likely from the start or no moment stands out. If `after`
     * is the last point, which is the failure itself, no earlier point made it
     * likely. */
    unsigned before, after;
    /* The share jumps in the gap before the failure, and no point was left to
     * look into that gap. */
    bool out_of_points;
    bool out_of_time; /* there are fewer futures or points than were wanted */
    bool has_curve;   /* the first point is the start, the last the failure */
    uint64_t runs, wall_ns, cpu_ns;
    /* Of the futures of all points and faults: those that count, those of them
     * that are unjudged (see OddsShare), and those whose process died. */
    unsigned futures, unjudged, lost;
    unsigned checked; /* futures repeated from the start, with equal digests */
    bool from_zero;   /* nodes are processes, so no future was forked */
    bool interrupted; /* some points were not measured */
    bool pictures;    /* why.svg and why.png exist */
    char *picture_error; /* why the pictures are missing; or NULL */
    char *command;       /* runs a future that fails; or "" */
    char out[1024];
} OddsResult;

/* Returns an exit code: 0; 1 if the run does not fail as it did; 254 for bad
 * arguments; 255 for an internal error or if told to stop. Unless it is 0,
 * @error is one line and there is no folder. */
int failure_odds_run(const OddsOptions *options, OddsResult *result,
                     GError **error);
void failure_odds_clear(OddsResult *result);
/* Returns the object for --json and why.json. The caller owns it. */
char *failure_odds_json(const OddsResult *result);
/* Returns alike / futures, or 0 if there were no futures. */
double failure_odds_share(const OddsShare *share);

#endif
