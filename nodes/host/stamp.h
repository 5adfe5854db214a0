/* SPDX-License-Identifier: Apache-2.0 */
/* The commit that a program was built from. packaging/commit.sh writes it into
 * the linked program. So a commit that changes no code needs no compiler and no
 * linker, and leaves the build id as it is. */
#ifndef SEEDBED_STAMP_H
#define SEEDBED_STAMP_H

#include <stddef.h>

#define STAMP_SIZE 64u /* bytes in the program's file */

/* Returns 12 digits of the commit's hash, and "-dirty" if files were changed
 * since. Returns "unknown" if the source did not name a commit. Static. */
const char *stamp_commit(void);
/* Prints the answer to --version: "seedbed-kv 0.1.0 commit 75ca445e01d2". */
void stamp_print_version(const char *program);
/* Returns the stamp in @file, the content of a program, or NULL if it has
 * none. */
const char *stamp_find(const char *file, size_t size);

#endif
