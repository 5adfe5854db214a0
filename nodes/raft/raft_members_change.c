/* SPDX-License-Identifier: Apache-2.0 */
/* How a leader changes the members: the steps from one configuration to the
 * next (raft_members.h). */
#include "nodes/raft/raft_members.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/raft/raft.h"
#include "nodes/raft/raft_election.h"
#include "nodes/raft/raft_pace.h"
#include "nodes/raft/raft_replication.h"
#include "nodes/raft/raft_transfer.h"
#include "nodes/raft/raft_witness.h"

static const char *change(const Raft *raft, const RaftChange *change,
                          RaftMember *members, unsigned *count);
static unsigned next_step(RaftMember *members, unsigned count);
static bool caught_up(Raft *raft);
static void propose(Raft *raft, const RaftMember *members, unsigned count,
                    Effects *fx);

const char *
raft_members_change(Raft *raft, const RaftChange *wanted, Effects *fx)
{
    RaftMember members[RAFT_MEMBERS_MAX];
    unsigned count;
    const char *refused;

    if (raft->phase != RAFT_ACTIVE || raft->role != RAFT_LEADER ||
        raft->stopping || raft->transfer_to != 0) {
        return "this node is not the leader";
    }
    g_assert(raft_members_may_change(raft) &&
             raft->configuration->cluster != 0);
    refused = change(raft, wanted, members, &count);
    if (refused == NULL) {
        propose(raft, members, count, fx);
    }
    return refused;
}

void
raft_members_add_learners(Raft *raft, const NodeSet *learners, Effects *fx)
{
    const RaftConfiguration *now = raft->configuration;
    RaftMember members[RAFT_MEMBERS_MAX];
    unsigned old = 0, count = 0;

    g_assert(raft->role == RAFT_LEADER && raft_members_may_change(raft));
    g_assert(now->cluster != 0 && !now->joint);
    for (NodeId id = 1; id <= raft->node_count; id++) {
        if (old < now->count && now->members[old].id == id) {
            members[count++] = now->members[old++];
        } else if (node_set_has(learners, id)) {
            members[count++] = (RaftMember){id, 0};
        }
    }
    g_assert(count == now->count + node_set_count(learners));
    propose(raft, members, count, fx);
}

void
raft_members_flush(Raft *raft, Effects *fx)
{
    const RaftConfiguration *now = raft->configuration;
    RaftMember members[RAFT_MEMBERS_MAX];

    if ((raft->votes && !now->changes && now->cluster != 0) ||
        raft->transfer_to != 0 || !raft_members_may_change(raft)) {
        return;
    }
    if (!raft->votes) {
        if (raft_transfer_begin(raft, 0) != NULL) {
            raft_election_follow(raft, raft->term, 0, fx);
        }
    } else if (raft_members_outdated(raft) == 0 && caught_up(raft)) {
        memcpy(members, now->members, now->count * sizeof(RaftMember));
        propose(raft, members, next_step(members, now->count), fx);
    }
}

void
raft_members_seize(Raft *raft, Effects *fx)
{
    raft_make_peers(raft);
    raft_election_follow(raft, raft->term + 1, 0, fx);
    propose(raft, &(RaftMember){raft->self, RAFT_VOTES}, 1, fx);
}

/* Stores what becomes of the configuration if somebody asks for @wanted.
 * Returns NULL, or why that cannot be. */
static const char *
change(const Raft *raft, const RaftChange *wanted, RaftMember *members,
       unsigned *count)
{
    const RaftConfiguration *now = raft->configuration;
    bool found = false, cancels = false, stays = false, joins = false;
    unsigned n = 0;

    if (wanted->add > raft->node_count) {
        return RAFT_MEMBERS_UNKNOWN;
    }
    for (unsigned i = 0; i < now->count; i++) {
        RaftMember member = now->members[i];

        if (member.id == wanted->remove) {
            found = true;
            cancels = (member.part & RAFT_JOINS) != 0;
            if ((member.part & RAFT_VOTES) == 0) {
                continue; /* it only learns */
            }
            member.part |= RAFT_LEAVES;
        }
        members[n++] = member;
    }
    if (wanted->remove != 0 && !found) {
        return "no member has this number";
    }
    if (wanted->add != 0) {
        unsigned at = 0;
        unsigned part = wanted->learns ? 0 : RAFT_JOINS;

        while (at < n && members[at].id < wanted->add) {
            at++;
        }
        if (at == n || members[at].id != wanted->add) {
            memmove(&members[at + 1], &members[at],
                    (n - at) * sizeof(RaftMember));
            n++;
        } else if (members[at].part != 0 || wanted->learns) {
            return "it is a member already";
        }
        members[at] = (RaftMember){wanted->add, part};
    }
    for (unsigned i = 0; i < n; i++) {
        if (cancels) { /* the change that it was a part of */
            members[i].part &= ~(unsigned)RAFT_LEAVES;
        }
        joins |= (members[i].part & RAFT_JOINS) != 0;
        stays |= (members[i].part & (RAFT_VOTES | RAFT_LEAVES)) == RAFT_VOTES;
    }
    if (!joins && !stays) {
        return "the last voter cannot leave";
    }
    if (!raft_witness_allows(raft, members, n)) {
        return "more than half of the voters would be witnesses";
    }
    *count = joins ? n : next_step(members, n);
    return NULL;
}

/* Returns true if the last configuration is committed, and so is an entry of
 * this leader's term. Without the latter, two leaders could begin changes whose
 * majorities do not overlap (Ongaro's correction to thesis section 4.1, 2015).
 */
bool
raft_members_may_change(const Raft *raft)
{
    return (raft->configuration->index <= raft->commit_index ||
            BUG(RAFT_MEMBERS_TWICE)) &&
           (raft_log_term(&raft->log, raft->commit_index) == raft->term ||
            BUG(RAFT_MEMBERS_EARLY));
}

/* Makes the next configuration of @members. Returns how many there are. */
static unsigned
next_step(RaftMember *members, unsigned count)
{
    unsigned kept = 0, changed = 0;
    bool joint = false;

    for (unsigned i = 0; i < count; i++) {
        joint |= (members[i].part & RAFT_VOTED) != 0;
        changed += (members[i].part & (RAFT_JOINS | RAFT_LEAVES)) != 0;
    }
    for (unsigned i = 0; i < count; i++) {
        RaftMember member = members[i];

        if (joint) {
            member.part &= ~(unsigned)RAFT_VOTED;
        } else if (changed > 1) {
            member.part |= member.part & RAFT_VOTES ? RAFT_VOTED : 0;
        }
        if (member.part & RAFT_LEAVES) {
            if (joint || changed == 1) {
                continue;
            }
            member.part &= ~(unsigned)RAFT_VOTES;
        } else if (member.part & RAFT_JOINS) {
            member.part = RAFT_VOTES;
        }
        members[kept++] = member;
    }
    return kept;
}

/* Returns true if all that join have caught up. They do so in rounds: each ends
 * when the member has what the leader had at its beginning. When a round takes
 * less than an election timeout, the cluster will hardly wait for the new
 * member: thesis section 4.2.1. */
static bool
caught_up(Raft *raft)
{
    const RaftConfiguration *configuration = raft->configuration;
    bool all = true;

    for (unsigned i = 0; i < configuration->count; i++) {
        RaftPeer *peer = &raft->peers[configuration->members[i].id];

        if ((configuration->members[i].part & RAFT_JOINS) == 0) {
            continue;
        }
        if (peer->round_end == 0 || peer->match_index < peer->round_end) {
            all = false;
        } else if (raft->now - peer->round_began >
                   raft->settings.election_timeout.low) {
            all = false;
            peer->round_end = 0;
        }
        if (peer->round_end == 0) {
            peer->round_end = raft->log.last_index;
            peer->round_began = raft->now;
        }
    }
    return all;
}

static void
propose(Raft *raft, const RaftMember *members, unsigned count, Effects *fx)
{
    const RaftConfiguration *before = raft->configuration;
    uint64_t cluster =
        before->cluster != 0 ? before->cluster : raft_draw(raft, 1, UINT64_MAX);
    g_autofree RaftConfiguration *next =
        raft_members_make(0, cluster, members, count);
    Bytes *words = bytes_new(raft_members_words(next) * sizeof(uint64_t));

    raft_members_pack(next, (uint64_t *)(void *)words->data);
    raft_append(raft, RAFT_CONFIGURATION, slice_bytes(words), fx);
    bytes_unref(words);
    raft_pace_wake_all(raft);
    for (unsigned i = 0, j = 0; i < before->count || j < count;) {
        NodeId old = i < before->count ? before->members[i].id : UINT32_MAX;
        NodeId new = j < count ? members[j].id : UINT32_MAX;

        if (new < old) {
            raft_replication_meet(raft, new);
        } else if (old < new) {
            raft_replication_part(raft, old, fx);
        }
        i += old <= new;
        j += new <= old;
    }
}
