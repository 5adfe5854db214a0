/* SPDX-License-Identifier: Apache-2.0 */
/* A kernel's connection to the log of a shared volume (mount_wire.h). */
#ifndef SEEDBED_VOLUME_LOG_H
#define SEEDBED_VOLUME_LOG_H

#include "sim/linux/kernel/base/thread.h"
#include "sim/util/mount_wire.h"

typedef struct VolumeLog VolumeLog;

/* Returns the log of the volume @number, and joins it at the first call. @apply
 * gets the log's packets, except those that this kernel adds. @name is for
 * messages, and must stay valid. */
VolumeLog *volume_log_get(unsigned number, const char *name,
                          void (*apply)(const MountPacket *packet));
/* Waits until all changes from before the boot are applied. */
void volume_log_await(void);
/* Returns false if this kernel may write until the current thread next waits.
 * Otherwise asks for that right, waits, and returns true; then call it
 * again. */
bool volume_log_claim(VolumeLog *log);
/* Adds a MOUNT_CHANGE, whose payload of @size bytes the caller fills. */
MountPacket *volume_log_append(VolumeLog *log, size_t size);
/* Returns false if @input is not from MOUNT_CHANNEL. */
bool volume_log_input(const Input *input);

#endif
