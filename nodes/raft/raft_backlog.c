/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/raft/raft_backlog.h"

#include <string.h>

#include "nodes/bugs.h"

static uint64_t
received(const Raft *raft, NodeId id)
{
    const RaftPeer *peer = &raft->peers[id];

    return id == raft->self ? raft->log.last_index
                            : MAX(peer->match_index, MIN(peer->received_index,
                                                         peer->next_index - 1));
}

/* @id has been sent all entries, its window has room, and its answers come. */
static uint64_t
way_is_free(const Raft *raft, NodeId id)
{
    const RaftPeer *peer = &raft->peers[id];

    return id == raft->self ||
           (peer->next_index > raft->log.last_index &&
            peer->inflight_count < raft->settings.inflight_max &&
            peer->heard_at + raft->settings.heartbeat >= raft->now);
}

void
raft_backlog_sample(Raft *raft)
{
    RaftBacklog *backlog = &raft->backlog;
    RaftMark *marks = backlog->marks;
    SimTime timeout = raft->settings.election_timeout.high;
    uint64_t last = raft->log.last_index, arrived = last;
    unsigned done = 0;

    g_assert(raft->role == RAFT_LEADER && backlog->count <= RAFT_MARKS_MAX);
    if (raft->commit_index < last) {
        arrived = MAX(raft_quorum_value(raft, received), raft->commit_index);
    }
    while (done < backlog->count && marks[done].index <= arrived) {
        done++;
    }
    if (backlog->count > 0 && (done > 0 || arrived > backlog->arrived)) {
        SimTime shortest = raft->now - marks[MAX(done, 1) - 1].at;

        backlog->builds = shortest > timeout + backlog->floor;
        raft->service.slow |= backlog->builds;
        backlog->alone = false;
    } else if (backlog->count > 0) {
        SimTime waited = raft->now - marks[0].at;

        /* Nothing has arrived. No round trip that suits a leader is so long. */
        backlog->builds |= waited > 2 * timeout;
        /* Under a steady load, no entry is alone. But refusals leave gaps
         * between entries, which a queue would close. If a gap shows here
         * although the way is free, the wait comes from long links. */
        if (backlog->alone || (raft->service.bad_since != 0 &&
                               raft_quorum_votes(raft, way_is_free))) {
            backlog->floor = MIN(waited, timeout);
        }
    }
    backlog->arrived = arrived;
    backlog->count -= done;
    memmove(marks, marks + done, backlog->count * sizeof(RaftMark));
    if (arrived == last) {
        backlog->builds = false;
    } else if (backlog->count + done == 0) {
        marks[backlog->count++] = (RaftMark){arrived + 1, raft->now};
        backlog->alone = true;
        backlog->floor = 0;
    } else if (backlog->count == 0 || marks[backlog->count - 1].index < last) {
        backlog->count = MIN(backlog->count + 1, RAFT_MARKS_MAX);
        marks[backlog->count - 1] = (RaftMark){last, raft->now};
    }
}

bool
raft_backlog_is_inherited(const Raft *raft)
{
    uint64_t window = (uint64_t)raft->settings.inflight_max *
                      raft->settings.batch_max_entries;
    uint64_t beyond;

    if (raft->commit_index + window >= raft->log.last_index ||
        raft->role != RAFT_LEADER || BUG(KV_BACKLOG_INHERITED)) {
        return false;
    }
    beyond =
        MAX(raft_quorum_value(raft, received), raft->commit_index) + window + 1;
    return beyond <= raft->log.last_index &&
           raft_log_term(&raft->log, beyond) < raft->term;
}

bool
raft_backlog_is_unsure(const Raft *raft)
{
    return raft->backlog.count > 0 && !BUG(RAFT_SLOW_DISK_UNASKED) &&
           raft->now - raft->backlog.marks[0].at >=
               raft->settings.election_timeout.high / 3;
}
