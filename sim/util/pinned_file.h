/* SPDX-License-Identifier: Apache-2.0 */
/* Files that must stay the same during a long command, although the user may
 * rebuild them. A pinned file has a copy without a name, which ends with this
 * process. If a copy cannot stand in for the file, the file is watched instead,
 * and the command has to stop when it changes.
 *
 * Forked processes inherit the pins. Pin files before any thread starts. */
#ifndef SEEDBED_PINNED_FILE_H
#define SEEDBED_PINNED_FILE_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

typedef enum PinnedUse {
    PINNED_WATCHED,    /* another command reads it, so a copy is of no use */
    PINNED_MODULE,     /* a shared object */
    PINNED_EXECUTABLE, /* it may look for files beside itself */
    PINNED_HELPER,     /* an executable of Seedbed, which does not */
} PinnedUse;

/* Pins @path, and watches the libraries that it needs, except those of the
 * system. Does nothing if @path is already pinned, or is no regular file. */
void pinned_file_add(const char *path, PinnedUse use);
/* Only watches @path, which has @status, and does not read it. Unless @id is 0,
 * the file may be written again with content of this build_id_bytes(). If
 * @lazy, a change matters only once a process has called pinned_file_use(). */
void pinned_file_watch(const char *path, const struct stat *status, uint64_t id,
                       bool lazy);
/* Notes that a run has opened @path. NULL stands for all files. */
void pinned_file_use(const char *path);
/* Returns true if @path is watched and has changed, even if it is unused. */
bool pinned_file_is_stale(const char *path);
bool pinned_file_has(const char *path);
/* Returns the libraries that @path needs, except those of the system. The
 * caller owns the list. */
char **pinned_file_needs(const char *path);
/* Returns a hash of the libraries that are watched, or 0 if there are none. */
uint64_t pinned_file_libraries(void);
/* Returns true if one process can load all these libraries. Otherwise returns
 * false and sets @error to one line. */
bool pinned_file_check_names(GError **error);
/* Returns the path of the copy of @path, or @path if it has none. */
const char *pinned_file_copy(const char *path);
/* Returns the copy only if @path has changed, else @path. */
const char *pinned_file_intact(const char *path);
/* Returns the pinned path that a backtrace calls @object, or else @object. */
const char *pinned_file_original(const char *object);
/* Replaces the paths of copies in the message of @error with the user's. */
void pinned_file_reword(GError *error);
/* Returns true if no watched file has changed. Otherwise returns false and sets
 * @error to one line. */
bool pinned_file_check(GError **error);

#endif
