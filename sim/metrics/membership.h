/* SPDX-License-Identifier: Apache-2.0 */
/* Which nodes belong to the cluster, according to their statements. The last
 * committed configuration decides, because a removed node may never learn of
 * its removal. If no node states members, all nodes vote. */
#ifndef SEEDBED_MEMBERSHIP_H
#define SEEDBED_MEMBERSHIP_H

#include "nodes/node_set.h"
#include "sim/engine/record.h"

#define MEMBERSHIP_NOW UINT64_MAX

typedef struct MembershipConfiguration {
    uint64_t index; /* in the log; 0: the first members */
    NodeSet voters, old_voters, learners;
} MembershipConfiguration;

typedef struct MembershipNode {
    MembershipConfiguration latest; /* the last one that it stated */
    bool outside;                   /* it is spare, or was removed */
    bool witness;
    uint64_t joined; /* the index of the configuration that added it */
} MembershipNode;

typedef struct Membership {
    unsigned node_count;
    MembershipNode *nodes; /* by id, from 1 */
    MembershipConfiguration committed;
} Membership;

void membership_init(Membership *membership, unsigned node_count);
void membership_clear(Membership *membership);
/* Returns true if the members may have changed. */
bool membership_observe(Membership *membership, const Record *record);

/* Returns true if @id has been a member ever since @index of the log, which may
 * be MEMBERSHIP_NOW. */
static inline bool
membership_has(const Membership *membership, NodeId id, uint64_t index)
{
    return !membership->nodes[id].outside &&
           membership->nodes[id].joined <= index;
}

static inline bool
membership_votes(const MembershipConfiguration *configuration, NodeId id)
{
    return node_set_has(&configuration->voters, id) ||
           node_set_has(&configuration->old_voters, id);
}

#endif
