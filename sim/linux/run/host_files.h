/* SPDX-License-Identifier: Apache-2.0 */
/* The files of this machine that commands depend on. A run folder has copies of
 * the declared ones, which its scenario names, and a list with the hashes of
 * all. Files are read only for a run that leaves a folder. */
#ifndef SEEDBED_HOST_FILES_H
#define SEEDBED_HOST_FILES_H

#include "sim/engine/record.h"
#include "sim/run/run_host_files.h"

/* Looks for the images of @scenario and lists its bind mounts, so that forked
 * processes have the same ones. Returns a hash of the images' digests, or 0 if
 * it finds none. Also starts pinned_names.h and pinned_copies.h. */
uint64_t host_files_prepare(const Scenario *scenario);
/* Watches the declared files of @scenario (pinned_file.h), also those below
 * declared folders. */
void host_files_watch(const Scenario *scenario);
/* Returns a hash of their contents, or 0 if there are none. */
uint64_t host_files_hash(const Scenario *scenario);

/* Returns false and sets @error if the run folder @folder would be in a
 * declared folder that is no bind mount. */
bool host_files_check(const Scenario *scenario, const char *folder,
                      GError **error);
/* Copies the declared files into the new run folder @folder, and begins its
 * list. On an error, returns false and sets @error. */
bool host_files_store(const Scenario *scenario, const char *folder,
                      GError **error);
/* Makes the commands of @inside, a shallow copy of @scenario and its groups,
 * name the copies in @folder, and images by digest. The new lists are added to
 * @lists. */
void host_files_rename(Scenario *inside, const Scenario *scenario,
                       const char *folder, GPtrArray *lists);

/* Adds the files that @record opens, and the folders that it searches, to
 * @opened, a list of paths that it owns. */
void host_files_observe(GPtrArray *opened, const Record *record);
/* Returns a path of @opened that is gone, or has changed after
 * the real_clock_date() @since. Returns NULL if there is none. Borrowed. */
const char *host_files_changed_since(const GPtrArray *opened, uint64_t since);
/* If @path is a copy in a run folder, returns the path that was declared first;
 * the caller owns it. Otherwise returns NULL. */
char *host_files_original(const char *path);
/* Completes the list in @folder, and stores the withheld files of @opened.
 * On an error, returns false and sets @error. */
bool host_files_write(GPtrArray *opened, const Scenario *scenario,
                      const char *folder, GError **error);
/* Replaces the pins with those of @folder, and returns a sentence for
 * each file in its list that has changed; the caller owns them. If a repetition
 * uses such a file, sets *@matters and leaves nothing pinned. */
char **host_files_load(const char *folder, bool *matters);

#endif
