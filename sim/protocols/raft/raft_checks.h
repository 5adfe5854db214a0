/* SPDX-License-Identifier: Apache-2.0 */
/* Raft's invariants: the families checks_*.h of this folder, and the state that
 * they share. A family gets each probe or fact before view and shadow are
 * updated, so these show the moment before it. */
#ifndef SEEDBED_RAFT_CHECKS_H
#define SEEDBED_RAFT_CHECKS_H

#include "nodes/raft/raft_wire.h"
#include "sim/checks/checks.h"
#include "sim/protocols/raft/disk_shadow.h"
#include "sim/protocols/raft/raft_view.h"

/* The kind of a CheckMessage without a body: the sender tries to open a
 * stream. */
#define RAFT_CHECKS_CONNECT 0u

typedef struct RaftChecks {
    Checks *checks;
    unsigned node_count;
    RaftView view;     /* what nodes have stated */
    DiskShadow shadow; /* what is really on their disks */
    /* The body of a CheckMessage is a RaftMessage. Its kind is that of the
     * message, or RAFT_CHECKS_CONNECT. Of AppendRequests and SnapshotRequests,
     * only the beginning is decoded, because they are long and frequent. */
    RaftMessage message;
    /* The requests of this record. A leader sends the same requests in the same
     * order to several followers, so the next one is probably that at
     * request_next. */
    GArray *requests; /* RaftRequest, see raft_checks.c */
    unsigned request_next;
    uint64_t request_record;
    uint32_t told; /* bits of the facts with a known value: checks_facts.h */
    uint64_t told_count; /* facts that another Raft has stated */
    uint64_t compared;   /* the highest index with two digests, or 0 */
    NodeId halted;       /* the node that halted in this record, or 0 */
} RaftChecks;

/* Another Raft may state the facts of a step in any order: some come from
 * callbacks of a library, and others are read at the end of the step. Returns
 * the last values that this step states for @probe, or NULL. For nodes/raft the
 * order counts, so this returns NULL. */
const uint64_t *raft_checks_ahead(const RaftChecks *raft, uint32_t probe);
/* Returns true if node @id leads, and sets *@term to its term. */
bool raft_checks_leads(const RaftChecks *raft, NodeId id, uint64_t *term);

extern const CheckGroup raft_checks;

#endif
