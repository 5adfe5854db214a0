/* SPDX-License-Identifier: Apache-2.0 */
/* When a node asks for votes, gives its vote, and changes its role: Raft
 * section 5.2, and thesis sections 4.2.3 and 9.6. */
#ifndef SEEDBED_DUTY_VOTES_H
#define SEEDBED_DUTY_VOTES_H

#include "sim/protocols/raft/duties/duty_step.h"

typedef struct DutyVotes {
    SimTime waits_since;    /* its election timeout began */
    SimTime votes_since;    /* the last step in which it need not stand */
    SimTime leader_heard;   /* or the node started */
    DutySet owed, yes;      /* candidates that wait for an answer; for a vote */
    bool excused;           /* a snapshot replaced the log while they waited */
    uint64_t gave_way_term; /* it stepped down with work left; 0: never */
    SimTime trial_until;    /* its leader has given way to let it try */
    SimTime timeout;        /* before its last candidacy */
    unsigned repeats;       /* how often in a row that was the same */
    /* Of its own candidacy. */
    uint64_t members; /* the index of the configuration at its beginning */
    bool handed;      /* a leader has handed over */
    DutySet asked;
    uint64_t granted[DUTY_NODES_MAX + 1]; /* 0 or 1 */
} DutyVotes;

void duty_votes_judge(DutyVotes *votes, const DutyStep *step);

#endif
