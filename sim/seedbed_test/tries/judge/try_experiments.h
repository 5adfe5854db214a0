/* SPDX-License-Identifier: Apache-2.0 */
/* What the judge can ask for. An experiment has one run with the fault, and the
 * reference runs whose results are allowed. */
#ifndef SEEDBED_TRY_EXPERIMENTS_H
#define SEEDBED_TRY_EXPERIMENTS_H

#include "sim/seedbed_test/tries/judge/try_record.h"

/* Where a run is cut. Unless they have ended, the tests are held there. */
typedef enum TryCut {
    TRY_CUT_NONE,   /* the experiment has no such run */
    TRY_CUT_FAULT,  /* then it awaits the answer, and heals the fault */
    TRY_CUT_FIRST,  /* likewise, with the hold before all statements */
    TRY_CUT_ALONE,  /* likewise, with the hold of a twin but no twin */
    TRY_CUT_BEFORE, /* without the fault, before the request of the tests */
    TRY_CUT_AFTER,  /* likewise before their next one */
    TRY_CUT_ANSWER, /* likewise at its answer */
    TRY_CUT_END,    /* with the fault, when the tests have ended */
    TRY_CUT_BASELINE,
    TRY_CUT_PLANNED, /* at the fault; only its plan or actions hold the tests */
    TRY_CUT_CONTROL, /* the same, with the plan of the reference */
} TryCut;

typedef enum TryAction {
    TRY_STOP,
    TRY_MOMENT,  /* waits for a second */
    TRY_RECOVER, /* waits for three times tests.recovery */
    TRY_MINUTES, /* gives a job that runs each minute two turns */
    TRY_HOUR,    /* suspends all services for an hour or two */
    TRY_READ,    /* the state */
    TRY_TELL,    /* notes the story so far */
    TRY_RELEASE, /* the tests send the request later, with other luck */
    TRY_RESEND,
    TRY_RETRY,  /* likewise, if it has plainly failed */
    TRY_PROBE,  /* sends the tests' nearest GETs, and one for its URL */
    TRY_KNOCK,  /* sends another request while the first twin is held */
    TRY_REPEAT, /* sends the request into each fault, and then without */
    /* The tests go on. */
    TRY_FOLLOW, /* after a restart; failed requests are sent again */
    TRY_NEXT_FEW,
    TRY_NEXT_SOME,
    TRY_NEXT_ALL,
    TRY_OVERTAKE, /* during the hold; ends the look if they only read */
    TRY_REREAD,   /* sends the GETs that the tests usually send up to here */
    TRY_LIST,     /* notes all their answers so far */
    TRY_IDLE,     /* finds the tables that change by themselves */
} TryAction;

typedef struct TryScript {
    uint8_t cut, actions[7];
} TryScript;

TryScript try_experiments_script(TryExperiment experiment, TrySide side);

#endif
