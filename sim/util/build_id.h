/* SPDX-License-Identifier: Apache-2.0 */
/* Identifies this build, and finds its other files. */
#ifndef SEEDBED_BUILD_ID_H
#define SEEDBED_BUILD_ID_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Returns "seedbed 0.1.0 HASH (gcc ..., bugs, sanitize)". Static. The text
 * lacks the commit, because commits with the same code are the same build. */
const char *build_id_text(void);
/* Returns a hash of the file at @path, or 0 if it cannot be read. The hash of
 * a program of Seedbed does not depend on its commit. */
uint64_t build_id_file(const char *path);
/* Like build_id_file(), for the content of a file. */
uint64_t build_id_bytes(const char *data, size_t size);
/* Returns the path of @installed in share/seedbed, even if the installation was
 * moved. A program in a build folder gets @source of the source tree. The
 * caller frees the path. */
char *build_id_data(const char *installed, const char *source);
/* Returns the path of seedbed-node: $SEEDBED_NODE, or the file beside this
 * program, or the installed one. Static. */
const char *build_id_node_binary(void);
/* Returns the path of a file such as clock-ahead.so, beside this program or
 * installed, or NULL if it is missing. The caller frees it. */
char *build_id_helper(const char *name);
/* Returns the path at which seedbed-linux was first found, or NULL. */
const char *build_id_kernel(void);

#endif
