/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the columns in a line, and reads each as a value of EDN. */
#include "sim/history/history_columns.h"

#include <string.h>

#include "nodes/text_start.h"
#include "sim/history/history_token.h"

/* Jepsen logs operations as jepsen.print since 0.3.12. */
static const char *const loggers[] = {"jepsen.print", "jepsen.util"};

/* A CR without an LF ends a line, too. Otherwise the operations after it would
 * be skipped with the rest of the line. */
static const char *
end_of_line(const char *at, const char *end)
{
    while (at < end && *at != '\n' && *at != '\r') {
        at++;
    }
    return at;
}

/* Returns the place after the first @word, or NULL if there is none. */
static const char *
find_after(const char *at, const char *end, const char *word)
{
    const char *found = memmem(at, (size_t)(end - at), word, strlen(word));

    return found != NULL ? found + strlen(word) : NULL;
}

static const char *
skip_blanks(const char *at, const char *end)
{
    while (at < end && (*at == ' ' || *at == '\t')) {
        at++;
    }
    return at;
}

static const char *
skip_column(const char *at, const char *end)
{
    while (at < end && !g_ascii_isspace(*at)) {
        at++;
    }
    return at;
}

static bool
is_column(const char *at, const char *end, const char *word)
{
    return (size_t)(skip_column(at, end) - at) == strlen(word) &&
           memcmp(at, word, strlen(word)) == 0;
}

/* Returns true if an operation begins at @at, even a damaged one: a process and
 * a type, or a number and a tab. */
static bool
is_operation(const char *at, const char *end)
{
    const char *type = skip_blanks(skip_column(at, end), end), *digit = at;

    while (digit < end && g_ascii_isdigit(*digit)) {
        digit++;
    }
    if (digit > at && digit < end && *digit == '\t') {
        return true;
    }
    return at < end && strchr("{[(", *at) == NULL &&
           (is_column(type, end, ":invoke") || is_column(type, end, ":ok") ||
            is_column(type, end, ":fail") || is_column(type, end, ":info"));
}

HistoryColumnsKind
history_columns_kind(const char *at, const char *end)
{
    static const char *const levels[] = {"INFO", "WARN", "ERROR", "DEBUG",
                                         "TRACE"};
    const char *second;

    g_assert(at < end);
    end = end_of_line(at, end);
    if (*at == '{') {
        return find_after(at, end, "\"logger_name\":") != NULL &&
                       find_after(at, end, "\"process\"") == NULL
                   ? HISTORY_COLUMNS_JSON_LOG
                   : HISTORY_COLUMNS_NONE;
    }
    second = skip_blanks(skip_column(at, end), end);
    if (second < end && *second == ':') {
        return HISTORY_COLUMNS_TEXT;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(levels); i++) {
        if (find_after(at, end, levels[i]) != NULL) {
            return HISTORY_COLUMNS_LOG;
        }
    }
    return HISTORY_COLUMNS_NONE;
}

/* Reads the columns of an operation, but not its error. The f and the value of
 * the nemesis are not read either: they need not be valid EDN. */
static void
read_operation(FormReader *reader, GString *out)
{
    static const char *const names[] = {"process", "type", "f", "value"};
    bool nemesis = is_column(reader->at, reader->end, ":nemesis") ||
                   is_column(reader->at, reader->end, "nemesis");

    for (unsigned i = 0; i < (nemesis ? 2 : G_N_ELEMENTS(names)); i++) {
        reader->at = skip_blanks(reader->at, reader->end);
        if (reader->at == reader->end || strchr("\r\n;", *reader->at) != NULL) {
            reader->wrong = "expected four columns: process, type, f and value";
            return;
        }
        g_string_append_printf(out, "%c\"%s\":", i == 0 ? '{' : ',', names[i]);
        if (!form_read(reader, out)) {
            return;
        }
    }
    g_string_append(out, nemesis ? ",\"f\":\"\"}" : "}");
}

/* Jepsen prints an error as it is, so it may have further lines. */
static void
read_text(HistoryColumns *columns, FormReader *reader, const char *end,
          GString *out)
{
    if (reader->at == end || *reader->at == ';' ||
        (columns->in_error && !is_operation(reader->at, end))) {
        return;
    }
    read_operation(reader, out);
    columns->in_error = reader->at < reader->end && *reader->at == '\t';
}

/* Versions of Jepsen write "jepsen.util - 0", "jepsen.util 0" or
 * "jepsen.print: 0". */
static void
read_log(FormReader *reader, const char *end, GString *out)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(loggers); i++) {
        const char *at = find_after(reader->at, end, loggers[i]);

        while (at != NULL && at < end && strchr(" :-", *at) != NULL) {
            at++;
        }
        if (at != NULL && is_operation(at, end)) {
            reader->at = at;
            read_operation(reader, out);
            return;
        }
    }
}

/* Reads the operation in the `message` of @entry, which form_read() wrote.
 * Returns what is wrong with it, or NULL. */
static const char *
read_message(const GString *entry, GString *out)
{
    const char *end = entry->str + entry->len;
    g_autofree uint8_t *scratch = g_malloc(entry->len);
    HistoryLine cursor = {.at = find_after(entry->str, end, "\"message\":"),
                          .end = end,
                          .scratch = scratch};
    FormReader reader = {.edn = true};
    Slice text;

    if (cursor.at == NULL || !history_token_string(&cursor, "text", &text)) {
        g_free(cursor.message);
        return "expected a string as \"message\"";
    }
    reader.at = (const char *)text.data;
    reader.end = reader.at + text.size;
    if (is_operation(reader.at, reader.end)) {
        read_operation(&reader, out);
    }
    return reader.wrong;
}

static void
read_json_log(FormReader *reader, const char *end, GString *out)
{
    g_autoptr(GString) entry = g_string_new(NULL);
    FormReader json = {.at = reader->at, .end = end};

    if (json.at < end && form_read(&json, entry)) {
        form_skip(&json);
        json.wrong = json.at < end ? "expected the end of the line" : NULL;
    }
    reader->at = end;
    reader->wrong = json.wrong;
    for (unsigned i = 0; json.wrong == NULL && i < G_N_ELEMENTS(loggers); i++) {
        char member[40];

        g_snprintf(member, sizeof member, "\"logger_name\":\"%s\"", loggers[i]);
        if (strstr(entry->str, member) != NULL) {
            reader->wrong = read_message(entry, out);
        }
    }
}

void
history_columns_read(HistoryColumns *columns, FormReader *reader, GString *out)
{
    const char *end = end_of_line(reader->at, reader->end);

    g_assert(columns->kind != HISTORY_COLUMNS_NONE && reader->edn);
    reader->at += text_start_mark(reader->at, (size_t)(end - reader->at));
    reader->at = skip_blanks(reader->at, end);
    if (columns->kind == HISTORY_COLUMNS_TEXT) {
        read_text(columns, reader, end, out);
    } else if (columns->kind == HISTORY_COLUMNS_LOG) {
        read_log(reader, end, out);
    } else {
        read_json_log(reader, end, out);
    }
    if (reader->wrong != NULL) {
        return;
    }
    reader->at = end_of_line(reader->at, reader->end);
    while (reader->end - reader->at > 1 && reader->at[0] == '\r' &&
           (reader->at[1] == '\r' || reader->at[1] == '\n')) {
        reader->at++;
    }
    if (reader->at < reader->end) {
        reader->at++;
        reader->line++;
    }
}
