/* SPDX-License-Identifier: Apache-2.0 */
/* What the rest of the kernel needs of the file system. */
#ifndef SEEDBED_FILESYSTEM_H
#define SEEDBED_FILESYSTEM_H

#include "sim/linux/kernel/files/procfs.h"

/* Makes the root folder, with the host's files and @rows. Call it first. */
void filesystem_make_root(const ProcfsRow *rows);
/* Makes the tree, without the files of the disk. Runs in no thread. */
void filesystem_start(const Input *start);
/* Handles INPUT_SYNCED and INPUT_READ. */
void filesystem_input(const Input *input);
/* Waits until the files are loaded, and returns the node's own folder with a
 * new reference. Each command's first thread calls it before it opens
 * anything. */
File *filesystem_home(void);
extern bool filesystem_loading; /* a thread is loading the files */
/* Call it for each start of the command. The next filesystem_home() then
 * empties each tmpfs. */
void filesystem_remount(void);
/* Opens @path, a text of the kernel, to execute it. Returns 0 or a negative
 * errno value. Stores a file whose `map` works in *@file, and the path without
 * links in @resolved, which has PATH_MAX bytes. */
long filesystem_open_program(const char *path, File **file, char *resolved);
/* Adds a file that the kernel makes up, with its folders, before
 * filesystem_start(). @open returns a new open file each time. */
void filesystem_add_device(const char *path, File *(*open)(int flags));
/* The same for any kind of file, at any time before the first thread. */
Inode *filesystem_add_fixed(const char *path, Volume *volume, mode_t mode);
/* Adds a short @text that can be executed, like a device. */
void filesystem_add_script(const char *path, const char *text);

/* Call it before the command runs again. If the setting "damaged" is there, it
 * empties the page cache, as Linux may at any time, so that programs meet the
 * damage. Each setting "empty" names an inode that has no bytes on the disk. */
void filesystem_restart(void);
/* Fills hosts, hostname and resolv.conf in /etc from the settings. */
void filesystem_write_names(void);
/* For named Unix sockets; @path is a text of the kernel. These return the
 * number of the socket's inode, which is never given to another, or the
 * negative errno value for bind() and for connect(). */
long filesystem_make_socket(const char *path);
long filesystem_find_socket(const char *path);

#endif
