/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes and decodes records for the compact trace. A decoded record gives the
 * same text, counts and captures as the original.
 *
 * Numbers are LEB128 varints, signed ones in zigzag form. Byte strings begin
 * with their length. The same function writes and reads a type, so both always
 * agree. Fields that only the engine uses are left out (the payload words of an
 * event). */
#ifndef SEEDBED_TRACE_RECORD_H
#define SEEDBED_TRACE_RECORD_H

#include <glib.h>

#include "sim/engine/record.h"

/* Appends the encoding of @record to @out. Without @probes, PROBE effects are
 * left out, because a digest must not depend on them. */
void trace_record_encode(GByteArray *out, const Record *record, bool probes);

/* Memory for decoded records, which is used again for the next one. */
typedef struct TraceRecordBuffer TraceRecordBuffer;

TraceRecordBuffer *trace_record_buffer_new(void);
void trace_record_buffer_free(TraceRecordBuffer *buffer);

/* Decodes all of @bytes. The result points into @buffer and @bytes, and is
 * valid until either changes. Returns NULL if the bytes are invalid. Any bytes
 * are allowed; the memory is at most a constant times their number. */
const Record *trace_record_decode(TraceRecordBuffer *buffer,
                                  const uint8_t *bytes, size_t size);

/* The same for the brief form, which has probes, and is enough for a text
 * trace. Bytes of files and of TCP that no text shows come back as zeros. */
void trace_record_encode_brief(GByteArray *out, const Record *record);
const Record *trace_record_decode_brief(TraceRecordBuffer *buffer,
                                        const uint8_t *bytes, size_t size);

#endif
