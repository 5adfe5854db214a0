/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the output of `mongodump --archive`. */
#ifndef SEEDBED_MONGO_ARCHIVE_H
#define SEEDBED_MONGO_ARCHIVE_H

#include <glib.h>
#include <stdbool.h>

#include "nodes/bytes.h"

/* Appends a line for store_rows_add() for each document of a user's collection.
 * Returns false if @archive is malformed. */
bool mongo_archive_lines(Slice archive, GString *lines);

#endif
