/* SPDX-License-Identifier: Apache-2.0 */
/* A layer in the cache. Its folder has the contents of its regular files, each
 * named by its number, and a list of all entries. So no name, link, owner or
 * mode of an archive reaches this machine's file system. */
#ifndef SEEDBED_IMAGE_LAYER_H
#define SEEDBED_IMAGE_LAYER_H

#include "sim/util/libarchive.h"

#define IMAGE_LAYER_SIZE_MAX    ((int64_t)32 << 30) /* unpacked */
#define IMAGE_LAYER_ENTRIES_MAX 2000000u            /* also of a whole image */

/* An entry of the list as a GVariant: path, target, extended attributes (see
 * image_index.h), mode, user, group, size, seconds since 1970. The mode of a
 * hard link is 0. The content of entry N is in the file "N". */
#define IMAGE_LAYER_ENTRY "(ayayayuuutx)"

/* Returns a reader of a tar archive, or of any one file if @raw. It undoes
 * compression, and is not yet open. Call libarchive_load() first. */
struct archive *image_layer_reader(bool raw);
typedef struct archive ImageReader;
G_DEFINE_AUTOPTR_CLEANUP_FUNC(ImageReader, LIBARCHIVE(read_free))

/* In these, @folder is the layer's own, and ends with the hexadecimal SHA-256
 * of its tar archive. */
bool image_layer_exists(const char *folder);
/* Makes @folder from the current entry of @from, which may be compressed. On an
 * error, returns false and sets @error. */
bool image_layer_unpack(const char *folder, ImageReader *from, GError **error);
/* Returns the list, which the caller owns. On an error, returns NULL. */
GVariant *image_layer_list(const char *folder, GError **error);

#endif
