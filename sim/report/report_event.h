/* SPDX-License-Identifier: Apache-2.0 */
/* Parses a line of the text trace (trace_text.h), as far as drawings need
 * it. */
#ifndef SEEDBED_REPORT_EVENT_H
#define SEEDBED_REPORT_EVENT_H

#include <stdbool.h>
#include <stddef.h>

#include "nodes/node.h"

typedef enum ReportEventKind {
    REPORT_OTHER = 0,
    REPORT_RECEIVE,
    REPORT_SEND, /* lost if lost_size is not 0 */
    REPORT_WAIT, /* a message that waits for a sync */
    REPORT_DROP, /* at its receiver */
    REPORT_ROLE,
    REPORT_VOTE,
    REPORT_SYNC,
    REPORT_DURABLE,
    REPORT_TIMER, /* it fired */
    REPORT_START,
    REPORT_CRASH,
    REPORT_HALT,
    REPORT_PAUSE,
    REPORT_RESUME,
    REPORT_LOST_BYTES, /* bytes of the disk, at a power loss */
    REPORT_FAULT,
    REPORT_HEAL,
} ReportEventKind;

/* The texts are borrowed from the line and have no terminating NUL. */
typedef struct ReportEvent {
    ReportEventKind kind;
    SimTime at;
    NodeId cell;      /* 0: the world */
    char sign;        /* such as '>' */
    const char *rest; /* all that follows the sign and its space */
    NodeId peer;      /* of a message; for a vote, the candidate */
    const char *name; /* of a message or role, or the reason of a crash */
    size_t name_size;
    const char *lost; /* SEND: the rule */
    size_t lost_size;
    NodeId message_cell; /* cell in the message's id */
    uint64_t message_number;
    uint64_t number; /* SYNC, DURABLE, WAIT: the token; ROLE: the term;
                      * FAULT, HEAL: the line of the plan */
} ReportEvent;

/* A line and its parsed content. */
typedef struct ReportLine {
    const char *text; /* borrowed */
    size_t size;
    ReportEvent event;
} ReportLine;

/* Returns false if @line (without its newline) is not a line of a text trace.
 * Any bytes are allowed. */
bool report_event_parse(const char *line, size_t size, ReportEvent *event);

#endif
