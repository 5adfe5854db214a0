/* SPDX-License-Identifier: Apache-2.0 */
/* The tables of `seedbed list`: collects the rows of a subject, and prints them
 * as columns, paragraphs or JSON. */
#ifndef SEEDBED_LIST_TABLE_H
#define SEEDBED_LIST_TABLE_H

#include <json-glib/json-glib.h>

#define COLUMNS_MAX 5u

/* Rows of a subject, collected before they are printed, because the widths
 * of the columns follow from them. */
typedef struct Table {
    const char *const *columns; /* names, NULL-terminated */
    GPtrArray *cells;           /* char *, row by row */
} Table;

typedef struct Subject {
    const char *name, *does;
    const char *columns[COLUMNS_MAX + 1];
    void (*fill)(Table *table);
} Subject;

/* Returns the rows of @subject. The caller owns Table.cells. */
Table list_table_fill(const Subject *subject);
/* Adds a row. Copies its cells, one for each column. */
void list_table_add(Table *table, const char *first,
                    ...) G_GNUC_NULL_TERMINATED;
/* Prints each row as a line, or as a paragraph if the terminal is too
 * narrow. */
void list_table_print(const Subject *subject);
/* Adds the rows of @subject to @json, as an array of objects. */
void list_table_add_json(JsonBuilder *json, const Subject *subject);

#endif
