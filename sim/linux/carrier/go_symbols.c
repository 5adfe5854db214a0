/* SPDX-License-Identifier: Apache-2.0 */
/* The table is the section .gopclntab. Some linkers merge that section into
 * another, so the table is found by its header. */
#include "sim/linux/carrier/go_symbols.h"

#include <glib.h>
#include <string.h>

/* The header begins with 0xf0 or 0xf1, and then these bytes. */
#define MAGIC "\xff\xff\xff\0\0\x01\x08"
/* The number of functions that are sampled to find the code. */
#define SAMPLE 128u

/* Offsets in the header. */
enum { COUNT = 8, NAMES = 32, FUNCTIONS = 64 };

typedef struct Table {
    const char *bytes;
    size_t size; /* up to the end of the file */
} Table;

/* Returns 0 if the number is outside of the file. */
static uint64_t
number_at(Table table, uint64_t offset, size_t size)
{
    uint64_t number = 0;

    if (offset < table.size && size <= table.size - offset) {
        memcpy(&number, table.bytes + offset, size);
    }
    return number;
}

/* A function has a row with two offsets: of its code, and of its description.
 * Returns the first. One more row has the end of the last function. */
static uint64_t
start_of(Table table, uint64_t row)
{
    return number_at(table, number_at(table, FUNCTIONS, 8) + 8 * row, 4);
}

/* The second number of the description is the offset of its name. */
static char *
name_of(Table table, uint64_t row)
{
    uint64_t rows = number_at(table, FUNCTIONS, 8);
    uint64_t description = rows + number_at(table, rows + 8 * row + 4, 4);
    uint64_t name = MIN(table.size, number_at(table, NAMES, 8) +
                                        number_at(table, description + 4, 4));

    return g_strndup(table.bytes + name, MIN(table.size - name, 256));
}

static uint64_t
count_of(Table table)
{
    return MIN(number_at(table, COUNT, 8), table.size / 8);
}

/* Moves @table, which is the rest of a file, to the next header. Returns false
 * if there is none. The file itself begins with another header. */
static bool
find_table(Table *table)
{
    while (table->size > FUNCTIONS) {
        *table = (Table){table->bytes + 8, table->size - 8};
        if ((table->bytes[0] & 0xfe) == 0xf0 &&
            memcmp(table->bytes + 1, MAGIC, sizeof MAGIC - 1) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns where the code of @table is in @file, or 0. The header has that
 * only before Go 1.26, and not from all linkers. But most functions follow a
 * padding of int3, and then do not begin with one. */
static size_t
find_text(Slice file, Table table)
{
    uint64_t size = start_of(table, count_of(table));

    for (size_t text = 16; text + size <= file.size; text += 16) {
        unsigned row = 0, misses = 0;

        for (; row < SAMPLE && misses < SAMPLE / 4; row++) {
            uint64_t start = start_of(table, row);

            misses += start >= size || file.data[text + start - 1] != 0xcc ||
                      file.data[text + start] == 0xcc;
        }
        if (misses < SAMPLE / 4) {
            return text;
        }
    }
    return 0;
}

void
go_symbols_functions(Slice file, GArray *out)
{
    Table table = {(const char *)file.data, file.size};
    size_t text = 0;

    while (text == 0 && find_table(&table)) {
        text = count_of(table) > SAMPLE ? find_text(file, table) : 0;
    }
    for (uint64_t row = 0; text != 0 && row < count_of(table); row++) {
        uint64_t start = start_of(table, row), end = start_of(table, row + 1);

        if (start < end && text + end <= file.size) {
            g_array_append_vals(
                out,
                &(CodeFunction){text + start, end - start, name_of(table, row)},
                1);
        }
    }
}
