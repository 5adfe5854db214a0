/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the baseline and the tries into a sweep's database. On an error, these
 * functions return false and set @error. */
#ifndef SEEDBED_TRY_ROWS_H
#define SEEDBED_TRY_ROWS_H

#include "sim/seedbed_test/tries/run/try_failures.h"
#include "sim/sweep/database/results.h"

bool try_rows_add_baseline(Results *results, const TryRuns *runs,
                           GError **error);
/* @row comes from try_trial_one(). */
bool try_rows_add(Results *results, JsonNode *row, GError **error);
/* Replaces the detail that has the `request`, `fault` and `kind` of @row. */
bool try_rows_set_detail(Results *results, JsonNode *row, GError **error);
/* Returns true if @try has a row that meets @condition, which is SQL. */
bool try_rows_has(Results *results, const Try *try, const char *condition);

#endif
