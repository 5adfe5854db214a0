/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed csv`: prints CSV so that a spreadsheet computes no cell (CWE-1236).
 * It is for files of other programs and of older releases. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "sim/cmd/command.h"

/* @cell is as in the file, with its quotes: "+1" is a text, +1 a number. */
static void
print_cell(const GString *cell)
{
    bool quoted = cell->str[0] == '"';
    const char *text = cell->str + quoted;
    char first = text[strspn(text, " \t\r\n")], *end;

    g_assert(!quoted || cell->len >= 2);
    (void)g_ascii_strtod(cell->str, &end);
    if (end == cell->str + cell->len &&
        strspn(cell->str, "+-.0123456789eE") == cell->len) {
        fputs(cell->str, stdout);
        return;
    }
    /* A spreadsheet may skip blanks and NUL. */
    fputs(strchr("=+-@", first) != NULL ? "\"'" : "\"", stdout);
    for (const char *at = text; at < cell->str + cell->len - quoted; at++) {
        if (*at == '"' && !quoted) {
            putchar('"');
        }
        putchar(*at);
    }
    putchar('"');
}

/* Returns what is wrong with @file in *@line, or NULL. */
static const char *
print_cells(FILE *file, size_t *line)
{
    g_autoptr(GString) cell = g_string_new(NULL);
    bool in_quotes = false, first = true;

    for (int c; !ferror(stdout) && (c = getc(file)) != EOF;
         *line += c == '\n') {
        if (first && cell->len == 0 && c >= 0xfe) {
            return "found UTF-16, expected UTF-8";
        }
        if (!in_quotes && (c == ',' || c == '\r' || c == '\n')) {
            print_cell(cell);
            putchar(c);
            first = false;
            g_string_truncate(cell, 0);
        } else if (g_string_append_c(cell, (char)c)->str[0] == '"') {
            if (!in_quotes && c != '"') {
                return "found text after a closing quote, expected a comma";
            }
            in_quotes ^= c == '"';
        } else if (first && strcmp(cell->str, "\uFEFF") == 0) {
            fputs(cell->str, stdout); /* a byte order mark */
            g_string_truncate(cell, 0);
        }
    }
    if (ferror(file) || in_quotes) {
        return ferror(file) ? g_strerror(errno) : "expected a closing quote";
    }
    print_cell(cell);
    return NULL;
}

int
cmd_csv(int argc, char **argv)
{
    const GOptionEntry entries[] = {{NULL, 0, 0, 0, NULL, NULL, NULL}};
    const char *mistake;
    size_t line = 1;
    char *path;
    FILE *file;
    int status;

    if (!command_parse(&argc, &argv, "[FILE]",
                       "seedbed csv runs.csv >spreadsheet.csv", entries, NULL,
                       0, 1, &path, &status)) {
        return status;
    }
    if ((file = path != NULL ? fopen(path, "re") : stdin) == NULL) {
        command_complain("csv", "%s: %s", path, g_strerror(errno));
        return RUN_BAD_ARGUMENTS;
    }
    if ((mistake = print_cells(file, &line)) != NULL) {
        command_complain("csv", "%s:%zu: %s", path ?: "stdin", line, mistake);
    }
    fclose(file);
    return mistake != NULL ? RUN_BAD_ARGUMENTS : 0;
}
