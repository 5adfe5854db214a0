/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which earlier results may be removed. A folder of results has a
 * record of the files that Seedbed wrote there, with hashes of their contents,
 * and of the failures that it shows. Nothing else is removed or overwritten: it
 * is renamed to NAME.~1~, NAME.~2~, ...
 *
 * A record that cannot be written is no error, because then more is kept. */
#ifndef SEEDBED_OWN_FILES_H
#define SEEDBED_OWN_FILES_H

#include <glib.h>

#define OWN_FILES_RECORD ".seedbed-files"

/* True if own_files_tell() prints nothing. */
extern bool own_files_quiet;

/* Records @path, which is a file in @folder or @folder itself with all below
 * it. Also records @failures, which ends with NULL. Equal texts stand for the
 * same failure. Each of @path and @failures may be NULL. */
void own_files_add(const char *folder, const char *path,
                   const char *const *failures);
/* If the folder of @to has a record, adds the file @from under the name of @to,
 * and returns true. */
bool own_files_note(const char *from, const char *to);
/* Call this before @from is renamed to @to. Calls own_files_note(). If the
 * record lacks the present file @to, renames that. On an error, returns false
 * and sets errno. */
bool own_files_replace(const char *from, const char *to);
/* Returns true if the folder @old must stay when @fresh takes its place at
 * @path: it has a file that is not in a record, or a failure that neither
 * @fresh nor another of @path.~1~, @path.~2~, ... shows. */
bool own_files_must_stay(const char *old, const char *fresh, const char *path);
/* Tells the user that an earlier folder or file is now at @path. */
void own_files_tell(const char *path);

#endif
