/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the layers of an image to each other, as the OCI Image Format
 * Specification says in "Image Layer Filesystem Changeset". */
#ifndef SEEDBED_IMAGE_TREE_H
#define SEEDBED_IMAGE_TREE_H

#include <glib.h>
#include <stdbool.h>

/* Writes the index (image_index.h) into @folder, and copies of /etc/passwd and
 * /etc/group. @layers has the folders of the layers, lowest first, as paths
 * from @folder. On an error, returns false and sets @error. */
bool image_tree_write(const char *folder, char **layers, GError **error);
/* Returns the file that has the content of the absolute @path, or NULL. It
 * follows no links. The caller owns the text. */
char *image_tree_file(const char *folder, const char *path);

#endif
