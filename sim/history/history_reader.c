/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the files of histories: finds out their notation and takes one line or
 * form after the other. */
#include "sim/history/history.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/text_start.h"
#include "sim/history/history_forms.h"
#include "sim/history/history_line.h"
#include "sim/history/unpacked.h"

#define SKIPPED 2 /* a line of no client */

struct HistoryReader {
    FILE *file;        /* NULL: all of it was read */
    Unpacked unpacked; /* what the reader opened itself */
    bool cut;          /* it could not be unpacked to its end */
    char *name;
    char *line;
    size_t line_capacity;
    uint64_t number;
    uint8_t *scratch; /* strings of this line, unescaped and decoded */
    size_t scratch_capacity;
    GArray *items;     /* HistoryValue: a list of this line */
    GHashTable *names; /* of processes, interned -> number from 1 */
    bool tuples;
    bool begun;          /* a line with text has been seen */
    HistoryForms *forms; /* of a file that is no JSON lines, or NULL */
    uint64_t form_count; /* several may be on one line */
};

static int next_line(HistoryReader *reader, HistoryEvent *event,
                     GError **error);
static uint64_t number_of(HistoryReader *reader, const char *name);
static int read_line(HistoryReader *reader, HistoryLine *cursor,
                     GError **error);
static void close_file(HistoryReader *reader);
static void read_whole(HistoryReader *reader, const HistoryLine *cursor);
static int read_form(HistoryReader *reader, HistoryLine *cursor,
                     GError **error);
static bool skip_mark(HistoryLine *cursor, bool first);

int
history_reader_next(HistoryReader *reader, HistoryEvent *event, GError **error)
{
    int got;

    do {
        got = next_line(reader, event, error);
    } while (got == SKIPPED);
    return got;
}

static int
next_line(HistoryReader *reader, HistoryEvent *event, GError **error)
{
    HistoryLine cursor = {0};
    int got = reader->forms == NULL ? read_line(reader, &cursor, error) : 1;
    size_t size;

    if (reader->cut) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_IO,
                    "%s: %s cannot unpack it: the file is damaged or cut off",
                    reader->name, reader->unpacked.tool);
        return -1;
    }
    if (got == 1 && reader->forms != NULL) {
        got = read_form(reader, &cursor, error);
    }
    if (got != 1) {
        return got;
    }
    size = (size_t)(cursor.end - cursor.start);
    if (reader->scratch_capacity < size * HISTORY_LINE_SCRATCH) {
        reader->scratch_capacity = size * HISTORY_LINE_SCRATCH;
        g_free(reader->scratch);
        reader->scratch = g_malloc(reader->scratch_capacity);
    }
    cursor.scratch = reader->scratch;
    cursor.items = reader->items;
    cursor.place =
        reader->forms == NULL ? reader->number : ++reader->form_count;
    cursor.tuples = reader->tuples;
    *event = (HistoryEvent){.time = cursor.place, .untimed = true};
    if (cursor.message == NULL && history_line_parse(&cursor, event)) {
        if (event->process_name != NULL) {
            event->process = number_of(reader, event->process_name);
        }
        return cursor.stranger ? SKIPPED : 1;
    }
    if (reader->forms != NULL) { /* its columns are not those of the file */
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s:%" G_GUINT64_FORMAT ": %s", reader->name,
                    reader->number, cursor.message);
    } else {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s:%" G_GUINT64_FORMAT ": column %zu: %s", reader->name,
                    reader->number, (size_t)(cursor.at - cursor.start) + 1,
                    cursor.message);
    }
    g_free(cursor.message);
    return -1;
}

/* Returns the number of the process @name, which is interned. */
static uint64_t
number_of(HistoryReader *reader, const char *name)
{
    unsigned number =
        GPOINTER_TO_UINT(g_hash_table_lookup(reader->names, name));

    if (number == 0) {
        number = g_hash_table_size(reader->names) + 1;
        g_hash_table_insert(reader->names, (gpointer)name,
                            GUINT_TO_POINTER(number));
    }
    return HISTORY_NAMED_PROCESS + number;
}

/* Reads the next line with text. Returns 1, 0 at the end, or -1 and @error. The
 * first one shows whether the file has another notation. */
static int
read_line(HistoryReader *reader, HistoryLine *cursor, GError **error)
{
    ssize_t size;

    do {
        if (reader->file == NULL) {
            return 0;
        }
        errno = 0;
        size = getline(&reader->line, &reader->line_capacity, reader->file);
        if (size < 0 && (ferror(reader->file) || errno == ENOMEM)) {
            g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_IO,
                        "%s:%" G_GUINT64_FORMAT ": cannot read: %s",
                        reader->name, reader->number + 1, g_strerror(errno));
            return -1;
        }
        if (size < 0) {
            close_file(reader);
            return 0;
        }
        reader->number++;
        if (reader->line[size - 1] != '\n') {
            close_file(reader); /* it was the last */
        }
        size -= reader->line[size - 1] == '\n';
        *cursor = (HistoryLine){
            .at = reader->line,
            .start = reader->line,
            .end = reader->line + size,
        };
        if (!skip_mark(cursor, reader->number == 1)) {
            return 1;
        }
        while (cursor->at < cursor->end && g_ascii_isspace(*cursor->at)) {
            cursor->at++;
        }
    } while (cursor->at == cursor->end);
    if (!reader->begun) {
        reader->begun = true;
        if (history_forms_begin(cursor->at,
                                (size_t)(cursor->end - cursor->at))) {
            read_whole(reader, cursor);
        }
    }
    return 1;
}

/* A tool that is told to stop early has not failed. */
static void
close_file(HistoryReader *reader)
{
    if (reader->file != NULL && reader->unpacked.file != NULL) {
        bool end = feof(reader->file) != 0;

        reader->cut = !unpacked_close(&reader->unpacked) && end;
    }
    reader->file = NULL;
}

/* Gives the line of @cursor and the rest of the file to `forms`. */
static void
read_whole(HistoryReader *reader, const HistoryLine *cursor)
{
    GString *text = g_string_new_len(cursor->at, cursor->end - cursor->at);
    uint64_t first = reader->number;
    ssize_t size;

    g_string_append_c(text, '\n');
    while (reader->file != NULL &&
           (size = getline(&reader->line, &reader->line_capacity,
                           reader->file)) > 0) {
        ssize_t mark = (ssize_t)text_start_mark(reader->line, (size_t)size);

        g_string_append_len(text, reader->line + mark, size - mark);
    }
    close_file(reader);
    reader->forms = history_forms_new(text, first);
}

static int
read_form(HistoryReader *reader, HistoryLine *cursor, GError **error)
{
    const char *why;
    const GString *form =
        history_forms_next(reader->forms, &reader->number, &why);

    if (why != NULL) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s:%" G_GUINT64_FORMAT ": %s", reader->name,
                    reader->number, why);
        return -1;
    }
    if (form == NULL) {
        return 0;
    }
    *cursor = (HistoryLine){.at = form->str,
                            .start = form->str,
                            .end = form->str + form->len,
                            .form = true};
    return 1;
}

uint64_t
history_reader_line(const HistoryReader *reader)
{
    return reader->number;
}

/* Skips a byte order mark, which any line of joined files may have. Refuses
 * UTF-16 on the @first line. */
static bool
skip_mark(HistoryLine *cursor, bool first)
{
    size_t size = (size_t)(cursor->end - cursor->start);

    cursor->start += text_start_mark(cursor->start, size);
    cursor->at = cursor->start;
    if (first && text_start_is_utf16(cursor->start,
                                     (size_t)(cursor->end - cursor->start))) {
        cursor->message = g_strdup(TEXT_START_UTF16);
    }
    return cursor->message == NULL;
}

HistoryReader *
history_reader_new(const char *path, GError **error)
{
    const char *name = strcmp(path, "-") == 0 ? "standard input" : path;
    HistoryReader *reader;
    Unpacked unpacked;

    if (!unpacked_open(path, name, &unpacked, error)) {
        return NULL;
    }
    reader = history_reader_new_file(unpacked.file, name);
    reader->unpacked = unpacked;
    return reader;
}

HistoryReader *
history_reader_new_file(FILE *file, const char *name)
{
    HistoryReader *reader = g_new0(HistoryReader, 1);

    reader->file = file;
    reader->name = g_strdup(name);
    reader->items = g_array_new(FALSE, FALSE, sizeof(HistoryValue));
    reader->names = g_hash_table_new(NULL, NULL);
    return reader;
}

void
history_reader_set_tuples(HistoryReader *reader)
{
    reader->tuples = true;
}

void
history_reader_free(HistoryReader *reader)
{
    if (reader == NULL) {
        return;
    }
    close_file(reader);
    free(reader->line); /* getline's */
    g_free(reader->scratch);
    g_free(reader->name);
    history_forms_free(reader->forms);
    g_array_free(reader->items, TRUE);
    g_hash_table_unref(reader->names);
    g_free(reader);
}
