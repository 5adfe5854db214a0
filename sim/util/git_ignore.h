/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes patterns of gitignore(5), without Git or a repository. */
#ifndef SEEDBED_GIT_IGNORE_H
#define SEEDBED_GIT_IGNORE_H

#include <stdbool.h>

#define GIT_IGNORE_FILE ".gitignore"
#define GIT_IGNORE_MADE "# Seedbed made this folder.\n"

/* Returns true if the patterns exclude the absolute @path or a folder above it,
 * even if Git tracks it. A process reads each folder's patterns once. */
bool git_ignore_has(const char *path, bool is_folder);
/* Hides @folder, which is Seedbed's own, unless it has the user's patterns. */
void git_ignore_folder(const char *folder);
/* Hides the file @path, unless its folder is the user's: one that had more than
 * results when Seedbed first tried. Returns false if a repository sees it. */
bool git_ignore_file(const char *path);
/* Like g_mkdir_with_parents(). The first new folder gets GIT_IGNORE_MADE. */
int git_ignore_mkdir(const char *folder);
/* Returns true if Seedbed wrote the patterns of @folder, with @part. */
bool git_ignore_is_own(const char *folder, const char *part);
/* Returns true if the file @name in @folder has only Seedbed's own patterns. */
bool git_ignore_is_unedited(const char *folder, const char *name);
/* Returns true if @path has such patterns, or if they name it. */
bool git_ignore_names(const char *path);

#endif
