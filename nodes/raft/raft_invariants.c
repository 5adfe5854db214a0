/* SPDX-License-Identifier: Apache-2.0 */
/* These hold whatever messages arrive. */
#include "nodes/raft/raft_invariants.h"

#include <string.h>

#include "nodes/bugs.h"

static void
assert_log(const RaftLog *log)
{
    g_assert(log->first_index <= log->written_index + 1);
    g_assert(log->durable_index <= log->written_index);
    g_assert(log->written_index <= log->last_index);
    g_assert(log->durable_offset <= log->end_offset);
    g_assert(log->durable_index < log->written_index ||
             log->durable_offset == log->end_offset);
    g_assert(log->dirty_from <= log->segments->len);
    for (unsigned i = 1; i < log->segments->len; i++) {
        const RaftSegment *older = g_ptr_array_index(log->segments, i - 1);
        const RaftSegment *newer = g_ptr_array_index(log->segments, i);

        g_assert(older->epoch != newer->epoch ||
                 older->first_index < newer->first_index);
        g_assert(i > log->dirty_from || !older->dirty);
    }
}

/* The messages in flight cover all entries between match and next index. */
static void
assert_progress(const Raft *raft, const RaftPeer *peer)
{
    uint64_t covered = peer->match_index;

    g_assert(peer->match_index < peer->next_index);
    g_assert(peer->next_index <= raft->log.last_index + 1);
    g_assert(peer->answered_sequence <= raft->sequence);
    g_assert(peer->stream_index == 0 || peer->stream_index > peer->match_index);
    for (unsigned i = 0; i < peer->inflight_count; i++) {
        uint64_t last = peer->inflight[(peer->inflight_first + i) %
                                       raft->settings.inflight_max]
                            .index;

        g_assert(last > covered);
        covered = last;
    }
    g_assert(peer->mode == RAFT_REPLICATE ? covered + 1 == peer->next_index
                                          : peer->inflight_count == 0);
}

static void
assert_peer(const Raft *raft, NodeId id)
{
    const RaftPeer *peer = &raft->peers[id];

    if (raft->role != RAFT_LEADER || id == raft->self) {
        g_assert(peer->stream_state == RAFT_STREAM_CLOSED);
    } else {
        assert_progress(raft, peer);
    }
    g_assert(peer->install_index == 0 ? peer->install_read == 0
                                      : raft->role == RAFT_LEADER);
}

void
raft_invariants_assert(const Raft *raft)
{
    /* Planted bugs measure the checks of the simulator. */
    if (SEEDBED_BUGS && memchr(bugs_on, true, sizeof bugs_on) != NULL) {
        return;
    }
    assert_log(&raft->log);
    g_assert(raft->log.first_index <= raft->snapshot.index + 1);
    g_assert(raft->snapshot.index <= raft->applied_index);
    g_assert(raft->applied_index == raft->commit_index);
    g_assert(raft->commit_index <= raft->log.last_index);
    g_assert((raft->role == RAFT_LEADER) == (raft->leader == raft->self));
    if (raft->role == RAFT_CANDIDATE || raft->role == RAFT_LEADER) {
        g_assert(raft->vote == raft->self && !raft->witness);
    }
    g_assert(raft->peer_count == raft->node_count ||
             (raft->peer_count == 0 && raft->role == RAFT_FOLLOWER));
    for (NodeId id = 1; id <= raft->peer_count; id++) {
        assert_peer(raft, id);
    }
}
