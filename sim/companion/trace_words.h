/* SPDX-License-Identifier: Apache-2.0 */
/* Messages in words, on one line. The words contain only integers and printable
 * ASCII, so they do not depend on the locale, addresses or clocks. */
#ifndef SEEDBED_TRACE_WORDS_H
#define SEEDBED_TRACE_WORDS_H

#include <glib.h>

#include "sim/companion/companion.h"

/* Returns the name of @channel in traces, such as "raft", or "ch7" if no
 * companion names it. Valid until the same thread calls this again. */
const char *trace_words_channel(Channel channel);
CompanionFraming trace_words_framing(Channel channel);

/* Appends the name of a message of @channel to @name ("vote_request") and what
 * it says to @says ("term 3, last log 0"). @to_opener is true if the message
 * goes to the end that opened the stream, that is, if it is a reply. Bytes that
 * are not a message of a known protocol are called "noise", and all bytes of an
 * unknown protocol "message". */
void trace_words_message(GString *name, GString *says, Channel channel,
                         bool to_opener, const uint8_t *data, size_t size);
/* The same for a message of an unknown protocol. */
void trace_words_plain(GString *name, GString *says, const uint8_t *data,
                       size_t size);

/* The words for a ProbeView, ended by NULL. */
extern const char *const trace_words_views[];

/* Appends the name of a message, such as "m2.17": the 17th emission of cell 2.
 * A message has the same name at both ends, and in every trace and capture. */
void trace_words_message_id(GString *out, uint64_t message);
/* Appends the exact @duration in its largest unit: "1.2ms", "150.000512ms",
 * "3s". */
void trace_words_duration(GString *out, SimTime duration);
/* Appends how a clock runs: "43.1ms ahead, 87ppm fast", "3ms behind", "exact".
 */
void trace_words_clock(GString *out, int64_t ahead_ns, int64_t drift_ppb);
/* Appends the first 32 bytes in quotes, and the size if there are more. If one
 * of these bytes is not printable or is a quote, it appends only the size:
 * "64 bytes". */
void trace_words_bytes(GString *out, const uint8_t *data, size_t size);
/* Returns "node", or "client" if @id is above the nodes. */
const char *trace_words_host(NodeId id, unsigned node_count);
/* The groups of a run, as in NodeSetup. They are borrowed as long as an
 * observer exists. */
typedef struct TraceGroups {
    const NodeGroup *items;
    unsigned count;
} TraceGroups;

/* Returns the name of the group of host @id, or NULL if that has none. */
const char *trace_words_group(TraceGroups groups, NodeId id);
/* Returns " (storage:2)" for the second member of the group storage, or "" if
 * the group of @id has no name. Valid until the same thread calls this
 * again. */
const char *trace_words_member(TraceGroups groups, NodeId id);
/* Returns true if a group has a name. */
bool trace_words_any_group(TraceGroups groups);
/* Appends up to @size bytes, with '?' for those that are not printable. */
void trace_words_text(GString *out, const char *data, size_t size);
/* The same for the first 400 bytes of @text. "..." follows if it has more. */
void trace_words_json(GString *out, Slice text);

#endif
