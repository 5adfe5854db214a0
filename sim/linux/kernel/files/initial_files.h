/* SPDX-License-Identifier: Apache-2.0 */
/* The files that a scenario gives a node: the settings `share`, `copy` and
 * `text`. */
#ifndef SEEDBED_INITIAL_FILES_H
#define SEEDBED_INITIAL_FILES_H

#include "sim/linux/kernel/files/lookup.h"

/* Finds the place of @path from @start, and makes the folders that lead to it.
 * They are @fixed, or else as if a program had made them. */
void initial_files_place(Inode *start, const char *path, bool fixed,
                         Lookup *place);
/* Returns the folder @path. Makes fixed folders for what is missing. */
Inode *initial_files_folder(const char *path);
/* Shows the shared files of the host, and the volumes of an image. */
void initial_files_share(void);
/* Writes the copies and texts. Other threads may run meanwhile. */
void initial_files_write(Inode *home);
/* Returns true if the entry @name of @inode, or with "" @inode itself, is in a
 * volume, a share, a copy or a text. The first call looks up their paths. */
bool initial_files_is_mounted(const Inode *inode, const char *name);

#endif
