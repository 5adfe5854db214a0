/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses where a request of the tests is held, and which others race it. */
#ifndef SEEDBED_TRY_PAIRS_H
#define SEEDBED_TRY_PAIRS_H

#include "sim/seedbed_test/tries/judge/try_record.h"
#include "sim/seedbed_test/tries/plan/try_requests.h"

/* Sets TryRequest.race in @requests, and adds the partners to @baseline. @all
 * has its exchanges. */
void try_pairs_find(Arena *arena, const GPtrArray *all, GArray *requests,
                    TryObservation *baseline);
/* Makes @root a partner as it is. Returns its number, or 0 if it cannot be
 * sent. */
unsigned try_pairs_add(Arena *arena, TryObservation *baseline,
                       const Exchange *root);

#endif
