/* SPDX-License-Identifier: Apache-2.0 */
/* The faults that each request gets, and their order. */
#ifndef SEEDBED_TRY_ORDER_H
#define SEEDBED_TRY_ORDER_H

#include "sim/seedbed_test/tries/plan/try_jobs.h"
#include "sim/seedbed_test/tries/judge/try_record.h"
#include "sim/seedbed_test/tries/plan/try_requests.h"

/* With so many forerunners, a statement is common. */
#define TRY_ORDER_FORERUNNERS 3u

typedef enum TryRound {
    TRY_LIKELY,
    TRY_COMMON, /* likely faults at statements that many routes share */
    TRY_SECOND, /* before this round, each request is tried or inferred */
    TRY_INFERRED,
    TRY_RARE,
    TRY_RAREST,
    TRY_LAST, /* the set-up of the tests */
} TryRound;

/* When a fault ends, unless its duration is over first. */
typedef enum TryHeals {
    TRY_HEALS_LATE,
    TRY_HEALS_ANSWERED, /* the tests have their answer */
    TRY_HEALS_LEVEL,    /* the twin has reached the held statement */
    TRY_HEALS_PASSED,   /* the twin has its answer, or is blocked */
} TryHeals;

typedef struct TryFault {
    const char *name;
    FaultKind kind;
    bool after; /* the service has acted */
    SimTime duration;
    const char *words; /* between the caller and the request */
    TryMethod method;
    uint8_t heals;      /* a TryHeals, or 0 if the request decides */
    SimTime lag;        /* delays the twin; only a retest tries such a fault */
    TryPartner partner; /* of `pairs` */
    bool refuses;       /* the restarted application cannot reach the service */
} TryFault;

/* How far a try goes, if its moment has a horizon. */
typedef enum TryEffort {
    TRY_CONFIRM, /* up to the horizon */
    TRY_GLANCE,  /* as far, but it may be left unconfirmed */
    TRY_PROVE,   /* to the end of the tests */
} TryEffort;

typedef struct Try {
    const TryRequest *request;
    const TryFault *fault;
    const TryMoment *moment;
    TryRound round;
    TryRound postponed; /* its round if other tries predict its result */
    /* A stretch has the requests from one caller to one service, behind one
     * request of the tests, with no commit between them. They count from 0. */
    unsigned stretch;
    unsigned depth;      /* in the bisection of the stretch; 0 at its ends */
    const TryLate *late; /* NULL in other experiments */
    /* For one run of `late`: the index of the point that is held, and how many
     * writes the tests must send. */
    unsigned point, writes;
    TryEffort effort;
    SimTime delay; /* for one run: how long the fault keeps the tests waiting */
    bool surveys;  /* it is part of the survey of the writing routes */
    unsigned staleness; /* in a long suite, the lowest of a round come first */
    unsigned partner;   /* as in TryRace */
} Try;

/* The moment of `late` is near that of its request. */
static inline bool
try_order_has_horizon(const Try *try)
{
    const TryMoment *near =
        try->late != NULL ? try->request->moments : try->moment;

    return near->horizon != 0 && try->effort != TRY_PROVE;
}

/* Returns an array of Try, the most promising first. The caller owns it. It
 * points into @requests and @lates. With @every, it includes the holds that
 * nothing can overtake. */
GArray *try_order_list(const GArray *requests, const GArray *lates, bool every,
                       const Scenario *scenario);

/* Appends the tries of the restart @fault to @tries. */
void try_order_restarts(GArray *tries, const GArray *requests,
                        const TryFault *fault, const Scenario *scenario);
/* These return the host of a restart, and when the tests are held for it. */
NodeId try_order_host(const TryRequest *request, const TryFault *fault);
SimTime try_order_time(const Try *try);

#endif
