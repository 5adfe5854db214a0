/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a spreadsheet from computing a text in a CSV file (CWE-1236). Every
 * cell that begins with a user's text needs this. */
#ifndef SEEDBED_CSV_GUARD_H
#define SEEDBED_CSV_GUARD_H

#include <glib.h>
#include <string.h>

/* Returns what to write before @text: "'" if it would be a formula, and else
 * "". A number such as -1.5 needs no guard, nor does a guarded text. */
static inline const char *
csv_guard(const char *text)
{
    char first = text[strspn(text, " \t\r\n")], *end;

    if (first == '\0' || strchr("=+-@", first) == NULL) {
        return "";
    }
    (void)g_ascii_strtod(text, &end);
    return *end == '\0' && text[strspn(text, "+-.0123456789eE")] == '\0' ? ""
                                                                         : "'";
}

/* Returns the text of @cell without its guard. */
static inline const char *
csv_guard_skip(const char *cell)
{
    return cell + (cell[0] == '\'' && csv_guard(cell + 1)[0] != '\0');
}

#endif
