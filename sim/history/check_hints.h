/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the usual reasons why `seedbed check` gives an unexpected verdict. */
#ifndef SEEDBED_CHECK_HINTS_H
#define SEEDBED_CHECK_HINTS_H

#include "sim/history/history.h"

typedef struct CheckHints {
    /* A value that may be the one at the start, as JSON; or NULL. */
    char *first;
    bool answered;     /* some operation has ended with ok */
    SimTime latest;    /* the latest time so far */
    uint64_t backward; /* the first line with an earlier time, or 0 */
    GHashTable
        *late; /* process -> `latest` at its invoke, if that ran backwards */
} CheckHints;

/* Returns false if @event ends its operation at an earlier time than a line
 * above the invoke. Threads that share a clock and a file cannot write that,
 * although they may swap neighbouring lines. */
bool check_hints_see(CheckHints *hints, const HistoryEvent *event,
                     uint64_t line);
void check_hints_clear(CheckHints *hints);
/* @error refuses @event. Adds a hint if --independent may be missing. */
void check_hints_refused(const HistoryEvent *event, GError **error);
/* Reads a value of JSON or, such as :idle, of EDN. @out is valid until the
 * caller frees @reader. */
bool check_hints_value(const char *text, HistoryReader **reader,
                       HistoryValue *out);

#endif
