/* SPDX-License-Identifier: Apache-2.0 */
/* The bytes of regular files, and the space that they take. Those that programs
 * can write are in real memory files, so that mappings and calls see the same.
 * For files of the disk, these play the part of the page cache.
 *
 * The functions return a count or 0, or a negative errno value. */
#ifndef SEEDBED_CONTENT_H
#define SEEDBED_CONTENT_H

#include "sim/linux/kernel/files/inode.h"

/* The size of the largest file, as in ext4. */
#define CONTENT_SIZE_MAX (((uint64_t)16 << 40) - BASE_PAGE)
/* The most bytes that one content_write() takes. */
#define CONTENT_WRITE_MAX   (BORDER_CALL_BYTES_MAX / 2)
#define CONTENT_WRITE_SEALS (F_SEAL_WRITE | F_SEAL_FUTURE_WRITE)

/* Notes that the disk has @size bytes for a new @inode. May wait. */
void content_restore(Inode *inode, uint64_t size);
/* Fetches them if that is still to do, and may wait for it. Keep a
 * reference. */
long content_fetch(Inode *inode);
/* Calls VolumeOperations.load, which may wait. Keep a reference. */
long content_load(Inode *inode);
/* Drops the whole pages from @start to @end from the cache, so that they are
 * fetched again. Does nothing while the file has a shared mapping. */
void content_evict(Inode *inode, uint64_t start, uint64_t end);
/* Reads from the disk and not from the cache, as with O_DIRECT. Waits. */
long content_read_direct(Inode *inode, UserBytes *to, uint64_t offset);
/* Notes that the bytes of @inode have changed now. */
void content_touch(Inode *inode);
/* For the end of its last open file. A node may have more files than the host
 * allows descriptors, so a small one may move to the shelf, which all share. */
void content_close(Inode *inode);
/* For the end of an inode. */
void content_free(Inode *inode);

/* These need the content to be loaded. */

/* Returns the real descriptor, which the inode owns. */
int content_descriptor(Inode *inode);
long content_read(Inode *inode, UserBytes *to, uint64_t offset);
long content_write(Inode *inode, UserBytes *from, uint64_t offset);
/* Writes as with O_DIRECT. */
long content_write_direct(Inode *inode, UserBytes *from, uint64_t offset);
/* Makes the bytes from @start to @end zero. With @frees, whole pages give up
 * their space. Other threads may run meanwhile. */
void content_zero(Inode *inode, uint64_t start, uint64_t end, bool frees);
/* Gives the disk the bytes from @start to @end, which have changed. */
void content_store(Inode *inode, uint64_t start, uint64_t end);

/* New bytes are zero, and take no space. Loads what it needs. */
long content_resize(Inode *inode, uint64_t size);
/* Takes space for the bytes from @start to @end. */
long content_reserve(Inode *inode, uint64_t start, uint64_t end);
/* Returns false if Inode.written and Inode.space may lack pages with bytes. */
bool content_shows_holes(const Inode *inode);
/* Returns the bytes that the files of @volume take. */
uint64_t content_used(Volume *volume);
/* Returns how many bytes are free. Call it only if the answer matters. */
uint64_t content_room(Volume *volume);

#endif
