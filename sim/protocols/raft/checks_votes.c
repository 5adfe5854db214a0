/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers all votes. Only votes that were sent count, because others have no
 * effect. checks_other_votes.c judges another Raft. */
#include "sim/protocols/raft/checks_votes.h"

#include <inttypes.h>

#include "nodes/probes.h"
#include "sim/scenario/plan.h"

typedef struct ChecksVotes {
    Checks *checks;
    RaftChecks *raft;
    unsigned node_count;
    GHashTable **votes; /* by node: term -> candidate; only for look-up */
    bool *rotten;       /* by node: its disk may lose data at every start */
} ChecksVotes;

static void gave(ChecksVotes *votes, NodeId id, uint64_t term,
                 NodeId candidate);

/* A node whose disk lost its vote can't know that it has voted. The
 * consequences are judged by the checks of the whole cluster. Damaged data are
 * noticed when they are read, which is at a start. */
static void
on_fact(void *family, const Fact *fact)
{
    ChecksVotes *votes = family;

    if (fact->kind == FACT_DAMAGE) {
        votes->rotten[fact->node] |=
            fault_kind_is(fact->fault_kind, FAULT_ROTS);
    }
    if (fact->kind == FACT_DAMAGE ||
        (fact->kind == FACT_RESTART && votes->rotten[fact->node])) {
        g_hash_table_remove_all(votes->votes[fact->node]);
    }
}

static void
on_message(void *family, const CheckMessage *message)
{
    const RaftMessage *raft = message->body;

    if (raft->kind == RAFT_VOTE_REPLY && raft->vote_reply.granted &&
        !raft->vote_reply.pre_vote) {
        gave(family, message->from, raft->term, message->to);
    } else if (raft->kind == RAFT_VOTE_REQUEST &&
               !raft->vote_request.pre_vote) {
        gave(family, message->from, raft->term, message->from);
    }
}

/* A candidate votes for itself (Raft Fig. 2, Candidates). Its requests for
 * votes show this, and a leader has counted its own vote. If it crashes before
 * it sends anything, it may vote again. */
static void
on_role(void *family, NodeId id, const uint64_t *values, uint32_t probe)
{
    const ChecksVotes *votes = family;

    (void)probe;
    if (votes->raft->view.ours && values[0] == RAFT_VIEW_LEADER) {
        gave(family, id, values[1], id);
    }
}

/* V1 and E2. */
static void
gave(ChecksVotes *votes, NodeId id, uint64_t term, NodeId candidate)
{
    GHashTable *own = votes->votes[id];
    NodeId earlier =
        GPOINTER_TO_UINT(g_hash_table_lookup(own, GSIZE_TO_POINTER(term)));

    if (earlier != 0 && earlier != candidate) {
        checks_votes_violate(votes->checks, id, term, candidate, earlier);
    }
    if (earlier == 0) {
        g_hash_table_insert(own, GSIZE_TO_POINTER(term),
                            GUINT_TO_POINTER(candidate));
    }
}

void
checks_votes_violate(Checks *checks, NodeId id, uint64_t term, NodeId candidate,
                     NodeId earlier)
{
    checks_violate(checks, "one-vote", id,
                   "voted for node %u in term %" PRIu64
                   ", as it had for node %u",
                   candidate, term, earlier);
}

static void *
make(Checks *checks, void *shared)
{
    ChecksVotes *votes = g_new0(ChecksVotes, 1);

    votes->checks = checks;
    votes->raft = shared;
    votes->node_count = checks_node_count(checks);
    votes->votes = g_new0(GHashTable *, votes->node_count + 1);
    votes->rotten = g_new0(bool, votes->node_count + 1);
    for (unsigned id = 1; id <= votes->node_count; id++) {
        votes->votes[id] = g_hash_table_new(g_direct_hash, g_direct_equal);
    }
    return votes;
}

static void
destroy(void *family)
{
    ChecksVotes *votes = family;

    for (unsigned id = 1; id <= votes->node_count; id++) {
        g_hash_table_destroy(votes->votes[id]);
    }
    g_free(votes->votes);
    g_free(votes->rotten);
    g_free(votes);
}

const CheckFamily checks_votes_family = {
    .name = "votes",
    .make = make,
    .facts = CHECK_BIT(FACT_DAMAGE) | CHECK_BIT(FACT_RESTART),
    .fact = on_fact,
    .messages = CHECK_BIT(RAFT_VOTE_REPLY) | CHECK_BIT(RAFT_VOTE_REQUEST),
    .message = on_message,
    .probes = CHECK_PROBES(PROBE_RAFT_ROLE),
    .probe = on_role,
    .free = destroy,
};
