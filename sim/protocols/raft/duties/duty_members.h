/* SPDX-License-Identifier: Apache-2.0 */
/* How a leader changes the members and hands over: thesis chapter 4 and
 * section 3.10. Each configuration leads to the members that the last request
 * asked for. */
#ifndef SEEDBED_DUTY_MEMBERS_H
#define SEEDBED_DUTY_MEMBERS_H

#include "sim/protocols/raft/duties/duty_leader.h"

typedef struct DutyChanges {
    /* It hands over to one of these nodes until @hands_until; 0: it does not.
     */
    DutySet heirs;
    SimTime hands_until, tells_from;
    bool told; /* it has sent a TimeoutNow in this term */
    /* Steps in a row in which all that join have had the whole log. */
    unsigned complete;
    SimTime complete_since;
} DutyChanges;

void duty_members_judge(DutyChanges *changes, const DutyLeader *leader,
                        const DutyStep *step);

#endif
