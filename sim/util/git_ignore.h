/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the patterns of gitignore(5), without Git or a repository. */
#ifndef SEEDBED_GIT_IGNORE_H
#define SEEDBED_GIT_IGNORE_H

#include <stdbool.h>

/* Returns true if the patterns exclude the absolute @path or a folder above it,
 * even if Git tracks it. A process reads each folder's patterns once. */
bool git_ignore_has(const char *path, bool is_folder);

#endif
