/* SPDX-License-Identifier: Apache-2.0 */
/* The virtual times that the judge knows, each with its reason. */
#ifndef SEEDBED_TRY_TIMES_H
#define SEEDBED_TRY_TIMES_H

#include "nodes/node.h"

/* `late` holds a message longer than workers poll, and shorter than most
 * callers wait. */
#define TRY_TIMES_HOLD (2 * SIM_S)
/* A fix must bear these holds. A job may have a lock that expires in 10 s. */
#define TRY_TIMES_RETEST     (100 * SIM_S)
#define TRY_TIMES_RETEST_JOB (9 * SIM_S)
/* Hardly any timer or time-out is shorter, so a lesser delay is none. */
#define TRY_TIMES_DELAY (100 * SIM_MS)
/* A test may run out of time if its response comes this much later. */
#define TRY_TIMES_IMPATIENT (500 * SIM_MS)
/* A request that fails after so long has waited, and was not just refused. */
#define TRY_TIMES_HANG SIM_S

#endif
