/* SPDX-License-Identifier: Apache-2.0 */
/* Who belongs to the cluster, and whose vote counts: thesis chapter 4.
 *
 * A configuration is an entry of the log. It takes effect as soon as it is
 * appended, and the one before it is back if the entry is removed again. There
 * is at most one that is not committed.
 *
 * A change has up to four steps, and a new leader goes on where the last one
 * stopped, because each step is in the log:
 *
 * 1. New members learn: they get all entries, but do not vote.
 * 2. When they have caught up, they vote. If more than one vote changes, the
 *    old majority and the new one must both agree (joint consensus, thesis
 *    section 4.3).
 * 3. Then only the new majority counts.
 * 4. A leader that does not belong to the cluster any more hands over.
 *
 * The first configuration in the log gives the cluster its identity, and all
 * later ones repeat it. Nodes of the first release ignore configurations and
 * refuse entries of the kind RAFT_SERVICE. So if that release has the program,
 * a leader waits with the identity until all members have said that they are
 * newer. Members do not change before. */
#ifndef SEEDBED_RAFT_MEMBERS_H
#define SEEDBED_RAFT_MEMBERS_H

#include "nodes/bytes.h"
#include "nodes/effects.h"
#include "nodes/node_set.h"

typedef struct Raft Raft;

/* What a member does; none of it: it learns. */
typedef enum RaftPart {
    RAFT_VOTES = 1,  /* its vote counts */
    RAFT_VOTED = 2,  /* its vote counted before, and still does: the
                      * configuration is joint */
    RAFT_JOINS = 4,  /* it will vote when it has caught up */
    RAFT_LEAVES = 8, /* it will be no member any more */
} RaftPart;

typedef struct RaftMember {
    NodeId id;
    unsigned part; /* of RaftPart */
} RaftMember;

typedef struct RaftConfiguration {
    uint64_t index;   /* of its entry, or 0 */
    uint64_t cluster; /* its identity; 0: it has none yet */
    bool joint;       /* two majorities have to agree */
    bool changes;     /* further steps follow */
    unsigned count;
    RaftMember members[]; /* by their ids */
} RaftConfiguration;

/* A change that somebody asks for. If both are given, one replaces the
 * other. */
typedef struct RaftChange {
    NodeId add, remove; /* 0: none */
    bool learns;        /* the new member never votes */
} RaftChange;

/* The nodes 1 to @founders begin the cluster. */
void raft_members_init(Raft *raft, unsigned founders);
void raft_members_free(Raft *raft);
/* Returns a configuration with a copy of @members. The caller releases it with
 * g_free(). */
RaftConfiguration *raft_members_make(uint64_t index, uint64_t cluster,
                                     const RaftMember *members, unsigned count);

/* States in probes who votes, as masks of 64 nodes each, the lowest last.
 * Without them, checks take all nodes for voters. */
void raft_members_tell(const Raft *raft, Effects *fx);

/* Returns the part of a node in the configuration in force, or -1 if it is no
 * member. */
int raft_members_part(const Raft *raft, NodeId id);
/* Returns the part of a node in @configuration, or -1 if it is no member. */
int raft_members_part_in(const RaftConfiguration *configuration, NodeId id);
static inline bool
raft_part_votes(int part)
{
    return part > 0 && (part & (RAFT_VOTES | RAFT_VOTED)) != 0;
}

/* Returns true if this node may begin an election. A voter that was removed
 * still may until that is committed, because it may be the only node that has
 * its newest entries: thesis section 4.2.2. */
bool raft_members_may_stand(const Raft *raft);
/* Returns true if this node may help to elect a leader with an empty log. */
bool raft_members_may_found(const Raft *raft);

/* A refusal that ends when the new node has greeted the leader's host. */
#define RAFT_MEMBERS_UNKNOWN "the new member is no node that this one knows"

/* Returns false if the leader cannot begin a change yet, because it was just
 * elected or another configuration is not committed. */
bool raft_members_may_change(const Raft *raft);
/* Begins a change on the leader, which may. Returns NULL, or one line that says
 * why it is refused. */
const char *raft_members_change(Raft *raft, const RaftChange *change,
                                Effects *fx);
/* Adds @learners, which are no members yet, with one entry. The leader must be
 * able to begin a change, and the configuration must not be joint. */
void raft_members_add_learners(Raft *raft, const NodeSet *learners,
                               Effects *fx);
/* Goes on with the change under way. Call it at the end of each step of a
 * leader. */
void raft_members_flush(Raft *raft, Effects *fx);

/* Halts and returns true if the configuration @words has a member above
 * node_count. With the members before it, the node would count another majority
 * than the others. */
bool raft_members_halt_unknown(Raft *raft, Slice words, Effects *fx);
/* UNSAFE: makes this node the only member, without asking anybody. Committed
 * entries that it lacks are lost, and all that it has will be committed. The
 * host must keep the former members away for good. */
void raft_members_seize(Raft *raft, Effects *fx);

/* The log has got the configuration @data as entry @index. Returns false if it
 * is malformed. */
bool raft_members_append(Raft *raft, uint64_t index, Slice data, Effects *fx);
/* The log has lost the entries from @from on. */
void raft_members_truncate(Raft *raft, uint64_t from, Effects *fx);
/* A snapshot that ends with entry @index has replaced the state. Its members
 * are @words. */
bool raft_members_restore(Raft *raft, uint64_t index, Slice words, Effects *fx);
/* Returns the configuration that was in force at entry @index, which is not
 * older than the last snapshot. */
const RaftConfiguration *raft_members_at(const Raft *raft, uint64_t index);
/* The configuration of entry @index is committed. */
void raft_members_commit(Raft *raft, uint64_t index, Effects *fx);
/* Returns a member that may still have the first release, or 0. */
NodeId raft_members_outdated(const Raft *raft);
/* Returns true if this node leads, and all others have Raft.offers_upgrade. */
bool raft_members_offer_upgrade(const Raft *raft);

/* A packed configuration has little-endian words. If there is an identity, the
 * first two are 0 and the identity. Then each member has one; the words of
 * members that just vote are their ids. @out has room for all. */
unsigned raft_members_words(const RaftConfiguration *configuration);
void raft_members_pack(const RaftConfiguration *configuration, uint64_t *out);

#endif
