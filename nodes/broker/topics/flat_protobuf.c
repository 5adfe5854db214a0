/* SPDX-License-Identifier: Apache-2.0 */
/* Protocol Buffers with only numbers and three fields of bytes. */
#include "nodes/broker/topics/flat_protobuf.h"

#include "nodes/packed.h"

#define FIRST_SLICE 32u

size_t
flat_pack(const uint64_t *numbers, unsigned number_count, const Slice *slices,
          uint8_t *out)
{
    uint8_t *at = out;

    for (unsigned i = 0; i < number_count; i++) {
        if (numbers[i] != 0) {
            at = packed_put_varint(at, PACKED_TAG(i + 1, PACKED_VARINT));
            at = packed_put_varint(at, numbers[i]);
        }
    }
    for (unsigned i = 0; i < FLAT_SLICES; i++) {
        if (slices[i].size == 0) {
            continue;
        }
        at = packed_put_varint(at, PACKED_TAG(FIRST_SLICE + i, PACKED_BYTES));
        at = packed_put_varint(at, slices[i].size);
        if (i + 1 < FLAT_SLICES) {
            memcpy(at, slices[i].data, slices[i].size);
            at += slices[i].size;
        }
    }
    return (size_t)(at - out);
}

bool
flat_unpack(Slice bytes, uint64_t *numbers, unsigned number_count,
            Slice *slices)
{
    PackedReader reader = packed_reader(bytes);
    uint32_t tag;

    memset(numbers, 0, number_count * sizeof *numbers);
    for (unsigned i = 0; i < FLAT_SLICES; i++) {
        slices[i] = slice_text("");
    }
    while ((tag = packed_get_tag(&reader)) != 0) {
        uint32_t field = tag >> 3, type = tag & 7;

        if (type == PACKED_VARINT && field <= number_count) {
            numbers[field - 1] = packed_get_varint(&reader);
        } else if (type == PACKED_BYTES && field - FIRST_SLICE < FLAT_SLICES) {
            slices[field - FIRST_SLICE] = packed_get_bytes(&reader);
            slices[field - FIRST_SLICE].owner = bytes.owner;
        } else {
            packed_skip(&reader, tag);
        }
    }
    return !reader.bad;
}
