/* SPDX-License-Identifier: Apache-2.0 */
/* The log of one node: recent entries in memory, and all entries that the last
 * snapshot does not contain in files on disk.
 *
 * In memory there is a ring buffer with the entries first_index to last_index.
 * Of the entries before, only the term of the last one is known (Raft section
 * 7).
 *
 * On disk there are files called "raft-log-<first index>-<epoch>". Each has a
 * header of 64 bytes, then for each entry a record head of 56 bytes and the
 * data. No place in a file is written twice. When entries are removed (Raft
 * section 5.3), and after every restart, a new file with the next epoch begins
 * at that index. It replaces everything from there on. So new entries cannot be
 * damaged by what a power loss left of old ones. Zeros may follow the last
 * record of a file (NodeTraits.padded_files).
 *
 * An offset counts the bytes of all records from the beginning of the log,
 * through all files. Each record says up to which offset the log was known to
 * be durable when it was written. If there is damage below the largest such
 * offset, the disk is corrupt. Damage above it is what a power loss leaves. */
#ifndef SEEDBED_RAFT_LOG_H
#define SEEDBED_RAFT_LOG_H

#include "nodes/effects.h"
#include "nodes/raft/raft_wire.h"

#define RAFT_LOG_PREFIX   "raft-log-"
#define RAFT_BAD_PREFIX   "raft-bad-" /* log files that --unsafe-recover kept */
#define RAFT_LOG_NAME_MAX 32u
#define RAFT_LOG_HEADER   64u
#define RAFT_LOG_RECORD   56u
/* The longest data of an entry: two values of 1 MiB, a key, and some room. */
#define RAFT_LOG_DATA_MAX (2u * 1024 * 1024 + 8192)

/* One file. It has the entries from first_index to where the next file
 * begins. */
typedef struct RaftSegment {
    char name[RAFT_LOG_NAME_MAX];
    uint64_t first_index;
    uint32_t epoch;
    bool dirty; /* has bytes that may not be durable */
    bool damaged;
    uint64_t last_write; /* the last valid index in it */
    uint64_t offset;     /* where in the log it begins */
} RaftSegment;

typedef struct RaftLog {
    RaftEntry *entries; /* ring buffer of mask + 1 elements; entry i is at i &
                         * mask */
    uint64_t mask;
    uint64_t first_index; /* the first entry that is still here */
    uint64_t last_index;  /* first_index - 1 if the log is empty */
    uint64_t base_term;   /* of entry first_index - 1 */

    GPtrArray *segments; /* RaftSegment, the oldest first */
    unsigned dirty_from; /* the segments before this one are not dirty */
    uint32_t epoch;
    bool fresh_file;    /* the next record begins a new file */
    bool starts_log;    /* and nothing before that file counts */
    uint64_t file_size; /* of the last file */
    uint64_t written_index;
    uint64_t end_offset;    /* the end of the last record written */
    uint64_t durable_index; /* the log is durable up to here */
    uint64_t durable_offset;
    uint64_t segment_size;

    Bytes **trash; /* buffers no longer needed, but effects of this step may
                    * refer to them */
    unsigned trash_count, trash_capacity;
} RaftLog;

void raft_log_init(RaftLog *log, uint64_t segment_size);
void raft_log_clear(RaftLog *log);

/* Releases the buffers that the last step discarded. Call it first in each
 * step. */
void raft_log_begin_step(RaftLog *log);
/* Releases @bytes at the beginning of the next step. The log takes the caller's
 * reference. */
void raft_log_discard(RaftLog *log, Bytes *bytes);

static inline const RaftEntry *
raft_log_at(const RaftLog *log, uint64_t index)
{
    g_assert(index >= log->first_index && index <= log->last_index);
    return &log->entries[index & log->mask];
}

/* Returns the term of entry @index, which is between first_index - 1 and
 * last_index. */
static inline uint64_t
raft_log_term(const RaftLog *log, uint64_t index)
{
    if (index + 1 == log->first_index) {
        return log->base_term;
    }
    return raft_log_at(log, index)->term;
}

/* Adds an entry in memory and keeps its data. raft_log_write() writes it to
 * disk. */
void raft_log_append(RaftLog *log, const RaftEntry *entry);
/* States the last entry with PROBE_RAFT_APPEND. */
void raft_log_tell_last(const RaftLog *log, Effects *fx);
/* Removes all entries from @from on: Raft section 5.3. */
void raft_log_truncate(RaftLog *log, uint64_t from);
/* Drops the entries before @first_index from memory, and removes files that
 * have no others. */
void raft_log_compact(RaftLog *log, uint64_t first_index, Effects *fx);
/* Removes the files that have only entries before first_index. */
void raft_log_remove_files(RaftLog *log, Effects *fx);
/* Drops everything. The log continues after a snapshot that ends with entry
 * @index of term @term. @durable is the last index that is durable already, in
 * the log or in a snapshot. */
void raft_log_reset(RaftLog *log, uint64_t index, uint64_t term,
                    uint64_t durable, Effects *fx);
/* Makes the next record begin a new file, even if the last one is small. */
void raft_log_end_file(RaftLog *log);
/* Stores the @count entries from @from on as one or two spans, and returns how
 * many spans. */
unsigned raft_log_spans(const RaftLog *log, uint64_t from, unsigned count,
                        RaftSpan spans[2]);
/* Returns the first index with the same term as entry @index. */
uint64_t raft_log_term_first(const RaftLog *log, uint64_t index);
/* Returns the last index up to @limit whose term is @term or less, or
 * first_index - 1 if there is none. */
uint64_t raft_log_term_last(const RaftLog *log, uint64_t limit, uint64_t term);

/* Writes all entries that are not written yet. */
void raft_log_write(RaftLog *log, Effects *fx);
/* Stores the names of the files that a SYNC has to cover, the oldest first, at
 * most @limit. Returns how many. @index and @offset say how far the log is
 * durable after that SYNC. */
unsigned raft_log_dirty_files(const RaftLog *log, const char **names,
                              unsigned limit, uint64_t *index,
                              uint64_t *offset);
/* Call this when a SYNC is done, with the @index and @offset that
 * raft_log_dirty_files() gave for it. */
void raft_log_durable(RaftLog *log, uint64_t index, uint64_t offset);

#endif
