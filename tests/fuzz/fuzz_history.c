/* SPDX-License-Identifier: Apache-2.0 */
/* Reads any bytes as a history. An event that was read must print as a line
 * that reads as the same event, unless it has values of EDN. */
#include "sim/history/history.h"

#include <stdio.h>
#include <string.h>

#include "sim/history/form.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void
reread(const char *line, size_t size)
{
    FILE *file = fmemopen((void *)line, size, "r");
    HistoryReader *reader = history_reader_new_file(file, "again");
    GString *text = g_string_new(NULL);
    HistoryEvent event;

    g_assert(history_reader_next(reader, &event, NULL) == 1);
    history_print(text, &event);
    g_assert(text->len == size && memcmp(text->str, line, size) == 0);
    g_assert(history_reader_next(reader, &event, NULL) == 0);
    g_string_free(text, TRUE);
    history_reader_free(reader);
    fclose(file);
}

static bool
is_json(const GString *line)
{
    FormReader reader = {.at = line->str, .end = line->str + line->len};
    g_autoptr(GString) value = g_string_new(NULL);

    /* The map {"a" :1} of EDN only looks like JSON. */
    return strstr(line->str, "\" :") == NULL && form_read(&reader, value);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    /* The values in a log of JSON lines are EDN. */
    bool lines = size > 1 && memcmp(data, "{\"", 2) == 0 &&
                 memmem(data, size, "logger_name", 11) == NULL;
    HistoryReader *reader;
    HistoryEvent event;
    GError *error = NULL;
    FILE *file;
    int got;

    if (size == 0) {
        return 0;
    }
    file = fmemopen((void *)data, size, "r");
    reader = history_reader_new_file(file, "fuzz");
    while ((got = history_reader_next(reader, &event, &error)) > 0) {
        GString *text = g_string_new(NULL);

        history_print(text, &event);
        if (lines || is_json(text)) {
            reread(text->str, text->len);
        }
        g_string_free(text, TRUE);
    }
    if (got < 0) {
        g_assert(error != NULL && strchr(error->message, '\n') == NULL);
        g_clear_error(&error);
    }
    history_reader_free(reader);
    fclose(file);
    return 0;
}
