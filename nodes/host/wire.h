/* SPDX-License-Identifier: Apache-2.0 */
/* Adds to nodes/packed.h what control.proto needs: a writer into a growing
 * buffer, and a reader of one field at a time.
 *
 * Every node input passes through this code twice, so it is inline and
 * allocates only the buffer. test_control compares its bytes with those of
 * protobuf-c. Source: "Protocol Buffers Encoding", protobuf.dev. */
#ifndef SEEDBED_WIRE_H
#define SEEDBED_WIRE_H

#include "nodes/packed.h"

/* A buffer that grows at its end. Initialise it with zeros, free it with
 * wire_clear(). */
typedef struct Wire {
    uint8_t *data;
    size_t size, capacity;
} Wire;

/* The most bytes of a varint. */
#define WIRE_VARINT_MAX 10u

static inline void
wire_reserve(Wire *wire, size_t size)
{
    if (G_UNLIKELY(wire->capacity - wire->size < size)) {
        wire->capacity = MAX(wire->capacity * 2, wire->size + size + 256);
        wire->data = g_realloc(wire->data, wire->capacity);
    }
}

static inline void
wire_clear(Wire *wire)
{
    g_free(wire->data);
    *wire = (Wire){NULL, 0, 0};
}

/* The caller has reserved the space. */
static inline void
wire_varint(Wire *wire, uint64_t value)
{
    uint8_t *at = packed_put_varint(wire->data + wire->size, value);

    wire->size = (size_t)(at - wire->data);
}

static inline void
wire_put_u64(Wire *wire, unsigned field, uint64_t value)
{
    if (value != 0) {
        wire_reserve(wire, 2 * WIRE_VARINT_MAX);
        wire_varint(wire, field << 3 | PACKED_VARINT);
        wire_varint(wire, value);
    }
}

static inline void
wire_put_fixed64(Wire *wire, unsigned field, uint64_t value)
{
    if (value != 0) {
        wire_reserve(wire, WIRE_VARINT_MAX + 8);
        wire_varint(wire, field << 3 | PACKED_FIXED64);
        value = GUINT64_TO_LE(value);
        memcpy(wire->data + wire->size, &value, 8);
        wire->size += 8;
    }
}

/* Writes the bytes even if there are none, because an empty element of a
 * repeated field counts. */
static inline void
wire_put_element(Wire *wire, unsigned field, const void *data, size_t size)
{
    wire_reserve(wire, 2 * WIRE_VARINT_MAX + size);
    wire_varint(wire, field << 3 | PACKED_BYTES);
    wire_varint(wire, size);
    if (size > 0) {
        memcpy(wire->data + wire->size, data, size);
        wire->size += size;
    }
}

static inline void
wire_put_bytes(Wire *wire, unsigned field, const void *data, size_t size)
{
    if (size > 0) {
        wire_put_element(wire, field, data, size);
    }
}

static inline void
wire_put_text(Wire *wire, unsigned field, const char *text)
{
    wire_put_bytes(wire, field, text, strlen(text));
}

/* Begins a nested message of about @guess bytes. Returns the position of its
 * content for wire_end(), which writes the length in front of it. wire_end()
 * must move the content only if the length takes more or fewer bytes than that
 * of @guess. */
static inline size_t
wire_begin(Wire *wire, unsigned field, size_t guess)
{
    wire_reserve(wire, 2 * WIRE_VARINT_MAX);
    wire_varint(wire, field << 3 | PACKED_BYTES);
    wire->size += packed_varint_size(guess);
    return wire->size;
}

static inline void
wire_end(Wire *wire, size_t mark, size_t guess)
{
    size_t guessed = packed_varint_size(guess);
    size_t size = wire->size - mark;
    size_t width = packed_varint_size(size);

    if (G_UNLIKELY(width != guessed)) {
        wire_reserve(wire, WIRE_VARINT_MAX);
        memmove(wire->data + mark - guessed + width, wire->data + mark, size);
    }
    wire->size = mark - guessed;
    wire_varint(wire, size);
    wire->size += size;
}

/* The rest of the input, and the field that was read last. A number is in
 * @value, bytes are at @data. Borrows the buffer. */
typedef struct WireReader {
    PackedReader rest;
    unsigned field;
    unsigned type;
    uint64_t value;
    const uint8_t *data;
    size_t size;
} WireReader;

static inline WireReader
wire_reader(const void *data, size_t size)
{
    return (WireReader){.rest = packed_reader((Slice){data, size, NULL})};
}

/* Reads the next field. Returns false at the end, and also if the rest is
 * invalid; then rest.bad is set. */
static inline bool
wire_next(WireReader *reader)
{
    uint32_t tag = packed_get_tag(&reader->rest);

    if (tag == 0) {
        return false;
    }
    reader->field = tag >> 3;
    reader->type = tag & 7;
    if (reader->type == PACKED_VARINT) {
        reader->value = packed_get_varint(&reader->rest);
    } else if (reader->type == PACKED_FIXED64) {
        reader->value = packed_get_fixed64(&reader->rest);
    } else if (reader->type == PACKED_BYTES) {
        Slice bytes = packed_get_bytes(&reader->rest);

        reader->data = bytes.data;
        reader->size = bytes.size;
    } else {
        reader->rest.bad = true; /* control.proto has no other types */
    }
    return !reader->rest.bad;
}

#endif
