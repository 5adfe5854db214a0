/* SPDX-License-Identifier: Apache-2.0 */
/* Repeats changes on the virtual disk, as sim/disk/disk_names.h describes. They
 * go there at once, because Linux may write them back at any time. The
 * disk knows what of them is durable.
 *
 * The functions do nothing for an inode of another volume. */
#ifndef SEEDBED_MIRROR_H
#define SEEDBED_MIRROR_H

#include "sim/linux/kernel/files/inode.h"

/* The accesses to the disk since the boot. */
extern Transfers mirror_reads, mirror_writes;

/* Handles INPUT_SYNCED and INPUT_READ. */
void mirror_input(const Input *input);
/* Waits for the disk in place of the other threads of this process, which have
 * ended. On Linux, they keep its files and locks until then. */
void mirror_await_ended_threads(void);

/* Tells the path of a regular file, or of all files below a folder. */
void mirror_paths(Inode *inode);
/* Returns the room for the @size bytes of a write, which the caller fills. */
void *mirror_write(const Inode *inode, uint64_t offset, size_t size);
void mirror_resize(const Inode *inode);
/* Puts the writes so far in front of later changes of folders. This is the
 * option auto_da_alloc of ext4. */
void mirror_order(Inode *inode);
/* Tells that the last write has bypassed the cache. */
void mirror_direct(const Inode *inode);
/* Tells how much space @inode takes after fallocate(). */
void mirror_reserve(const Inode *inode);
void mirror_remove(const Inode *inode);

/* Appends @records to the log for @inode, and to that for @other unless it is
 * the same one. An fsync() of @changed, which may be NULL, commits them. */
void mirror_log(const Inode *inode, const Inode *other, const Inode *changed,
                const Fifo *records);
/* Makes the disk's file @name empty. */
void mirror_empty(const char *name);
/* From now on the disk counts as set up. All that is on it is durable. */
void mirror_install(bool was_installed);
/* Returns true if the fault `disk-full` refuses space, and notes that it
 * has. */
bool mirror_refuses_space(void);

/* Gets the result of a request in place of the caller. @hear must not wait. */
typedef struct MirrorReply {
    void (*hear)(void *owner, long error);
    void *owner;
} MirrorReply;

/* These wait for the disk, and return 0 or a negative errno value. If @reply is
 * not NULL, they return 0 at once. */

/* Makes the pages of @inode durable that have bytes from @start to @end, or all
 * files if @inode is NULL. With @data_only, as fdatasync() does. */
long mirror_sync(Inode *inode, uint64_t start, uint64_t end, bool data_only,
                 const MirrorReply *reply);
/* Appends to @out @size bytes of the disk's file @name from @offset on, or
 * fewer if only zeros follow. @size is at most MIRROR_CHUNK. */
long mirror_read(const char *name, uint64_t offset, size_t size, Fifo *out);
#define MIRROR_CHUNK ((size_t)4 << 20)
/* Waits for one access to the device, which the faults of @inode can hit. */
long mirror_access(const Inode *inode, const MirrorReply *reply);
/* Returns the name of @inode on the disk. It is valid until the step ends. */
const char *mirror_name(const Inode *inode);

#endif
