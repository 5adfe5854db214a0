/* SPDX-License-Identifier: Apache-2.0 */
/* Samples the state of Raft, so that steps need not measure anything. */
#include "nodes/raft/raft_monitor.h"

#include "nodes/raft/raft_idle.h"
#include "nodes/raft/raft_install.h"
#include "nodes/raft/raft_snapshot.h"
#include "nodes/web/monitor.h"

#define COMMIT_PATIENCE (10 * SIM_S)
#define SAMPLE_PAUSE    (SIM_S / 2)
/* Stalls that are further apart do not add up. */
#define STALL_MEMORY (60 * SIM_S)

/* With check_quorum, a leader that is cut off steps down within this time. */
static bool
is_recent(const Raft *raft, SimTime heard_at, SimTime now)
{
    return (now - MIN(heard_at, now)) / 2 <=
           raft->settings.election_timeout.high;
}

static uint64_t
heard_at(const Raft *raft, NodeId id)
{
    return id == raft->self ? SIM_NEVER : raft_idle_heard_at(raft, id);
}

/* Leaders that give way in turn may each commit their first entry, and nothing
 * else. So only a further commit in the same term clears the sum of stalls. */
static void
sample(Raft *raft, SimTime now)
{
    RaftSample *last = &raft->live.sample;
    uint64_t commit = raft->commit_index;
    uint64_t received = raft_install_received(raft);
    bool waiting =
        MAX(raft->log.last_index, raft->live.leader_commit) > commit &&
        raft_members_part(raft, raft->self) >= 0;

    if (now - last->stalled_at > STALL_MEMORY) {
        last->stalled = 0;
    }
    if (commit != last->commit_index) {
        last->stalled = raft->term == last->commit_term ? 0 : last->stalled;
        last->commit_index = commit;
        last->commit_term = raft->term;
        last->received = 0;
    } else if (received > last->received) {
        last->received = received;
        last->stalled = 0;
    } else if (waiting && last->waiting) {
        last->stalled += now - last->at;
        last->stalled_at = now;
    }
    last->waiting = waiting;
    last->at = now;
}

/* Returns how long entries have waited without a commit, or 0. */
static SimTime
commit_wait(const Raft *raft)
{
    const RaftSample *last = &raft->live.sample;

    return last->stalled_at == last->at &&
                   last->commit_index == raft->commit_index
               ? last->stalled
               : 0;
}

/* Returns why the node commits nothing, or NULL if it is not stuck. */
static const char *
stall(const Raft *raft)
{
    if (commit_wait(raft) < COMMIT_PATIENCE) {
        return NULL;
    }
    return raft->live.leader_commit > raft->commit_index
               ? "the node has not caught up for 10 s: it hears the leader, "
                 "but gets no entries and no usable snapshot"
               : "entries have waited 10 s for a commit: no majority stores "
                 "them; check the disks, and whether large packets arrive";
}

/* A node that may not begin an election never forgets its leader. Without
 * check_quorum, a leader never steps down. */
static const char *
trouble(void *self, SimTime now)
{
    Raft *raft = self;

    if (raft->phase != RAFT_ACTIVE) {
        return "the node is starting";
    }
    if (now - raft->live.sample.at >= SAMPLE_PAUSE) {
        sample(raft, now);
    }
    if (raft->role == RAFT_LEADER) {
        return is_recent(raft, raft_quorum_value(raft, heard_at), now)
                   ? stall(raft)
                   : "the leader is cut off from the majority";
    }
    if (raft_members_part(raft, raft->self) < 0) {
        return "the node is not a member of the cluster";
    }
    return raft->leader != 0 &&
                   is_recent(raft,
                             raft->leader_heard_at + raft_idle_patience(raft),
                             now)
               ? stall(raft)
               : "the node hears no leader";
}

/* Returns true if the peer @id is up. */
static bool
write_peer(const Raft *raft, NodeId id, SimTime now, MonitorPut put,
           struct Prometheus *page)
{
    const RaftPeer *peer = &raft->peers[id];
    /* A new leader sets heard_at before it has heard anybody. */
    bool up = peer->answered_sequence != 0 &&
              is_recent(raft, heard_at(raft, id), now);

    put(page, "seedbed_raft_peer_up", id, up, "1 if it answers this leader.");
    /* Before its first answer, the leader knows nothing of its log. */
    if (peer->answered_sequence != 0) {
        put(page, "seedbed_raft_peer_lag_entries", id,
            raft->commit_index - MIN(peer->match_index, raft->commit_index),
            "Committed entries that it has not acknowledged.");
    }
    put(page, "seedbed_raft_peer_last_contact_seconds", id,
        now - peer->heard_at,
        "Time since its last answer, or since the election.");
    return up;
}

static void
write_metrics(const void *self, SimTime now, MonitorPut put,
              struct Prometheus *page)
{
    const Raft *raft = self;
    bool leads = raft->role == RAFT_LEADER;
    unsigned voters = 0, up = 0;

    g_assert(now >= raft->now);
    for (unsigned i = 0; i < raft->configuration->count; i++) {
        NodeId id = raft->configuration->members[i].id;
        bool votes = raft_part_votes(raft_members_part(raft, id));

        voters += votes;
        if (leads &&
            (id == raft->self || write_peer(raft, id, now, put, page))) {
            up += votes;
        }
    }
    if (leads) {
        put(page, "seedbed_raft_voters_up", 0, up,
            "Voters that answer this leader, with itself.");
    }
    put(page, "seedbed_raft_voters", 0, voters, "Members that vote.");
    put(page, "seedbed_raft_commit_index", 0, raft->commit_index,
        "Last committed entry.");
    put(page, "seedbed_raft_commit_wait_seconds", 0, commit_wait(raft),
        "Time for which entries have waited without a commit, or 0.");
    put(page, "seedbed_raft_applied_index", 0, raft->applied_index,
        "Last applied entry.");
    put(page, "seedbed_raft_damaged_files_total", 0, raft->scrub.damaged_count,
        "Files found damaged or unreadable.");
    put(page, "seedbed_raft_repairing", 0, raft->scrub.repairing,
        "1 while a damaged file is not yet replaced.");
    put(page, "seedbed_raft_log_bytes", 0, raft->applied_bytes,
        "Size of the entries applied since the last snapshot began.");
    put(page, "seedbed_raft_log_limit_bytes", 0, raft_snapshot_log_limit(raft),
        "Size of applied entries that starts a snapshot.");
}

void
raft_monitor_attach(Raft *raft, Monitor *monitor)
{
    if (monitor != NULL) {
        monitor->raft = raft;
        monitor->raft_trouble = trouble;
        monitor->raft_write = write_metrics;
    }
}
