/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the probes of the nodes of raft_net.h, and checks them. */
#include "tests/nodes/raft/raft_net_private.h"

void
raft_net_violated(RaftNet *net, char *text)
{
    if (net->violation == NULL) {
        net->violation = text;
    } else {
        g_free(text);
    }
}

static void
check_state(RaftNet *net, NodeId id, uint64_t index, uint64_t digest)
{
    uint64_t *known;

    if (index >= net->digests->len) {
        g_array_set_size(net->digests, (guint)index + 1);
    }
    known = &g_array_index(net->digests, uint64_t, index);
    if (*known != 0 && *known != digest) {
        raft_net_violated(net, g_strdup_printf("%u has another state at %u", id,
                                               (unsigned)index));
    }
    *known = digest;
}

void
raft_net_check_probe(RaftNet *net, NodeId id, const Effect *effect)
{
    Node *node = &net->nodes[id];
    const uint64_t *v = effect->probe.values;
    LogEntry entry = {v[1], v[2]}, *other;

    if (effect->probe.id < PROBE_COUNT) {
        node->probes[effect->probe.id]++;
    }
    switch (effect->probe.id) {
    case PROBE_RAFT_ROLE:
        node->role = v[0];
        if (v[1] < node->term) {
            raft_net_violated(net, g_strdup_printf("M1: term of %u fell", id));
        }
        node->term = v[1];
        if (v[0] == 3) {
            gpointer leader =
                g_hash_table_lookup(net->leaders, GSIZE_TO_POINTER(v[1]));

            if (leader != NULL && GPOINTER_TO_UINT(leader) != id) {
                raft_net_violated(
                    net, g_strdup_printf("E1: %u and %u lead in term %u",
                                         GPOINTER_TO_UINT(leader), id,
                                         (unsigned)v[1]));
            }
            g_hash_table_insert(net->leaders, GSIZE_TO_POINTER(v[1]),
                                GUINT_TO_POINTER(id));
        }
        break;
    case PROBE_RAFT_COMMIT:
        if (v[0] <= node->commit) {
            raft_net_violated(net,
                              g_strdup_printf("M2: commit of %u fell", id));
        }
        node->commit = v[0];
        break;
    case PROBE_RAFT_SNAPSHOT:
    case PROBE_RAFT_STATE:
        check_state(net, id, v[0], v[2]);
        break;
    case PROBE_RAFT_RESTORE:
        check_state(net, id, v[0], v[2]);
        node->applied = v[0];
        break;
    case PROBE_RAFT_APPLY:
        if (v[0] != node->applied + 1) {
            raft_net_violated(net, g_strdup_printf("A2: %u applied %u after %u",
                                                   id, (unsigned)v[0],
                                                   (unsigned)node->applied));
        }
        node->applied = v[0];
        if (v[0] >= net->applied->len) {
            g_array_set_size(net->applied, (guint)v[0] + 1);
        }
        other = &g_array_index(net->applied, LogEntry, v[0]);
        if (other->term == 0) {
            *other = entry;
        } else if (memcmp(other, &entry, sizeof(entry)) != 0) {
            raft_net_violated(net, g_strdup_printf("S1: %u applied another %u",
                                                   id, (unsigned)v[0]));
        }
        break;
    default:
        break;
    }
}

NodeId
raft_net_leader(const RaftNet *net)
{
    uint64_t term = 0;
    NodeId leader = 0;

    for (unsigned i = 1; i <= net->count; i++) {
        const Node *node = &net->nodes[i];

        if (!node->down && node->role == 3 && node->term > term) {
            leader = i;
            term = node->term;
        }
    }
    return leader;
}

uint64_t
raft_net_term(const RaftNet *net, NodeId id)
{
    return net->nodes[id].term;
}

uint64_t
raft_net_commit(const RaftNet *net, NodeId id)
{
    return net->nodes[id].commit;
}

uint64_t
raft_net_applied(const RaftNet *net, NodeId id)
{
    return net->nodes[id].applied;
}

unsigned
raft_net_probes(const RaftNet *net, NodeId id, uint32_t probe)
{
    return net->nodes[id].probes[probe];
}

const char *
raft_net_violation(const RaftNet *net)
{
    return net->violation;
}
