/* SPDX-License-Identifier: Apache-2.0 */
/* Loads libarchive when it is first needed. It brings in libxml2, ICU
 * and the C++ library, which would slow down each start and each fork. */
#ifndef SEEDBED_LIBARCHIVE_H
#define SEEDBED_LIBARCHIVE_H

#include <archive.h>
#include <glib.h>
#include <stdbool.h>

/* Returns false and sets @error if the library is missing. */
bool libarchive_load(GError **error);
/* These return a function of the loaded library. */
void *libarchive_function(const char *name);
#define LIBARCHIVE(name)                                                       \
    ((__typeof__(&archive_##name))libarchive_function("archive_" #name))

#endif
