/* SPDX-License-Identifier: Apache-2.0 */
/* When a node syncs, begins a log file, takes a snapshot and shortens its log:
 * as its settings say, and not more often. */
#ifndef SEEDBED_DUTY_DISK_H
#define SEEDBED_DUTY_DISK_H

#include "sim/protocols/raft/duties/duty_step.h"

typedef struct DutyDisk {
    bool voted;         /* term or vote have changed and are not written */
    bool unsynced;      /* it has written log or vote since its last SYNC */
    bool may_sync;      /* for another reason */
    bool may_begin;     /* a log file, although the last one is not full */
    uint64_t file_size; /* of the last log file */
    bool saving;        /* a snapshot */
    bool received;  /* it may have written bytes of a snapshot since its SYNC */
    unsigned files; /* of the log, written since all was durable */
    /* Sizes of the last complete snapshot, and of those that are written. */
    uint64_t snapshot_size, saved_size, received_size;
    uint64_t applied_bytes; /* of records, since the last snapshot began */
} DutyDisk;

/* Notes the size of the newest snapshot in an INPUT_START. */
void duty_disk_start(DutyDisk *disk, const Input *input);
/* A snapshot is due after @threshold entries, if snapshot_spacing allows it. */
void duty_disk_judge(DutyDisk *disk, const DutyStep *step, uint64_t threshold);

#endif
