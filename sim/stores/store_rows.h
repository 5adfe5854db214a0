/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the tables of stores.h from lines of text. */
#ifndef SEEDBED_STORE_ROWS_H
#define SEEDBED_STORE_ROWS_H

#include <json-glib/json-glib.h>

#include "nodes/node.h"

/* A table with more rows has only its count. */
#define STORE_ROWS_MAX 2000u

/* Adds the tables of @service to @tables, except those that match a pattern of
 * @ignore, which may be NULL. @date is that of the run. It overwrites @lines.
 *
 * Each line is a row: its table, and then each field after a tab or the byte
 * 0x1f. A line without either is a row of the table "state". If the table is
 * empty, the fields are the name and the count of a table that is too large. */
void store_rows_add(JsonObject *tables, const char *service, char *lines,
                    char **ignore, SimTime date);

#endif
