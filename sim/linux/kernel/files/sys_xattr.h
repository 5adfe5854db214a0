/* SPDX-License-Identifier: Apache-2.0 */
/* Extended attributes, for other parts of the kernel. */
#ifndef SEEDBED_SYS_XATTR_H
#define SEEDBED_SYS_XATTR_H

#include "sim/linux/kernel/files/inode.h"

#define SYS_XATTR_CAPABILITY "security.capability"

/* As getxattr(), without a look at permissions. */
long sys_xattr_read(const Inode *inode, const char *name, void *out,
                    size_t size);
/* Removes the attribute @name. Returns false if @inode does not have it. */
bool sys_xattr_drop(Inode *inode, const char *name);

#endif
