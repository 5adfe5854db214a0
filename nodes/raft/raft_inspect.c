/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/raft/raft_inspect.h"

#include <inttypes.h>

#include "nodes/raft/raft_read.h"

static void
inspect_members(const Raft *raft, NodeInspector *out)
{
    const RaftConfiguration *members = raft->configuration;
    g_autoptr(GString) text = g_string_new(NULL);

    for (unsigned i = 0; i < members->count; i++) {
        unsigned part = members->members[i].part;

        g_string_append_printf(
            text, "n%u%s%s ", members->members[i].id,
            part & RAFT_VOTES   ? ""
            : part & RAFT_VOTED ? " (old voter)"
                                : " (no vote)",
            members->joint && (part & (RAFT_VOTES | RAFT_VOTED)) == RAFT_VOTES
                ? " (new voter)"
                : "");
    }
    inspect_field(out, "members", "%sby entry %" PRIu64, text->str,
                  members->index);
}

static void
inspect_peers(const Raft *raft, NodeInspector *out)
{
    static const char *const modes[] = {"probe", "replicate", "snapshot"};

    for (unsigned i = 0; i < raft->configuration->count; i++) {
        NodeId id = raft->configuration->members[i].id;
        const RaftPeer *peer;

        if (id == raft->self || id > raft->peer_count) {
            continue;
        }
        peer = &raft->peers[id];
        if (raft->role == RAFT_LEADER) {
            inspect_row(out, "follower", id,
                        "match %" PRIu64 ", next %" PRIu64 ", %s",
                        peer->match_index, peer->next_index, modes[peer->mode]);
        } else if (raft->role != RAFT_FOLLOWER && peer->granted > 0) {
            inspect_row(out, "votes of", id, "%u", peer->granted);
        }
    }
}

static void
inspect_log(const Raft *raft, NodeInspector *out)
{
    const RaftLog *log = &raft->log;

    inspect_field(out, "log", "%" PRIu64 " to %" PRIu64 ", last term %" PRIu64,
                  log->first_index, log->last_index,
                  raft_log_term(log, log->last_index));
    inspect_field(out, "log is durable to", "%" PRIu64, log->durable_index);
    inspect_field(out, "commit", "%" PRIu64, raft->commit_index);
    inspect_field(out, "applied", "%" PRIu64, raft->applied_index);
    inspect_field(out, "snapshot", "index %" PRIu64 ", term %" PRIu64 "%s%s%s",
                  raft->snapshot.index, raft->snapshot.term,
                  raft->snapshot.damaged ? ", damaged" : "",
                  raft->saving != NULL ? "; saves another" : "",
                  raft->receiving != NULL ? "; receives another" : "");
}

void
raft_inspect(const void *data, NodeInspector *out)
{
    static const char *const phases[] = {"starting", "recovering", NULL,
                                         "halted"};
    static const char *const roles[] = {"follower", "pre-candidate",
                                        "candidate", "leader"};
    const Raft *raft = data;

    inspect_field(out, "role", "%s%s", phases[raft->phase] ?: roles[raft->role],
                  raft->witness ? ", witness" : "");
    if (raft->phase != RAFT_ACTIVE) {
        return;
    }
    inspect_field(out, "term", "%" PRIu64, raft->term);
    inspect_field(out, "voted for", "%u%s", raft->vote,
                  raft->vote_durable < raft->vote_generation ? ", not durable"
                                                             : "");
    inspect_field(out, "leader", "%u", raft->leader);
    if (raft->transfer_to != 0 && raft->role == RAFT_LEADER) {
        inspect_field(out, "hands over to", "%u", raft->transfer_to);
    }
    inspect_log(raft, out);
    inspect_members(raft, out);
    inspect_peers(raft, out);
    raft_read_inspect(raft, out);
}
