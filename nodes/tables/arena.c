/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/tables/arena.h"

#include <glib.h>
#include <string.h>

void
arena_init(Arena *arena)
{
    effects_init(&arena->blocks);
    arena->work = 0;
}

void
arena_reset(Arena *arena)
{
    effects_reset(&arena->blocks);
}

void
arena_clear(Arena *arena)
{
    effects_clear(&arena->blocks);
}

void *
arena_alloc(Arena *arena, size_t size)
{
    return memset(effects_alloc(&arena->blocks, size), 0, size);
}

/* protobuf-c reads all members of a new oneof. But with gcc, a user's generated
 * code clears only the first one. */
static void *
allocate(void *arena, size_t size)
{
    return arena_alloc(arena, size);
}

static void
free_nothing(G_GNUC_UNUSED void *arena, G_GNUC_UNUSED void *memory)
{
}

void *
arena_unpack(Arena *arena, const ProtobufCMessageDescriptor *type, Slice bytes)
{
    ProtobufCAllocator allocator = {allocate, free_nothing, arena};

    arena->work += bytes.size + 256;
    return protobuf_c_message_unpack(type, &allocator, bytes.size, bytes.data);
}

Slice
arena_pack(Arena *arena, const ProtobufCMessageDescriptor *type, void *message)
{
    uint8_t *out;

    arena_complete(type, message);
    out = effects_alloc(&arena->blocks,
                        protobuf_c_message_get_packed_size(message));
    return slice_of(out, protobuf_c_message_pack(message, out));
}

void
arena_complete(const ProtobufCMessageDescriptor *type, void *message)
{
    ProtobufCMessage *base = message;

    g_assert(base->descriptor == NULL || base->descriptor == type);
    base->descriptor = type;
    for (unsigned i = 0; i < type->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &type->fields[i];
        void **inner = G_STRUCT_MEMBER_P(message, field->offset);
        size_t count;

        if (field->type != PROTOBUF_C_TYPE_MESSAGE ||
            ((field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0 &&
             G_STRUCT_MEMBER(uint32_t, message, field->quantifier_offset) !=
                 field->id)) {
            continue;
        }
        count = *inner != NULL;
        if (field->label == PROTOBUF_C_LABEL_REPEATED) {
            count = G_STRUCT_MEMBER(size_t, message, field->quantifier_offset);
            inner = *inner;
        }
        g_assert(count == 0 || inner != NULL);
        for (size_t k = 0; k < count; k++) {
            arena_complete(field->descriptor, inner[k]);
        }
    }
}
