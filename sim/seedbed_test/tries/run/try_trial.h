/* SPDX-License-Identifier: Apache-2.0 */
/* Makes one try: it carries out the runs that the judge of try_rules.h asks
 * for, and writes down the ruling. */
#ifndef SEEDBED_TRY_TRIAL_H
#define SEEDBED_TRY_TRIAL_H

#include "sim/seedbed_test/tries/run/try_runs.h"

/* The column `what` of a try with the outcome "unconfirmed". */
#define TRY_TRIAL_ALIKE    "it begins like a try at another route"
#define TRY_TRIAL_DEFERRED "only the rest of the suite can tell"

/* Returns an object with the columns of `request_tries`, which the caller owns.
 * Its `symptoms` are those of try_record.proto, each with its `cause` and its
 * `detail`, the text of finding.json. A try that looks like one in @memory gets
 * the same symptoms, without details. A @thorough one watches all
 * requests of the tests up to the horizon. */
JsonNode *try_trial_one(TryRuns *runs, const Try *try, bool thorough,
                        JsonObject *memory);
/* Returns true if a known failure would accept @symptom at @route. */
bool try_trial_accepts(const TryRuns *runs, JsonNode *symptom,
                       const char *route);
/* Adds such a @row to @memory. */
void try_trial_remember(JsonObject *memory, JsonNode *row);
/* Makes a try without a memory. Returns what a finding stores of it. */
TryEvidence *try_trial_evidence(TryRuns *runs, Arena *arena, const Try *try);

#endif
