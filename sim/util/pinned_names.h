/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps files that appear on this machine out of the runs of a command. If one
 * run has missed a path, or has listed its folder without it, all runs miss it.
 * So a cache stays warm, but does not grow. Processes and threads may use the
 * pins at the same time. */
#ifndef SEEDBED_PINNED_NAMES_H
#define SEEDBED_PINNED_NAMES_H

#include <glib.h>
#include <stdbool.h>

/* A program that gets this environment variable shares the pins. */
#define PINNED_NAMES_VARIABLE "SEEDBED_PINNED_NAMES"

/* Call it before the runs are forked. Returns the variable's value, which is
 * borrowed. Without memory or a descriptor, nothing is pinned. */
const char *pinned_names_start(void);
/* Notes that a run has looked for @path, and returns true if the run may see
 * it. A @path with a slash at its end says that all entries have been noted. */
bool pinned_names_add(const char *path, bool exists);
/* Returns true if a tool rewrites @path at each start, and can do without it.
 * No run sees such a record. */
bool pinned_names_is_record(const char *path);
/* Returns true if runs must miss @path. */
bool pinned_names_hide(const char *path);
/* On an error, returns false and sets @error. */
bool pinned_names_save(const char *file, GError **error);
/* Replaces the pins with those of @file. If that is missing, none are left. */
void pinned_names_load(const char *file);

#endif
