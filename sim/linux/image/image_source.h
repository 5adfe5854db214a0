/* SPDX-License-Identifier: Apache-2.0 */
/* A source of images on this machine: an OCI layout, or what `docker save`
 * writes. Each may be a folder or a tar archive, which may be compressed. */
#ifndef SEEDBED_IMAGE_SOURCE_H
#define SEEDBED_IMAGE_SOURCE_H

#include <glib.h>
#include <stdbool.h>

/* An image in a source. The same one may be listed several times. */
typedef struct ImageManifest {
    char *digest;        /* of `configuration`: "sha256:..." */
    char *configuration; /* JSON */
    char *platform;      /* such as "linux/amd64" */
    char **names;        /* as the source writes them; digests of manifests */
    char **layers;       /* paths in the source, lowest first */
} ImageManifest;

/* Returns the manifests of the source @path, which the caller owns. On an
 * error, or if there are none, returns NULL and sets @error. */
GPtrArray *image_source_list(const char *path, GError **error);
/* Returns the only image for x86-64 among @manifests, which are at least one.
 * Otherwise returns NULL and sets @error. */
const ImageManifest *image_source_choose(const GPtrArray *manifests,
                                         GError **error);
/* Makes those of @folders (image_layer.h) that are missing. There is one for
 * each layer of @manifest. On an error, returns false and sets @error. */
bool image_source_unpack(const char *path, const ImageManifest *manifest,
                         char **folders, GError **error);

#endif
