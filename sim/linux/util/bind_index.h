/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the files that a bind mount shows, without their content. A process
 * makes each list once, so its runs see no file come, go or grow. A stored copy
 * has lost its modes, so a file beside it has each key plus its permissions.
 * The next two keys have the bytes of a date, unless those are 0. */
#ifndef SEEDBED_BIND_INDEX_H
#define SEEDBED_BIND_INDEX_H

#include <glib.h>

#include "sim/util/mount_wire.h"

#define BIND_INDEX_SUFFIX ".seedbed-index" /* follows the name of a copy */

typedef struct BindIndex {
    MountIndex *table;
    char *root;      /* without links; NULL for a stored copy */
    char *file;      /* from which a kernel reads the table */
    bool is_project; /* the folder in which Seedbed ran, or one above it */
} BindIndex;

/* Returns the list of the absolute path @root, which is never freed. It lacks
 * Seedbed's results, and the .git of a project. With @is_project, @root is one
 * even if the current folder is elsewhere. Make the first call for a @root
 * before runs are forked. */
const BindIndex *bind_index_get(const char *root, bool is_project);
/* Returns the list beside @copy, or NULL if there is none. */
const BindIndex *bind_index_stored(const char *copy);
/* Writes @index beside @copy. On an error, returns false and sets @error. */
bool bind_index_store(const BindIndex *index, const char *copy, GError **error);

#endif
