/* SPDX-License-Identifier: Apache-2.0 */
/* What the judges of two requests share, whether these overlap or not. */
#ifndef SEEDBED_TRY_RACES_H
#define SEEDBED_TRY_RACES_H

#include "sim/seedbed_test/tries/judge/try_case.h"

#define EXCUSED(self, excuse, holds, table)                                    \
    try_excuses_grant(self, TRY_EXCUSE_##excuse, holds, table)

/* Returns the table to report, or NULL. Of doubled ones, those with more
 * rows or a longer name mostly follow from the others. */
TryDifference *try_races_culprit(const TryCase *self, unsigned other_fates);
/* Returns the run with a pause between the two, and with other luck, or NULL if
 * the tests do not allow that. */
const TryObservation *try_races_paused(TryCase *self);
/* Returns false if the runs of @depth cannot be compared. */
bool try_races_begin(TryCase *self, TryExperiment depth);
/* Creating and deleting a row have different races. Paths may have names. */
TrySymptom *try_races_add(TryCase *self, const TryDifference *table,
                          const char *words, int rank);
/* Returns true if a service has ended. */
bool try_races_exit(TryCase *self);

#endif
