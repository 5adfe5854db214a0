/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the results of attempts from a stop of the node until its next start.
 * No leader may have heard them, for example if all nodes stop together. The
 * attempts would then count as lost in a crash. */
#ifndef SEEDBED_UNSENT_RESULTS_H
#define SEEDBED_UNSENT_RESULTS_H

#include "nodes/scheduler/executor/executor_attempt.h"
#include "nodes/member.h"

#define OUTBOX_FILE "task-reports"
/* For its READ and its SYNC, which must be the executor's last. */
#define OUTBOX_TOKEN (((Token)1 << MEMBER_TOKEN_BITS) - 1)

/* It is zero at first. */
typedef struct Outbox {
    GQueue reports; /* TaskRequest from earlier lives, by token */
    bool busy;      /* its READ or SYNC is under way */
} Outbox;

void outbox_clear(Outbox *outbox);

/* Handles INPUT_START. */
void outbox_start(Outbox *outbox, const Input *input, Effects *fx);
/* Handles INPUT_READ. Damaged reports are left out. If the read has failed, the
 * node halts. */
void outbox_read(Outbox *outbox, const Input *input, Effects *fx);
/* Gives a new @execution its stored result, if there is one. Call it in the
 * order of tokens, because it drops all earlier reports. */
void outbox_restore(Outbox *outbox, Execution *execution);
/* Stores the results of @executions, and the reports that are still left. */
void outbox_store(Outbox *outbox, const GPtrArray *executions, NodeId self,
                  Effects *fx);

#endif
