/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the cause of an event: the record that sent the message, set the timer,
 * issued the sync or read, or opened the stream; or the fault. It is searched
 * backwards from a record of a compact trace. */
#ifndef SEEDBED_CAUSE_H
#define SEEDBED_CAUSE_H

#include "sim/engine/record.h"

typedef enum CauseKind {
    CAUSE_NONE,  /* the start of the run, the plan, or unknown */
    CAUSE_SEND,  /* message @id left */
    CAUSE_TIMER, /* @node set timer @id */
    CAUSE_SYNC,  /* @node issued the sync of token @id */
    CAUSE_READ,  /* likewise a read */
    CAUSE_UP,    /* @node opened or accepted stream @id */
    CAUSE_DOWN,  /* @node closed stream @id */
    CAUSE_RESET, /* @node opened stream @id anew or closed it, or crashed */
    CAUSE_RETRY, /* @node sent on stream @id before */
    CAUSE_SENT,  /* likewise; now it has room again, or gave up */
    CAUSE_CRASH, /* @node crashed */
    CAUSE_FAULT, /* line @id of the plan took effect */
    CAUSE_SPAWN, /* @node started the child with token @id */
} CauseKind;

typedef struct Cause {
    CauseKind kind;
    NodeId node;
    uint64_t id;
} Cause;

/* Returns what to search for before @record. */
Cause cause_of(const Record *record);
/* Returns true if @record matches. The cause is the last such record before the
 * effect. */
bool cause_match(const Cause *cause, const Record *record);
/* Returns "sent by", "timer set by", ... Static. */
const char *cause_words(CauseKind kind);

#endif
