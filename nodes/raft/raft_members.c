/* SPDX-License-Identifier: Apache-2.0 */
/* Configurations, and the steps from one to the next. */
#include "nodes/raft/raft_members.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/probes.h"
#include "nodes/raft/raft.h"
#include "nodes/raft/raft_election.h"
#include "nodes/raft/raft_replication.h"
#include "nodes/raft/raft_transfer.h"
#include "nodes/raft/raft_witness.h"

static const RaftConfiguration *at(const Raft *raft, guint number);
static RaftConfiguration *make(uint64_t index, uint64_t cluster,
                               const RaftMember *members, unsigned count);
static RaftConfiguration *unpack(const Raft *raft, uint64_t index, Slice words);
static void in_force(Raft *raft, Effects *fx);
static const char *change(const Raft *raft, const RaftChange *change,
                          RaftMember *members, unsigned *count);
static unsigned next_step(RaftMember *members, unsigned count);
static bool caught_up(Raft *raft);
static void propose(Raft *raft, const RaftMember *members, unsigned count,
                    Effects *fx);
static uint64_t majority_value(const Raft *raft, RaftValue value,
                               RaftPart part);
static unsigned majority(unsigned voters);

void
raft_members_init(Raft *raft, unsigned founders)
{
    RaftMember members[RAFT_MEMBERS_MAX];

    g_assert(founders >= 1 && founders <= RAFT_MEMBERS_MAX);
    for (unsigned i = 0; i < founders; i++) {
        members[i] = (RaftMember){i + 1, RAFT_VOTES};
    }
    raft->configurations = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(raft->configurations, make(0, 0, members, founders));
    raft->configuration = at(raft, 0);
    raft->votes = raft->self <= founders;
}

void
raft_members_free(Raft *raft)
{
    g_ptr_array_unref(raft->configurations);
}

static int
part_in(const RaftConfiguration *configuration, NodeId id)
{
    for (unsigned i = 0; i < configuration->count; i++) {
        if (configuration->members[i].id == id) {
            return (int)configuration->members[i].part;
        }
    }
    return -1;
}

int
raft_members_part(const Raft *raft, NodeId id)
{
    return part_in(raft->configuration, id);
}

bool
raft_members_may_stand(const Raft *raft)
{
    uint64_t index = raft->configuration->index;
    bool voted =
        index > raft->commit_index &&
        raft_part_votes(part_in(raft_members_at(raft, index - 1), raft->self));

    if (BUG(RAFT_REMOVED_SILENT)) {
        voted = false;
    }
    return !raft->witness && (raft->votes || voted) &&
           (raft->log.last_index > 0 || raft_members_may_found(raft));
}

bool
raft_members_may_found(const Raft *raft)
{
    return raft->host == NULL || raft->host->may_found;
}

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
    raft_election_follow(raft, raft->term + 1, 0, fx);
    propose(raft, &(RaftMember){raft->self, RAFT_VOTES}, 1, fx);
}

bool
raft_members_append(Raft *raft, uint64_t index, Slice data, Effects *fx)
{
    RaftConfiguration *configuration;

    if (index <= raft->configuration->index) {
        return true; /* a snapshot has it already */
    }
    configuration = unpack(raft, index, data);
    if (configuration == NULL) {
        return false;
    }
    /* Those before that of the last snapshot are no longer needed, but the one
     * in force is until the caller has compared them. */
    while (raft->configurations->len > 1 &&
           at(raft, 1)->index <= raft->snapshot.index) {
        g_ptr_array_remove_index(raft->configurations, 0);
    }
    g_ptr_array_add(raft->configurations, configuration);
    in_force(raft, fx);
    return true;
}

void
raft_members_truncate(Raft *raft, uint64_t from, Effects *fx)
{
    guint keep = raft->configurations->len;

    while (keep > 1 && at(raft, keep - 1)->index >= from &&
           !BUG(RAFT_MEMBERS_KEPT)) {
        keep--;
    }
    if (keep < raft->configurations->len) {
        g_ptr_array_set_size(raft->configurations, (gint)keep);
        in_force(raft, fx);
    }
}

bool
raft_members_restore(Raft *raft, uint64_t index, Slice words, Effects *fx)
{
    RaftConfiguration *configuration = unpack(raft, index, words);
    guint old = 0;

    if (configuration == NULL) {
        return false;
    }
    while (old < raft->configurations->len && at(raft, old)->index <= index) {
        old++;
    }
    g_ptr_array_remove_range(raft->configurations, 0, old);
    g_ptr_array_insert(raft->configurations, 0, configuration);
    in_force(raft, fx);
    raft_members_commit(raft, index, fx);
    return true;
}

void
raft_members_commit(Raft *raft, uint64_t index, Effects *fx)
{
    uint64_t cluster = raft_members_at(raft, index)->cluster;

    if (cluster != raft->cluster) {
        raft->cluster = cluster;
        effects_probe(fx, PROBE_CLUSTER, &cluster, 1, slice_of(NULL, 0));
    }
}

NodeId
raft_members_outdated(const Raft *raft)
{
    const RaftConfiguration *now = raft->configuration;

    for (unsigned i = 0; now->cluster == 0 && i < now->count; i++) {
        NodeId id = now->members[i].id;
        bool greeted = raft->host != NULL && raft->host->nodes[id].upgraded;

        if (!raft->peers[id].upgraded && !greeted &&
            !BUG(RAFT_IDENTITY_EARLY)) {
            return id;
        }
    }
    return 0;
}

const RaftConfiguration *
raft_members_at(const Raft *raft, uint64_t index)
{
    guint i = raft->configurations->len - 1;

    while (i > 0 && at(raft, i)->index > index) {
        i--;
    }
    return at(raft, i);
}

unsigned
raft_members_words(const RaftConfiguration *configuration)
{
    return configuration->count + (configuration->cluster != 0 ? 2 : 0);
}

void
raft_members_pack(const RaftConfiguration *configuration, uint64_t *out)
{
    if (configuration->cluster != 0) {
        *out++ = 0;
        *out++ = GUINT64_TO_LE(configuration->cluster);
    }
    for (unsigned i = 0; i < configuration->count; i++) {
        const RaftMember *member = &configuration->members[i];

        out[i] = GUINT64_TO_LE(member->id |
                               (uint64_t)(member->part ^ RAFT_VOTES) << 32);
    }
}

uint64_t
raft_quorum_value(const Raft *raft, RaftValue value)
{
    uint64_t now = majority_value(raft, value, RAFT_VOTES);

    return raft->configuration->joint && !BUG(RAFT_JOINT_ONE_SIDE)
               ? MIN(now, majority_value(raft, value, RAFT_VOTED))
               : now;
}

bool
raft_quorum_votes(const Raft *raft, RaftValue votes)
{
    const RaftConfiguration *configuration = raft->configuration;
    uint64_t now = 0, before = 0;
    unsigned voters = 0, voted = 0;

    for (unsigned i = 0; i < configuration->count; i++) {
        RaftMember member = configuration->members[i];
        uint64_t given = member.part & (RAFT_VOTES | RAFT_VOTED)
                             ? votes(raft, member.id)
                             : 0;

        if (member.part & RAFT_VOTES) {
            voters++;
            now += given;
        }
        if (member.part & RAFT_VOTED) {
            voted++;
            before += given;
        }
    }
    /* If some nodes are spare, one that has lost its data may believe that it
     * founds the cluster, although others belong to it by now. So all founders
     * must agree: one of those that have a log refuses. */
    if (raft->settings.founders != 0 && raft->log.last_index == 0) {
        return now == voters;
    }
    return now >= majority(voters) &&
           (!configuration->joint || BUG(RAFT_JOINT_ONE_SIDE) ||
            before >= majority(voted));
}

/* Returns the largest value that a majority of the members with @part has
 * reached. */
static uint64_t
majority_value(const Raft *raft, RaftValue value, RaftPart part)
{
    const RaftConfiguration *configuration = raft->configuration;
    uint64_t sorted[RAFT_MEMBERS_MAX];
    unsigned count = 0;

    /* Insertion sort, largest first. */
    for (unsigned i = 0; i < configuration->count; i++) {
        unsigned j = count;
        uint64_t reached;

        if ((configuration->members[i].part & part) == 0 &&
            (!BUG(RAFT_REMOVED_COUNTS) ||
             configuration->members[i].id != raft->self)) {
            continue;
        }
        reached = value(raft, configuration->members[i].id);
        while (j > 0 && sorted[j - 1] < reached) {
            sorted[j] = sorted[j - 1];
            j--;
        }
        sorted[j] = reached;
        count++;
    }
    g_assert(count > 0);
    return sorted[(BUG(RAFT_WAIT_FOR_ALL) ? count : majority(count)) - 1];
}

static unsigned
majority(unsigned voters)
{
    return voters / 2 + !BUG(RAFT_HALF_IS_MAJORITY);
}

static const RaftConfiguration *
at(const Raft *raft, guint number)
{
    return g_ptr_array_index(raft->configurations, number);
}

static RaftConfiguration *
make(uint64_t index, uint64_t cluster, const RaftMember *members,
     unsigned count)
{
    RaftConfiguration *made =
        g_malloc0(sizeof(*made) + count * sizeof(RaftMember));

    made->index = index;
    made->cluster = cluster;
    made->count = count;
    for (unsigned i = 0; i < count; i++) {
        made->members[i] = members[i];
        made->joint |= (members[i].part & RAFT_VOTED) != 0;
        made->changes |= (members[i].part & ~(unsigned)RAFT_VOTES) != 0;
    }
    return made;
}

static uint64_t
word_at(Slice words, size_t number)
{
    uint64_t word;

    memcpy(&word, words.data + number * 8, 8);
    return GUINT64_FROM_LE(word);
}

bool
raft_members_halt_unknown(Raft *raft, Slice words, Effects *fx)
{
    NodeId last =
        words.size < 8 ? 0 : (NodeId)word_at(words, words.size / 8 - 1);

    if (last <= raft->node_count || last > RAFT_MEMBERS_MAX) {
        return false;
    }
    raft_halt(raft,
              "raft: the cluster has a member that this node does not know; "
              "add its peer line",
              fx);
    return true;
}

/* Returns NULL if @words are no configuration of known nodes. */
static RaftConfiguration *
unpack(const Raft *raft, uint64_t index, Slice words)
{
    RaftMember members[RAFT_MEMBERS_MAX];
    unsigned count, voters = 0;
    uint64_t cluster = 0;

    if (words.size > 16 && word_at(words, 0) == 0) {
        cluster = word_at(words, 1);
        words = slice_sub(words, 16, SIZE_MAX);
    }
    count = (unsigned)(words.size / 8);
    if (words.size % 8 != 0 || words.size / 8 > RAFT_MEMBERS_MAX) {
        return NULL;
    }
    for (unsigned i = 0; i < count; i++) {
        uint64_t word = word_at(words, i);

        members[i].id = (NodeId)word;
        members[i].part = (unsigned)(word >> 32) ^ RAFT_VOTES;
        voters += members[i].part & RAFT_VOTES;
        if (members[i].id <= (i > 0 ? members[i - 1].id : 0) ||
            members[i].id > raft->node_count || members[i].part >= 16) {
            return NULL;
        }
    }
    return voters > 0 ? make(index, cluster, members, count) : NULL;
}

void
raft_members_tell(const Raft *raft, Effects *fx)
{
    const RaftConfiguration *members = raft->configuration;
    uint64_t groups[NODE_SET_WORDS][6] = {{members->index}};

    for (unsigned i = 0; i < members->count; i++) {
        uint64_t *values = groups[(members->members[i].id - 1) / 64];
        uint64_t bit = (uint64_t)1 << (members->members[i].id - 1) % 64;
        unsigned part = members->members[i].part;

        values[1] |= part & RAFT_VOTES ? bit : 0;
        values[2] |= part & RAFT_VOTED ? bit : 0;
        values[3] |= raft_part_votes((int)part) ? 0 : bit;
        values[4] |= part & RAFT_JOINS ? bit : 0;
        values[5] |= part & RAFT_LEAVES ? bit : 0;
    }
    for (NodeId id = 65; id <= raft->node_count; id += 64) {
        groups[id / 64][0] = id;
        effects_probe(fx, PROBE_RAFT_MORE_MEMBERS, groups[id / 64], 6,
                      slice_of(NULL, 0));
    }
    effects_probe(fx, PROBE_RAFT_MEMBERS, groups[0], 6, slice_of(NULL, 0));
}

/* The last configuration has changed, and is in force. */
static void
in_force(Raft *raft, Effects *fx)
{
    const RaftConfiguration *last = at(raft, raft->configurations->len - 1);

    raft->configuration = last;
    raft->votes = raft_part_votes(raft_members_part(raft, raft->self));
    raft_members_tell(raft, fx);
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
    g_autofree RaftConfiguration *next = make(0, cluster, members, count);
    Bytes *words = bytes_new(raft_members_words(next) * sizeof(uint64_t));

    raft_members_pack(next, (uint64_t *)(void *)words->data);
    raft_append(raft, RAFT_CONFIGURATION, slice_bytes(words), fx);
    bytes_unref(words);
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
