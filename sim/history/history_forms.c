/* SPDX-License-Identifier: Apache-2.0 */
/* Reads in steps: a blank, a comment, a line of columns or one form. A step
 * that reaches the end of the text in memory is repeated with more text. */
#include "sim/history/history_forms.h"

#include <string.h>

#include "sim/history/history_columns.h"

/* What the steps so far have found. */
typedef struct Progress {
    bool begun; /* the notation is known */
    bool edn;
    char close;    /* of the list that has all operations, or 0 */
    bool closed;   /* that list has ended */
    uint64_t line; /* of the last step that read more than a blank */
    HistoryColumns columns;
} Progress;

struct HistoryForms {
    HistoryText *text;
    GString *operation;
    Progress progress;
};

/* Returns true if the object that begins at @at is not one of JSON. */
static bool
is_edn_map(const char *at, const char *end)
{
    do {
        at++;
    } while (at < end && g_ascii_isspace(*at));
    return at == end || (*at != '"' && *at != '}');
}

bool
history_forms_begin(const char *line, size_t size)
{
    return history_columns_kind(line, line + size) != HISTORY_COLUMNS_NONE ||
           (*line == '{' ? is_edn_map(line, line + size)
                         : g_ascii_isdigit(*line) || strchr("[(#:;", *line));
}

/* Finds out the notation from the first operation. */
static void
begin(Progress *progress, FormReader *reader)
{
    if (progress->close == 0 && strchr("[(", *reader->at) != NULL) {
        progress->close = *reader->at++ == '[' ? ']' : ')';
        return;
    }
    progress->begun = true;
    if (progress->close == 0 && *reader->at != '#') { /* not a tagged map */
        progress->columns.kind = history_columns_kind(reader->at, reader->end);
    }
    if (progress->columns.kind != HISTORY_COLUMNS_NONE) {
        return;
    }
    if (*reader->at == '{') {
        progress->edn = is_edn_map(reader->at, reader->end);
    } else if (progress->close == 0 && *reader->at != '#') {
        progress->columns.kind = HISTORY_COLUMNS_TEXT;
    }
}

/* Appends to @out if the step reads an operation. */
static void
step(Progress *progress, FormReader *reader, GString *out)
{
    if (progress->columns.kind != HISTORY_COLUMNS_NONE) {
        progress->line = reader->line;
        history_columns_read(&progress->columns, reader, out);
        return;
    }
    if (form_skip_one(reader)) {
        return;
    }
    progress->line = reader->line;
    if (progress->closed) {
        reader->wrong = "expected the end of the file";
    } else if (!progress->begun) {
        begin(progress, reader);
    } else if (*reader->at == ',') {
        reader->at++;
    } else if (progress->close != 0 && *reader->at == progress->close) {
        reader->at++;
        progress->closed = true;
    } else {
        (void)form_read(reader, out);
    }
}

/* Returns the line of @at, which the step from `at` of @text has reached. */
static uint64_t
line_of(const HistoryText *text, const char *at)
{
    uint64_t line = text->line;

    if (at == text->end) { /* the last line with text */
        while (at > text->at && g_ascii_isspace(at[-1])) {
            at--;
        }
    }
    for (const char *before = text->at; before < at; before++) {
        line += *before == '\n';
    }
    return line;
}

static int
refuse(const HistoryText *text, uint64_t line, const char *wrong,
       GError **error)
{
    g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                "%s:%" G_GUINT64_FORMAT ": %s", text->name, line, wrong);
    return -1;
}

/* Takes one step if the text is long enough for it, and else reads more.
 * Returns 1, or -1 and @error. */
static int
advance(HistoryForms *forms, GError **error)
{
    HistoryText *text = forms->text;
    Progress progress = forms->progress;
    FormReader reader = {.at = text->at,
                         .end = text->end,
                         .edn = progress.edn,
                         .line = text->line};
    const char *nul;

    /* begin() looks ahead without moving. */
    if (!progress.begun && !text->whole &&
        (size_t)(text->end - text->at) < HISTORY_TEXT_SIZE / 2) {
        return history_text_more(text, error) ? 1 : -1;
    }
    if (reader.at < reader.end) {
        step(&progress, &reader, forms->operation);
    }
    if (reader.at == reader.end && !text->whole) {
        g_string_truncate(forms->operation, 0);
        return history_text_more(text, error) ? 1 : -1;
    }
    /* Power losses leave files with blocks of NUL bytes, which may hide
     * operations even in a string or a comment. */
    nul = memchr(text->at, '\0',
                 (size_t)(reader.at - text->at) +
                     (reader.wrong != NULL && reader.at < reader.end));
    if (nul != NULL) {
        return refuse(text, line_of(text, nul),
                      "found a NUL byte, expected text", error);
    }
    if (reader.wrong != NULL) {
        return refuse(text, line_of(text, reader.at), reader.wrong, error);
    }
    text->at = reader.at;
    text->line = reader.line;
    forms->progress = progress;
    return 1;
}

int
history_forms_next(HistoryForms *forms, HistoryLine *cursor, uint64_t *line,
                   GError **error)
{
    const Progress *progress = &forms->progress;
    const HistoryText *text = forms->text;
    GString *operation = g_string_truncate(forms->operation, 0);

    while (operation->len == 0) {
        if (text->whole && text->at == text->end) {
            return progress->close == 0 || progress->closed
                       ? 0
                       : refuse(text, progress->line,
                                "found no end of the list of operations",
                                error);
        }
        if (advance(forms, error) < 0) {
            return -1;
        }
    }
    *line = progress->line;
    *cursor = (HistoryLine){.at = operation->str,
                            .start = operation->str,
                            .end = operation->str + operation->len,
                            .form = true,
                            .edn = progress->edn};
    return 1;
}

HistoryForms *
history_forms_new(HistoryText *text)
{
    HistoryForms *forms = g_new0(HistoryForms, 1);

    forms->text = text;
    forms->operation = g_string_new(NULL);
    forms->progress.edn = true;
    return forms;
}

void
history_forms_free(HistoryForms *forms)
{
    if (forms != NULL) {
        g_string_free(forms->operation, TRUE);
        g_free(forms);
    }
}
