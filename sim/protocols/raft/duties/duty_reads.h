/* SPDX-License-Identifier: Apache-2.0 */
/* When a read without an entry in the log is carried out or refused, and whom
 * the node asks first: thesis section 6.4. */
#ifndef SEEDBED_DUTY_READS_H
#define SEEDBED_DUTY_READS_H

#include "sim/protocols/raft/duties/duty_members.h"

typedef struct DutyReads {
    GArray *waiting; /* the oldest first */
    uint64_t bytes;  /* of their requests */
    /* Leader: the sequence that will renew its lease, or 0; when it was sent;
     * and when the one was sent that did so last. */
    uint64_t timed;
    SimTime timed_at, lease_from;
    /* Follower: its last question. */
    uint64_t question;
} DutyReads;

void duty_reads_init(DutyReads *reads);
void duty_reads_clear(DutyReads *reads);
/* Returns true if the node has to take @request as such a read. */
bool duty_reads_take(DutyReads *reads, const DutyStep *step,
                     const DutyRequest *request);
/* Call it after all requests of the step. */
void duty_reads_judge(DutyReads *reads, const DutyLeader *leader,
                      const DutyChanges *changes, const DutyStep *step);

#endif
