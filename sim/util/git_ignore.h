/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes patterns of gitignore(5), without Git or a repository. */
#ifndef SEEDBED_GIT_IGNORE_H
#define SEEDBED_GIT_IGNORE_H

#include <stdbool.h>

#define GIT_IGNORE_FILE ".gitignore"

/* Returns true if the patterns exclude the absolute @path or a folder above it,
 * even if Git tracks it. A process reads each folder's patterns once. */
bool git_ignore_has(const char *path, bool is_folder);
/* Hides @folder, which is Seedbed's own, unless it already has patterns. */
void git_ignore_folder(const char *folder);
/* Hides the file @path, unless its folder is the user's: one that had more than
 * results when Seedbed first tried. Returns false if a repository sees it. */
bool git_ignore_file(const char *path);
/* Returns true if @path has patterns that Seedbed wrote, or is an archive that
 * they name. */
bool git_ignore_is_own(const char *path);

#endif
