/* SPDX-License-Identifier: Apache-2.0 */
/* The table of Raft's families. The last family updates the state that they
 * share. */
#include "sim/protocols/raft/raft_checks.h"

#include "nodes/frame.h"
#include "nodes/probes.h"
#include "sim/engine/tcp.h"
#include "sim/protocols/raft/checks_apply.h"
#include "sim/protocols/raft/checks_commit.h"
#include "sim/protocols/raft/checks_durable.h"
#include "sim/protocols/raft/checks_facts.h"
#include "sim/protocols/raft/checks_halts.h"
#include "sim/protocols/raft/checks_leftovers.h"
#include "sim/protocols/raft/checks_log.h"
#include "sim/protocols/raft/checks_members.h"
#include "sim/protocols/raft/checks_other_votes.h"
#include "sim/protocols/raft/checks_progress.h"
#include "sim/protocols/raft/checks_reads.h"
#include "sim/protocols/raft/checks_recovery.h"
#include "sim/protocols/raft/checks_requests.h"
#include "sim/protocols/raft/checks_roles.h"
#include "sim/protocols/raft/checks_sessions.h"
#include "sim/protocols/raft/checks_strange.h"
#include "sim/protocols/raft/checks_votes.h"

/* An AppendRequest or SnapshotRequest, whose beginning is in @message. */
typedef struct RaftRequest {
    const uint8_t *bytes; /* valid until all observers have seen the record */
    RaftMessage message;
} RaftRequest;

static bool
decode_request(RaftChecks *raft, Slice bytes, CheckMessage *message)
{
    GArray *requests = raft->requests;
    RaftRequest *next;

    if (raft->request_record != checks_record(raft->checks)) {
        raft->request_record = checks_record(raft->checks);
        g_array_set_size(requests, 0);
    }
    if (raft->request_next >= requests->len) {
        raft->request_next = 0; /* begin again for the next follower */
    }
    next = &g_array_index(requests, RaftRequest, raft->request_next);
    message->again = requests->len > 0 && next->bytes == bytes.data;
    if (!message->again) {
        raft->request_next = requests->len;
        g_array_set_size(requests, requests->len + 1);
        next = &g_array_index(requests, RaftRequest, raft->request_next);
        next->bytes = bytes.data;
        if (!raft_wire_begin(bytes, &next->message)) {
            g_array_set_size(requests, requests->len - 1);
            return false;
        }
    }
    raft->request_next++;
    message->body = &next->message;
    return true;
}

static bool
decode(void *shared, const Fact *fact, CheckMessage *message)
{
    RaftChecks *raft = shared;
    bool stream = link_is_stream(fact->link), good;
    Slice bytes = fact->bytes;

    if (stream) {
        if (fact->value == CHUNK_SYN) {
            message->kind = RAFT_CHECKS_CONNECT;
            return true;
        }
        if (bytes.size > FRAME_HEADER + RAFT_WIRE_SMALL) {
            return false; /* no reply is that long */
        }
        bytes = slice_sub(bytes, FRAME_HEADER, bytes.size);
    }
    message->kind = raft_wire_kind(bytes);
    message->body = &raft->message;
    if (message->kind == RAFT_APPEND_REQUEST ||
        message->kind == RAFT_SNAPSHOT_REQUEST) {
        /* On a stream, a request may leave long after the leader made it, so it
         * is not judged. */
        return !stream && raft->view.ours &&
               decode_request(raft, bytes, message);
    }
    good = raft_wire_decode(bytes, &raft->message);
    raft->view.ours |= good;
    return good;
}

const uint64_t *
raft_checks_ahead(const RaftChecks *raft, uint32_t probe)
{
    return raft->view.ours ? NULL : checks_last_said(raft->checks, probe);
}

bool
raft_checks_leads(const RaftChecks *raft, NodeId id, uint64_t *term)
{
    const RaftViewNode *node = &raft->view.nodes[id];
    const uint64_t *role = raft_checks_ahead(raft, PROBE_RAFT_ROLE);

    *term = role != NULL ? role[1] : node->term;
    return (role != NULL ? role[0] : node->role) == RAFT_VIEW_LEADER;
}

static void
on_synced(void *family, NodeId id, Token token, int error)
{
    RaftChecks *raft = family;

    disk_shadow_synced(&raft->shadow, id, token, error);
}

static void
on_fact(void *family, const Fact *fact)
{
    RaftChecks *raft = family;

    if (fact->kind == FACT_FAULT) {
        disk_shadow_fault(&raft->shadow, fact);
        return;
    }
    disk_shadow_fact(&raft->shadow, fact);
    raft->view.ours |= raft->shadow.ours;
    if (fact->kind == FACT_CRASH) {
        raft_view_down(&raft->view, fact->node);
    } else if (fact->kind == FACT_HALT) {
        raft->halted = fact->node;
        checks_settle(raft->checks);
    }
}

/* The facts that a node states in its last step come before its end. */
static void
on_settle(void *family)
{
    RaftChecks *raft = family;

    if (raft->halted != 0) {
        raft_view_down(&raft->view, raft->halted);
        raft->halted = 0;
    }
}

static void
on_start(void *family, NodeId id)
{
    RaftChecks *raft = family;

    raft_view_restart(&raft->view, id);
}

static void
on_probe(void *family, NodeId id, const uint64_t *values, uint32_t probe)
{
    RaftChecks *raft = family;

    if (RARE(!raft->view.ours)) { /* nodes/raft states all of them */
        checks_facts_probe(raft, values, probe);
    }
    raft_view_probe(&raft->view, id, values, probe);
    if (probe == PROBE_RAFT_RECOVER || probe == PROBE_RAFT_TRUNCATE ||
        probe == PROBE_RAFT_RESTORE) {
        disk_shadow_probe(&raft->shadow, id, values, probe);
    }
}

static void *
take_shared(Checks *checks, void *shared)
{
    (void)checks;
    return shared;
}

static void
keep_shared(void *family)
{
    (void)family; /* the group frees it */
}

static const CheckFamily shared_family = {
    .name = "shared",
    .asked = checks_always, /* criteria need it */
    .make = take_shared,
    .free = keep_shared,
    .synced = on_synced,
    .facts = CHECK_BIT(FACT_WRITE) | CHECK_BIT(FACT_RENAME) |
             CHECK_BIT(FACT_SYNC) | CHECK_BIT(FACT_DAMAGE) |
             CHECK_BIT(FACT_CRASH) | CHECK_BIT(FACT_HALT) |
             CHECK_BIT(FACT_RESTART) | CHECK_BIT(FACT_FAULT),
    .fact = on_fact,
    .settle = on_settle,
    .start = on_start,
    .probes = CHECK_PROBES(RAFT_VIEW_PROBES),
    .probe = on_probe,
};

static const CheckFamily *const families[] = {&checks_roles_family,
                                              &checks_votes_family,
                                              &checks_log_family,
                                              &checks_commit_family,
                                              &checks_apply_family,
                                              &checks_progress_family,
                                              &checks_durable_family,
                                              &checks_recovery_family,
                                              &checks_halts_family,
                                              &checks_leftovers_family,
                                              &checks_reads_family,
                                              &checks_requests_family,
                                              &checks_facts_family,
                                              &checks_members_family,
                                              &checks_other_votes_family,
                                              &checks_strange_family,
                                              &checks_sessions_family,
                                              &shared_family,
                                              NULL};

static bool
agrees(const void *shared, NodeId id, uint64_t index)
{
    const RaftView *view = &((const RaftChecks *)shared)->view;
    uint64_t prefix;

    if (view->nodes[id].misapplied != 0 &&
        view->nodes[id].misapplied <= index) {
        return false;
    }
    return !index_ring_has(&view->committed, index) ||
           !raft_view_prefix_at(&view->nodes[id], index, &prefix) ||
           prefix == index_ring_at(&view->committed, index)->prefix;
}

static bool
compares(const void *shared)
{
    return ((const RaftChecks *)shared)->view.committed.last > 0;
}

static void *
make(Checks *checks)
{
    RaftChecks *raft = g_new0(RaftChecks, 1);

    raft->checks = checks;
    raft->node_count = checks_node_count(checks);
    raft_view_init(&raft->view, raft->node_count);
    disk_shadow_init(&raft->shadow, raft->node_count);
    raft->requests = g_array_sized_new(FALSE, FALSE, sizeof(RaftRequest), 8);
    return raft;
}

static void
destroy(void *shared)
{
    RaftChecks *raft = shared;

    raft_view_clear(&raft->view);
    disk_shadow_clear(&raft->shadow);
    g_array_unref(raft->requests);
    g_free(raft);
}

const CheckGroup raft_checks = {
    .families = families,
    .make = make,
    .free = destroy,
    .channel = CHANNEL_RAFT,
    .decode = decode,
    .agrees = agrees,
    .compares = compares,
};
