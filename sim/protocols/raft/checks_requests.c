/* SPDX-License-Identifier: Apache-2.0 */
/* Requests are judged at the end of a step, because the leader states the
 * entries that it has appended after the messages. For each pair of nodes,
 * messages and connections are counted for each second. */
#include "sim/protocols/raft/checks_requests.h"

#include <inttypes.h>

/* The scenarios that come with Seedbed need less than 5,000 messages and 40
 * connections in a second. */
#define MESSAGES_MAX    100000u
#define CONNECTIONS_MAX 100u
#define STRETCH         SIM_S

/* The messages from one node to another in the current second. */
typedef struct Traffic {
    SimTime since;
    uint32_t messages, connections;
} Traffic;

/* An AppendRequest of this step. */
typedef struct Request {
    uint64_t index, term; /* of the entry before the first one sent */
} Request;

typedef struct ChecksRequests {
    Checks *checks;
    RaftChecks *raft;
    unsigned width;
    Traffic **traffic; /* by sender, or NULL; then by receiver */
    NodeId sender;     /* of all requests of this step */
    GArray *requests;  /* Request */
} ChecksRequests;

static void
count(ChecksRequests *requests, const CheckMessage *message)
{
    Traffic **row = &requests->traffic[message->from];
    Traffic *traffic;
    bool connects = message->kind == RAFT_CHECKS_CONNECT;
    SimTime now = checks_now(requests->checks);

    *row = *row ?: g_new0(Traffic, requests->width);
    traffic = &(*row)[message->to];
    if (now - traffic->since >= STRETCH) {
        *traffic = (Traffic){.since = now};
    }
    traffic->messages += !connects;
    traffic->connections += connects;
    if ((!connects && traffic->messages == MESSAGES_MAX) ||
        (connects && traffic->connections == CONNECTIONS_MAX)) {
        checks_violate(requests->checks, "flood", message->from,
                       "%u %s to node %u within %.3f s",
                       connects ? CONNECTIONS_MAX : MESSAGES_MAX,
                       connects ? "connections" : "messages", message->to,
                       (double)(now - traffic->since) / 1e9);
    }
}

static void
on_message(void *family, const CheckMessage *message)
{
    ChecksRequests *requests = family;
    const RaftMessage *raft = message->body;

    if (message->to >= requests->width) {
        return;
    }
    count(requests, message);
    if (message->kind == RAFT_APPEND_REQUEST && message->now &&
        !message->again) {
        Request one = {raft->append_request.previous_index,
                       raft->append_request.previous_term};

        requests->sender = message->from;
        g_array_append_val(requests->requests, one);
        checks_settle(requests->checks);
    }
}

/* L3, Raft Fig. 2: prevLogTerm is the term of the entry at prevLogIndex. With a
 * wrong term, a follower accepts entries that do not fit its log, or refuses
 * those that do. */
static void
settle(void *family)
{
    ChecksRequests *requests = family;
    const RaftViewNode *node = &requests->raft->view.nodes[requests->sender];

    for (unsigned i = 0; i < requests->requests->len; i++) {
        Request one = g_array_index(requests->requests, Request, i);
        uint64_t term = 0;

        if (index_ring_has(&node->log, one.index)) {
            term = index_ring_at(&node->log, one.index)->term;
        } else if (one.index != 0 && one.index <= node->log.last) {
            continue; /* covered by a snapshot */
        }
        if (one.term != term) {
            checks_violate(requests->checks, "append-previous",
                           requests->sender,
                           "sent entries behind %" PRIu64 " of term %" PRIu64
                           ", but its own log has term %" PRIu64 " there",
                           one.index, one.term, term);
        }
    }
    g_array_set_size(requests->requests, 0);
}

static void *
make(Checks *checks, void *shared)
{
    ChecksRequests *requests = g_new0(ChecksRequests, 1);

    requests->checks = checks;
    requests->raft = shared;
    requests->width = checks_node_count(checks) + 1;
    requests->traffic = g_new0(Traffic *, requests->width);
    requests->requests = g_array_new(FALSE, FALSE, sizeof(Request));
    return requests;
}

static void
destroy(void *family)
{
    ChecksRequests *requests = family;

    g_array_free(requests->requests, TRUE);
    for (unsigned from = 0; from < requests->width; from++) {
        g_free(requests->traffic[from]);
    }
    g_free(requests->traffic);
    g_free(requests);
}

const CheckFamily checks_requests_family = {
    .name = "requests",
    .make = make,
    .messages = CHECK_BIT(RAFT_CHECKS_CONNECT) | CHECK_BIT(RAFT_VOTE_REQUEST) |
                CHECK_BIT(RAFT_VOTE_REPLY) | CHECK_BIT(RAFT_APPEND_REQUEST) |
                CHECK_BIT(RAFT_APPEND_REPLY) |
                CHECK_BIT(RAFT_SNAPSHOT_REQUEST) |
                CHECK_BIT(RAFT_SNAPSHOT_REPLY),
    .message = on_message,
    .settle = settle,
    .free = destroy,
};
