/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the output of `mongodump --archive`. */
#ifndef SEEDBED_MONGO_ARCHIVE_H
#define SEEDBED_MONGO_ARCHIVE_H

#include <glib.h>
#include <stdbool.h>

#include "nodes/bytes.h"
#include "sim/seedbed_test/stores/store_rows.h"

/* Begins as zeros. The caller frees `names`. */
typedef struct MongoArchive {
    bool begun;
    char **names; /* "", database and collection; NULL between two blocks */
} MongoArchive;

/* Adds a row for each document of a user's collection in the next @bytes.
 * Returns how many it has used: it stops before a partial or malformed one. */
size_t mongo_archive_take(MongoArchive *archive, Slice bytes, StoreRows *rows);

#endif
