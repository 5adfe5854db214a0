/* SPDX-License-Identifier: Apache-2.0 */
/* Appends the results of the tasks that this node has submitted to a file, each
 * exactly once. Users may delete, move or cut that file.
 *
 * The *mark* has the number of the last stored result, and the size of the file
 * after it. It is the name of an empty file, so it changes atomically. Lines
 * become durable before the mark moves, and are acknowledged after that. So
 * bytes beyond the mark are the remains of a crash. They stay as far as they
 * equal the next lines. */
#ifndef SEEDBED_RESULT_FILE_H
#define SEEDBED_RESULT_FILE_H

#include "nodes/scheduler/executor/executor_requests.h"
#include "nodes/scheduler/board.h"

#define INBOX_FILE "task-results.jsonl"

typedef enum InboxPhase {
    INBOX_IDLE,
    INBOX_COMPARING, /* it reads the place for `lines` */
    INBOX_SEARCHING, /* for the last whole line of a file that was cut */
    INBOX_WRITING,
    INBOX_MARKING,
} InboxPhase;

typedef struct InboxMark {
    uint64_t result, size;
} InboxMark;

typedef struct Inbox {
    InboxPhase phase;
    InboxMark mark, next; /* the durable one, and the one under way */
    GString *lines;       /* from `mark` to `next` */
    uint64_t offset;      /* of the last READ */
    Token token;          /* of the last READ or SYNC */
    CourierErrand errand;
} Inbox;

void inbox_init(Inbox *inbox);
void inbox_clear(Inbox *inbox);

/* Handles INPUT_START. */
void inbox_start(Inbox *inbox, const Input *input);
/* Writes and acknowledges the results on @desk. */
void inbox_follow(Inbox *inbox, const Desk *desk, Courier *courier);
/* Handle INPUT_READ and INPUT_SYNCED. They halt the node on an error. */
void inbox_read(Inbox *inbox, const Input *input, Effects *fx);
void inbox_synced(Inbox *inbox, const Input *input, Effects *fx);

#endif
