/* SPDX-License-Identifier: Apache-2.0 */
/* Packs the messages of proto/broker.proto without allocating or copying. Each
 * has numbers in its fields from 1 on, and bytes in the fields 32 to 34. The
 * result is the same as protobuf-c's. */
#ifndef SEEDBED_FLAT_PROTOBUF_H
#define SEEDBED_FLAT_PROTOBUF_H

#include <stdbool.h>

#include "nodes/bytes.h"

#define FLAT_SLICES 3u

/* Returns an upper bound for the result of flat_pack(). */
static inline size_t
flat_head_max(unsigned number_count, const Slice *slices)
{
    return (number_count + FLAT_SLICES) * (size_t)12 + slices[0].size +
           slices[1].size;
}

/* Writes all but the bytes of the last slice, which have to follow. Returns the
 * size of what it has written. */
size_t flat_pack(const uint64_t *numbers, unsigned number_count,
                 const Slice *slices, uint8_t *out);
/* Sets all @numbers and @slices; these have the owner of @bytes. Returns false
 * if the bytes are malformed. */
bool flat_unpack(Slice bytes, uint64_t *numbers, unsigned number_count,
                 Slice *slices);

#endif
