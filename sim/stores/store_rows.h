/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the tables of stores.h from lines of text. */
#ifndef SEEDBED_STORE_ROWS_H
#define SEEDBED_STORE_ROWS_H

#include <json-glib/json-glib.h>

#include "nodes/node.h"

/* A table with more rows has only its count and its sums. The sums begin at
 * half of this, so that a growing table can still be compared. */
#define STORE_ROWS_MAX 2000u
/* The characters of a stamp. */
#define STORE_ROWS_STAMP "0123456789abcdef."

typedef struct StoreRows StoreRows;

/* Returns the pattern of times in a run at @date, which the caller owns. It has
 * no quote or backslash, and PostgreSQL and MySQL understand it. */
GRegex *store_rows_times(SimTime date);
/* Borrows @times until the end. If the lines are @plain, a user prints them. */
StoreRows *store_rows_new(const GRegex *times, bool plain);
void store_rows_free(StoreRows *rows);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(StoreRows, store_rows_free)

/* Adds a row, and overwrites @line. It has the table, and then each field after
 * a tab, or each after the byte 0x1f. Without either, the table is "state".
 *
 * Unless the lines are plain, one that begins with a separator describes a
 * table. After the table's name come the fields "queue"; or "was" and the old
 * name; or "stamp" and one; or the count, and the sums of the server. */
void store_rows_add(StoreRows *rows, char *line);
/* Adds the tables of @service to @tables, except those that match a pattern of
 * @ignore, which may be NULL. */
void store_rows_put(StoreRows *rows, JsonObject *tables, const char *service,
                    char **ignore);

#endif
