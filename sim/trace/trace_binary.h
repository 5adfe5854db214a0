/* SPDX-License-Identifier: Apache-2.0 */
/* The compact trace: one zstd stream of
 *
 *     "seedbed-trace" NL, version, scenario, seed, nodes, clients,
 *     in version 2 the number of groups, and of each its name, its size and
 *     whether it is outside the cluster,
 *     then per record its size and its encoding (trace_record.h),
 *     then a size of 0 and the number of records
 *
 * Numbers are varints, and texts begin with their length. A file without its
 * end is reported as damaged. */
#ifndef SEEDBED_TRACE_BINARY_H
#define SEEDBED_TRACE_BINARY_H

#include <stdio.h>

#include "sim/trace/trace_text.h"

/* Version 2 is written only if a group has a name or stands outside. */
#define TRACE_BINARY_VERSION        1u
#define TRACE_BINARY_VERSION_GROUPS 2u

typedef struct TraceWriter TraceWriter;

/* @stream is borrowed. */
TraceWriter *trace_writer_new(FILE *stream, const TraceAbout *about);
void trace_writer_record(TraceWriter *writer, const Record *record);
/* Writes the end and frees @writer. Returns false if @stream had an error. */
bool trace_writer_finish(TraceWriter *writer);
void trace_writer_free(TraceWriter *writer);

typedef struct TraceReader TraceReader;

/* Opens a compact trace. If @path cannot be read, is not a trace or has another
 * version, returns NULL and sets @error to one line. */
TraceReader *trace_reader_new(const char *path, GError **error);
/* Like trace_reader_new(), for a trace in memory, which is borrowed. @name is
 * used in errors. */
TraceReader *trace_reader_new_memory(const uint8_t *bytes, size_t size,
                                     const char *name, GError **error);
/* Borrowed from @reader. */
const TraceAbout *trace_reader_about(const TraceReader *reader);
/* Returns the next record, which is borrowed until the next call. Returns NULL
 * at the end, and sets @error if the file is damaged. */
const Record *trace_reader_next(TraceReader *reader, GError **error);
/* Returns the XXH3-64 of the last record from trace_reader_next(), in its
 * canonical encoding and without its probes. Equal events have equal hashes. */
uint64_t trace_reader_digest(TraceReader *reader);
/* Returns true if the last records of both readers are equal, apart from
 * probes. It is fast if their bytes are equal. */
bool trace_reader_alike(TraceReader *left, TraceReader *right);
void trace_reader_free(TraceReader *reader);

#endif
