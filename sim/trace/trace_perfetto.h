/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a trace for the Perfetto UI, as TrackEvents. From the top, it shows
 * violations, faults, every node with its state (role and term, down, paused),
 * every client, and the number of messages on their way. Below a node are its
 * messages, with an arrow from the sender to the receiver, and counters (commit
 * index, last log index, open syncs). Below a client are its operations. Times
 * are virtual nanoseconds. Messages have the same ids as in the text trace, and
 * their flows have the same numbers. */
#ifndef SEEDBED_TRACE_PERFETTO_H
#define SEEDBED_TRACE_PERFETTO_H

#include "sim/metrics/charts/charts.h"
#include "sim/trace/trace_text.h"

typedef struct TracePerfetto TracePerfetto;

/* Begins a trace at @path. The file is complete or missing. On an error,
 * returns NULL and sets @error. The memory is limited by the number of messages
 * on their way, faults and clients. */
TracePerfetto *trace_perfetto_new(const char *path, const TraceAbout *about,
                                  GError **error);
void trace_perfetto_observe(TracePerfetto *perfetto, const Record *record);
/* Shows the violation of a check. @node is 0 if it belongs to no node. Call it
 * after the last record. The slice ends after the run, so that its text can be
 * read. */
void trace_perfetto_violation(TracePerfetto *perfetto, SimTime at, NodeId node,
                              const char *check, const char *message);
/* Shows @charts above the nodes. Call it once. */
void trace_perfetto_charts(TracePerfetto *perfetto, const Charts *charts);
/* Ends everything that is still open at the time of the last record, completes
 * the file and frees @perfetto. On an error, returns false, sets @error and
 * leaves no file. */
bool trace_perfetto_finish(TracePerfetto *perfetto, GError **error);
/* Frees @perfetto and leaves no file. NULL is allowed. */
void trace_perfetto_free(TracePerfetto *perfetto);

#endif
