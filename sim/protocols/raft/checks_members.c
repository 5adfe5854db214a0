/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/protocols/raft/checks_members.h"

#include <inttypes.h>

#include "nodes/probes.h"

typedef struct ChecksMembers {
    Checks *checks;
    RaftChecks *raft;
    NodeId doubt; /* it has removed the entry of its configuration; 0: none */
} ChecksMembers;

static void began(ChecksMembers *members, NodeId id, uint64_t index,
                  NodeSet voters, NodeSet voted);
static bool overlap(NodeSet a, NodeSet b);

static void
on_probe(void *family, NodeId id, const uint64_t *values, uint32_t probe)
{
    ChecksMembers *members = family;
    const RaftViewNode *node = &members->raft->view.nodes[id];

    if (probe == PROBE_RAFT_TRUNCATE) {
        if (values[0] <= node->members.index &&
            node->members.index > node->snapshot) {
            members->doubt = id;
            checks_settle(members->checks);
        }
        return;
    }
    members->doubt = 0;
    if (node->role == RAFT_VIEW_LEADER && values[0] > node->members.index) {
        RaftViewMembers next = raft_view_members(&members->raft->view, values);

        began(members, id, next.index, next.voters, next.voted);
    }
}

/* The new leader must not lack anything, or it is not elected. It may have
 * restarted, and not said yet what is on its disk. */
static void
on_message(void *family, const CheckMessage *message)
{
    ChecksMembers *members = family;
    const RaftViewNode *nodes = members->raft->view.nodes;
    const DiskShadowNode *disk = &members->raft->shadow.nodes[message->to];
    uint64_t held = MAX(disk_shadow_durable(disk), disk->lost);

    if (message->now && MAX(nodes[message->to].log.last, held) <
                            nodes[message->from].log.last) {
        checks_violate(members->checks, "transfer-behind", message->from,
                       "hands over to node %u, whose log ends at %" PRIu64
                       ", not %" PRIu64,
                       message->to, nodes[message->to].log.last,
                       nodes[message->from].log.last);
    }
}

/* C4: a leader has appended configuration @index. */
static void
began(ChecksMembers *members, NodeId id, uint64_t index, NodeSet voters,
      NodeSet voted)
{
    const RaftView *view = &members->raft->view;
    const RaftViewNode *node = &view->nodes[id];
    const RaftViewMembers *old = &node->members;

    if (old->index > node->commit) {
        checks_violate(members->checks, "one-configuration", id,
                       "changed the members at %" PRIu64
                       ", although the change at %" PRIu64 " is not committed",
                       index, old->index);
    } else if (index_ring_has(&node->log, node->commit) &&
               index_ring_at(&node->log, node->commit)->term != node->term) {
        checks_violate(members->checks, "configuration-early", id,
                       "changed the members at %" PRIu64
                       ", before an entry of term %" PRIu64 " was committed",
                       index, node->term);
    }
    if (!overlap(old->voters, voters) && !overlap(old->voters, voted) &&
        !overlap(old->voted, voters) && !overlap(old->voted, voted)) {
        checks_violate(members->checks, "configuration-quorums", id,
                       "changed so many members at %" PRIu64
                       " that old and new majorities can decide separately",
                       index);
    }
}

/* Returns true if every majority of @a has a node of every majority of @b. */
static bool
overlap(NodeSet a, NodeSet b)
{
    int common = (int)node_set_common(&a, &b);
    int only_a = (int)node_set_count(&a) - common;
    int only_b = (int)node_set_count(&b) - common;
    int from_a = (common + only_a) / 2 + 1 - only_a;
    int from_b = (common + only_b) / 2 + 1 - only_b;

    return common > 0 && MAX(from_a, 0) + MAX(from_b, 0) > common;
}

/* A configuration whose entry is removed must not stay in force. */
static void
settle(void *family)
{
    ChecksMembers *members = family;
    NodeId id = members->doubt;

    members->doubt = 0;
    if (id != 0) {
        checks_violate(members->checks, "configuration-removed", id,
                       "keeps the members of entry %" PRIu64
                       ", which is not in its log any more",
                       members->raft->view.nodes[id].members.index);
    }
}

static void *
make(Checks *checks, void *shared)
{
    ChecksMembers *members = g_new0(ChecksMembers, 1);

    members->checks = checks;
    members->raft = shared;
    return members;
}

const CheckFamily checks_members_family = {
    .name = "members",
    .make = make,
    .messages = CHECK_BIT(RAFT_TIMEOUT_NOW),
    .message = on_message,
    .probes = CHECK_PROBES(PROBE_RAFT_MEMBERS, PROBE_RAFT_TRUNCATE),
    .probe = on_probe,
    .settle = settle,
    .free = g_free,
};
