/* SPDX-License-Identifier: Apache-2.0 */
/* Packs and unpacks the messages of proto/kv.proto. */
#include "nodes/services/kv/kv_wire.h"

#include "nodes/cold.h"
#include "nodes/frame.h"
#include "nodes/packed.h"

bool
kv_wire_decode_request(Slice bytes, KvRequest *request)
{
    PackedReader reader = packed_reader(bytes);
    Slice *slice;
    uint64_t operation = 0;
    uint32_t tag;

    request->id = packed_next_is(&reader, PACKED_TAG(1, PACKED_VARINT))
                      ? packed_get_varint(&reader)
                      : 0;
    if (packed_next_is(&reader, PACKED_TAG(2, PACKED_VARINT))) {
        operation = packed_get_varint(&reader);
    }
    request->key = request->value = request->expected = slice_of(NULL, 0);
    if (packed_next_is(&reader, PACKED_TAG(3, PACKED_BYTES))) {
        request->key = packed_get_bytes(&reader);
        request->key.owner = bytes.owner;
    }
    if (packed_next_is(&reader, PACKED_TAG(4, PACKED_BYTES))) {
        request->value = packed_get_bytes(&reader);
        request->value.owner = bytes.owner;
    }
    request->expect_absent = false;
    request->session = request->serial = request->acknowledged = 0;
    /* Then the remaining fields, in any order. If a field occurs twice, the
     * last one counts. */
    while ((tag = packed_get_tag(&reader)) != 0) {
        rare();
        switch (tag) {
        case PACKED_TAG(1, PACKED_VARINT):
            request->id = packed_get_varint(&reader);
            break;
        case PACKED_TAG(2, PACKED_VARINT):
            operation = packed_get_varint(&reader);
            break;
        case PACKED_TAG(3, PACKED_BYTES):
        case PACKED_TAG(4, PACKED_BYTES):
        case PACKED_TAG(5, PACKED_BYTES):
            slice = tag >> 3 == 3   ? &request->key
                    : tag >> 3 == 4 ? &request->value
                                    : &request->expected;
            *slice = packed_get_bytes(&reader);
            slice->owner = bytes.owner;
            break;
        case PACKED_TAG(6, PACKED_VARINT):
            request->expect_absent = packed_get_varint(&reader) != 0;
            break;
        case PACKED_TAG(7, PACKED_VARINT):
            request->session = packed_get_varint(&reader);
            break;
        case PACKED_TAG(8, PACKED_VARINT):
            request->serial = packed_get_varint(&reader);
            break;
        case PACKED_TAG(9, PACKED_VARINT):
            request->acknowledged = packed_get_varint(&reader);
            break;
        default:
            packed_skip(&reader, tag);
        }
    }
    request->verb =
        operation <= KV_VERB_OPEN ? (KvVerb)operation : KV_VERB_OPEN + 1;
    return !reader.bad;
}

bool
kv_wire_valid(const KvRequest *request)
{
    return request->verb <= KV_VERB_DELETE && request->key.size >= 1 &&
           request->key.size <= KV_KEY_MAX &&
           request->value.size <= KV_VALUE_MAX &&
           request->expected.size <= KV_VALUE_MAX;
}

size_t
kv_wire_request_size(const KvRequest *request)
{
    return FRAME_HEADER + packed_u64_size(request->id) +
           packed_u64_size(request->verb) +
           packed_bytes_size(request->key.size) +
           packed_bytes_size(request->value.size) +
           packed_bytes_size(request->expected.size) +
           packed_u64_size(request->expect_absent) +
           packed_u64_size(request->session) +
           packed_u64_size(request->serial) +
           packed_u64_size(request->acknowledged);
}

void
kv_wire_put_request(const KvRequest *request, uint8_t *out)
{
    size_t size = kv_wire_request_size(request);
    const uint8_t *start = out;

    frame_header(out, size - FRAME_HEADER);
    out += FRAME_HEADER;
    out = packed_put_u64(out, 1, request->id);
    out = packed_put_u64(out, 2, request->verb);
    out = packed_put_bytes(out, 3, request->key);
    out = packed_put_bytes(out, 4, request->value);
    out = packed_put_bytes(out, 5, request->expected);
    out = packed_put_u64(out, 6, request->expect_absent);
    out = packed_put_u64(out, 7, request->session);
    out = packed_put_u64(out, 8, request->serial);
    out = packed_put_u64(out, 9, request->acknowledged);
    g_assert(out == start + size);
}
