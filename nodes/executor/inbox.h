/* SPDX-License-Identifier: Apache-2.0 */
/* Receives the results of the tasks that this node has submitted.
 *
 * Result n is line n of a file, and all lines have the same length. The node
 * acknowledges a result when its line is durable. If it crashes before, it
 * writes the same bytes to the same place again. So the file has each result
 * exactly once. */
#ifndef SEEDBED_INBOX_H
#define SEEDBED_INBOX_H

#include "nodes/executor/courier.h"
#include "nodes/scheduler/board.h"

#define INBOX_FILE "task-results.jsonl"
#define INBOX_LINE 128u /* bytes */

/* It is zero at first. */
typedef struct Inbox {
    uint64_t written, durable; /* the last such result */
    CourierErrand errand;
} Inbox;

/* Writes and acknowledges the results on @desk. */
void inbox_follow(Inbox *inbox, const Desk *desk, Courier *courier);
/* Handles INPUT_SYNCED. Halts the node if the sync has failed. */
void inbox_synced(Inbox *inbox, const Input *input, Effects *fx);

#endif
