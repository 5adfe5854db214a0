/* SPDX-License-Identifier: Apache-2.0 */
/* Packs and unpacks answers. */
#include "nodes/service/service_wire.h"

#include "nodes/frame.h"
#include "nodes/packed.h"

const char *const service_wire_statuses[] = {
    "ok", "not leader", "mismatch", "busy", "unknown", "invalid", "expired"};

bool
service_wire_decode(Slice bytes, ServiceReply *reply)
{
    PackedReader reader = packed_reader(bytes);
    uint64_t status = 0;
    uint32_t tag;

    *reply = (ServiceReply){0};
    while ((tag = packed_get_tag(&reader)) != 0) {
        switch (tag) {
        case PACKED_TAG(1, PACKED_VARINT):
            reply->id = packed_get_varint(&reader);
            break;
        case PACKED_TAG(2, PACKED_VARINT):
            status = packed_get_varint(&reader);
            break;
        case PACKED_TAG(3, PACKED_BYTES):
            reply->value = packed_get_bytes(&reader);
            reply->value.owner = bytes.owner;
            break;
        case PACKED_TAG(4, PACKED_VARINT):
            reply->absent = packed_get_varint(&reader) != 0;
            break;
        case PACKED_TAG(5, PACKED_VARINT):
            reply->leader = (uint32_t)packed_get_varint(&reader);
            break;
        case PACKED_TAG(6, PACKED_VARINT):
            reply->index = packed_get_varint(&reader);
            break;
        case PACKED_TAG(7, PACKED_VARINT):
            reply->node = (uint32_t)packed_get_varint(&reader);
            break;
        default:
            packed_skip(&reader, tag);
        }
    }
    reply->status = (ServiceStatus)status;
    return !reader.bad && status <= SERVICE_EXPIRED;
}

void
service_wire_encode(const ServiceReply *reply, uint8_t *head, size_t *head_size,
                    uint8_t *tail, size_t *tail_size)
{
    uint8_t *at = head + FRAME_HEADER, *end = tail;
    size_t size;

    at = packed_put_u64(at, 1, reply->id);
    at = packed_put_u64(at, 2, reply->status);
    if (reply->value.size > 0) {
        at = packed_put_length(at, 3, reply->value.size);
    }
    end = packed_put_u64(end, 4, reply->absent);
    end = packed_put_u64(end, 5, reply->leader);
    end = packed_put_u64(end, 6, reply->index);
    end = packed_put_u64(end, 7, reply->node);
    *head_size = (size_t)(at - head);
    *tail_size = (size_t)(end - tail);
    size = *head_size - FRAME_HEADER + reply->value.size + *tail_size;
    frame_header(head, size);
    g_assert(*head_size <= SERVICE_WIRE_HEAD_MAX);
    g_assert(*tail_size <= SERVICE_WIRE_HEAD_MAX);
}
