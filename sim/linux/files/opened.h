/* SPDX-License-Identifier: Apache-2.0 */
/* Open files that have an inode. */
#ifndef SEEDBED_OPENED_H
#define SEEDBED_OPENED_H

#include "sim/linux/files/inode.h"

/* The devices that need no `open`, with Linux's numbers. */
enum {
    OPENED_NULL = 0x103,
    OPENED_ZERO = 0x105,
    OPENED_FULL = 0x107,
    OPENED_RANDOM,
    OPENED_URANDOM,
};

typedef struct Opened {
    File file;
    Inode *inode;
    off_t offset;      /* in a folder: the entries that were listed */
    char *last_name;   /* that was listed, or NULL */
    unsigned failures; /* of the inode's syncs, that it has reported */
    Fifo text;         /* what inode->print has made */
} Opened;

/* Opens @inode, without a look at permissions. It waits only for a named pipe.
 * Returns 0 or a negative errno value. */
long opened_new(Inode *inode, int flags, File **out);
/* As fsync(), or with @data_only as fdatasync(), for the pages that have bytes
 * from @start to @end. */
long opened_sync(Opened *opened, uint64_t start, uint64_t end, bool data_only);
/* Returns the inode of @file, or NULL if it is no Opened. */
Inode *opened_inode(const File *file);
/* Returns the file of @fd, or NULL if it is no Opened. Fails with EBADF, also
 * for O_PATH. */
Opened *opened_get(int fd);

#endif
