/* SPDX-License-Identifier: Apache-2.0 */
/* With the setting "user", the system's files belong to the node's disk, as on
 * a machine with one file system. The disk stores only what programs change.
 * The host's files are only read. */
#ifndef SEEDBED_OVERLAY_H
#define SEEDBED_OVERLAY_H

#include "sim/linux/kernel/files/inode.h"

/* Moves the tree to the disk, and adds the folders of packages. Call it before
 * shared files are added. Does nothing without the setting "user". */
void overlay_start(Inode *home);
/* Adds the paths of the setting "lend". The working folder @home hides the
 * host's folder in its place. */
void overlay_lend(Inode *home);
/* Returns true if programs see the host's @path as an entry of @folder. */
bool overlay_shows(const Inode *folder, const char *path,
                   const struct stat *facts);
/* Moves a new inode of the host to the disk, with the owner and the mode in
 * @facts. */
void overlay_adopt(Inode *inode, const struct stat *facts);
/* Moves a shared file or folder to the disk, if it is in /etc or /var. */
void overlay_share(Inode *inode);
/* Makes the inode whose Inode.origin is @path, with all its entries. The tree
 * must be unchanged. */
void overlay_find(const char *path);
extern bool overlay_finding; /* overlay_find() is running */
/* Drops the original content of @inode, which leaves it empty. */
void overlay_forget(Inode *inode);
/* Copies original content to the disk, so that @inode can be written. With
 * @empties, the copy is empty. Waits, and holds @inode until the call ends.
 * Returns 0 or a negative errno value. */
long overlay_copy_up(Inode *inode, bool empties);

#endif
