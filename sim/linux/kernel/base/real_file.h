/* SPDX-License-Identifier: Apache-2.0 */
/* The real descriptors of a node, and a way to undo all changes of their files.
 *
 * All memory that real processes share is a memory file. A future of a snapshot
 * (supervisor/snapshot.h) changes these files in place. So every descriptor
 * that stays open across steps must come from here, and every change must be
 * announced. */
#ifndef SEEDBED_REAL_FILE_H
#define SEEDBED_REAL_FILE_H

#include "sim/linux/kernel/base/base.h"

/* The memory files of the kernel itself. */
typedef enum RealFileOwn {
    REAL_FILE_VARIABLES,
    REAL_FILE_HEAP,
    REAL_FILE_OWN_COUNT
} RealFileOwn;

typedef struct RealFileRecording *RealFileUndo;

/* How many descriptors the host allows. */
extern uint64_t real_file_limit;

/* These return the descriptor of a new memory file, or a negative errno value.
 * real_file_new_own() needs no heap. */
long real_file_new(uint64_t size);
long real_file_new_own(RealFileOwn which, uint64_t size);
/* Notes that the kernel has opened @fd, a file of the host. */
void real_file_adopt(int fd);
void real_file_close(int fd);
/* Returns true if descriptors are getting scarce, and no mapping, snapshot or
 * disk uses the memory file @fd. No program may notice the answer. */
bool real_file_should_close(int fd);
/* Call it before the bytes of @fd from @start to @end change. Returns @fd. */
int real_file_changing(int fd, uint64_t start, uint64_t end);
/* Lets the disk's file @number share DISK_NAMES_CHUNK bytes at @offset, until
 * they change. Call it in the step that gives the disk the last of them. */
void real_file_lend(int fd, uint64_t offset, uint64_t number);
/* Returns 0 or a negative errno value. */
long real_file_resize(int fd, uint64_t size);
/* As mmap() at the fixed address @start. If @fd is negative, the memory is
 * anonymous. Ends the run if the machine forbids to run the file. */
long real_file_map(uintptr_t start, size_t size, int protection, bool shared,
                   int fd, off_t offset);
/* Returns the @result of a real call that changes mappings. Ends the run if the
 * machine's limits have refused the call, because they differ by machine. */
long real_file_granted(long result);
/* Call it before @fd is mapped in another way. */
void real_file_mapping(int fd, bool shared);

/* Begins to record changes. Recordings may be nested. Like real_file_undo(), it
 * ends the process if the machine has no memory or descriptor left. */
RealFileUndo real_file_record(void);
/* Puts all files and descriptors back, and so also the kernel's variables and
 * heap. The recording goes on, and those inside it end.
 * No other real process may run. */
void real_file_reset(RealFileUndo undo);
/* As real_file_reset(), and ends the recording. */
void real_file_undo(RealFileUndo undo);

#endif
