/* SPDX-License-Identifier: Apache-2.0 */
/* Updates the view, with one function for each probe. */
#include "sim/protocols/raft/raft_view.h"

#include "nodes/hash.h"
#include "nodes/probes.h"

/* The number of entries that are kept below every node's snapshot, because a
 * node that restarts may state them again. */
#define KEPT 4096u

static void on_append(RaftView *view, RaftViewNode *node,
                      const uint64_t *values);
static void on_commit(RaftView *view, RaftViewNode *node, uint64_t index);
static void on_apply(const RaftView *view, RaftViewNode *node,
                     const uint64_t *values);
static void drop_log(RaftViewNode *node);
COLD static void on_restore(RaftView *view, RaftViewNode *node, uint64_t index);
COLD static void forget(RaftView *view);
static void find_next(RaftView *view, const RaftViewNode *node,
                      const uint64_t *values);
static uint64_t prefix_of(uint64_t before, uint64_t term, uint64_t hash);

void
raft_view_probe(RaftView *view, NodeId id, const uint64_t *values,
                uint32_t probe)
{
    RaftViewNode *node = &view->nodes[id];

    node->stated |= 1u << probe;
    view->ever |= 1u << probe;
    switch (probe) {
    case PROBE_RAFT_ROLE:
        node->role = values[0];
        node->term = values[1];
        node->leader = values[2];
        break;
    case PROBE_RAFT_APPEND:
        on_append(view, node, values);
        break;
    case PROBE_RAFT_TRUNCATE:
        index_ring_cut(&node->log, values[0]);
        /* After a restart, a node may read and drop a log that its snapshot has
         * replaced. Its log then begins behind the snapshot again. */
        if (node->log.last < node->snapshot &&
            node->applied == node->snapshot) {
            on_restore(view, node, node->snapshot);
        }
        break;
    case PROBE_RAFT_COMMIT:
        on_commit(view, node, values[0]);
        break;
    case PROBE_RAFT_APPLY:
        on_apply(view, node, values);
        break;
    case PROBE_RAFT_SNAPSHOT:
        node->snapshot = values[0];
        forget(view);
        break;
    case PROBE_RAFT_RESTORE:
        on_restore(view, node, values[0]);
        break;
    case PROBE_RAFT_MEMBERS:
        node->members = raft_view_members(view, values);
        break;
    case PROBE_RAFT_MORE_MEMBERS:
        view->more.voters.words[values[0] / 64 % NODE_SET_WORDS] = values[1];
        view->more.voted.words[values[0] / 64 % NODE_SET_WORDS] = values[2];
        break;
    default:
        break;
    }
}

bool
raft_view_next_prefix(RaftView *view, const RaftViewNode *node,
                      const uint64_t *values, uint64_t *prefix)
{
    if (view->next.node != node || view->next.index != values[0]) {
        find_next(view, node, values);
    }
    *prefix = view->next.prefix;
    return view->next.known;
}

static void
find_next(RaftView *view, const RaftViewNode *node, const uint64_t *values)
{
    const IndexRing *log = &node->log;
    uint64_t index = values[0], before = 0;
    bool known = false;

    if (index == log->last + 1) {
        before = log->last >= log->first ? index_ring_at(log, log->last)->prefix
                                         : node->base_prefix;
        known = node->base_known;
    } else if (log->last + 1 == log->first) {
        /* The first entry of a log that begins after a snapshot. */
        known = index == 1 || (index_ring_has(&view->committed, index - 1) &&
                               (view->ours || index - 1 <= node->commit));
        /* A crash may leave the end of a log that the snapshot has replaced.
         * Its earlier entries need not be the committed ones. */
        if (index > 1 && index <= node->snapshot &&
            index_ring_has(&view->committed, index) &&
            raft_view_differ(index_ring_at(&view->committed, index)->term,
                             values[1])) {
            known = false;
        }
        if (index > 1 && known) {
            before = index_ring_at(&view->committed, index - 1)->prefix;
        }
    }
    view->next.node = node;
    view->next.index = index;
    view->next.before = before;
    view->next.prefix = prefix_of(before, values[1], values[2]);
    view->next.known = known;
}

static void
on_append(RaftView *view, RaftViewNode *node, const uint64_t *values)
{
    uint64_t index = values[0], prefix;
    bool known;

    if (!view->ours) {
        if (raft_view_has_entry(node, values)) {
            return;
        }
        raft_view_make_room(node, index);
    }
    known = raft_view_next_prefix(view, node, values, &prefix);
    view->next.node = NULL;
    if (index != node->log.last + 1) {
        if (node->log.last + 1 != node->log.first) {
            return; /* a gap, which checks_log.c reports */
        }
        node->log.first = index;
        node->log.last = index - 1;
        node->base_known = known;
        node->base_prefix = view->next.before;
    }
    *index_ring_push(&node->log) = (IndexItem){values[1], values[2], prefix};
}

bool
raft_view_has_entry(const RaftViewNode *node, const uint64_t *values)
{
    return index_ring_has(&node->log, values[0]) &&
           index_ring_at(&node->log, values[0])->term == values[1] &&
           index_ring_at(&node->log, values[0])->hash == values[2];
}

void
raft_view_make_room(RaftViewNode *node, uint64_t index)
{
    if (index_ring_has(&node->log, index)) {
        index_ring_cut(&node->log, index);
    } else if (index != node->log.last + 1) {
        drop_log(node);
    }
}

static void
drop_log(RaftViewNode *node)
{
    node->log.first = 1;
    node->log.last = 0;
    node->base_known = true;
    node->base_prefix = 0;
}

static bool
may_hide_snapshot(const RaftView *view, const RaftViewNode *node)
{
    return !raft_view_states(view, node, PROBE_RAFT_RESTORE);
}

bool
raft_view_log_replaced(const RaftView *view, const RaftViewNode *node,
                       uint64_t index)
{
    uint64_t prefix;

    return may_hide_snapshot(view, node) &&
           (view->ever >> PROBE_RAFT_APPLY & 1) != 0 && node->applied < index &&
           index <= view->commit_max &&
           raft_view_prefix_at(node, index, &prefix) &&
           (!index_ring_has(&view->committed, index) ||
            prefix != index_ring_at(&view->committed, index)->prefix);
}

const char *
raft_view_advice(const RaftView *view, const RaftViewNode *node)
{
    return may_hide_snapshot(view, node)
               ? "; if it installed a snapshot, state raft.restore"
               : "";
}

/* Notes the first entry that the node repeats, leaves out or changes. */
static void
on_apply(const RaftView *view, RaftViewNode *node, const uint64_t *values)
{
    uint64_t index = values[0], next = node->applied + 1;
    const IndexRing *log =
        index <= view->committed.last ? &view->committed : &node->log;

    node->applied = index;
    if (node->misapplied != 0) {
        return;
    }
    if (index < next || (index > next && !may_hide_snapshot(view, node))) {
        node->misapplied = MIN(index, next);
    } else if (index_ring_has(log, index) &&
               (raft_view_differ(index_ring_at(log, index)->term, values[1]) ||
                raft_view_differ(index_ring_at(log, index)->hash, values[2]))) {
        node->misapplied = index;
    }
}

static void
on_commit(RaftView *view, RaftViewNode *node, uint64_t index)
{
    uint64_t prefix;

    node->commit = MAX(index, node->commit);
    if (!view->ours &&
        (index > node->log.last || raft_view_log_replaced(view, node, index))) {
        /* A snapshot must have replaced the log without being stated. */
        drop_log(node);
        node->stated &= ~(1u << PROBE_RAFT_APPEND);
    }
    view->commit_max = MAX(view->commit_max, index);
    if (index > node->log.last || !raft_view_prefix_at(node, index, &prefix)) {
        return;
    }
    while (view->committed.last < index) {
        uint64_t next = view->committed.last + 1;

        if (!index_ring_has(&node->log, next)) {
            /* A snapshot covered the commit, so the entries between are
             * unknown. */
            view->committed.last = node->log.first - 1;
            view->committed.first = node->log.first;
            continue;
        }
        *index_ring_push(&view->committed) = *index_ring_at(&node->log, next);
    }
}

/* The log continues after the snapshot. Its tail is kept if it agrees with the
 * snapshot (Raft section 7). */
static void
on_restore(RaftView *view, RaftViewNode *node, uint64_t index)
{
    uint64_t prefix = 0;

    node->snapshot = index;
    node->misapplied = 0;
    node->applied = index;
    node->commit = MAX(node->commit, index);
    if (index + 1 <= node->log.first) {
        return;
    }
    /* The snapshot replaces everything below, even if it disagrees. */
    node->base_known = index_ring_has(&view->committed, index);
    if (node->base_known) {
        prefix = index_ring_at(&view->committed, index)->prefix;
    } else if (raft_view_prefix_at(node, index, &prefix)) {
        node->base_known = true;
    }
    node->base_prefix = prefix;
    index_ring_forget(&node->log, index + 1);
    /* A tail that agrees is kept. Its prefix hashes may have been computed from
     * an unknown beginning, so they are computed again. */
    for (uint64_t i = index + 1; i <= node->log.last; i++) {
        IndexItem *item = index_ring_at(&node->log, i);

        prefix = prefix_of(prefix, item->term, item->hash);
        item->prefix = prefix;
    }
}

/* Removes everything below every node's snapshot. No node will state it again,
 * not even after a restart. */
static void
forget(RaftView *view)
{
    uint64_t low = UINT64_MAX;

    for (unsigned id = 1; id <= view->node_count; id++) {
        low = MIN(low, view->nodes[id].snapshot);
    }
    if (low <= KEPT) {
        return;
    }
    low -= KEPT;
    view->forgotten = MAX(view->forgotten, low);
    for (unsigned id = 1; id <= view->node_count; id++) {
        RaftViewNode *node = &view->nodes[id];

        if (low > node->log.first && low <= node->log.last) {
            node->base_prefix = index_ring_at(&node->log, low - 1)->prefix;
            index_ring_forget(&node->log, low);
        }
    }
    index_ring_forget(&view->committed, low);
}

static uint64_t
prefix_of(uint64_t before, uint64_t term, uint64_t hash)
{
    return hash_pair(hash_pair(before, term), hash);
}

bool
raft_view_prefix_at(const RaftViewNode *node, uint64_t index, uint64_t *prefix)
{
    if (index + 1 == node->log.first) {
        *prefix = node->base_prefix;
        return node->base_known;
    }
    if (!index_ring_has(&node->log, index)) {
        return false;
    }
    *prefix = index_ring_at(&node->log, index)->prefix;
    return node->base_known;
}

RaftViewMembers
raft_view_members(const RaftView *view, const uint64_t *values)
{
    RaftViewMembers members = view->more;

    members.index = values[0];
    members.voters.words[0] = values[1];
    members.voted.words[0] = values[2];
    return members;
}

unsigned
raft_view_voters(const RaftViewMembers *members, const NodeSet *who)
{
    unsigned count = 0;

    for (NodeId id = 0; (id = node_set_next(who, id)) != 0;) {
        count += node_set_has(&members->voters, id) ||
                 node_set_has(&members->voted, id);
    }
    return count;
}

bool
raft_view_quorum(const RaftViewMembers *members, const NodeSet *who)
{
    return node_set_common(&members->voters, who) >
               node_set_count(&members->voters) / 2 &&
           (node_set_is_empty(&members->voted) ||
            node_set_common(&members->voted, who) >
                node_set_count(&members->voted) / 2);
}

/* checks_recovery.c checks whether a durable term survives. */
void
raft_view_restart(RaftView *view, NodeId id)
{
    RaftViewNode *node = &view->nodes[id];
    IndexRing log = node->log;

    log.first = 1;
    log.last = 0;
    *node = (RaftViewNode){
        .log = log, .base_known = true, .members.voters = view->all};
}

void
raft_view_down(RaftView *view, NodeId id)
{
    view->nodes[id].role = 0;
    view->nodes[id].leader = 0;
}

void
raft_view_init(RaftView *view, unsigned node_count)
{
    *view = (RaftView){.node_count = node_count};
    view->nodes = g_new0(RaftViewNode, node_count + 1);
    /* All nodes vote unless they say otherwise. */
    for (NodeId id = 1; id <= MIN(node_count, NODE_SET_MAX); id++) {
        node_set_add(&view->all, id);
    }
    for (unsigned id = 1; id <= node_count; id++) {
        index_ring_init(&view->nodes[id].log, 1);
        view->nodes[id].base_known = true;
        view->nodes[id].members.voters = view->all;
    }
    index_ring_init(&view->committed, 1);
}

void
raft_view_clear(RaftView *view)
{
    for (unsigned id = 1; id <= view->node_count; id++) {
        index_ring_clear(&view->nodes[id].log);
    }
    index_ring_clear(&view->committed);
    g_free(view->nodes);
}
