/* SPDX-License-Identifier: Apache-2.0 */
/* The order of a key or an index. It turns the fields of a row into an entry:
 * bytes that memcmp() puts into this order. No entry begins with another. */
#ifndef SEEDBED_ROW_ORDER_H
#define SEEDBED_ROW_ORDER_H

#include <glib.h>
#include <protobuf-c/protobuf-c.h>
#include <stdbool.h>

#include "nodes/bytes.h"

#define ROW_ORDER_LIST_MAX 4u

typedef struct RowOrder {
    /* The `own` fields of an index, and then those of the key. */
    const ProtobufCFieldDescriptor *fields[2 * ROW_ORDER_LIST_MAX];
    unsigned own, count;
    const ProtobufCFieldDescriptor *repeated; /* one of them, or NULL */
    bool deadline; /* a row has no entry if its first field is 0 */
} RowOrder;

/* Reads a @list of fields of @row, as in tables.h. @key is NULL for the key
 * itself. Returns NULL, or what is wrong with the list. */
const char *row_order_init(RowOrder *order,
                           const ProtobufCMessageDescriptor *row,
                           const char *list, const RowOrder *key);
/* Returns how many fields the @list has if @order begins with them, or -1. */
int row_order_match(const RowOrder *order, Slice list);

/* Returns how many entries @row has, some of which may be equal. A @row that is
 * NULL has none. */
size_t row_order_entries(const RowOrder *order, const void *row);
/* Writes the first @fields of entry number @item of @row over @out, and returns
 * them. */
Slice row_order_write(const RowOrder *order, unsigned fields, const void *row,
                      size_t item, GString *out);
/* Returns the part of the @entry of an index that is the row's key. */
Slice row_order_key(const RowOrder *order, Slice entry);
/* Returns the first field of @entry, which is an unsigned number. */
uint64_t row_order_number(Slice entry);

#endif
