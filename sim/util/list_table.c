/* SPDX-License-Identifier: Apache-2.0 */
/* The layout of the tables of `seedbed list`. */
#include "sim/util/list_table.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "sim/util/json_text.h"
#include "sim/util/terminal.h"

#define INDENT 4u

static void print_paragraphs(const Table *table, unsigned wide);
static void print_wrapped(const char *text, unsigned wide);
static unsigned column_count(const Table *table);

void
list_table_add(Table *table, const char *first, ...)
{
    va_list arguments;

    va_start(arguments, first);
    for (const char *text = first; text != NULL;
         text = va_arg(arguments, const char *)) {
        g_ptr_array_add(table->cells, g_strdup(text));
    }
    va_end(arguments);
    g_assert(table->cells->len % column_count(table) == 0);
}

static unsigned
column_count(const Table *table)
{
    unsigned count = 0;

    while (table->columns[count] != NULL) {
        count++;
    }
    g_assert(count > 0);
    return count;
}

Table
list_table_fill(const Subject *subject)
{
    Table table = {subject->columns, g_ptr_array_new_with_free_func(g_free)};

    subject->fill(&table);
    return table;
}

void
list_table_print(const Subject *subject)
{
    Table table = list_table_fill(subject);
    unsigned columns = column_count(&table);
    unsigned wide = terminal_width(STDOUT_FILENO);
    size_t width[COLUMNS_MAX];
    size_t sum = 2 * (columns - 1);

    g_assert(columns > 0);
    for (unsigned i = 0; i < columns; i++) {
        width[i] = strlen(subject->columns[i]);
    }
    for (unsigned i = 0; i < table.cells->len; i++) {
        size_t size = strlen(table.cells->pdata[i]);

        width[i % columns] = MAX(width[i % columns], size);
    }
    for (unsigned i = 0; i < columns; i++) {
        sum += width[i];
    }
    if (wide > 0 && sum > wide) {
        print_paragraphs(&table, wide);
        g_ptr_array_unref(table.cells);
        return;
    }
    for (unsigned i = 0; i < columns; i++) {
        printf("%-*s%s", i + 1 < columns ? (int)width[i] : 0,
               subject->columns[i], i + 1 < columns ? "  " : "\n");
    }
    for (unsigned i = 0; i < table.cells->len; i++) {
        bool last = i % columns + 1 == columns;

        printf("%-*s%s", last ? 0 : (int)width[i % columns],
               (const char *)table.cells->pdata[i], last ? "\n" : "  ");
    }
    g_ptr_array_unref(table.cells);
}

static void
print_paragraphs(const Table *table, unsigned wide)
{
    unsigned columns = column_count(table);

    for (unsigned i = 0; i < table->cells->len; i++) {
        const char *text = table->cells->pdata[i];

        if (i % columns == 0) {
            puts(text);
        } else if (text[0] != '\0') {
            print_wrapped(text, MAX(wide, 2 * INDENT));
        }
    }
}

/* Prints @text indented. Breaks lines only at spaces, so that words can be
 * copied. */
static void
print_wrapped(const char *text, unsigned wide)
{
    g_auto(GStrv) words = g_strsplit(text, " ", -1);
    size_t column = 0;

    for (char **word = words; *word != NULL; word++) {
        size_t size = strlen(*word);

        if (column > 0 && column + 1 + size > wide) {
            putchar('\n');
            column = 0;
        }
        printf("%*s%s", column > 0 ? 1 : (int)INDENT, "", *word);
        column += (column > 0 ? 1 : INDENT) + size;
    }
    putchar('\n');
}

void
list_table_add_json(JsonBuilder *json, const Subject *subject)
{
    Table table = list_table_fill(subject);
    unsigned columns = column_count(&table);

    json_builder_begin_array(json);
    for (unsigned i = 0; i < table.cells->len; i++) {
        if (i % columns == 0) {
            json_builder_begin_object(json);
        }
        MEMBER(subject->columns[i % columns], string, table.cells->pdata[i]);
        if (i % columns + 1 == columns) {
            json_builder_end_object(json);
        }
    }
    json_builder_end_array(json);
    g_ptr_array_unref(table.cells);
}
