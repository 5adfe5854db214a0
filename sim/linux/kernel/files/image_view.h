/* SPDX-License-Identifier: Apache-2.0 */
/* With the setting "image", the node's root is that of a container image
 * (sim/linux/image/image_index.h). Its files belong to the node's disk, as
 * those of overlay.h do. */
#ifndef SEEDBED_IMAGE_VIEW_H
#define SEEDBED_IMAGE_VIEW_H

#include "sim/linux/kernel/files/inode.h"

bool image_view_is_on(void);
/* Makes inode_root. */
void image_view_start(void);
/* Returns the root of any image, outside of the tree. @folder must stay
 * valid. */
Inode *image_view_root(const char *folder);
/* Gives the empty @folder of a replica the owner, mode and entries of @model, a
 * folder of an image. Hard links become separate files. */
void image_view_fill(Inode *folder, const Inode *model);
/* Sets inode->real for a regular file of the image. */
void image_view_open(Inode *inode);

#endif
