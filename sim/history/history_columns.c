/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the columns in a line, and reads each as a value of EDN. */
#include "sim/history/history_columns.h"

#include <string.h>

#include "nodes/text_start.h"
#include "sim/history/history_token.h"

#define STRAY_COLUMNS                                                          \
    "found an operation in an unexpected place; a log has each right after "   \
    "jepsen.print or jepsen.util"
#define CUT_LINE                                                               \
    "the last line has no end, so the file may be cut off; check a whole "     \
    "copy, or add the line end"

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

static bool
is_type(const char *at, const char *end)
{
    return is_column(at, end, ":invoke") || is_column(at, end, ":ok") ||
           is_column(at, end, ":fail") || is_column(at, end, ":info");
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
    return at < end && strchr("{[(", *at) == NULL && is_type(type, end);
}

/* Returns true if the columns of an operation are anywhere in the text: a type
 * between two tabs, or between a number and a keyword. */
static bool
has_columns(const char *at, const char *end)
{
    while (at < end) {
        const char *gap = skip_column(at, end), *type = skip_blanks(gap, end);

        if (gap > at && is_type(type, end)) {
            const char *after = skip_column(type, end);
            const char *f = skip_blanks(after, end);

            if (f < end && ((*gap == '\t' && *after == '\t') ||
                            (g_ascii_isdigit(gap[-1]) && *f == ':'))) {
                return true;
            }
        }
        at = MAX(type, at + 1);
    }
    return false;
}

/* Returns true if the text at @at begins with the key @name of EDN or JSON. */
static bool
is_key(const char *at, const char *end, const char *name)
{
    size_t size = strlen(name);

    return (size_t)(end - at) > size + 1 && memcmp(at + 1, name, size) == 0 &&
           (*at == ':' ? at[size + 1] == ' '
                       : *at == '"' && at[size + 1] == '"');
}

/* Returns true if @line begins with a map that itself has a process and a type.
 * The analysis at the end of a log quotes operations, but indented or inside
 * another map. */
static bool
is_map_of_operation(const char *line, const char *end)
{
    bool process = false, type = false;
    int depth = 0;

    if (line == end || strchr("{#[", *line) == NULL) {
        return false;
    }
    for (const char *at = line; at < end; at++) {
        depth += (*at == '{') - (*at == '}');
        process |= depth == 1 && is_key(at, end, "process");
        type |= depth == 1 && is_key(at, end, "type");
    }
    return process && type;
}

/* To skip a @line with an operation could turn a violation into a pass. To read
 * it could add one that the log only quotes. */
static void
refuse_stray(FormReader *reader, const char *line, const char *end)
{
    if (is_map_of_operation(line, end)) {
        reader->wrong = "found an operation as a map among lines of another "
                        "format";
    } else if (has_columns(line, end)) {
        reader->wrong = STRAY_COLUMNS;
    }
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

/* Jepsen prints an error as it is, so it may have further lines. Returns false
 * for such a line. */
static bool
read_text(HistoryColumns *columns, FormReader *reader, const char *end,
          GString *out)
{
    if (reader->at == end || *reader->at == ';') {
        return true;
    }
    if (columns->in_error && !is_operation(reader->at, end)) {
        return false;
    }
    read_operation(reader, out);
    columns->in_error = reader->at < reader->end && *reader->at == '\t';
    return true;
}

/* Versions of Jepsen write "jepsen.util - 0", "jepsen.util 0" or
 * "jepsen.print: 0". Returns false for any other line. */
static bool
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
            return true;
        }
    }
    return false;
}

/* Reads the operation in the `message` of @entry, which form_read() wrote.
 * Returns what is wrong with it, or NULL. Only a @known logger may have one. */
static const char *
read_message(const GString *entry, bool known, GString *out)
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
        return known ? "expected a string as \"message\"" : NULL;
    }
    reader.at = (const char *)text.data;
    reader.end = reader.at + text.size;
    if (known && is_operation(reader.at, reader.end)) {
        read_operation(&reader, out);
    } else if (has_columns(reader.at, reader.end)) {
        return STRAY_COLUMNS;
    }
    return reader.wrong;
}

/* Returns false if the line has no message. */
static bool
read_json_log(FormReader *reader, const char *end, GString *out)
{
    g_autoptr(GString) entry = g_string_new(NULL);
    FormReader json = {.at = reader->at, .end = end};
    bool known = false;

    if (json.at < end && form_read(&json, entry)) {
        form_skip(&json);
        json.wrong = json.at < end ? "expected the end of the line" : NULL;
    }
    reader->at = end;
    reader->wrong = json.wrong;
    for (unsigned i = 0; json.wrong == NULL && i < G_N_ELEMENTS(loggers); i++) {
        char member[40];

        g_snprintf(member, sizeof member, "\"logger_name\":\"%s\"", loggers[i]);
        known |= strstr(entry->str, member) != NULL;
    }
    if (json.wrong == NULL && entry->len > 0) {
        reader->wrong = read_message(entry, known, out);
    }
    return strstr(entry->str, "\"message\":") != NULL;
}

void
history_columns_read(HistoryColumns *columns, FormReader *reader, GString *out)
{
    const char *end = end_of_line(reader->at, reader->end), *line;
    bool understood;

    g_assert(columns->kind != HISTORY_COLUMNS_NONE && reader->edn);
    reader->at += text_start_mark(reader->at, (size_t)(end - reader->at));
    line = reader->at;
    reader->at = skip_blanks(line, end);
    /* A part of a line of columns can be valid. A part of JSON cannot. */
    if (end == reader->end && reader->at < end &&
        columns->kind != HISTORY_COLUMNS_JSON_LOG) {
        reader->at = end;
        reader->wrong = CUT_LINE;
        return;
    }
    if (columns->kind == HISTORY_COLUMNS_TEXT) {
        understood = read_text(columns, reader, end, out);
    } else if (columns->kind == HISTORY_COLUMNS_LOG) {
        understood = read_log(reader, end, out);
    } else {
        understood = read_json_log(reader, end, out);
    }
    if (!understood && reader->wrong == NULL) {
        refuse_stray(reader, line, end);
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
