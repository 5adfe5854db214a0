/* SPDX-License-Identifier: Apache-2.0 */
/* The bytes of a journal's file. It is a row of entries. Numbers are
 * little-endian.
 *
 *     0   "SBJ1"
 *     4   u32  size of the entry
 *     8   u64  checksum
 *     16  u64  number     \
 *     24  u64  committed   | see JournalEntry
 *     32  u64  end         |
 *     40  u64  synced     /
 *     48  a Record of proto/broker.proto; a "mark" has none
 *
 * The checksum is XXH3-64 of the record's frames. Its seed is XXH3-64 of the
 * bytes from 16 up to the frames, with the seed segment * 2^32 + position. So
 * the copy of an entry within a message is not taken for an entry. */
#ifndef SEEDBED_JOURNAL_ENTRY_H
#define SEEDBED_JOURNAL_ENTRY_H

#include "nodes/broker/topics/topic.h"

#define JOURNAL_ENTRY_HEADER   48u
#define JOURNAL_ENTRY_HEAD_MAX (JOURNAL_ENTRY_HEADER + TOPIC_RECORD_HEAD_MAX)

typedef struct JournalEntry {
    uint64_t number; /* counts the records; 0 in a mark or a description */
    /* When it was written, the records up to this number were durable, and gave
     * the topic this end. So many bytes of its file were durable. */
    uint64_t committed, end, synced;
    TopicRecord record; /* its kind is 0 in a mark */
    TopicPlace place;
} JournalEntry;

/* Writes all but the frames, and returns the size of that. Sets place.size. */
size_t journal_entry_head(JournalEntry *entry,
                          uint8_t out[JOURNAL_ENTRY_HEAD_MAX]);
/* Reads the entry at the start of @bytes, which are at @position of @segment.
 * Returns false if there is no intact one. */
bool journal_entry_read(Slice bytes, uint64_t segment, uint64_t position,
                        JournalEntry *entry);
/* Finds the first intact entry of the whole @file from @position on. */
bool journal_entry_find(Slice file, uint64_t segment, uint64_t position,
                        JournalEntry *entry);

#endif
