/* SPDX-License-Identifier: Apache-2.0 */
/* What a leader knows of its followers, when it commits, and when it steps
 * down: Raft Fig. 2, and thesis section 6.2. */
#ifndef SEEDBED_DUTY_LEADER_H
#define SEEDBED_DUTY_LEADER_H

#include "sim/protocols/raft/duties/duty_step.h"

typedef struct DutyLeader {
    uint64_t term_index; /* the first entry of its term */
    uint64_t sequence;   /* of the last AppendRequest before this step */
    uint64_t newest;     /* the same after this step */
    SimTime changed_at;  /* members or settings */
    SimTime commits_at;  /* it last committed, or had nothing to commit */
    SimTime rests_at;    /* its disk has done all work up to this time */
    SimTime counted_at;  /* the next value of that for a busy disk */
    unsigned sync_count;
    SimTime slow_since; /* `slow` was first set in its term; 0: never */
    /* The coming quorum checks at which the leader may count as slow. The
     * heartbeat that notices a delay may come just after the first one. */
    unsigned slow;
    DutySet upgraded; /* they have said that they can read an identity */
    /* By node, the leader included: the last entry that it has acknowledged,
     * the last sequence that it has answered, and when it was last heard. */
    uint64_t match[DUTY_NODES_MAX + 1];
    uint64_t answered[DUTY_NODES_MAX + 1];
    SimTime heard_at[DUTY_NODES_MAX + 1];
    SimTime sent_at[DUTY_NODES_MAX + 1]; /* of the last request to a node */
    /* The sequence of the last AppendRequest to a node. UINT64_MAX if it went
     * over a stream, after which the leader may go back to `match`. */
    uint64_t asked[DUTY_NODES_MAX + 1];
    uint64_t yields_in; /* the last term in which it began to give way */
} DutyLeader;

void duty_leader_judge(DutyLeader *leader, const DutyStep *step);

#endif
