/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the protobuf wire format, for messages that are too frequent
 * for protobuf-c.
 *
 * A reader never allocates and never reads beyond its end. If the bytes make no
 * sense, it sets `bad` and stops. Writers write into memory of the caller, who
 * has computed the size with the packed_..._size() functions.
 *
 * Source: "Encoding" in the documentation of Protocol Buffers. */
#ifndef SEEDBED_PACKED_H
#define SEEDBED_PACKED_H

#include <glib.h>
#include <stdbool.h>
#include <string.h>

#include "nodes/bytes.h"
#include "nodes/cold.h"

enum {
    PACKED_VARINT = 0,
    PACKED_FIXED64 = 1,
    PACKED_BYTES = 2,
    PACKED_FIXED32 = 5,
};

#define PACKED_TAG(number, type) ((uint32_t)(number) << 3 | (uint32_t)(type))

/* One call that is not inlined would keep the caller's reader in memory. */
#define PACKED_INLINE __attribute__((always_inline)) static inline

typedef struct PackedReader {
    const uint8_t *at, *end;
    bool bad;
} PackedReader;

static inline PackedReader
packed_reader(Slice bytes)
{
    return (PackedReader){bytes.data,
                          bytes.size > 0 ? bytes.data + bytes.size : bytes.data,
                          false};
}

/* The result of reading a varint of more than one byte: its value, and the byte
 * behind it, or NULL if it is bad. It fits into two registers, so the caller's
 * reader can stay in registers, too. */
typedef struct PackedVarint {
    uint64_t value;
    const uint8_t *at;
} PackedVarint;
PackedVarint packed_long_varint(const uint8_t *at, const uint8_t *end);

PACKED_INLINE uint64_t
packed_get_varint(PackedReader *reader)
{
    PackedVarint varint;

    if (reader->at < reader->end && *reader->at < 0x80) {
        return *reader->at++;
    }
    varint = packed_long_varint(reader->at, reader->end);
    if (RARE(varint.at == NULL)) {
        reader->bad = true;
        return 0;
    }
    reader->at = varint.at;
    return varint.value;
}

/* Returns the tag of the next field, or 0 at the end or if the bytes are
 * bad. */
PACKED_INLINE uint32_t
packed_get_tag(PackedReader *reader)
{
    uint64_t tag;

    if (reader->bad || reader->at == reader->end) {
        return 0;
    }
    tag = packed_get_varint(reader);
    if (RARE(tag < 8 || tag > UINT32_MAX)) {
        reader->bad = true;
        return 0;
    }
    return (uint32_t)tag;
}

/* Skips @tag, which has one byte, if it comes next, and returns true. Writers
 * put fields in the order of their numbers. So ask for the fields one after the
 * other first, and then loop over all remaining tags: that is faster, because
 * the processor can predict it. */
PACKED_INLINE bool
packed_next_is(PackedReader *reader, uint32_t tag)
{
    if (reader->at < reader->end && *reader->at == tag) {
        reader->at++;
        return true;
    }
    return false;
}

/* Reads varint field @number, below 16, if it comes next. Otherwise returns 0,
 * because a field that is 0 is not written. */
PACKED_INLINE uint64_t
packed_next_u64(PackedReader *reader, uint32_t number)
{
    return packed_next_is(reader, PACKED_TAG(number, PACKED_VARINT))
               ? packed_get_varint(reader)
               : 0;
}

PACKED_INLINE uint64_t
packed_get_fixed64(PackedReader *reader)
{
    uint64_t value;

    if (RARE(reader->end - reader->at < 8)) {
        reader->bad = true;
        return 0;
    }
    memcpy(&value, reader->at, 8);
    reader->at += 8;
    return GUINT64_FROM_LE(value);
}

/* Reads bytes that are preceded by their length. They are borrowed from what is
 * being read. */
PACKED_INLINE Slice
packed_get_bytes(PackedReader *reader)
{
    uint64_t size = packed_get_varint(reader);
    Slice bytes = {reader->at, 0, NULL};

    if (RARE(reader->bad || size > (uint64_t)(reader->end - reader->at))) {
        reader->bad = true;
        return bytes;
    }
    bytes.size = (size_t)size;
    reader->at += size;
    return bytes;
}

COLD static inline void
packed_skip_slowly(PackedReader *reader, uint32_t tag)
{
    switch (tag & 7) {
    case PACKED_VARINT:
        (void)packed_get_varint(reader);
        break;
    case PACKED_FIXED64:
        (void)packed_get_fixed64(reader);
        break;
    case PACKED_BYTES:
        (void)packed_get_bytes(reader);
        break;
    case PACKED_FIXED32:
        if (reader->end - reader->at < 4) {
            reader->bad = true;
        } else {
            reader->at += 4;
        }
        break;
    default:
        reader->bad = true;
    }
}

/* Skips an unknown field, as protobuf demands. The call gets a copy, so that
 * the caller's reader can stay in registers. */
PACKED_INLINE void
packed_skip(PackedReader *reader, uint32_t tag)
{
    PackedReader copy = {reader->at, reader->end, reader->bad};

    packed_skip_slowly(&copy, tag);
    reader->at = copy.at;
    reader->bad = copy.bad;
}

static inline size_t
packed_varint_size(uint64_t value)
{
    /* One byte for every seven bits; 0 takes one byte, too. */
    unsigned bits = 64 - (unsigned)__builtin_clzll(value | 1);

    return (bits * 9 + 64) / 64; /* the same as (bits + 6) / 7, up to 64 */
}

/* Returns the size of a varint field with a number below 16. A field that is 0
 * is not written. */
static inline size_t
packed_u64_size(uint64_t value)
{
    return value == 0 ? 0 : 1 + packed_varint_size(value);
}

/* Returns the size of a bytes field with a number below 16. An empty field is
 * not written. */
static inline size_t
packed_bytes_size(size_t size)
{
    return size == 0 ? 0 : 1 + packed_varint_size(size) + size;
}

static inline size_t
packed_fixed64_size(uint64_t value)
{
    return value == 0 ? 0 : 9;
}

static inline uint8_t *
packed_put_varint(uint8_t *out, uint64_t value)
{
    while (value >= 0x80) {
        *out++ = (uint8_t)(value | 0x80);
        value >>= 7;
    }
    *out++ = (uint8_t)value;
    return out;
}

static inline uint8_t *
packed_put_u64(uint8_t *out, uint32_t number, uint64_t value)
{
    if (value != 0) {
        *out++ = (uint8_t)PACKED_TAG(number, PACKED_VARINT);
        out = packed_put_varint(out, value);
    }
    return out;
}

static inline uint8_t *
packed_put_fixed64(uint8_t *out, uint32_t number, uint64_t value)
{
    if (value != 0) {
        *out++ = (uint8_t)PACKED_TAG(number, PACKED_FIXED64);
        value = GUINT64_TO_LE(value);
        memcpy(out, &value, 8);
        out += 8;
    }
    return out;
}

/* Writes the tag and length of a bytes field. The caller then writes the
 * bytes. */
static inline uint8_t *
packed_put_length(uint8_t *out, uint32_t number, size_t size)
{
    *out++ = (uint8_t)PACKED_TAG(number, PACKED_BYTES);
    return packed_put_varint(out, size);
}

static inline uint8_t *
packed_put_bytes(uint8_t *out, uint32_t number, Slice bytes)
{
    if (bytes.size > 0) {
        out = packed_put_length(out, number, bytes.size);
        memcpy(out, bytes.data, bytes.size);
        out += bytes.size;
    }
    return out;
}

#endif
