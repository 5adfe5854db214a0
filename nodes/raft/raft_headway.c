/* SPDX-License-Identifier: Apache-2.0 */
/* A leader cannot tell its own bad links from a network that is slow for all.
 * So it lets another node try. Its patience doubles each time that it gives
 * way, until it is enough. */
#include "nodes/raft/raft_headway.h"

#include "nodes/bugs.h"
#include "nodes/raft/raft_election.h"

#define DOUBLINGS_MAX 8u
/* A node forgets that it gave way after so many times its patience without a
 * stall. By then the other nodes have had their turns. */
#define MEMORY 16u
/* A leader that does no better on trial stays so many times its patience. */
#define TRIAL_PAUSE 128u
/* Bytes; about one packet. */
#define TRIAL_BATCH 1200u

static SimTime
patience(const Raft *raft)
{
    return RAFT_HEADWAY_PATIENCE * raft->settings.election_timeout.high
           << raft->gave_way_count;
}

static bool
remembers(const Raft *raft)
{
    return raft->gave_way_count > 0 &&
           (raft->now - raft->stalled_at) / MEMORY < patience(raft);
}

/* Compares member @id with the last look at it. */
static void
look(Raft *raft, NodeId id)
{
    RaftPeer *peer = &raft->peers[id];
    RaftHeadway *seen = &peer->headway;
    uint64_t position = peer->match_index + peer->install_held;

    if (position != seen->position || peer->match_index >= seen->wanted) {
        seen->moved_at = raft->now;
    }
    if (peer->install_read == 0 || peer->install_read != seen->read) {
        seen->read_at = raft->now;
    }
    /* It has had entries since the last look, and they are not durable yet.
     * Before it has one of this term, its last entries may be stale ones. */
    if (peer->match_index < seen->received &&
        peer->heard_at + raft->settings.election_timeout.high >= raft->now &&
        peer->match_index + 1 >= raft->log.first_index &&
        raft_log_term(&raft->log, peer->match_index) == raft->term) {
        seen->slow_at = raft->now;
    }
    seen->position = position;
    seen->wanted = raft->log.last_index;
    seen->received = peer->received_index;
    seen->read = peer->install_read;
}

/* Returns false if node @id has all that it should, but is still syncing. */
static uint64_t
disk_keeps_up(const Raft *raft, NodeId id)
{
    const RaftPeer *peer = &raft->peers[id];
    uint64_t wanted = raft->service.wanted[1];

    if (id == raft->self) {
        return peer->match_index >= wanted;
    }
    wanted = MIN(wanted, peer->next_index - 1);
    return peer->match_index >= wanted || peer->received_index < wanted;
}

/* Notes since when the leader serves badly: it has a backlog, or an entry takes
 * two election timeouts, or an input waits for one. That does not count if each
 * quorum has a slow disk, because then any leader would wait as long. */
static void
judge_service(Raft *raft)
{
    RaftService *service = &raft->service;
    SimTime timeout = raft->settings.election_timeout.high;
    bool waits = raft->commit_index < service->wanted[0];
    bool prompt =
        !waits && !service->waited && raft->commit_index > service->commit;
    bool slow = service->slow || raft->commit_index < service->wanted[1] ||
                raft->now - service->looked_at >=
                    2 * timeout + raft->settings.idle_heartbeat;

    /* A backlog comes in waves, because clients are refused. A rare slow commit
     * may be that of a large entry, unless the own disk is late. */
    if (!slow && (prompt || !service->own_disk) &&
        raft->now - service->bad_at >
            RAFT_HEADWAY_PATIENCE * timeout / (prompt ? 2 : 1)) {
        service->bad_since = 0;
    }
    if (slow && raft_quorum_votes(raft, disk_keeps_up)) {
        service->bad_since = service->bad_since ?: raft->now;
        service->bad_at = raft->now;
        service->own_disk = raft->votes && !disk_keeps_up(raft, raft->self);
    } else if (slow) {
        service->bad_since = 0;
    }
    service->looked_at = raft->now;
    service->commit = raft->commit_index;
    service->wanted[1] = service->wanted[0];
    service->wanted[0] = raft->log.last_index;
    service->waited = waits;
    service->slow = false;
}

static uint64_t
moved_at(const Raft *raft, NodeId id)
{
    return raft->peers[id].headway.moved_at;
}

/* A node whose syncs outlast an election timeout cannot vote in time. */
static uint64_t
may_elect_another(const Raft *raft, NodeId id)
{
    SimTime slow_at = raft->peers[id].headway.slow_at;

    if (id == raft->self) {
        /* The others may still have members who do without this node. */
        return raft->configuration->index > raft->commit_index;
    }
    return slow_at == 0 || raft->now >= slow_at + patience(raft);
}

/* Returns since when entries, snapshots or the own disk have not moved. */
static SimTime
stuck_since(Raft *raft)
{
    SimTime since = raft->now;

    for (unsigned i = 0; i < raft->configuration->count; i++) {
        NodeId id = raft->configuration->members[i].id;

        look(raft, id);
        since = MIN(since, raft->peers[id].headway.read_at);
    }
    since = MIN(since, raft_quorum_value(raft, moved_at));
    /* Followers can commit without the leader's disk, but it can then neither
     * compact its log nor send a snapshot. */
    return raft->votes ? MIN(since, moved_at(raft, raft->self)) : since;
}

/* Returns true if the leader has long served badly, for a reason that it cannot
 * see, and the leader before it did not give way for the same. */
static bool
tries_another(Raft *raft)
{
    RaftService *service = &raft->service;

    if (raft->now < raft->trial_until && !raft->transferred &&
        !BUG(RAFT_SLOW_LEADERS_ROTATE)) {
        service->stays_until = raft->now + TRIAL_PAUSE * patience(raft);
    }
    return raft->now >= service->stays_until;
}

static void
tell_trial(Raft *raft, Effects *fx)
{
    RaftMessage m = {.kind = RAFT_VOTE_REPLY,
                     .term = raft->term + 1,
                     .vote_reply = {.granted = true, .pre_vote = true}};

    for (unsigned i = 0; i < raft->configuration->count; i++) {
        if (raft->configuration->members[i].id != raft->self) {
            raft_send(raft, raft->configuration->members[i].id, &m, 0, fx);
        }
    }
}

bool
raft_headway_gives_way(Raft *raft, Effects *fx)
{
    const RaftService *service = &raft->service;
    bool own_disk =
        raft->votes && raft->peers[raft->self].match_index < service->wanted[0];
    SimTime stuck, bad = 0;

    g_assert(raft->role == RAFT_LEADER);
    if (!remembers(raft)) {
        raft->gave_way_count = 0;
    }
    judge_service(raft);
    stuck = raft->now - stuck_since(raft);
    if (service->bad_since != 0 && service->bad_at == raft->now &&
        !BUG(RAFT_SLOW_LEADER_STAYS)) {
        bad = raft->now - service->bad_since;
    }
    if (MAX(stuck, bad) >= patience(raft) >> raft->gave_way_count) {
        raft->stalled_at = raft->now;
    }
    if (MAX(stuck, bad) < patience(raft) || BUG(RAFT_STUCK_LEADER_STAYS) ||
        !raft_quorum_votes(raft, may_elect_another)) {
        return false;
    }
    if (stuck < patience(raft) && !own_disk) {
        if (!tries_another(raft)) {
            return false;
        }
        tell_trial(raft, fx);
    }
    raft->gave_way_count = MIN(raft->gave_way_count + 1, DOUBLINGS_MAX);
    raft->slow_term = own_disk ? raft->term : 0;
    return true;
}

void
raft_headway_begin_trial(Raft *raft)
{
    g_assert(raft->role == RAFT_FOLLOWER);
    raft->trial_until =
        raft->now + RAFT_HEADWAY_TRIAL * raft->settings.election_timeout.high;
}

size_t
raft_headway_batch_max(const Raft *raft)
{
    return raft->now < raft->trial_until && !BUG(RAFT_TRIAL_FILLS_LINK)
               ? TRIAL_BATCH
               : SIZE_MAX;
}

void
raft_headway_wait(Raft *raft)
{
    g_assert(raft->role == RAFT_FOLLOWER);
    if (remembers(raft) && raft->settings.pre_vote &&
        !BUG(RAFT_SLOW_LEADER_RETURNS)) {
        raft_election_wait(raft);
    }
}

bool
raft_headway_abstains(const Raft *raft)
{
    return remembers(raft) && raft_members_may_stand(raft) &&
           raft_log_term(&raft->log, raft->log.last_index) == raft->slow_term;
}

SimTime
raft_headway_delay(const Raft *raft)
{
    /* If all links are slow, the votes may take longer than usual. */
    unsigned timeouts = remembers(raft) ? RAFT_HEADWAY_DELAY
                                        : raft->role == RAFT_CANDIDATE &&
                                              raft->now < raft->trial_until;

    return timeouts * raft->settings.election_timeout.high;
}
