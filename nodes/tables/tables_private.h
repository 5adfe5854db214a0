/* SPDX-License-Identifier: Apache-2.0 */
/* What tables.c shares with tables_snapshot.c. */
#ifndef SEEDBED_TABLES_PRIVATE_H
#define SEEDBED_TABLES_PRIVATE_H

#include "nodes/tables/btree.h"
#include "nodes/tables/row_order.h"
#include "nodes/tables/tables.h"

/* The key comes first, and the deadline last. */
#define ORDERS_MAX (TABLE_INDEXES_MAX + 2)

/* Nobody hashes the Bytes of a row, so this member is free for its owner. */
#define ROW_OWNER(packed) ((packed)->hash)

typedef struct Content {
    Btree trees[ORDERS_MAX];
    uint64_t row_bytes;
    SimTime deadline; /* the earliest; 0: none */
} Content;

typedef struct Table {
    TableShape shape;
    uint64_t seed; /* for the hashes of its rows */
    RowOrder orders[ORDERS_MAX];
    const char *lists[ORDERS_MAX]; /* of the fields of each order */
    unsigned order_count;
    Content content;
} Table;

struct Tables {
    uint64_t digest;
    uint64_t version;        /* grows with each change */
    uint64_t viewer, hidden; /* of tables_view() */
    GArray *changes;
    Arena arena;            /* for one change */
    GString *entry, *other; /* for one call */
    unsigned count;
    Table tables[];
};

/* Returns NULL if no table has this @name. */
Table *tables_named(Tables *tables, Slice name);
/* Takes @packed, the bytes of @row, and stores it. If it is NULL, removes the
 * row with the key of @row. Returns the old row for the caller to release, or
 * NULL. */
Bytes *tables_store(Tables *tables, Table *table, const void *row,
                    Bytes *packed);
void tables_clear_content(Content *content);

#endif
