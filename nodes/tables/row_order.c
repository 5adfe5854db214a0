/* SPDX-License-Identifier: Apache-2.0 */
/* A number is a byte for its sign and length, and then its significant bytes,
 * the highest first. A string ends with the byte 0; its own bytes 0 and 1
 * become 1 1 and 1 2. An item of a map is its key and then its value. */
#include "nodes/tables/row_order.h"

#include <string.h>

/* The first byte of a number is this plus its length, or below this if the
 * number is negative. */
enum { ZERO = 16 };

typedef const ProtobufCFieldDescriptor Field;

static bool
is_text(Field *field)
{
    return field->type == PROTOBUF_C_TYPE_STRING ||
           field->type == PROTOBUF_C_TYPE_BYTES;
}

/* Returns the key and the value of a map, or NULL if @field is none. */
static Field *
map_fields(Field *field)
{
    const ProtobufCMessageDescriptor *item = field->descriptor;

    return field->type == PROTOBUF_C_TYPE_MESSAGE &&
                   field->label == PROTOBUF_C_LABEL_REPEATED &&
                   item->n_fields == 2
               ? item->fields
               : NULL;
}

static bool
is_plain(Field *field)
{
    return field->type != PROTOBUF_C_TYPE_MESSAGE &&
           field->type != PROTOBUF_C_TYPE_FLOAT &&
           field->type != PROTOBUF_C_TYPE_DOUBLE &&
           field->label != PROTOBUF_C_LABEL_OPTIONAL &&
           (field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) == 0;
}

static bool
has_order(Field *field)
{
    Field *map = map_fields(field);

    return map == NULL ? is_plain(field)
                       : is_plain(&map[0]) && is_plain(&map[1]) &&
                             map[0].label != PROTOBUF_C_LABEL_REPEATED &&
                             map[1].label != PROTOBUF_C_LABEL_REPEATED;
}

/* If @list begins with the name of @field, removes that and returns true. */
static bool
take_name(Slice *list, Field *field)
{
    size_t size = strlen(field->name);

    if (size > list->size || memcmp(list->data, field->name, size) != 0 ||
        (size < list->size && list->data[size] != ' ')) {
        return false;
    }
    *list = slice_sub(*list, size + 1, SIZE_MAX);
    return true;
}

const char *
row_order_init(RowOrder *order, const ProtobufCMessageDescriptor *row,
               const char *list, const RowOrder *key)
{
    Slice rest = slice_text(list);

    *order = (RowOrder){0};
    while (rest.size > 0) {
        Field *field = row->fields, *end = field + row->n_fields;

        while (field < end && !take_name(&rest, field)) {
            field++;
        }
        if (field == end) {
            return "has a field that the rows lack";
        }
        if (!has_order(field)) {
            return "has a field of a type without an order";
        }
        if (order->own == ROW_ORDER_LIST_MAX) {
            return "has more than four fields";
        }
        if (field->label == PROTOBUF_C_LABEL_REPEATED) {
            if (key == NULL || order->repeated != NULL) {
                return "has too many repeated fields";
            }
            order->repeated = field;
        }
        order->fields[order->own++] = field;
    }
    order->count = order->own;
    for (unsigned i = 0; key != NULL && i < key->count; i++) {
        order->fields[order->count++] = key->fields[i];
    }
    return NULL;
}

int
row_order_match(const RowOrder *order, Slice list)
{
    unsigned count = 0;

    while (count < order->count && take_name(&list, order->fields[count])) {
        count++;
    }
    return list.size == 0 ? (int)count : -1;
}

size_t
row_order_entries(const RowOrder *order, const void *row)
{
    if (row == NULL) {
        return 0;
    }
    if (order->deadline) {
        return G_STRUCT_MEMBER(uint64_t, row, order->fields[0]->offset) != 0;
    }
    return order->repeated == NULL
               ? 1
               : G_STRUCT_MEMBER(size_t, row,
                                 order->repeated->quantifier_offset);
}

static void
write_number(GString *out, uint64_t bits, bool is_signed)
{
    bool negative = is_signed && (int64_t)bits < 0;
    uint64_t magnitude = negative ? ~bits : bits;
    int size = magnitude == 0 ? 0 : 8 - __builtin_clzll(magnitude) / 8;

    g_string_append_c(out, (char)(negative ? ZERO - 1 - size : ZERO + size));
    while (size-- > 0) {
        g_string_append_c(out, (char)(bits >> 8 * size));
    }
}

static void
write_text(GString *out, Slice text)
{
    for (size_t i = 0; i < text.size; i++) {
        uint8_t byte = text.data[i];

        if (byte <= 1) {
            g_string_append_c(out, 1);
            byte++;
        }
        g_string_append_c(out, (char)byte);
    }
    g_string_append_c(out, 0);
}

static void
write_field(GString *out, Field *field, const void *message, size_t item)
{
    const void *at = G_STRUCT_MEMBER_P(message, field->offset);

    if (field->label == PROTOBUF_C_LABEL_REPEATED) {
        at = *(void *const *)at;
    } else {
        item = 0;
    }
#define ITEM(Type) (((Type const *)at)[item])
    switch (field->type) {
    case PROTOBUF_C_TYPE_MESSAGE:
        write_field(out, &map_fields(field)[0], ITEM(void *), 0);
        write_field(out, &map_fields(field)[1], ITEM(void *), 0);
        break;
    case PROTOBUF_C_TYPE_STRING:
        write_text(out, slice_text(ITEM(char *) != NULL ? ITEM(char *) : ""));
        break;
    case PROTOBUF_C_TYPE_BYTES:
        write_text(out, slice_of(ITEM(ProtobufCBinaryData).data,
                                 ITEM(ProtobufCBinaryData).len));
        break;
    case PROTOBUF_C_TYPE_BOOL:
        write_number(out, ITEM(protobuf_c_boolean) != 0, false);
        break;
    case PROTOBUF_C_TYPE_UINT32:
    case PROTOBUF_C_TYPE_FIXED32:
        write_number(out, ITEM(uint32_t), false);
        break;
    case PROTOBUF_C_TYPE_UINT64:
    case PROTOBUF_C_TYPE_FIXED64:
        write_number(out, ITEM(uint64_t), false);
        break;
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_SINT64:
    case PROTOBUF_C_TYPE_SFIXED64:
        write_number(out, ITEM(uint64_t), true);
        break;
    default: /* enums, and signed numbers of 32 bits */
        write_number(out, (uint64_t)(int64_t)ITEM(int32_t), true);
    }
#undef ITEM
}

Slice
row_order_write(const RowOrder *order, unsigned fields, const void *row,
                size_t item, GString *out)
{
    g_assert(fields <= order->count);
    g_string_truncate(out, 0);
    for (unsigned i = 0; i < fields; i++) {
        write_field(out, order->fields[i], row, item);
    }
    return slice_of(out->str, out->len);
}

/* Returns the byte behind the @field that begins at @at. */
static const uint8_t *
skip_field(Field *field, const uint8_t *at)
{
    Field *map = map_fields(field);

    if (map != NULL) {
        return skip_field(&map[1], skip_field(&map[0], at));
    }
    if (is_text(field)) {
        return at + strlen((const char *)at) + 1;
    }
    return at + 1 + (*at >= ZERO ? *at - ZERO : ZERO - 1 - *at);
}

Slice
row_order_key(const RowOrder *order, Slice entry)
{
    const uint8_t *at = entry.data;

    for (unsigned i = 0; i < order->own; i++) {
        at = skip_field(order->fields[i], at);
    }
    return slice_sub(entry, (size_t)(at - entry.data), SIZE_MAX);
}

uint64_t
row_order_number(Slice entry)
{
    uint64_t number = 0;

    for (int i = 1; i <= entry.data[0] - ZERO; i++) {
        number = number << 8 | entry.data[i];
    }
    return number;
}
