/* SPDX-License-Identifier: Apache-2.0 */
/* A run folder as one file, which GNU tar can also unpack. */
#ifndef SEEDBED_RUN_ARCHIVE_H
#define SEEDBED_RUN_ARCHIVE_H

#include "sim/run/run_folder.h"

#define RUN_ARCHIVE_SUFFIX ".tar.gz"

/* Writes @folder to the file @path, which is private if one of its files is. On
 * an error, returns false and sets @error. Git objects set @has_history,
 * and secrets their `places`. */
bool run_archive_write(const RunFolder *folder, bool images, bool no_secrets,
                       const char *path, bool *has_history, GError **error);
/* Unpacks the archive @path below out/unpacked, unless it is there. Returns its
 * run folder, which the caller owns, or NULL with @error set. */
char *run_archive_open(const char *path, GError **error);
/* If @path is in a run folder that came with images, lets runs use them. */
void run_archive_use_images(const char *path);

/* Takes @bytes, and sets the `places` of their secrets. With @replace, returns
 * them with marks instead. Output is also masked, which cannot be undone. */
GBytes *run_secrets_take(GBytes *bytes, bool replace, bool is_output);
/* Replaces the marks below @path by their values. Adds each variable that is
 * unset or differs to @missing, which begins with a blank. */
void run_secrets_restore(const char *path, GString *missing);
/* If secrets are declared, masks the output in the run folder @folder. Warns if
 * a stored input has a value. On an error, returns false and sets @error. */
bool run_secrets_hide(const char *folder, GError **error);

#endif
