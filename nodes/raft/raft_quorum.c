/* SPDX-License-Identifier: Apache-2.0 */
/* Counts majorities in the configuration in force, for elections, commits and
 * reads. A joint configuration needs two majorities: thesis section 4.3. */
#include "nodes/raft/raft.h"

#include "nodes/bugs.h"

static uint64_t majority_value(const Raft *raft, RaftValue value,
                               RaftPart part);
static unsigned majority(unsigned voters);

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
    g_assert(MAX(voters, voted) <= configuration->count);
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
