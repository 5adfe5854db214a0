/* SPDX-License-Identifier: Apache-2.0 */
/* How a leader sends a snapshot to one follower: it offers it, goes on where
 * the follower says, and sends a few chunks ahead. It offers it again only if
 * the follower is silent. */
#ifndef SEEDBED_DUTY_INSTALL_H
#define SEEDBED_DUTY_INSTALL_H

#include "sim/protocols/raft/duties/duty_step.h"

typedef struct DutyInstall {
    uint64_t index;            /* of the snapshot that was offered; 0: none */
    uint64_t size, sent, held; /* bytes */
    bool accepted;             /* the follower has answered the offer */
    bool may_send;             /* the window has had room for the next chunk */
    bool excused;   /* since its last answer, a READ has failed or the settings
                       have changed */
    unsigned quiet; /* heartbeats since its last answer */
} DutyInstall;

/* Returns true if the SnapshotReply @m ends the transfer. */
bool duty_install_hears(DutyInstall *install, const DutyStep *step,
                        const RaftMessage *m);
/* Call it in each step after which @peer needs a snapshot. */
void duty_install_judge(DutyInstall *install, const DutyStep *step,
                        NodeId peer);

#endif
