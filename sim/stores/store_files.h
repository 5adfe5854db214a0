/* SPDX-License-Identifier: Apache-2.0 */
/* The files in a service's volumes, as rows. The caller owns all results. */
#ifndef SEEDBED_STORE_FILES_H
#define SEEDBED_STORE_FILES_H

#include "sim/scenario/scenario.h"
#include "sim/stores/store_rows.h"

/* Returns the paths of the volumes in which @command may store data. Leaves out
 * the shared ones whose names are in the set @seen, and adds the others. */
char **store_files_folders(const Scenario *scenario,
                           const ScenarioCommand *command, GHashTable *seen);
/* Returns the Visit.command that lists @folder. */
char *store_files_command(const char *folder);
/* Adds the output @list of that command to @rows. */
void store_files_add(const char *folder, const GString *list, StoreRows *rows);

#endif
