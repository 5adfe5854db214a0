/* SPDX-License-Identifier: Apache-2.0 */
/* Makes one try, in up to three runs. A quick look clears most tries. If it
 * does not, a patient one gives the system time to recover. If a symptom
 * remains, the tests run to their end, and decide between a bug and a
 * suspect. */
#ifndef SEEDBED_TRY_JUDGE_H
#define SEEDBED_TRY_JUDGE_H

#include "sim/tries/try_runs.h"

/* Returns an object with the columns of `request_tries`, which the caller owns.
 * A symptom that is in @memory gets the same outcome again, without a
 * detail. If it is @thorough, one look of that depth replaces the first two. */
JsonNode *try_judge_one(TryRuns *runs, const Try *try, bool thorough,
                        JsonObject *memory);
/* Adds such a @row to @memory. */
void try_judge_remember(JsonObject *memory, JsonNode *row);

#endif
