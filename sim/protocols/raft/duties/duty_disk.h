/* SPDX-License-Identifier: Apache-2.0 */
/* A node syncs what it has written, and finishes its snapshots. */
#ifndef SEEDBED_DUTY_DISK_H
#define SEEDBED_DUTY_DISK_H

#include "sim/protocols/raft/duties/duty_step.h"

typedef struct DutyDisk {
    bool unsynced; /* the node has written log or vote since its last SYNC */
    bool appended; /* the node has written to its log since all was durable */
    bool saving;   /* the node is writing a snapshot */
} DutyDisk;

void duty_disk_judge(DutyDisk *disk, const DutyStep *step);

#endif
