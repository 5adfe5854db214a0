/* SPDX-License-Identifier: Apache-2.0 */
/* Compares a leader's table of its followers (Raft Fig. 2, volatile state on
 * leaders) with the acknowledgements that they really sent, and with the
 * leader's own disk. */
#include "sim/protocols/raft/checks_progress.h"
#include "sim/protocols/raft/raft_companion.h"

#include <inttypes.h>

#include "nodes/probes.h"

/* The highest acknowledgement that a node sent in a term. It holds across
 * restarts, because the entries were durable. */
typedef struct Told {
    uint64_t term, index;
} Told;

/* What a leader has stated about a follower. */
typedef struct Belief {
    uint64_t term, match;
    uint64_t members; /* the index of its configuration at that time */
} Belief;

typedef struct ChecksProgress {
    Checks *checks;
    RaftChecks *raft;
    unsigned node_count;
    Told *told;         /* by node */
    Belief **beliefs;   /* by leader, or NULL; then by follower */
    uint64_t ahead_max; /* entries sent to a follower without acknowledgement */
} ChecksProgress;

static void check_self(ChecksProgress *progress, NodeId id, uint64_t match);

static void
on_message(void *family, const CheckMessage *message)
{
    ChecksProgress *progress = family;
    const RaftMessage *raft = message->body;
    Told *told = &progress->told[message->from];
    uint64_t index;

    if (raft->kind == RAFT_APPEND_REPLY && raft->append_reply.success) {
        index = raft->append_reply.match_index;
    } else if (raft->kind == RAFT_SNAPSHOT_REPLY && raft->snapshot_reply.done) {
        index = raft->snapshot_reply.last_index;
    } else {
        return;
    }
    if (raft->term > told->term) {
        *told = (Told){raft->term, 0};
    }
    if (raft->term == told->term) {
        told->index = MAX(told->index, index);
    }
}

/* M3, M4. If a follower is already in a later term, its acknowledgements of the
 * earlier one are unknown. If the members have changed, the follower may have
 * been removed and added again, and the leader then starts anew. */
static void
on_match(void *family, NodeId id, const uint64_t *values, uint32_t probe)
{
    ChecksProgress *progress = family;
    const RaftView *view = &progress->raft->view;
    uint64_t term = view->nodes[id].term;
    uint64_t members =
        checks_cluster(progress->checks)->members.nodes[id].latest.index;
    NodeId peer = (NodeId)values[0];
    uint64_t match = values[1], next = values[2];
    Belief *belief;
    const Told *told;

    (void)probe;
    if (peer < 1 || peer > progress->node_count) {
        return;
    }
    if (progress->beliefs[id] == NULL) {
        progress->beliefs[id] = g_new0(Belief, progress->node_count + 1);
    }
    belief = &progress->beliefs[id][peer];
    if (belief->term == term && belief->members == members &&
        match < belief->match &&
        raft_view_states(view, &view->nodes[id], PROBE_RAFT_ROLE)) {
        checks_violate(progress->checks, "match-monotone", id,
                       "match index of node %u went back from %" PRIu64
                       " to %" PRIu64 " in term %" PRIu64,
                       peer, belief->match, match, term);
    }
    *belief = (Belief){term, match, members};
    if (peer == id) {
        if (view->ours) {
            check_self(progress, id, match);
        }
        return;
    }
    if (next <= match) {
        checks_violate(progress->checks, "next-above-match", id,
                       "next index %" PRIu64 " of node %u is not above its "
                       "match index %" PRIu64,
                       next, peer, match);
    } else {
        progress->ahead_max = MAX(progress->ahead_max, next - match - 1);
    }
    told = &progress->told[peer];
    if (view->ours && told->term <= term &&
        match > (told->term == term ? told->index : 0)) {
        checks_violate(progress->checks, "match-stored", id,
                       "takes node %u to hold %" PRIu64
                       ", but it acknowledged %" PRIu64 " in term %" PRIu64,
                       peer, match, told->term == term ? told->index : 0, term);
    }
}

/* D1, thesis section 10.2.1: a leader counts itself only up to its last durable
 * entry. */
static void
check_self(ChecksProgress *progress, NodeId id, uint64_t match)
{
    uint64_t last = disk_shadow_durable(&progress->raft->shadow.nodes[id]);

    if (match > last) {
        checks_violate(progress->checks, "durable-self", id,
                       "the leader counts itself up to %" PRIu64
                       ", but only %" PRIu64 " is durable",
                       match, last);
    }
}

/* B1: the limit on entries in flight. */
static void
totals(const void *family, MetricsEach function, void *data)
{
    const ChecksProgress *progress = family;

    function(data, METRIC(inflight_max_entries), progress->ahead_max);
}

static void *
make(Checks *checks, void *shared)
{
    ChecksProgress *progress = g_new0(ChecksProgress, 1);
    unsigned width = checks_node_count(checks) + 1;

    progress->checks = checks;
    progress->raft = shared;
    progress->node_count = width - 1;
    progress->told = g_new0(Told, width);
    progress->beliefs = g_new0(Belief *, width);
    return progress;
}

static void
destroy(void *family)
{
    ChecksProgress *progress = family;

    g_free(progress->told);
    for (NodeId id = 0; id <= progress->node_count; id++) {
        g_free(progress->beliefs[id]);
    }
    g_free(progress->beliefs);
    g_free(progress);
}

const CheckFamily checks_progress_family = {
    .name = "progress",
    .make = make,
    .messages = CHECK_BIT(RAFT_APPEND_REPLY) | CHECK_BIT(RAFT_SNAPSHOT_REPLY),
    .message = on_message,
    .probes = CHECK_PROBES(PROBE_RAFT_MATCH),
    .probe = on_match,
    .totals = totals,
    .free = destroy,
};
