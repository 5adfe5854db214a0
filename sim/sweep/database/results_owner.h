/* SPDX-License-Identifier: Apache-2.0 */
/* Knows which sweeps work on a folder of results. Each sweep has a number, and
 * locks this byte of a file as long as it lives. The lock ends with the
 * process, so others can find out which claims are void. This works between
 * processes of one machine, and of several if the file system supports
 * locks. */
#ifndef SEEDBED_RESULTS_OWNER_H
#define SEEDBED_RESULTS_OWNER_H

#include "sim/sweep/database/results.h"

#define RESULTS_OWNER_FILE "results.lock"

typedef struct ResultsOwner ResultsOwner;

/* Makes @folder if it is missing, and locks the gate to it. While the gate is
 * locked, no other sweep can begin or end. On an error, returns NULL and sets
 * @error. */
ResultsOwner *results_owner_new(const char *folder, GError **error);
/* Returns true if another running sweep works on the folder. Call it only with
 * the gate locked. */
bool results_owner_others(const ResultsOwner *owner);
/* Returns false if the folder was removed or replaced. */
bool results_owner_has_folder(const ResultsOwner *owner);
/* Call it with the gate locked. Gets a number, removes the claims of dead
 * sweeps, and unlocks the gate. On an error, returns 0 and sets @error. */
uint64_t results_owner_enter(ResultsOwner *owner, Results *results,
                             GError **error);
/* Removes the claims of sweeps that have died since. */
bool results_owner_bury(ResultsOwner *owner, Results *results, GError **error);
/* Also ends the membership. NULL is allowed. */
void results_owner_free(ResultsOwner *owner);

#endif
