/* SPDX-License-Identifier: Apache-2.0 */
/* The log of one topic on the disk.
 *
 * - A record is *pending* until a SYNC has covered it, and then *committed*.
 *   One SYNC is under way at a time; what comes meanwhile shares the next.
 * - The files, or segments, only grow. Each begins with a description of the
 *   topic without its messages, so any older one can be removed.
 * - After a failure or a restart, the old segment is never written again. The
 *   pending records go into a new one, with the same numbers.
 * - Each entry says how much of its file was durable. Bad bytes in that part
 *   are damage, and are skipped. Later ones are an unfinished write. Records
 *   behind it are dropped, because they would make a producer's missing
 *   messages look like duplicates. After a SYNC of records, the journal writes
 *   a mark unless a record follows. */
#ifndef SEEDBED_JOURNAL_H
#define SEEDBED_JOURNAL_H

#include "nodes/broker/topics/journal_entry.h"
#include "nodes/broker/topics/step_context.h"

#define JOURNAL_PREFIX         "broker-"
#define JOURNAL_SCRATCH_PREFIX "spill-"
/* The number of the journal of TOPIC_INTERNAL, which older releases skip. */
#define JOURNAL_INTERNAL 0u

typedef struct Journal Journal;

/* What all journals of a broker share. */
typedef struct JournalShelf {
    Turn *turn;
    /* Has to apply a committed record, unless the journal is scratch. */
    void (*apply)(void *owner, const TopicRecord *record);
    GTree *requests; /* a ladder of JournalRequest */
    uint64_t last_number;
    /* The last file of JOURNAL_INTERNAL at the start, even if unreadable. */
    uint64_t internal_segment;
    unsigned failing; /* journals with an `error` */
} JournalShelf;

/* A SYNC or READ under way. */
typedef struct JournalRequest {
    Token token;
    Journal *journal; /* NULL if the answer no longer matters */
    void (*done)(const struct JournalRequest *request, int error, Slice bytes);
    uint64_t from, to; /* numbers of records, or offsets of messages */
    TopicPlace place;
} JournalRequest;

typedef struct JournalSegment {
    uint64_t number, size;
    uint64_t first, end; /* the offsets of its batches, or 0 */
    bool needed;         /* a promise may depend on it */
} JournalSegment;

struct Journal {
    JournalShelf *shelf;
    uint64_t number;
    /* It only relieves the memory: its records are applied already, and nobody
     * reads it after a restart. */
    bool scratch;
    Topic *topic;
    void *owner;
    GQueue segments; /* JournalSegment, the oldest first */
    uint64_t last_segment;
    GQueue pending;   /* JournalEntry */
    GList *unwritten; /* the first of them that is not in the last segment */
    uint64_t pending_size;
    uint64_t appended, written, committed; /* numbers of records */
    uint64_t urgent; /* up to here, a producer waits for `written` */

    bool open;        /* the last segment takes more entries */
    uint64_t synced;  /* its durable bytes */
    uint64_t seen;    /* its bytes that the system is known to have */
    uint64_t preface; /* the bytes of its description */
    bool marked;      /* an entry has the number `committed` */
    bool purged;      /* a new segment is due, so that all old ones can go */
    bool syncing, loading;
    int error;                 /* of the last attempt to write, or 0 */
    SimTime write_at, load_at; /* no attempt before these times */
    uint64_t damaged;          /* places that were skipped */
};

/* The @number of a new journal follows shelf->last_number, or is
 * JOURNAL_INTERNAL. */
Journal *journal_new(JournalShelf *shelf, uint64_t number, bool scratch);
void journal_free(Journal *journal);
/* Removes its files, and frees it. */
void journal_remove(Journal *journal);

/* Makes a copy of @record pending. */
void journal_append(Journal *journal, const TopicRecord *record);
/* Writes, syncs and removes what is due. Call it after any change. */
void journal_flush(Journal *journal, uint64_t segment_size);
/* Returns true if all that it has written is durable, or cannot be. */
bool journal_is_quiet(const Journal *journal);
/* Returns the bytes of all its files. */
uint64_t journal_size(const Journal *journal);
/* Returns true if the topic still has one of its batches. */
bool journal_is_used(const Journal *journal);

/* Begins to read an evicted batch and those behind it, unless another READ is
 * under way. A damaged batch is removed from the topic. */
void journal_load(Journal *journal, const TopicBatch *batch);

/* Handles INPUT_SYNCED or INPUT_READ, and sets @owner to that of the journal,
 * or NULL. Returns false if no journal has asked for it. */
bool journal_answer(JournalShelf *shelf, const Input *input, void **owner);

/* The rest is for journal_load.c and journal_recovery.c. */
const char *journal_file(const Journal *journal, uint64_t segment);
const char *journal_error_text(int error);
Token journal_request(JournalRequest request);
JournalSegment *journal_add_segment(Journal *journal, uint64_t number);
void journal_note_batch(JournalSegment *segment, const TopicRecord *record);
void journal_push(Journal *journal, const JournalEntry *entry);
void journal_commit(Journal *journal, uint64_t number);
void journal_report_damage(Journal *journal, TopicPlace place);

#endif
