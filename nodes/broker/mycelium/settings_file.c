/* SPDX-License-Identifier: Apache-2.0 */
/* Entries, their numbers, and errors about them. */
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

    *entry = (OutlineEntry){.place = g_strdup(place),
                            .key = g_strdup(key),
                            .value = g_strdup(value)};
    g_ptr_array_add(outline, entry);
    return entry;
}

bool
outline_matches(const char *text, const char *pattern)
{
    g_autofree char *whole = g_strconcat("^(", pattern, ")\\z", NULL);

    return g_regex_match_simple(whole, text, G_REGEX_RAW, 0);
}

#define DIGITS(set) "[" set "]++(_[" set "]++)*+"
#define DECIMAL     DIGITS("0-9")
#define HEX         DIGITS("0-9a-fA-F")
#define BASED       "0x" HEX "|0o" DIGITS("0-7") "|0b" DIGITS("01")

char *
outline_number(const char *text)
{
    g_auto(GStrv) parts = NULL;

    if (!outline_matches(text, BASED "|[+-]?(0|(?!0)" DECIMAL ")(\\." DECIMAL
                                     ")?([eE][+-]?" DECIMAL ")?")) {
        return NULL;
    }
    parts = g_strsplit_set(text, "_+", -1);
    return g_strjoinv("", parts);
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
