/* SPDX-License-Identifier: Apache-2.0 */
/* The open ends of pipes, with or without a name. */
#ifndef SEEDBED_PIPE_END_H
#define SEEDBED_PIPE_END_H

#include "sim/linux/kernel/files/inode.h"

/* Pipes and Unix streams take this many bytes beyond their capacity. */
extern size_t pipe_end_spare;

/* Makes a pipe without a name. */
void pipe_end_pair(int flags, File **reader, File **writer);
/* Opens a named pipe, and may wait for its other end as in fifo(7). Returns 0
 * or a negative errno value. */
long pipe_end_open(Inode *inode, int flags, File **out);

/* Returns the unread bytes, or NULL if @file is no end of a pipe. */
const Fifo *pipe_end_bytes(const File *file);
/* As a read with O_NONBLOCK, but the bytes stay until pipe_end_drop(). */
long pipe_end_peek(File *file, UserBytes *to);
/* Call it right after pipe_end_peek(). All other readers then wait until the
 * current call ends, as they wait for the pipe's mutex on Linux. */
void pipe_end_lock(File *file);
void pipe_end_drop(File *file, size_t size);
/* Returns how many bytes fit, or fails as a write that does not wait. */
long pipe_end_room(File *file);

#endif
