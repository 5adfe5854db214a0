/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the user's docker, podman and skopeo for an image that they have on this
 * machine. It never makes them pull one. */
#ifndef SEEDBED_IMAGE_ENGINE_H
#define SEEDBED_IMAGE_ENGINE_H

#include "sim/image/image.h"

/* Returns the image @name as image_cache_add() does. If @digest is not NULL,
 * other images do not count. Returns NULL without an error if no program has
 * it, and appends to @answers what went wrong in them. */
Image *image_engine_find(const char *name, const char *digest, GString *answers,
                         GError **error);

#endif
