/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out whether other machines may share a file. */
#ifndef SEEDBED_NETWORK_FS_H
#define SEEDBED_NETWORK_FS_H

#include <stdbool.h>

/* Returns true if @path, which must exist, is on a file system such as NFS,
 * SMB or Lustre. Every FUSE file system counts, because the kernel does not
 * know what is behind it. */
bool network_fs_has(const char *path);

#endif
