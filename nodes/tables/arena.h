/* SPDX-License-Identifier: Apache-2.0 */
/* Memory that is freed all at once, and messages of protobuf-c in it. */
#ifndef SEEDBED_ARENA_H
#define SEEDBED_ARENA_H

#include <protobuf-c/protobuf-c.h>

#include "nodes/effects.h"

typedef struct Arena {
    Effects blocks; /* only for effects_alloc() */
    /* Grows with each arena_unpack(), by the same amount on all machines. */
    uint64_t work;
} Arena;

void arena_init(Arena *arena);
/* Frees all that was allocated. The arena can be used again. */
void arena_reset(Arena *arena);
void arena_clear(Arena *arena);

/* Returns @size bytes, which are zero. */
void *arena_alloc(Arena *arena, size_t size);
/* Returns a message of @type, or NULL if @bytes are malformed. */
void *arena_unpack(Arena *arena, const ProtobufCMessageDescriptor *type,
                   Slice bytes);
/* Packs @message after arena_complete(). */
Slice arena_pack(Arena *arena, const ProtobufCMessageDescriptor *type,
                 void *message);
/* Makes a message of @type from a literal such as `&(Account){.name = name}`:
 * gives it and the messages in it their descriptors. Its strings may be NULL,
 * which means "". Asserts that it has no other type. */
void arena_complete(const ProtobufCMessageDescriptor *type, void *message);

#endif
