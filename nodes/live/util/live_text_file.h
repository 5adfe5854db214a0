/* SPDX-License-Identifier: Apache-2.0 */
/* The host's small text files in a data folder. Each line has a checksum at its
 * end, so that a damaged file is noticed before the node says anything wrong to
 * its peers.
 *
 * The checksum of a line also covers how many lines follow it, so a file that
 * was cut is noticed, too. Lists from which an operator may delete a line are
 * `editable`: there, it covers only the line.
 *
 * Files of earlier versions have no checksums. They are accepted. */
#ifndef SEEDBED_LIVE_TEXT_FILE_H
#define SEEDBED_LIVE_TEXT_FILE_H

#include <glib.h>
#include <stdbool.h>

/* Returns the text of the file at @path without its checksums, or an empty one
 * if there is no such file. The caller frees it. On an error, returns NULL and
 * sets @error. */
char *live_lines_load(const char *path, bool editable, GError **error);
/* Makes @text, whole lines, the durable content of the file at @path, and adds
 * the checksums. Does nothing if this is its content. On an error, returns
 * false and sets @error, which may be NULL. */
bool live_lines_store(const char *path, bool editable, const GString *text,
                      GError **error);
/* The same for the loop, which must outlive a disk that hangs. After
 * live_lines_limit_wait(), a call whose @error is NULL fails if the disk is
 * late. The write then goes on, and such calls fail until it ends. */
bool live_lines_try_store(const char *path, bool editable, const GString *text,
                          GError **error);
void live_lines_limit_wait(void);
/* Removes the file at @path durably, if it exists. On an error, returns false
 * and sets @error. */
bool live_lines_remove(const char *path, GError **error);

/* For callers that read and write the file themselves. */
/* Returns @text, whole lines, with checksums. The caller frees it. */
GString *live_lines_seal(const char *text, bool editable);
/* Returns the @size bytes of @text without checksums, or NULL if they were
 * damaged or cut. The caller frees the result. */
char *live_lines_unseal(const char *text, gsize size, bool editable);

#endif
