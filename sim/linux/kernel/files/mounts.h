/* SPDX-License-Identifier: Apache-2.0 */
/* The mount table, on which stat(), statfs() and /proc agree. */
#ifndef SEEDBED_MOUNTS_H
#define SEEDBED_MOUNTS_H

#include "sim/linux/kernel/files/inode.h"

typedef struct Mount {
    const char *path;
    int id, parent;
    Volume *volume;
    unsigned device; /* the major number times 256, plus the minor one */
    const char *source, *type;
    long magic;
    bool read_only, no_exec;
} Mount;

/* A mount comes after its parent. A row without a path ends the table. */
const Mount *mounts_all(void);
const Mount *mounts_find(const Inode *inode);
/* Returns mounts_find(@inode)->device, but faster. */
dev_t mounts_device(const Inode *inode);

/* Adds @count rows, and returns the first, for the caller to set their paths.
 * Call it once. */
Mount *mounts_extend(unsigned count);
/* Shows @root in the place of @point, which may be the same inode, and fills in
 * the row @mount. The caller keeps a reference to @root. */
void mounts_attach(Mount *mount, Inode *root, Inode *point);
void mounts_detach(Inode *root);
/* Returns the mount of @inode if that is from mounts_attach(), or else NULL. */
const Mount *mounts_attached(const Inode *inode);

#endif
