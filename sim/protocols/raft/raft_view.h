/* SPDX-License-Identifier: Apache-2.0 */
/* The statements of all nodes about their Raft so far: roles, terms, logs,
 * committed and applied entries. Nodes may be wrong.
 * sim/protocols/raft/disk_shadow.h knows what is on their disks.
 *
 * Families of checks get a probe before the view is updated. Each index of a
 * log has a hash of all entries up to it, the prefix hash. Two logs are equal
 * up to an index if their prefix hashes there are equal. A probe takes
 * amortised O(1). */
#ifndef SEEDBED_RAFT_VIEW_H
#define SEEDBED_RAFT_VIEW_H

#include "nodes/cold.h"
#include "nodes/effects.h"
#include "nodes/node_set.h"
#include "nodes/probes.h"
#include "sim/util/index_ring.h"

/* The probes that change the view, and those of which it only remembers that
 * they were stated. */
#define RAFT_VIEW_PROBES                                                       \
    PROBE_RAFT_ROLE, PROBE_RAFT_APPEND, PROBE_RAFT_TRUNCATE,                   \
        PROBE_RAFT_COMMIT, PROBE_RAFT_APPLY, PROBE_RAFT_SNAPSHOT,              \
        PROBE_RAFT_RESTORE, PROBE_RAFT_RECOVER, PROBE_RAFT_VOTE,               \
        PROBE_RAFT_STATE, PROBE_RAFT_MEMBERS, PROBE_RAFT_MORE_MEMBERS

/* The roles of PROBE_RAFT_ROLE. */
#define RAFT_VIEW_LEADER 3u

/* Who votes. */
typedef struct RaftViewMembers {
    uint64_t index; /* where in the log */
    NodeSet voters; /* a majority of them must agree */
    NodeSet voted;  /* and also a majority of these, if there are any */
} RaftViewMembers;

typedef struct RaftViewNode {
    IndexRing log;
    uint64_t base_prefix; /* of everything before log.first */
    bool base_known;
    uint64_t role, term;
    uint64_t leader; /* the one it follows, or itself; 0: none */
    uint64_t commit, applied;
    uint64_t misapplied;     /* the first index applied wrongly, or 0 */
    uint64_t snapshot;       /* the last one that it took or received */
    RaftViewMembers members; /* as it knows them */
    uint32_t stated;         /* bits of the probes stated since its start */
} RaftViewNode;

typedef struct RaftView {
    unsigned node_count;
    bool ours;     /* the nodes run nodes/raft: their messages or files show it.
                    * Another Raft may leave out any of the facts. */
    uint32_t ever; /* bits of the probes that any node ever stated */
    RaftViewNode *nodes; /* by id */
    IndexRing committed; /* everything ever committed, as stated first */
    uint64_t commit_max; /* stated by any node, even if its log is unknown */
    /* The last result of raft_view_next_prefix(), for the next call. */
    struct {
        const RaftViewNode *node;
        uint64_t index, before, prefix;
        bool known;
    } next;
    RaftViewMembers more; /* of PROBE_RAFT_MORE_MEMBERS in this step */
    NodeSet all;
    uint64_t forgotten; /* below every node's snapshot: nothing before it is
                         * kept */
} RaftView;

void raft_view_init(RaftView *view, unsigned node_count);
void raft_view_clear(RaftView *view);

/* Call it when a node starts. It will state its log and its term again. */
COLD void raft_view_restart(RaftView *view, NodeId id);
/* The node is down, so it does not lead. */
COLD void raft_view_down(RaftView *view, NodeId id);
/* Node @id has stated @probe with these values. */
void raft_view_probe(RaftView *view, NodeId id, const uint64_t *values,
                     uint32_t probe);

/* Another Raft may overwrite its log, or replace it by a snapshot, without
 * stating it. Removes everything that conflicts with a new entry at @index. */
void raft_view_make_room(RaftViewNode *node, uint64_t index);
/* Returns true if the log of @node has the entry of a PROBE_RAFT_APPEND with
 * these values. */
bool raft_view_has_entry(const RaftViewNode *node, const uint64_t *values);

/* Returns false if @node may not state such facts at all, so their absence
 * means nothing. */
static inline bool
raft_view_states(const RaftView *view, const RaftViewNode *node, uint32_t probe)
{
    return view->ours || (node->stated >> probe & 1) != 0;
}

/* Returns true if @node commits @index although its log may differ from the
 * committed one, and a snapshot that it did not state may explain that. Then
 * the entries that it applies are judged instead of its log. */
bool raft_view_log_replaced(const RaftView *view, const RaftViewNode *node,
                            uint64_t index);
/* Returns advice for the end of a violation that such a snapshot may have
 * caused, or "". Static. */
const char *raft_view_advice(const RaftView *view, const RaftViewNode *node);

/* Compares two terms or hashes. 0 is unknown. */
static inline bool
raft_view_differ(uint64_t one, uint64_t other)
{
    return one != other && one != 0 && other != 0;
}

/* Returns the members that a PROBE_RAFT_MEMBERS with these values states. */
RaftViewMembers raft_view_members(const RaftView *view, const uint64_t *values);
/* Returns how many of the nodes @who vote. */
unsigned raft_view_voters(const RaftViewMembers *members, const NodeSet *who);
/* Returns true if the nodes @who decide for @members. */
bool raft_view_quorum(const RaftViewMembers *members, const NodeSet *who);

/* Computes the prefix hash of @node's log with the entry @values of
 * PROBE_RAFT_APPEND at its end. Returns false if the log does not end before
 * this entry, or if the entries before it are unknown. */
bool raft_view_next_prefix(RaftView *view, const RaftViewNode *node,
                           const uint64_t *values, uint64_t *prefix);
/* Gets the prefix hash of @node's log at @index. Returns false if it is
 * unknown. */
bool raft_view_prefix_at(const RaftViewNode *node, uint64_t index,
                         uint64_t *prefix);

#endif
