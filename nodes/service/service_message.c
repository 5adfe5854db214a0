/* SPDX-License-Identifier: Apache-2.0 */
/* protobuf-c needs two passes to pack or unpack a message. The code here needs
 * one, but knows only the usual types of proto3 in their usual encoding. It
 * leaves other messages to protobuf-c, so the results are always the same. */
#include "nodes/service/service_message.h"

#include <protobuf-c/protobuf-c.h>

#include "nodes/hash.h"
#include "nodes/packed.h"

#define PACKED_MAX 16384u
/* Enough for a tag and a varint. */
#define HEAD_MAX  16u
#define DEPTH_MAX 8u

typedef ProtobufCFieldDescriptor Field;

/* By ProtobufCType. The size in memory is 0 for the types that are left to
 * protobuf-c. */
static const struct {
    uint8_t size, wire;
} types[] = {
    [PROTOBUF_C_TYPE_SINT32] = {4, PACKED_VARINT},
    [PROTOBUF_C_TYPE_UINT32] = {4, PACKED_VARINT},
    [PROTOBUF_C_TYPE_UINT64] = {8, PACKED_VARINT},
    [PROTOBUF_C_TYPE_FIXED64] = {8, PACKED_FIXED64},
    [PROTOBUF_C_TYPE_BOOL] = {4, PACKED_VARINT},
    [PROTOBUF_C_TYPE_STRING] = {sizeof(char *), PACKED_BYTES},
    [PROTOBUF_C_TYPE_BYTES] = {sizeof(ProtobufCBinaryData), PACKED_BYTES},
    [PROTOBUF_C_TYPE_MESSAGE] = {sizeof(void *), PACKED_BYTES},
};

static uint8_t *put_message(uint8_t *out, uint8_t *limit,
                            const ProtobufCMessage *message,
                            ServiceMessageCache *cache);
static void *get_message(const ProtobufCMessageDescriptor *type, Slice bytes,
                         unsigned depth);

static inline bool
is_usual(const Field *field)
{
    return types[field->type].size != 0 &&
           (field->label == PROTOBUF_C_LABEL_NONE ||
            field->label == PROTOBUF_C_LABEL_REPEATED) &&
           (field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) == 0;
}

static inline bool
is_default(const Field *field, const void *value)
{
    if (field->type == PROTOBUF_C_TYPE_STRING) {
        const char *text = *(char *const *)value;

        return text == NULL || text[0] == '\0';
    }
    /* ProtobufCBinaryData begins with its length. */
    return types[field->type].size == 4 ? *(const uint32_t *)value == 0
                                        : *(const uint64_t *)value == 0;
}

/* Messages are written backwards, so that a length is known when it is needed.
 * Each put_...() function writes before @out and returns the new beginning. It
 * returns NULL if it has reached @limit or found something unusual. There is
 * room for two heads below @limit. */
static inline uint8_t *
put_varint(uint8_t *out, uint64_t value)
{
    if (value < 0x80) {
        *--out = (uint8_t)value;
        return out;
    }
    out -= packed_varint_size(value);
    packed_put_varint(out, value);
    return out;
}

static inline uint8_t *
put_bytes(uint8_t *out, const uint8_t *limit, const void *data, size_t size)
{
    if (data == NULL || size > (size_t)(out - limit)) {
        return NULL;
    }
    return put_varint(memcpy(out - size, data, size), size);
}

static inline uint8_t *
put_value(uint8_t *out, uint8_t *limit, const Field *field, const void *value)
{
    const ProtobufCBinaryData *binary = value;
    const uint32_t *word = value;
    void *const *pointer = value;
    uint8_t *start;

    switch ((unsigned)field->type) {
    case PROTOBUF_C_TYPE_SINT32:
        return put_varint(out, *word << 1 ^ (0 - (*word >> 31)));
    case PROTOBUF_C_TYPE_UINT32:
        return put_varint(out, *word);
    case PROTOBUF_C_TYPE_UINT64:
        return put_varint(out, *(const uint64_t *)value);
    case PROTOBUF_C_TYPE_FIXED64:
        return memcpy(out - 8,
                      &(uint64_t){GUINT64_TO_LE(*(const uint64_t *)value)}, 8);
    case PROTOBUF_C_TYPE_BOOL:
        return put_varint(out, *word != 0);
    case PROTOBUF_C_TYPE_STRING:
        return *pointer != NULL
                   ? put_bytes(out, limit, *pointer, strlen(*pointer))
                   : NULL;
    case PROTOBUF_C_TYPE_BYTES:
        return put_bytes(out, limit, binary->data, binary->len);
    default:
        start =
            *pointer != NULL ? put_message(out, limit, *pointer, NULL) : NULL;
        return start != NULL ? put_varint(start, (size_t)(out - start)) : NULL;
    }
}

/* Writes the @count @items of the list @field, with their tags. */
static uint8_t *
put_cached(uint8_t *out, uint8_t *limit, const Field *field,
           ProtobufCMessage *const *items, size_t count,
           ServiceMessageCache *cache)
{
    const ProtobufCMessageDescriptor *type = field->descriptor;

    g_assert(type->fields[0].type == PROTOBUF_C_TYPE_UINT32);
    while (count-- > 0) {
        NodeId node =
            G_STRUCT_MEMBER(uint32_t, items[count], type->fields[0].offset);
        Bytes *item;

        g_assert(node >= 1 && node <= NODE_SET_MAX);
        item = cache->items[node] ?: service_message_pack(items[count]);
        cache->items[node] = item;
        out =
            out >= limit ? put_bytes(out, limit, item->data, item->size) : NULL;
        if (out == NULL) {
            return NULL;
        }
        out = put_varint(out, PACKED_TAG(field->id, PACKED_BYTES));
    }
    return out >= limit ? out : NULL;
}

/* @cache may be NULL. */
static uint8_t *
put_message(uint8_t *out, uint8_t *limit, const ProtobufCMessage *message,
            ServiceMessageCache *cache)
{
    const Field *fields = message->descriptor->fields;

    for (unsigned i = message->descriptor->n_fields; i > 0; i--) {
        const Field *field = &fields[i - 1];
        const char *values = (const char *)message + field->offset;
        const uint8_t *end = out;
        size_t count = 1;

        if (!is_usual(field)) {
            return NULL;
        }
        if (field->label == PROTOBUF_C_LABEL_REPEATED) {
            count = G_STRUCT_MEMBER(size_t, message, field->quantifier_offset);
            values = G_STRUCT_MEMBER(char *, message, field->offset);
            if (cache != NULL && field->type == PROTOBUF_C_TYPE_MESSAGE) {
                out = put_cached(out, limit, field, (const void *)values, count,
                                 cache);
                if (out == NULL) {
                    return NULL;
                }
                continue;
            }
        } else if (is_default(field, values)) {
            continue;
        }
        while (count-- > 0) {
            out = put_value(out, limit, field,
                            values + count * types[field->type].size);
            if (out == NULL) {
                return NULL;
            }
            if ((field->flags & PROTOBUF_C_FIELD_FLAG_PACKED) == 0) {
                out = put_varint(
                    out, PACKED_TAG(field->id, types[field->type].wire));
            } else if (count == 0) {
                out = put_varint(out, (size_t)(end - out));
                out = put_varint(out, PACKED_TAG(field->id, PACKED_BYTES));
            }
            if (out < limit) {
                return NULL;
            }
        }
    }
    return message->n_unknown_fields == 0 ? out : NULL;
}

/* Marks @reader as bad if the varint is longer than necessary. */
static inline uint64_t
get_varint(PackedReader *reader)
{
    const uint8_t *start = reader->at;
    uint64_t value = packed_get_varint(reader);
    size_t size = (size_t)(reader->at - start);

    reader->bad |= size > 1 && size != packed_varint_size(value);
    return value;
}

/* Returns false, and allocates nothing, if the value is unusual. */
static inline bool
get_value(PackedReader *reader, const Field *field, void *value, unsigned depth)
{
    uint64_t number = field->type == PROTOBUF_C_TYPE_FIXED64
                          ? packed_get_fixed64(reader)
                          : get_varint(reader);
    const uint8_t *data = reader->at;
    uint32_t *word = value;
    char **pointer = value;

    if (reader->bad) {
        return false;
    }
    if (types[field->type].wire == PACKED_BYTES) {
        if (number > (size_t)(reader->end - data)) {
            return false;
        }
        reader->at += number;
    }
    switch ((unsigned)field->type) {
    case PROTOBUF_C_TYPE_SINT32:
        *word = (uint32_t)number >> 1 ^ (0 - ((uint32_t)number & 1));
        return true;
    case PROTOBUF_C_TYPE_UINT32:
        *word = (uint32_t)number;
        return true;
    case PROTOBUF_C_TYPE_BOOL:
        *word = number != 0;
        return true;
    case PROTOBUF_C_TYPE_STRING:
        *pointer = memcpy(g_malloc(number + 1), data, number);
        (*pointer)[number] = '\0';
        return true;
    case PROTOBUF_C_TYPE_BYTES:
        *(ProtobufCBinaryData *)value =
            (ProtobufCBinaryData){number, g_memdup2(data, number)};
        return true;
    case PROTOBUF_C_TYPE_MESSAGE:
        *pointer =
            get_message(field->descriptor, slice_of(data, number), depth + 1);
        return *pointer != NULL;
    default:
        *(uint64_t *)value = number;
        return true;
    }
}

/* Returns the place for one more value of a repeated field that has @count. */
static void *
make_room(void *message, const Field *field, size_t count)
{
    char **values = G_STRUCT_MEMBER_P(message, field->offset);

    if ((count & (count - 1)) == 0) {
        *values =
            g_realloc_n(*values, MAX(2 * count, 1), types[field->type].size);
    }
    return *values + count * types[field->type].size;
}

/* Returns NULL unless @bytes have only known fields, in the order of their
 * numbers. */
static void *
get_message(const ProtobufCMessageDescriptor *type, Slice bytes, unsigned depth)
{
    PackedReader reader = packed_reader(bytes);
    const Field *field = type->fields;
    unsigned left = type->n_fields;
    void *message;

    /* Only proto3 has this label, and it has no required fields. */
    if (depth == DEPTH_MAX || type->message_init == NULL || left == 0 ||
        (field[0].label != PROTOBUF_C_LABEL_NONE &&
         field[left - 1].label != PROTOBUF_C_LABEL_NONE)) {
        return NULL;
    }
    message = g_malloc(type->sizeof_message);
    protobuf_c_message_init(type, message);
    while (reader.at != reader.end) {
        uint64_t tag = get_varint(&reader);
        size_t *count = NULL;
        void *value;

        for (; left > 0 && field->id < tag >> 3; left--) {
            field++;
        }
        if (left == 0 || !is_usual(field) ||
            tag != PACKED_TAG(field->id, types[field->type].wire)) {
            goto unusual;
        }
        value = G_STRUCT_MEMBER_P(message, field->offset);
        if (field->label == PROTOBUF_C_LABEL_REPEATED) {
            count = G_STRUCT_MEMBER_P(message, field->quantifier_offset);
            value = make_room(message, field, *count);
        }
        if (!get_value(&reader, field, value, depth)) {
            goto unusual;
        }
        if (count != NULL) {
            ++*count;
        } else {
            field++;
            left--;
        }
    }
    return message;
unusual:
    service_message_free(message);
    return NULL;
}

void *
service_message_unpack(const void *type, Slice bytes)
{
    void *message = get_message(type, bytes, 0);

    return message != NULL
               ? message
               : protobuf_c_message_unpack(type, NULL, bytes.size, bytes.data);
}

Bytes *
service_message_pack(const void *message)
{
    uint8_t room[PACKED_MAX], *end = room + sizeof room;
    const uint8_t *start =
        put_message(end, room + (size_t)2 * HEAD_MAX, message, NULL);
    Bytes *bytes;

    if (start != NULL) {
        return bytes_copy(start, (size_t)(end - start));
    }
    bytes = bytes_new(protobuf_c_message_get_packed_size(message));
    protobuf_c_message_pack(message, bytes->data);
    return bytes;
}

/* Makes @value point to a copy of what it points to. */
static void
copy_value(const Field *field, void *value)
{
    ProtobufCBinaryData *binary = value;
    void **pointer = value;

    if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
        *pointer = *pointer != NULL ? service_message_copy(*pointer) : NULL;
    } else if (field->type == PROTOBUF_C_TYPE_BYTES) {
        binary->data = g_memdup2(binary->data, binary->len);
    } else if (field->label == PROTOBUF_C_LABEL_NONE &&
               is_default(field, value)) {
        *pointer = (void *)field->default_value;
    } else {
        *pointer = g_strdup(*pointer ?: "");
    }
}

static void *
copy_packed(const ProtobufCMessage *message)
{
    Bytes *bytes = service_message_pack(message);
    void *copy =
        service_message_unpack(message->descriptor, slice_bytes(bytes));

    bytes_unref(bytes);
    return copy;
}

void *
service_message_copy(const void *message)
{
    const ProtobufCMessage *base = message;
    const Field *fields = base->descriptor->fields;
    const Field *end = fields + base->descriptor->n_fields;
    ProtobufCMessage *copy;

    for (const Field *field = fields; field < end; field++) {
        if (!is_usual(field) || base->n_unknown_fields > 0) {
            return copy_packed(base);
        }
    }
    copy = g_memdup2(message, base->descriptor->sizeof_message);
    for (const Field *field = fields; field < end; field++) {
        char *values = G_STRUCT_MEMBER_P(copy, field->offset);
        size_t count = 1, size = types[field->type].size;

        if (field->label == PROTOBUF_C_LABEL_REPEATED) {
            count = G_STRUCT_MEMBER(size_t, copy, field->quantifier_offset);
            values = g_memdup2(*(char **)(void *)values, count * size);
            G_STRUCT_MEMBER(char *, copy, field->offset) = values;
        }
        while (types[field->type].wire == PACKED_BYTES && count-- > 0) {
            copy_value(field, values + count * size);
        }
    }
    return copy;
}

uint64_t
service_message_hash(const void *message)
{
    Bytes *bytes = service_message_pack(message);
    uint64_t hash = hash_bytes(bytes->data, bytes->size, 0);

    bytes_unref(bytes);
    return hash;
}

uint64_t
service_message_hash_cached(const void *message, ServiceMessageCache *cache)
{
    uint8_t room[PACKED_MAX], *end = room + sizeof room;
    const uint8_t *start =
        put_message(end, room + (size_t)2 * HEAD_MAX, message, cache);

    return start != NULL ? hash_bytes(start, (size_t)(end - start), 0)
                         : service_message_hash(message);
}

void
service_message_forget(ServiceMessageCache *cache, NodeId node)
{
    g_assert(node <= NODE_SET_MAX);
    for (NodeId id = node; id <= (node ?: NODE_SET_MAX); id++) {
        g_clear_pointer(&cache->items[id], bytes_unref);
    }
}

void
service_message_free(void *message)
{
    protobuf_c_message_free_unpacked(message, NULL);
}
