/* SPDX-License-Identifier: Apache-2.0 */
/* Unpacks an archive of GNU tar while it arrives. Whatever names and links it
 * has, nothing is written outside the target folder. Only files, folders and
 * symbolic links are made; files replace those that exist. */
#ifndef SEEDBED_UNTAR_H
#define SEEDBED_UNTAR_H

#include <glib.h>
#include <stdbool.h>

typedef struct Untar Untar;

/* Makes the folder @target if it is missing. The caller owns the result. On an
 * error, returns NULL and sets @error. */
Untar *untar_new(const char *target, GError **error);
void untar_free(Untar *untar);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(Untar, untar_free)

/* Takes the next @size bytes. On an error, returns false and sets @error; the
 * caller must then add no more. */
bool untar_add(Untar *untar, const void *bytes, size_t size, GError **error);

#endif
