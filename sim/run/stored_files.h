/* SPDX-License-Identifier: Apache-2.0 */
/* The further files of a user's code: those of nodes.files, and the libraries
 * that the loader finds. stored_code.h copies them into run folders.
 *
 * @program is the path of the node program of @group, or of a copy. */
#ifndef SEEDBED_STORED_FILES_H
#define SEEDBED_STORED_FILES_H

#include "sim/scenario/scenario.h"

/* The folder of the libraries in a run folder. */
#define STORED_FILES_LIBRARIES "libraries"

/* Returns the files that nodes.files names, relative to the folder of @program
 * and in a fixed order. The caller owns the list. If an item of the key names
 * no file, sets *@missing to it, else to NULL. @missing may be NULL. */
char **stored_files_list(const ScenarioGroup *group, const char *program,
                         const char **missing);
/* Returns false and sets @error if a node program exists, but an item of
 * nodes.files names no file. */
bool stored_files_check(const Scenario *scenario, GError **error);
/* Returns a hash of the names and contents of stored_files_list(), or 0 if it
 * is empty. */
uint64_t stored_files_hash(const ScenarioGroup *group, const char *program);
/* Returns how many folders the items of nodes.files go up at most. */
unsigned stored_files_depth(const ScenarioGroup *group);
/* Returns a node program that may load files that Seedbed cannot know, and has
 * no nodes.files. Returns NULL if there is none. Borrowed. */
const char *stored_files_unknown(const Scenario *scenario);

/* Returns the libraries of @file, without those of the system and of Seedbed.
 * The caller owns the list. */
char **stored_files_libraries(const char *file);
/* If the run folder @folder has libraries, makes the loader prefer them in this
 * process and its children. For that it warns on standard error, and starts the
 * command again. Call it before anything is printed or written. */
void stored_files_use_libraries(const char *folder);

#endif
