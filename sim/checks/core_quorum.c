/* SPDX-License-Identifier: Apache-2.0 */
/* The committed configuration is in force, and so is each later one that a node
 * of the core has in its log (thesis section 4.1). */
#include "sim/checks/core_quorum.h"

static const char *lack_in(const ClusterView *view,
                           const MembershipConfiguration *members,
                           const NodeSet *core);
static NodeSet supporters(const ClusterView *view, const NodeSet *core,
                          NodeId candidate);

const char *
core_quorum_lack(const ClusterView *view, const uint8_t *core)
{
    const Membership *members = &view->members;
    NodeSet set = {0};
    const char *lack;

    if ((view->stated & (STATEMENT_BIT(STATEMENT_MEMBERS) |
                         STATEMENT_BIT(STATEMENT_WITNESS))) == 0) {
        return NULL;
    }
    for (NodeId id = 1; id <= MIN(view->node_count, NODE_SET_MAX); id++) {
        if (core[id]) {
            node_set_add(&set, id);
        }
    }
    lack = lack_in(view, &members->committed, &set);
    for (NodeId id = 0; lack == NULL && (id = node_set_next(&set, id)) != 0;) {
        if (members->nodes[id].latest.index > members->committed.index) {
            lack = lack_in(view, &members->nodes[id].latest, &set);
        }
    }
    return lack;
}

bool
core_quorum_excuses(const Scenario *scenario)
{
    return scenario != NULL &&
           (scenario->rate_count > 0 || scenario->swarm_asked);
}

static const char *
lack_in(const ClusterView *view, const MembershipConfiguration *members,
        const NodeSet *core)
{
    bool all = true;

    for (NodeId id = 1; id <= view->node_count; id++) {
        all = all && (node_set_has(core, id) || !membership_votes(members, id));
    }
    if (all) {
        return NULL;
    }
    if (!core_quorum_reached(members, core)) {
        return "the core has no majority of the voters";
    }
    if (view->commit == 0 &&
        (view->stated & STATEMENT_BIT(STATEMENT_MEMBERS)) != 0) {
        return "the cluster has not begun, and a founder is outside of the "
               "core";
    }
    for (NodeId id = 0; (id = node_set_next(core, id)) != 0;) {
        NodeSet votes = supporters(view, core, id);

        if (membership_votes(members, id) && !view->members.nodes[id].witness &&
            core_quorum_reached(members, &votes)) {
            return NULL;
        }
    }
    return "of the core's voters, only witnesses have the newest entries";
}

static bool
is_majority(const NodeSet *voters, const NodeSet *who)
{
    return node_set_is_empty(voters) ||
           node_set_common(voters, who) > node_set_count(voters) / 2;
}

bool
core_quorum_reached(const MembershipConfiguration *members, const NodeSet *who)
{
    return is_majority(&members->voters, who) &&
           is_majority(&members->old_voters, who);
}

/* Returns @core without the witnesses whose logs are newer than that of
 * @candidate (Raft section 5.4.1). If @candidate is down, returns all of @core:
 * a halted node must not excuse the core. */
static NodeSet
supporters(const ClusterView *view, const NodeSet *core, NodeId candidate)
{
    const ClusterNode *own = &view->nodes[candidate];
    NodeSet votes = *core;

    for (NodeId id = 0; own->up && (id = node_set_next(core, id)) != 0;) {
        const ClusterNode *other = &view->nodes[id];

        if (view->members.nodes[id].witness &&
            (other->last_term != own->last_term
                 ? other->last_term > own->last_term
                 : other->last > own->last)) {
            node_set_remove(&votes, id);
        }
    }
    return votes;
}
