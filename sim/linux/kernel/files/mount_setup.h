/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the mounts of the setting "mount". They cover parts of the tree after
 * the disk is loaded, so the disk knows nothing of them. */
#ifndef SEEDBED_MOUNT_SETUP_H
#define SEEDBED_MOUNT_SETUP_H

#include "sim/linux/kernel/files/inode.h"

/* Makes their volumes. Call it at the boot, before the disk is loaded. */
void mount_setup_start(void);
/* Mounts everything anew, with each tmpfs empty. Takes a reference to the
 * working folder @home, and returns one to the folder that now has its path.
 * May wait. */
Inode *mount_setup_renew(Inode *home);

#endif
