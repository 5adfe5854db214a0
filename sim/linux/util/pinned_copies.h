/* SPDX-License-Identifier: Apache-2.0 */
/* Copies of the files that the user may rebuild during a command. All its runs
 * read the first copy, which has the mode and time of the original. Processes
 * and threads may make copies at the same time. Callers own returned paths. */
#ifndef SEEDBED_PINNED_COPIES_H
#define SEEDBED_PINNED_COPIES_H

#include <glib.h>

#include "sim/util/mount_wire.h"

#define PINNED_COPIES_NAME "/pinned-copies" /* is in the path of each copy */

/* Call it before runs are forked. Without a cache folder, nothing is copied. */
void pinned_copies_start(void);
/* Removes the copies. After a fatal signal, the next command does that. */
void pinned_copies_end(void);
/* Returns the copy of the absolute @path, or NULL if it has none. */
char *pinned_copies_find(MountCopy kind, const char *path);
/* Returns true if all runs of the command read one copy of @path. */
bool pinned_copies_cover(const char *path);
/* Like pinned_copies_find(), but first copies @path if it is of that @kind. */
char *pinned_copies_make(MountCopy kind, const char *path);
/* Returns true if @path is in a Git folder, and its @copy may have a secret. */
bool pinned_copies_has_token(const char *path, const char *copy);
/* Adds the copies below @root to the folder @to. On an error, returns false
 * and sets @error. */
bool pinned_copies_save(MountCopy kind, const char *root, const char *to,
                        GError **error);
/* Replaces the copies of caches with those saved in @from, if it exists. */
void pinned_copies_load(const char *from);

#endif
