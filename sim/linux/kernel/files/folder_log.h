/* SPDX-License-Identifier: Apache-2.0 */
/* The folders on the virtual disk: a log of their changes, from which each
 * start makes the tree again. */
#ifndef SEEDBED_FOLDER_LOG_H
#define SEEDBED_FOLDER_LOG_H

#include "sim/linux/kernel/files/lookup.h"

/* Logs what the entry at @place names now, and in the same atomic step the
 * entry at @other, which may be NULL. */
void folder_log_entries(const Lookup *place, const Lookup *other);
/* Logs the owner, permissions, times and extended attributes of @inode. */
void folder_log_attributes(const Inode *inode);

/* Adds what the disk has to the fixed tree, but not yet the bytes of files.
 * @files are those of INPUT_START. Waits for the disk. Returns false if that
 * was never set up, and is empty. */
bool folder_log_load(const FileInfo *files, unsigned count);

#endif
