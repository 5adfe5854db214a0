/* SPDX-License-Identifier: Apache-2.0 */
/* The nodes of a cluster as they describe themselves: which are up, which one
 * leads, how long their logs are. It is made of the statements in the records,
 * and shows the moment after the last one. Nodes may be wrong: this is what
 * they believe. */
#ifndef SEEDBED_CLUSTER_VIEW_H
#define SEEDBED_CLUSTER_VIEW_H

#include "sim/metrics/membership.h"
#include "sim/engine/record.h"

typedef struct ClusterNode {
    bool up, paused;
    ProbeRole role;
    uint64_t term;
    NodeId leader;                  /* the one it follows, or itself; 0: none */
    uint64_t last, commit, applied; /* indexes of its log */
    uint64_t last_term;             /* of its last entry; only for a Raft */
} ClusterNode;

typedef struct ClusterView {
    unsigned node_count;
    ClusterNode *nodes;  /* by id, from 1 */
    uint64_t commit;     /* the highest index ever committed or applied */
    uint32_t stated;     /* STATEMENT_BIT() of all statements so far */
    uint32_t situations; /* set by the checks of a protocol */
    uint64_t changes;    /* grows when something here may have changed */
    Membership members;
} ClusterView;

void cluster_view_init(ClusterView *view, unsigned node_count);
void cluster_view_clear(ClusterView *view);
void cluster_view_observe(ClusterView *view, const Record *record);

/* A paused node does not lead, whatever it believes. */
static inline bool
cluster_view_leads(const ClusterView *view, NodeId id)
{
    return view->nodes[id].role == PROBE_ROLE_LEADER && !view->nodes[id].paused;
}

/* Returns true if @id runs and is a member since @index, so that it has to
 * apply the log up to there. */
static inline bool
cluster_view_replicates(const ClusterView *view, NodeId id, uint64_t index)
{
    return view->nodes[id].up && membership_has(&view->members, id, index);
}

/* Returns true if any member runs. */
static inline bool
cluster_view_lives(const ClusterView *view)
{
    NodeId id = 1;

    while (id <= view->node_count &&
           !cluster_view_replicates(view, id, MEMBERSHIP_NOW)) {
        id++;
    }
    return id <= view->node_count;
}

#endif
