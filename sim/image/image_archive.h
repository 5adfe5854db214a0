/* SPDX-License-Identifier: Apache-2.0 */
/* Loads libarchive when an image is first unpacked. It brings in libxml2, ICU
 * and the C++ library, which would slow down each start and each fork. */
#ifndef SEEDBED_IMAGE_ARCHIVE_H
#define SEEDBED_IMAGE_ARCHIVE_H

#include <archive.h>
#include <glib.h>
#include <stdbool.h>

/* Returns false and sets @error if the library is missing. */
bool image_archive_load(GError **error);
/* These return a function of the loaded library. */
void *image_archive_function(const char *name);
#define IMAGE_ARCHIVE(name)                                                    \
    ((__typeof__(&archive_##name))image_archive_function("archive_" #name))

#endif
