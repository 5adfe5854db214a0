/* SPDX-License-Identifier: Apache-2.0 */
/* The conditions of a sweep (conditions.h), from its table `sweep`. */
#ifndef SEEDBED_SWEEP_CONDITIONS_H
#define SEEDBED_SWEEP_CONDITIONS_H

#include "sim/run/conditions/conditions.h"
#include "sim/sweep/database/results.h"

/* A value of the table `sweep`: a line "HASH NAME" for each file. */
#define SWEEP_CONDITIONS_FILES "file_hashes"
/* Separates the builds in a value of that table if a merge has several. */
#define SWEEP_CONDITIONS_BUILDS " + "
/* Stands in a scenario for the values of --vary. */
#define SWEEP_CONDITIONS_VARIED "(varied)"

/* Adds the files that @scenario names to the lines @files, unless they are
 * there. */
void sweep_conditions_note_files(GString *files, const Scenario *scenario,
                                 EngineIsolation isolation);

/* Returns the conditions without the seeds. @values is the table `sweep`. The
 * caller owns them. */
Conditions *sweep_conditions_new(GHashTable *values);
/* Returns the conditions with the seeds that were run. The caller owns them. On
 * an error, returns NULL and sets @error. */
Conditions *sweep_conditions_read(Results *results, GError **error);
/* Returns the ConditionsDifference between the builds A and B of a sweep with
 * --against. The caller owns the array. */
GArray *sweep_conditions_builds(const Conditions *conditions);
/* Appends all differences between two tables `sweep` to @error, which may be
 * NULL. The error is about the value @name; if that says all, it stays. */
void sweep_conditions_explain(GError **error, const char *name,
                              GHashTable *found, GHashTable *expected);

#endif
