/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out the notation from the first operation, then reads form by form. */
#include "sim/history/history_forms.h"

#include <string.h>

#include "sim/history/form.h"

struct HistoryForms {
    GString *text, *operation;
    FormReader reader;
    char close;   /* of the list that has all operations, or 0 */
    bool columns; /* history.txt */
    bool log;     /* jepsen.log */
};

/* Does a process and then the type of an event begin at @at? */
static bool
has_columns(const char *at, const char *end)
{
    while (at < end && !g_ascii_isspace(*at)) {
        at++;
    }
    while (at < end && (*at == ' ' || *at == '\t')) {
        at++;
    }
    return at < end && *at == ':';
}

/* Returns true for a line of Jepsen's log. Each has its level. */
static bool
is_log(const char *line, size_t size)
{
    return !has_columns(line, line + size) &&
           (memmem(line, size, "INFO", 4) != NULL ||
            memmem(line, size, "WARN", 4) != NULL);
}

/* Goes to the columns of the next operation in a log. Versions of Jepsen write
 * "jepsen.util - 0", "jepsen.util 0" or "jepsen.util: 0". */
static void
skip_log(FormReader *reader)
{
    static const char writer[] = "jepsen.util";

    while (reader->at < reader->end) {
        const char *end =
            memchr(reader->at, '\n', (size_t)(reader->end - reader->at));
        const char *at;

        end = end != NULL ? end : reader->end;
        at = memmem(reader->at, (size_t)(end - reader->at), writer,
                    strlen(writer));
        if (at != NULL) {
            at += strlen(writer);
            while (at < end && strchr(" :-", *at) != NULL) {
                at++;
            }
            if (has_columns(at, end)) {
                reader->at = at;
                return;
            }
        }
        reader->line += end < reader->end;
        reader->at = MIN(end + 1, reader->end);
    }
}

/* A NUL byte ends no line, so nothing after it may be left out. Power losses
 * leave files with blocks of them. */
static bool
refuse_nul(FormReader *reader)
{
    const char *nul =
        memchr(reader->at, '\0', (size_t)(reader->end - reader->at));

    if (nul == NULL) {
        return false;
    }
    for (const char *at = reader->at; at < nul; at++) {
        reader->line += *at == '\n';
    }
    reader->at = reader->end;
    reader->wrong = "found a NUL byte, expected text";
    return true;
}

/* Makes a CR without an LF end a line. Otherwise the operations after it would
 * be skipped with the rest of the line. */
static void
end_lines_at_cr(GString *text)
{
    for (char *at = text->str; (at = strchr(at, '\r')) != NULL; at++) {
        if (at[1] != '\n' && at[1] != '\r') {
            *at = '\n';
        }
    }
}

bool
history_forms_begin(const char *line, size_t size)
{
    const char *end = line + size, *at = line + 1;

    if (size == 0 || *line != '{') {
        return size > 0 && (g_ascii_isdigit(*line) || strchr("[(#:;", *line) ||
                            has_columns(line, end) || is_log(line, size));
    }
    while (at < end && g_ascii_isspace(*at)) {
        at++;
    }
    return at == end || (*at != '"' && *at != '}');
}

HistoryForms *
history_forms_new(GString *text, uint64_t line)
{
    HistoryForms *forms = g_new0(HistoryForms, 1);
    FormReader *reader = &forms->reader;

    forms->text = text;
    forms->operation = g_string_new(NULL);
    *reader = (FormReader){.at = text->str,
                           .end = text->str + text->len,
                           .edn = true,
                           .line = line};
    if (refuse_nul(reader)) {
        return forms;
    }
    while (reader->end > reader->at && g_ascii_isspace(reader->end[-1])) {
        reader->end--;
    }
    form_skip(reader);
    if (reader->at < reader->end && strchr("[(", *reader->at) != NULL) {
        forms->close = *reader->at == '[' ? ']' : ')';
        reader->at++;
        form_skip(reader);
    }
    if (reader->at < reader->end && *reader->at == '{') {
        const char *at = reader->at + 1;

        while (at < reader->end && g_ascii_isspace(*at)) {
            at++;
        }
        reader->edn = at == reader->end || *at != '"';
    } else if (reader->at == reader->end || *reader->at != '#') {
        forms->columns = forms->close == 0; /* not a tagged map */
        forms->log =
            forms->columns && is_log(text->str, strcspn(text->str, "\n"));
    }
    if (forms->columns) {
        end_lines_at_cr(text);
    }
    return forms;
}

void
history_forms_free(HistoryForms *forms)
{
    if (forms != NULL) {
        g_string_free(forms->text, TRUE);
        g_string_free(forms->operation, TRUE);
        g_free(forms);
    }
}

/* Reads the four columns of a line. What follows them, such as an error, is
 * left out. */
static bool
read_columns(HistoryForms *forms)
{
    static const char *const names[] = {"process", "type", "f", "value"};
    FormReader *reader = &forms->reader;

    for (unsigned i = 0; i < G_N_ELEMENTS(names); i++) {
        uint64_t line = reader->line;

        form_skip(reader);
        if (i > 0 && reader->line != line) {
            reader->line = line;
            reader->wrong = "expected four columns: process, type, f and value";
            return false;
        }
        g_string_append_printf(forms->operation,
                               "%c\"%s\":", i == 0 ? '{' : ',', names[i]);
        if (!form_read(reader, forms->operation)) {
            return false;
        }
    }
    g_string_append_c(forms->operation, '}');
    while (reader->at < reader->end && *reader->at != '\n') {
        reader->at++;
    }
    return true;
}

const GString *
history_forms_next(HistoryForms *forms, uint64_t *line, const char **why)
{
    FormReader *reader = &forms->reader;
    bool good;

    g_string_truncate(forms->operation, 0);
    if (forms->log) {
        skip_log(reader);
    }
    form_skip(reader);
    if (!reader->edn && reader->at < reader->end && *reader->at == ',') {
        reader->at++;
        form_skip(reader);
    }
    *line = reader->line;
    *why = reader->wrong;
    if (*why != NULL) {
        return NULL;
    }
    if (reader->at == reader->end) {
        *why =
            forms->close != 0 ? "found no end of the list of operations" : NULL;
        return NULL;
    }
    if (forms->close != 0 && *reader->at == forms->close) {
        reader->at++;
        forms->close = 0;
        form_skip(reader);
        *line = reader->line;
        *why = reader->at < reader->end ? "expected the end of the file" : NULL;
        return NULL;
    }
    good = forms->columns ? read_columns(forms)
                          : form_read(reader, forms->operation);
    *line = forms->columns || good ? *line : reader->line;
    *why = good ? NULL : reader->wrong;
    return good ? forms->operation : NULL;
}
