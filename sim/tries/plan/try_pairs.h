/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses two different requests of the tests that may change one row. */
#ifndef SEEDBED_TRY_PAIRS_H
#define SEEDBED_TRY_PAIRS_H

#include "sim/tries/plan/try_requests.h"

/* A longer request does not go into a plan. */
#define TRY_PAIRS_SIZE_MAX 4096u

/* Returns the pair for @commit, one of @all exchanges of the baseline. */
TryPair try_pairs_find(const GPtrArray *all, const Exchange *commit);

#endif
