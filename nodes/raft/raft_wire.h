/* SPDX-License-Identifier: Apache-2.0 */
/* Packs and unpacks the messages of proto/raft.proto. The bytes are the same as
 * protobuf-c's, but nothing is allocated for each field. The checksum is
 * verified, because a datagram may arrive damaged. The data of entries stays in
 * the received buffer. */
#ifndef SEEDBED_RAFT_WIRE_H
#define SEEDBED_RAFT_WIRE_H

#include <glib.h>
#include <stdbool.h>
#include <string.h>

#include "nodes/bytes.h"
#include "nodes/packed.h"

typedef enum RaftEntryKind {
    RAFT_COMMAND = 0,
    RAFT_NOOP = 1,
    RAFT_CONFIGURATION = 2,
    RAFT_SERVICE = 3, /* a command with a head of nodes/service */
    RAFT_STUB = 4,    /* for a witness: the hash of another entry */
} RaftEntryKind;

/* One entry of the log. Its index follows from its place. */
typedef struct RaftEntry {
    uint64_t term;
    uint64_t hash; /* XXH3-64 of data, seeded with kind */
    Slice data;
    RaftEntryKind kind;
} RaftEntry;

/* Returns the hash of @entry as its leader made it. */
static inline uint64_t
raft_entry_origin(const RaftEntry *entry)
{
    uint64_t word;

    if (entry->kind != RAFT_STUB || entry->data.size != sizeof(word)) {
        return entry->hash;
    }
    memcpy(&word, entry->data.data, sizeof(word));
    return GUINT64_FROM_LE(word);
}

/* Some entries in a row. The log is a ring buffer, so a range of it may be two
 * spans. */
typedef struct RaftSpan {
    const RaftEntry *entries;
    unsigned count;
} RaftSpan;

typedef enum RaftMessageKind {
    RAFT_VOTE_REQUEST = 1,
    RAFT_VOTE_REPLY,
    RAFT_APPEND_REQUEST,
    RAFT_APPEND_REPLY,
    RAFT_SNAPSHOT_REQUEST,
    RAFT_SNAPSHOT_REPLY,
    RAFT_READ_REQUEST,
    RAFT_READ_REPLY,
    RAFT_TIMEOUT_NOW,
} RaftMessageKind;

typedef struct RaftMessage {
    RaftMessageKind kind;
    uint64_t term;
    union {
        struct {
            uint64_t last_log_index, last_log_term;
            bool pre_vote;
            bool transferred; /* the leader has handed over to the candidate */
        } vote_request;
        struct {
            bool granted, pre_vote;
        } vote_reply;
        struct {
            uint64_t previous_index, previous_term, commit_index, sequence;
            unsigned entry_count;
            RaftEntry first;     /* after decoding: the first entry */
            const uint8_t *rest; /* and the bytes behind it */
            Slice body;
        } append_request;
        struct {
            bool success;
            uint64_t match_index, conflict_term, conflict_index, last_index;
            uint64_t sequence;
            bool upgraded; /* see raft.proto */
            uint64_t wall; /* see raft.proto */
        } append_reply;
        struct {
            uint64_t last_index, last_term, offset, size, checksum;
            Slice data;
            bool done;
        } snapshot_request;
        struct {
            uint64_t last_index, offset;
            bool done;
        } snapshot_reply;
        struct {
            uint64_t incarnation, number;
        } read_request;
        struct {
            uint64_t incarnation, number, index;
        } read_reply;
    };
} RaftMessage;

/* The largest message, apart from an AppendRequest with entries and a
 * SnapshotRequest with data. */
#define RAFT_WIRE_SMALL 128u

/* Returns how many bytes an entry takes in an AppendRequest. */
size_t raft_wire_entry_size(const RaftEntry *entry);

/* Returns @message packed; the caller releases it. The entries of an
 * AppendRequest come from @spans; its members entry_count and body are
 * ignored. */
Bytes *raft_wire_encode(const RaftMessage *message, const RaftSpan *spans,
                        unsigned span_count);
/* Packs a message without entries or data into @out, which has RAFT_WIRE_SMALL
 * bytes. Returns its size. */
size_t raft_wire_encode_small(const RaftMessage *message, uint8_t *out);

/* Returns the kind of message that @bytes begin with, without looking at the
 * rest. Returns 0 if raft_wire_encode() cannot have packed them. */
RaftMessageKind raft_wire_kind(Slice bytes);
/* Stores what such a message begins with, without looking at the rest: kind and
 * term, and of an AppendRequest the previous index and term. Returns false if
 * it does not begin so. */
bool raft_wire_begin(Slice bytes, RaftMessage *message);
/* Unpacks @bytes. Returns false if they are no message or damaged. The slices
 * in @message refer to @bytes and have the same owner. */
bool raft_wire_decode(Slice bytes, RaftMessage *message);

/* Reads the entries of a decoded AppendRequest one after the other: call it
 * with @number = 0, 1, ... entry_count - 1 and the same @reader. The data
 * refers to the bytes that were decoded. */
void raft_wire_entry(const RaftMessage *message, unsigned number,
                     PackedReader *reader, RaftEntry *entry);

/* Returns the XXH3-64 hash of kind and data. */
uint64_t raft_wire_entry_hash(RaftEntryKind kind, Slice data);

#endif
