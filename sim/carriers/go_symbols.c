/* SPDX-License-Identifier: Apache-2.0 */
/* The table is the section .gopclntab. Some linkers merge that section into
 * another, so the table is found by its header. */
#include "sim/carriers/go_symbols.h"

#include <glib.h>
#include <string.h>

/* The header begins with 0xf0 or 0xf1, and then these bytes. */
#define MAGIC "\xff\xff\xff\0\0\x01\x08"

/* Offsets in the header. */
enum { COUNT = 8, TEXT = 24, NAMES = 32, FUNCTIONS = 64 };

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
 * The second number of the description is the offset of its name. */
static char *
look_up(Table table, uint64_t address)
{
    uint64_t count = MIN(number_at(table, COUNT, 8), table.size / 8);
    uint64_t rows = number_at(table, FUNCTIONS, 8);
    uint64_t offset = address - number_at(table, TEXT, 8);

    for (uint64_t row = rows; count-- > 0; row += 8) {
        if (number_at(table, row, 4) <= offset &&
            offset < number_at(table, row + 8, 4)) {
            uint64_t description = rows + number_at(table, row + 4, 4);
            uint64_t name = number_at(table, NAMES, 8) +
                            number_at(table, description + 4, 4);

            return name < table.size ? g_strndup(table.bytes + name,
                                                 MIN(table.size - name, 256))
                                     : NULL;
        }
    }
    return NULL;
}

char *
go_symbols_function(const char *path, uint64_t address)
{
    g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, NULL);
    size_t size = file != NULL ? g_mapped_file_get_length(file) : 0;
    const char *bytes = size > 0 ? g_mapped_file_get_contents(file) : NULL;
    char *name = NULL;

    for (size_t at = 0; name == NULL && at + FUNCTIONS < size; at += 8) {
        if ((bytes[at] & 0xfe) == 0xf0 &&
            memcmp(bytes + at + 1, MAGIC, sizeof MAGIC - 1) == 0) {
            name = look_up((Table){bytes + at, size - at}, address);
        }
    }
    return name;
}
