/* SPDX-License-Identifier: Apache-2.0 */
/* What open files need of locks. */
#ifndef SEEDBED_SYS_LOCK_H
#define SEEDBED_SYS_LOCK_H

#include "sim/linux/kernel/files/procfs.h"

/* The commands of fcntl() for an Opened. */
long sys_lock_fcntl(File *file, int command, void *argument);
/* Removes all locks of @owner, which is a Process or a File. */
void sys_lock_release(Inode *inode, const void *owner);
/* Returns a process that has locked @inode, if possible not @waiter. Returns
 * NULL if it has ended. */
const Process *sys_lock_holder(const Inode *inode, const Process *waiter);
/* Appends this node's locks on @inode to @out, for other replicas. */
void sys_lock_export(const Inode *inode, Fifo *out);
/* Replaces the locks of the replica @author with those that it has exported. */
void sys_lock_import(Inode *inode, uint32_t author, const void *bytes,
                     size_t size);
/* Removes the locks of the authors from @first to @last. */
void sys_lock_drop_foreign(Inode *inode, uint32_t first, uint32_t last);
/* Prints /proc/locks. */
void sys_lock_print(ProcfsFile *file);

#endif
