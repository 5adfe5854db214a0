/* SPDX-License-Identifier: Apache-2.0 */
/* DISK_NAMES_CHUNK bytes of a Linux program's file.
 *
 * The node's kernel has the same bytes in a memory file, and may lend them. The
 * chunk then maps them and keeps no copy, until one side changes them. A loan
 * is accepted only if the bytes are equal, so it never changes a result. */
#ifndef SEEDBED_DISK_CHUNK_H
#define SEEDBED_DISK_CHUNK_H

#include <stdbool.h>
#include <stdint.h>

typedef struct DiskChunk DiskChunk;

/* Returns a chunk with a copy or a loan of @bytes, which the disk's file @name
 * has at @offset. */
DiskChunk *disk_chunk_new(const char *name, uint64_t offset,
                          const uint8_t *bytes);
void disk_chunk_free(void *chunk);
/* Returns the bytes until the next call. Only write to them with @changes. */
uint8_t *disk_chunk_bytes(DiskChunk *chunk, bool changes);

/* Offers the bytes at @offset of the memory file at @path, whose inode is
 * @lender, for the disk's file @number. The offer is open for this thread
 * until it calls disk_chunk_drop_offers(). */
void disk_chunk_offer(const char *path, uint64_t lender, uint64_t offset,
                      uint64_t number);
void disk_chunk_drop_offers(void);
/* Ends that offer or loan, if it exists. */
void disk_chunk_recall(uint64_t lender, uint64_t offset);

#endif
