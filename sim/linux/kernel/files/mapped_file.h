/* SPDX-License-Identifier: Apache-2.0 */
/* The dirty pages of files of the disk: those that programs have written
 * through shared mappings, and that the disk has not got yet. It gets them at a
 * sync, or else within five seconds. sim/linux/kernel/calls/store_watch.h finds
 * the stores. */
#ifndef SEEDBED_MAPPED_FILE_H
#define SEEDBED_MAPPED_FILE_H

#include "sim/linux/kernel/files/inode.h"

/* Grows whenever pages become clean. */
extern uint64_t mapped_file_flushes;

/* Makes the page at @offset dirty. Returns false if it is past the end of the
 * file, or if the disk has no room for it. */
bool mapped_file_store(Inode *inode, uint64_t offset);
bool mapped_file_is_dirty(const Inode *inode, uint64_t offset);
/* Gives the disk the dirty pages with bytes from @start to @end. Other threads
 * may run meanwhile, so keep a reference. */
void mapped_file_flush(Inode *inode, uint64_t start, uint64_t end);
/* Flushes @inode without waiting. Returns false if the pages are too
 * many for one step. */
bool mapped_file_flush_some(Inode *inode);
/* Calls mapped_file_flush() for all files. */
void mapped_file_flush_all(void);
void mapped_file_forget(Inode *inode);

#endif
