/* SPDX-License-Identifier: Apache-2.0 */
/* Descriptors that refer to processes. */
#ifndef SEEDBED_PIDFD_H
#define SEEDBED_PIDFD_H

#include "sim/linux/kernel/base/descriptor.h"

/* Returns a descriptor for the process @id, or -EMFILE. */
int pidfd_new(int id, int flags);
/* Returns the id of the process of @fd. Fails with EBADF. */
int pidfd_id(int fd);
/* Makes the descriptors of @process readable. */
void pidfd_ended(const Process *process);

#endif
