/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the user's docker, podman and skopeo for images that they have on this
 * machine. It never makes them pull one. */
#ifndef SEEDBED_IMAGE_ENGINE_H
#define SEEDBED_IMAGE_ENGINE_H

#include <stdbool.h>

#include "sim/linux/image/image.h"

/* The search for one image. It is over when `image` or `error` is set. */
typedef struct ImageSearch {
    char *name;
    const char *digest; /* if not NULL, other images do not count */
    Image *image;
    GError *error;
    GString *obstacles; /* the errors of sources and engines, each after "; " */
    bool answered;      /* an engine has said whether it has the name */
    bool closed;        /* an engine has failed before any had answered */
} ImageSearch;

/* Goes on with those of @searches that are not over. */
void image_engine_find(GPtrArray *searches);
/* Returns the time in RFC 3339 at which the image @name was made, or NULL if no
 * engine has it. The caller owns the text. */
char *image_engine_created(const char *name);

#endif
