/* SPDX-License-Identifier: Apache-2.0 */
/* Finds a container image, and brings it into the user's cache.
 *
 * A reference is a name such as postgres:15, or the absolute path of an OCI
 * layout or an archive, to which ":NAME" may be added. It may end with a space
 * and a digest; then only that image will do, wherever it is found. The digest
 * is that of the image's configuration, which Docker calls the image ID. */
#ifndef SEEDBED_IMAGE_H
#define SEEDBED_IMAGE_H

#include "sim/scenario/scenario_image.h"

#define IMAGE_ERROR (g_quark_from_static_string("seedbed-image"))

typedef enum ImageError {
    IMAGE_ERROR_WRONG,
    IMAGE_ERROR_MISSING, /* no source has an image with this name */
    IMAGE_ERROR_CLOSED,  /* the engine is stopped or forbidden */
} ImageError;

/* Returns the image of @reference, which is never freed. On an error, returns
 * NULL and sets @error to one line. The first call may take long. Later ones,
 * also of other threads and of forked processes, give the same answer. */
const Image *image_get(const char *reference, GError **error);
/* Announces a call of image_get(), so that an engine can export several images
 * at once. @reference may be NULL. */
void image_expect(const char *reference);
/* Returns the one of @names whose image was made last, or else the first. It
 * exports nothing. Later calls give the same text, which is never freed. */
const char *image_newest(const char *const *names);
/* After IMAGE_ERROR_MISSING: returns the errors of engines and sources,
 * each after "; ". Borrowed from @error. */
const char *image_obstacles(const GError *error);
/* Returns @reference without its digest. The caller owns the text. */
char *image_name(const char *reference);

#endif
