/* SPDX-License-Identifier: Apache-2.0 */
/* Histories that are not JSON lines: EDN, a JSON array, and the columns of
 * history_columns.h. Each operation becomes a JSON object of one line. */
#ifndef SEEDBED_HISTORY_FORMS_H
#define SEEDBED_HISTORY_FORMS_H

#include "sim/history/history_line.h"
#include "sim/history/history_text.h"

typedef struct HistoryForms HistoryForms;

/* Returns true if a file whose first line with text is @line, without blanks
 * before it, is such a history. */
bool history_forms_begin(const char *line, size_t size);
/* @text is borrowed until history_forms_free(). Its `at` is that first line. */
HistoryForms *history_forms_new(HistoryText *text);
void history_forms_free(HistoryForms *forms);
/* Sets @cursor to the next operation, which is valid until the next call, and
 * *@line to its line. Returns 1, 0 at the end, or -1 and @error. */
int history_forms_next(HistoryForms *forms, HistoryLine *cursor, uint64_t *line,
                       GError **error);

#endif
