/* SPDX-License-Identifier: Apache-2.0 */
/* How a node answers the entries and snapshots of a leader: Raft Fig. 2 and
 * Fig. 13. */
#ifndef SEEDBED_DUTY_FOLLOWER_H
#define SEEDBED_DUTY_FOLLOWER_H

#include "sim/protocols/raft/duties/duty_step.h"

typedef struct DutyFollower {
    bool term_durable;
    DutySet owed;      /* leaders that wait for any answer */
    uint64_t requests; /* that have had no answer of their own */
    uint64_t taken;    /* it has yet to acknowledge the log up to here */
    /* The snapshot that it receives. */
    uint64_t index, checksum, size, held;
} DutyFollower;

void duty_follower_judge(DutyFollower *follower, const DutyStep *step);

#endif
