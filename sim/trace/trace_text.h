/* SPDX-License-Identifier: Apache-2.0 */
/* Writes records as lines of the text trace:
 *
 *     [  1.204000512] raft 2 < vote_request from 1 m1.98: term 3, last ...
 *
 * A line has the true time in seconds, where something happened, a sign, and
 * what happened. `<` means that the node was told something, `>` that it did or
 * sent something, `*` that it states a fact (a probe), and `!` that the world
 * did something. m1.98 is the name of the message. A line about a message that
 * was sent also says what the network did to it. The same records always give
 * the same lines. seedbed-output(7) describes them for users. */
#ifndef SEEDBED_TRACE_TEXT_H
#define SEEDBED_TRACE_TEXT_H

#include <glib.h>

#include "sim/companion/trace_words.h"
#include "sim/engine/record.h"

/* What observers need to know about the run. */
typedef struct TraceAbout {
    const char *scenario; /* its name */
    uint64_t seed;
    unsigned node_count;   /* cells 1..node_count are nodes, ... */
    unsigned client_count; /* ... the next ones clients */
    TraceGroups groups;
} TraceAbout;

/* Remembers the message of each stream that has arrived in part. */
typedef struct TraceText TraceText;

/* @about is borrowed for the call. The caller frees the result. */
TraceText *trace_text_new(const TraceAbout *about);
void trace_text_free(TraceText *text);
/* Appends the lines of @record to @out. Each ends with a newline. */
void trace_text_record(TraceText *text, GString *out, const Record *record);

#endif
