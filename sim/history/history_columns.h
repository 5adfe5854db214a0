/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the lines in which Jepsen prints operations as columns: process, type,
 * f, value and perhaps an error. The namespace jepsen.print of Jepsen 0.3.13
 * defines the columns, and jepsen.store defines the lines of the log. */
#ifndef SEEDBED_HISTORY_COLUMNS_H
#define SEEDBED_HISTORY_COLUMNS_H

#include "sim/history/form.h"

typedef enum HistoryColumnsKind {
    HISTORY_COLUMNS_NONE,
    HISTORY_COLUMNS_TEXT,     /* history.txt */
    HISTORY_COLUMNS_LOG,      /* jepsen.log */
    HISTORY_COLUMNS_JSON_LOG, /* jepsen.log with --logging-json */
} HistoryColumnsKind;

typedef struct HistoryColumns {
    HistoryColumnsKind kind;
    bool in_error; /* the last operation ended with text, which may go on */
} HistoryColumns;

/* Returns the kind of a file whose first line with text begins at @at. The
 * result is HISTORY_COLUMNS_NONE if the line shows none. */
HistoryColumnsKind history_columns_kind(const char *at, const char *end);
/* Reads a line and its end. If it has an operation, appends that to @out as a
 * JSON object. Sets `wrong` of @reader if the line is damaged. */
void history_columns_read(HistoryColumns *columns, FormReader *reader,
                          GString *out);

#endif
