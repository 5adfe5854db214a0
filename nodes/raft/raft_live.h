/* SPDX-License-Identifier: Apache-2.0 */
/* What a live host asks of Raft: a snapshot for a backup, and caution after its
 * folder was copied. Both sides send a RaftNote as a datagram of CHANNEL_RAFT
 * from the node to itself, so every program passes it on.
 *
 * A node that DOUBTS its files may have forgotten entries that it acknowledged.
 * Its vote could then elect a leader that lacks them. So it votes, and leads,
 * only if it has seen a VoteRequest of each other voter, and none of them had a
 * more complete log than the candidate. It may also have forgotten a term, and
 * be a majority together with a deposed leader. So it answers a leader only
 * after it has learned the term of a node of each majority. The doubt ends when
 * the node has all that such a leader has committed. */
#ifndef SEEDBED_RAFT_LIVE_H
#define SEEDBED_RAFT_LIVE_H

#include "nodes/effects.h"
#include "nodes/node_set.h"

typedef struct Raft Raft;

typedef enum RaftNoteKind {
    RAFT_NOTE_DOUBT = 1, /* from the host, at the start */
    RAFT_NOTE_CAUGHT_UP, /* the doubt has ended */
    /* From the host. Its `index` is the room for a snapshot, in bytes. One of
     * the next three answers it, with the same serial. */
    RAFT_NOTE_BACKUP,
    /* All entries that were committed before the question are at most `index`.
     * A snapshot with at least this index exists, or is being taken. */
    RAFT_NOTE_SNAPSHOT,
    RAFT_NOTE_NO_LEADER,
    RAFT_NOTE_NO_SNAPSHOTS, /* snapshot_threshold is 0 */
    RAFT_NOTE_NO_ROOM,      /* takes RAFT_NOTE_SNAPSHOT back */
} RaftNoteKind;

typedef struct RaftNote {
    uint64_t kind, serial, index;
} RaftNote;

/* What raft_monitor.c saw when it last looked. */
typedef struct RaftSample {
    SimTime at;
    uint64_t commit_index, commit_term;
    uint64_t received;  /* most bytes of a snapshot since the last commit */
    bool waiting;       /* for a commit */
    SimTime stalled_at; /* the last look that found no headway */
    SimTime stalled;    /* the sum of the times without headway */
} RaftSample;

typedef struct RaftLive {
    RaftSample sample;
    uint64_t leader_commit; /* in the last AppendRequest of a leader */
    uint64_t serial;        /* of the last RAFT_NOTE_BACKUP */
    uint64_t read;          /* the raft_read() that it waits for; 0: none */
    uint64_t backup_index;  /* a snapshot is due until one has this entry */
    uint64_t room;          /* most bytes of a snapshot only for the backup */
    /* Before a removal, the voters are asked after this sequence and time. */
    uint64_t asked;
    SimTime asked_at;
    bool doubts;
    bool heard_all;     /* raft_live_may_elect() has returned true */
    NodeSet heard;      /* nodes whose term is not news to this one */
    NodeSet candidates; /* nodes whose VoteRequest it has seen */
    uint64_t best_index, best_term; /* the most complete log among them */
    uint64_t caught_up_index; /* the doubt ends when this is durable; 0: unknown
                               */
} RaftLive;

/* The functions below are for the parts of Raft only. */
void raft_live_note(Raft *raft, Slice bytes, Effects *fx);
/* Takes the outcome of the reads up to @number. */
void raft_live_read(Raft *raft, uint64_t number, bool good, Effects *fx);
/* Gives up the backup, because its snapshot does not fit. */
void raft_live_no_room(Raft *raft, Effects *fx);

/* Call the remaining functions only while the node doubts. */
/* Notes that the log of @candidate ends with entry @index of @term. Returns
 * true if the node may vote for it. @candidate may be this node. */
bool raft_live_may_elect(Raft *raft, NodeId candidate, uint64_t index,
                         uint64_t term);
/* Returns true if the node may answer its leader. Otherwise, asks the other
 * voters for their terms. */
bool raft_live_may_follow(Raft *raft, Effects *fx);
/* Notes that the leader's commit index is @index. */
void raft_live_committed(Raft *raft, uint64_t index);
/* Ends the doubt if that is due. Call it at the end of each step. */
void raft_live_flush(Raft *raft, Effects *fx);

#endif
