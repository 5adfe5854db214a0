/* SPDX-License-Identifier: Apache-2.0 */
/* Files that are complete or missing. They are written under another name
 * beside the target, and renamed to it when they are complete. Symbolic links
 * are followed; devices and pipes are written directly. */
#ifndef SEEDBED_WHOLE_FILE_H
#define SEEDBED_WHOLE_FILE_H

#include <glib.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

typedef struct WholeFile WholeFile;

/* Replaces the content of @path by @size bytes. They are synced before the file
 * gets its name, so a power failure does no harm. On an error, returns false
 * and sets @error; the file has not changed. */
bool whole_file_write(const char *path, const void *data, size_t size,
                      GError **error);

/* Begins to write @path. On an error, returns NULL and sets @error. */
WholeFile *whole_file_new(const char *path, GError **error);
/* Returns the stream to write to. Borrowed; don't close it. */
FILE *whole_file_stream(WholeFile *file);
/* Gives the file its name and frees @file. If any write failed, returns false
 * and sets @error; the path has not changed. */
bool whole_file_finish(WholeFile *file, GError **error);
/* Removes the incomplete file. The path does not change. NULL is allowed. */
void whole_file_free(WholeFile *file);

/* Files in this folder stay in memory, so each fork of a process has its own
 * copy. When they are closed, they go to the folder of whole_file_settle(). */
#define WHOLE_FILE_LATER "/dev/null/later"
/* Borrows @folder. If it is "", those files are discarded from now on. */
void whole_file_settle(const char *folder);
/* Like fopen() for writing, but also in WHOLE_FILE_LATER. */
FILE *whole_file_open(const char *path);

/* Removes the incomplete files of @process, which has died, from @folder. */
void whole_file_bury(const char *folder, pid_t process);

#endif
