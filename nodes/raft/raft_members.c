/* SPDX-License-Identifier: Apache-2.0 */
/* The configurations in the log: which one is in force, and their packed
 * form. */
#include "nodes/raft/raft_members.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/probes.h"
#include "nodes/raft/raft.h"

static const RaftConfiguration *at(const Raft *raft, guint number);
static RaftConfiguration *unpack(const Raft *raft, uint64_t index, Slice words);
static void in_force(Raft *raft, Effects *fx);

void
raft_members_init(Raft *raft, unsigned founders)
{
    RaftMember members[RAFT_MEMBERS_MAX];

    g_assert(founders >= 1 && founders <= RAFT_MEMBERS_MAX);
    for (unsigned i = 0; i < founders; i++) {
        members[i] = (RaftMember){i + 1, RAFT_VOTES};
    }
    raft->configurations = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(raft->configurations,
                    raft_members_make(0, 0, members, founders));
    raft->configuration = at(raft, 0);
    raft->votes = raft->self <= founders;
}

void
raft_members_free(Raft *raft)
{
    g_ptr_array_unref(raft->configurations);
}

int
raft_members_part_in(const RaftConfiguration *configuration, NodeId id)
{
    /* The ids rise, so only gaps move a member before the place of its id. */
    for (unsigned i = MIN(id, configuration->count); i-- > 0;) {
        if (configuration->members[i].id == id) {
            return (int)configuration->members[i].part;
        }
    }
    return -1;
}

int
raft_members_part(const Raft *raft, NodeId id)
{
    return raft_members_part_in(raft->configuration, id);
}

bool
raft_members_may_stand(const Raft *raft)
{
    uint64_t index = raft->configuration->index;
    bool voted = index > raft->commit_index &&
                 raft_part_votes(raft_members_part_in(
                     raft_members_at(raft, index - 1), raft->self));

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
    g_assert(raft->configurations->len == 1 || at(raft, 1)->index > index);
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

    if (raft->is_new_program && !BUG(RAFT_IDENTITY_LATE)) {
        return 0;
    }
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

bool
raft_members_offer_upgrade(const Raft *raft)
{
    const RaftConfiguration *now = raft->configuration;
    bool all = raft->role == RAFT_LEADER && now->cluster != 0;

    for (unsigned i = 0; all && i < now->count; i++) {
        const RaftPeer *peer = &raft->peers[now->members[i].id];

        all = now->members[i].id == raft->self ||
              (peer->upgraded && peer->match_index >= now->index);
    }
    return all;
}

const RaftConfiguration *
raft_members_at(const Raft *raft, uint64_t index)
{
    guint i = raft->configurations->len - 1;

    while (i > 0 && at(raft, i)->index > index) {
        i--;
    }
    g_assert(i == 0 || at(raft, i)->index <= index);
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

static const RaftConfiguration *
at(const Raft *raft, guint number)
{
    return g_ptr_array_index(raft->configurations, number);
}

RaftConfiguration *
raft_members_make(uint64_t index, uint64_t cluster, const RaftMember *members,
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
    return voters > 0 ? raft_members_make(index, cluster, members, count)
                      : NULL;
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
