/* SPDX-License-Identifier: Apache-2.0 */
/* Open files that have an inode. */
#ifndef SEEDBED_OPENED_H
#define SEEDBED_OPENED_H

#include "sim/linux/kernel/files/inode.h"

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
    Fifo text;         /* from procfs_read() */
    bool written;      /* bytes were written through it */
} Opened;

/* For a kind of file that begins with an Opened. Its `free` ends with
 * opened_free(). */
#define OPENED_KIND .name = "file", .stat = opened_stat, .closed = opened_closed
void *opened_file(const FileKind *kind, size_t size, Inode *inode, int flags);
void opened_stat(File *file, struct stat *out);
void opened_closed(File *file, Process *process);
void opened_free(File *file);

/* Opens @inode, without a look at permissions. It waits only for a named pipe.
 * Returns 0 or a negative errno value. */
long opened_new(Inode *inode, int flags, File **out);
/* As fsync(), or with @data_only as fdatasync(), for the pages that have bytes
 * from @start to @end. */
long opened_sync(Opened *opened, uint64_t start, uint64_t end, bool data_only);
bool opened_can_sync(const File *file);
/* Returns -EIO once after any sync of the inode has failed, and otherwise 0. */
long opened_sync_error(Opened *opened);
/* Returns O_SYNC, O_DSYNC or 0 for a write with the @flags of pwritev2(). */
int opened_sync_mode(const File *file, int flags);
/* Writes to a regular file, but neither syncs nor waits for a direct write.
 * Stores the offset of the first byte in *@start. */
long opened_write(Opened *opened, UserBytes *from, off_t offset,
                  uint64_t *start);
/* Returns 0 if RLIMIT_FSIZE allows @size. Otherwise sends SIGXFSZ, and returns
 * -EFBIG. */
long opened_check_size(uint64_t size);
/* Returns the inode of @file, or NULL if it is no Opened. */
Inode *opened_inode(const File *file);
/* Returns the file of @fd, or NULL if it is no Opened. Fails with EBADF, also
 * for O_PATH. */
Opened *opened_get(int fd);

#endif
