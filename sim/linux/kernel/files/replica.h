/* SPDX-License-Identifier: Apache-2.0 */
/* A kernel's copy of a shared volume; it has one for each mount. All replicas
 * begin with the same files of the host or of an image, which cost nothing
 * until they are used. Then they apply the same log of changes. */
#ifndef SEEDBED_REPLICA_H
#define SEEDBED_REPLICA_H

#include "sim/linux/kernel/files/inode.h"

/* Returns the empty top folder of a new replica of the volume @number. Add the
 * first files before the step ends. @name is as for volume_log_get(). */
Inode *replica_new(unsigned number, const char *name);

#endif
