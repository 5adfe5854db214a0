/* SPDX-License-Identifier: Apache-2.0 */
/* The files in a service's volumes, as rows. The caller owns all results. */
#ifndef SEEDBED_STORE_FILES_H
#define SEEDBED_STORE_FILES_H

#include "sim/scenario/scenario.h"
#include "sim/seedbed_test/stores/store_rows.h"

/* Returns the paths of the volumes in which @command may store data. Leaves out
 * the shared ones whose names are in the set @seen, and adds the others. @seen
 * may be NULL. */
char **store_files_folders(const ScenarioCommand *command, GHashTable *seen);
/* Returns true if the files of @group tell nothing. If it @runs, it has been
 * asked in a protocol other than HTTP, and has called no other service. If it
 * has ended, it has never been asked. */
bool store_files_are_opaque(const ScenarioGroup *group, bool runs,
                            const GPtrArray *exchanges);
/* Returns the Visit.command that lists @folder. */
char *store_files_command(const char *folder);
/* Adds the output @list of that command to @rows, without the files of the
 * other @folders. */
void store_files_add(const char *folder, char **folders, const GString *list,
                     StoreRows *rows);

#endif
