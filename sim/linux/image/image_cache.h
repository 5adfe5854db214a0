/* SPDX-License-Identifier: Apache-2.0 */
/* The folder `images` in the user's cache. It has a folder for each image,
 * named by its digest, and the folder `layers`, which images share. Processes
 * may use it at the same time, and be killed at any moment. */
#ifndef SEEDBED_IMAGE_CACHE_H
#define SEEDBED_IMAGE_CACHE_H

#include "sim/linux/image/image.h"
#include "sim/linux/image/image_source.h"

/* Returns the image @digest without its reference, or NULL if the cache lacks
 * it or one of its layers. The caller owns it. */
Image *image_cache_load(const char *digest);
/* The same for an image of the source @path, which is added if it is missing.
 * On an error, returns NULL and sets @error. */
Image *image_cache_add(const char *path, const ImageManifest *manifest,
                       GError **error);
/* Makes image_cache_load() also look in @folder, a partial copy of a cache. */
void image_cache_borrow(const char *folder);
/* Returns the folders of the layers of @image. The caller owns the list. */
char **image_cache_layers(const Image *image);
void image_cache_free(Image *image);
/* Returns the path of @name in the cache's folder, which the caller owns. */
char *image_cache_path(const char *name);

#endif
