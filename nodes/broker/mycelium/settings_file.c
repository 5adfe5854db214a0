/* SPDX-License-Identifier: Apache-2.0 */
/* Entries, and errors about them. */
#include "nodes/broker/mycelium/settings_file.h"

static void
free_entry(void *data)
{
    OutlineEntry *entry = data;

    g_free(entry->place);
    g_free(entry->key);
    g_free(entry->value);
    g_free(entry);
}

GPtrArray *
outline_new(void)
{
    return g_ptr_array_new_with_free_func(free_entry);
}

OutlineEntry *
outline_add(GPtrArray *outline, const char *place, const char *key,
            const char *value)
{
    OutlineEntry *entry = g_new(OutlineEntry, 1);

    *entry = (OutlineEntry){g_strdup(place), g_strdup(key), g_strdup(value), 0};
    g_ptr_array_add(outline, entry);
    return entry;
}

bool
outline_fail(GError **error, const char *place, const char *key,
             const char *format, ...)
{
    g_autoptr(GString) line = g_string_new(NULL);
    va_list arguments;

    g_string_printf(line, "%s: %.200s%s", place, key, *key != '\0' ? ": " : "");
    va_start(arguments, format);
    g_string_append_vprintf(line, format, arguments);
    va_end(arguments);
    g_autofree char *text = g_utf8_make_valid(line->str, -1);

    for (char *at = text; *at != '\0'; at++) {
        if (g_ascii_iscntrl(*at)) {
            *at = '?';
        }
    }
    g_set_error_literal(error, G_FILE_ERROR, G_FILE_ERROR_INVAL, text);
    return false;
}
