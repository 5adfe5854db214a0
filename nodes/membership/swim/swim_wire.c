/* SPDX-License-Identifier: Apache-2.0 */
/* The bytes are the same as those of protobuf-c. */
#include "nodes/membership/swim/swim_wire.h"

#include "nodes/hash.h"
#include "nodes/packed.h"

#define HEAD_MAX      11u
#define UPDATE_MAX    25u
#define CHECKSUM_SIZE 9u
#define CHECKSUM_TAG  PACKED_TAG(15, PACKED_FIXED64)

G_STATIC_ASSERT(HEAD_MAX + SWIM_WIRE_UPDATES_MAX * UPDATE_MAX + CHECKSUM_SIZE <=
                DATAGRAM_MAX);

static uint8_t *
put_update(uint8_t *start, const SwimUpdate *update)
{
    uint8_t *out = packed_put_u64(start + 2, 1, update->member);

    out = packed_put_u64(
        out, 2, update->address != update->member ? update->address : 0);
    out = packed_put_u64(out, 3, update->incarnation);
    out = packed_put_u64(out, 4, update->state);
    out = packed_put_u64(out, 5, update->metadata);
    out = packed_put_u64(out, 6, update->accuser);
    packed_put_length(start, 4, (size_t)(out - start - 2));
    return out;
}

Slice
swim_wire_encode(const SwimMessage *message, Effects *fx)
{
    uint8_t *start = effects_alloc(
        fx, HEAD_MAX + message->update_count * UPDATE_MAX + CHECKSUM_SIZE);
    uint8_t *out = packed_put_u64(start, 1, message->kind);

    out = packed_put_u64(out, 2, message->sequence);
    out = packed_put_u64(out, 3, message->node);
    for (unsigned i = 0; i < message->update_count; i++) {
        out = put_update(out, &message->updates[i]);
    }
    out = packed_put_fixed64(out, 15,
                             hash_bytes(start, (size_t)(out - start), 0));
    return slice_of(start, (size_t)(out - start));
}

/* Reads field @number if it comes next. It must not be above @max. */
PACKED_INLINE uint32_t
next(PackedReader *reader, uint32_t number, uint32_t max)
{
    uint64_t value = packed_next_u64(reader, number);

    reader->bad |= value > max;
    return (uint32_t)value;
}

/* Skips the fields above @last, which a later release may add. Returns false if
 * anything was wrong. */
PACKED_INLINE bool
finish(PackedReader *reader, uint32_t last)
{
    uint32_t tag;

    while ((tag = packed_get_tag(reader)) != 0) {
        reader->bad |= tag >> 3 <= last;
        packed_skip(reader, tag);
    }
    return !reader->bad;
}

static bool
get_update(Slice bytes, SwimUpdate *update)
{
    PackedReader reader = packed_reader(bytes);

    update->member = (uint16_t)next(&reader, 1, NODE_ID_SIMULATED_MAX);
    update->address = (uint16_t)next(&reader, 2, NODE_ID_SIMULATED_MAX);
    /* There must be a higher one to refute it with. */
    update->incarnation = next(&reader, 3, UINT32_MAX - 1);
    update->state = (uint16_t)next(&reader, 4, PROBE_VIEW_LEFT);
    update->metadata = next(&reader, 5, UINT32_MAX);
    update->accuser = (uint16_t)next(&reader, 6, NODE_ID_SIMULATED_MAX);
    if (update->address == 0) {
        update->address = update->member;
    }
    return finish(&reader, 6) && update->member != 0 &&
           update->state != PROBE_VIEW_UNKNOWN;
}

bool
swim_wire_decode(Slice bytes, unsigned node_count, SwimMessage *message,
                 SwimUpdate room[SWIM_WIRE_UPDATES_MAX])
{
    size_t size = bytes.size - MIN(bytes.size, CHECKSUM_SIZE);
    PackedReader reader = packed_reader(slice_sub(bytes, size, CHECKSUM_SIZE));
    unsigned count = 0;

    if (size == 0 || !packed_next_is(&reader, CHECKSUM_TAG) ||
        packed_get_fixed64(&reader) != hash_bytes(bytes.data, size, 0)) {
        return false;
    }
    reader = packed_reader(slice_sub(bytes, 0, size));
    message->kind = (SwimKind)next(&reader, 1, SWIM_EXCHANGE_REPLY);
    message->sequence = next(&reader, 2, UINT32_MAX);
    message->node = next(&reader, 3, node_count);
    while (packed_next_is(&reader, PACKED_TAG(4, PACKED_BYTES))) {
        if (count == SWIM_WIRE_UPDATES_MAX ||
            !get_update(packed_get_bytes(&reader), &room[count])) {
            return false;
        }
        count += room[count].member <= node_count &&
                 room[count].address <= node_count;
    }
    message->updates = room;
    message->update_count = count;
    return finish(&reader, 4) && message->kind != 0 &&
           (message->kind != SWIM_PING_REQUEST || message->node != 0);
}
