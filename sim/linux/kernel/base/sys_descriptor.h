/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes for calls that are made of them. An offset of -1 stands for
 * the position of the file. */
#ifndef SEEDBED_SYS_DESCRIPTOR_H
#define SEEDBED_SYS_DESCRIPTOR_H

#include "sim/linux/kernel/base/descriptor.h"

/* The flags of preadv2() and pwritev2(). */
#define SYS_DESCRIPTOR_FLAGS                                                   \
    (RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND)

/* Returns the file of @fd. Fails if it is only open for @wrong_mode, or if it
 * cannot have @offset. */
File *sys_descriptor_file(int fd, int wrong_mode, off_t offset);
long sys_descriptor_read(File *file, UserBytes to, off_t offset);
long sys_descriptor_write(File *file, UserBytes from, off_t offset);

#endif
