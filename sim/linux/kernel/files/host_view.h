/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of the host's files that programs see. They can only be read. */
#ifndef SEEDBED_HOST_VIEW_H
#define SEEDBED_HOST_VIEW_H

#include "sim/linux/kernel/files/inode.h"

/* Makes inode_root, with the system's programs and libraries. */
void host_view_start(void);
/* Shows what @source leads to as the entry @name of @folder. @source is as in
 * the setting "share". Returns NULL if it is neither a file nor a folder. */
Inode *host_view_share(Inode *folder, const char *name, const char *source);
/* Returns NULL unless @folder is of a bind mount that began with @path below
 * it. For a folder, the result has its first names, up to an empty one. */
const char *host_view_first_names(const Inode *folder, const char *path);
/* Returns true if @inode is the .git of a mounted project. No folder lists it,
 * so that only a run that asks for it depends on the clone. */
bool host_view_is_repository(const Inode *inode);
/* Gives the new file @inode of the disk the original content of @origin. That
 * is the number of a setting "copy", from 1, and then any path below it. */
void host_view_copy(Inode *inode, const char *origin);
/* Sets inode->real for a regular file. Returns 0 or a negative errno value. */
long host_view_open(Inode *inode);

#endif
