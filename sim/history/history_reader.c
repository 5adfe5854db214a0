/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the files of histories: finds out their notation and takes one line or
 * form after the other. */
#include "sim/history/history.h"

#include <string.h>

#include "nodes/text_start.h"
#include "sim/history/history_forms.h"

#define SKIPPED 2 /* a line of no client */
/* An operation may take this many times its size while it is parsed. */
#define GROWTH 32u

struct HistoryReader {
    HistoryText text;
    uint64_t number;  /* the line of the last event */
    uint8_t *scratch; /* strings of this line, unescaped and decoded */
    size_t scratch_capacity;
    GArray *items;     /* HistoryValue: a list of this line */
    GHashTable *names; /* of processes, interned -> number from 1 */
    size_t names_size; /* the bytes of these names */
    bool tuples, loose;
    bool begun;          /* a line with text has been seen */
    HistoryForms *forms; /* of a file that is no JSON lines, or NULL */
    uint64_t form_count; /* several may be on one line */
};

static int next_line(HistoryReader *reader, HistoryEvent *event,
                     GError **error);
static bool number_process(HistoryReader *reader, HistoryEvent *event,
                           GError **error);
static bool begin(HistoryReader *reader, GError **error);
static int read_line(HistoryReader *reader, HistoryLine *cursor,
                     GError **error);
static void look_at_line(const HistoryText *text, HistoryLine *cursor);
static bool is_utf16(const HistoryText *text, const HistoryLine *cursor);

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
    size_t size;
    int got;

    if (!reader->begun && !begin(reader, error)) {
        return -1;
    }
    got = reader->forms != NULL ? history_forms_next(reader->forms, &cursor,
                                                     &reader->number, error)
                                : read_line(reader, &cursor, error);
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
    cursor.loose = reader->loose;
    *event = (HistoryEvent){
        .function = slice_of("", 0), .time = cursor.place, .untimed = true};
    if (cursor.message == NULL && history_line_parse(&cursor, event)) {
        if (event->process_name != NULL &&
            !number_process(reader, event, error)) {
            return -1;
        }
        return cursor.stranger ? SKIPPED : 1;
    }
    if (reader->forms != NULL) { /* its columns are not those of the file */
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s:%" G_GUINT64_FORMAT ": %s", reader->text.name,
                    reader->number, cursor.message);
    } else {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s:%" G_GUINT64_FORMAT ": column %zu: %s",
                    reader->text.name, reader->number,
                    (size_t)(cursor.at - cursor.start) + 1, cursor.message);
    }
    g_free(cursor.message);
    return -1;
}

/* Gives a number to a process that has a name. Returns false and sets @error if
 * the names take too much memory. */
static bool
number_process(HistoryReader *reader, HistoryEvent *event, GError **error)
{
    const char *name = event->process_name;
    unsigned number =
        GPOINTER_TO_UINT(g_hash_table_lookup(reader->names, name));

    if (number == 0) {
        number = g_hash_table_size(reader->names) + 1;
        g_hash_table_insert(reader->names, (gpointer)name,
                            GUINT_TO_POINTER(number));
        reader->names_size += strlen(name);
    }
    event->process = HISTORY_NAMED_PROCESS + number;
    if (reader->names_size > reader->text.most) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_NOMEM,
                    "%s:%" G_GUINT64_FORMAT
                    ": the names of processes exceed the memory limit",
                    reader->text.name, reader->number);
        return false;
    }
    return true;
}

/* Goes to the first line with text, whose beginning shows the notation. Returns
 * false and sets @error if the file cannot be read. */
static bool
begin(HistoryReader *reader, GError **error)
{
    HistoryText *text = &reader->text;

    while (!reader->begun) {
        HistoryLine first;

        look_at_line(text, &first);
        if (!text->whole && first.end == text->end &&
            (first.at == first.end ||
             (size_t)(first.end - first.at) < HISTORY_TEXT_SIZE / 2)) {
            if (!history_text_more(text, error)) {
                return false;
            }
        } else if (first.at == first.end && first.end < text->end) {
            text->at = first.end + 1;
            text->line++;
        } else {
            reader->begun = true;
            if (first.at < first.end && !is_utf16(text, &first) &&
                history_forms_begin(first.at, (size_t)(first.end - first.at))) {
                text->at = first.at;
                reader->forms = history_forms_new(text);
            }
        }
    }
    return true;
}

/* Reads the next line with text. Returns 1, 0 at the end, or -1 and @error. */
static int
read_line(HistoryReader *reader, HistoryLine *cursor, GError **error)
{
    HistoryText *text = &reader->text;

    while (!text->whole || text->at < text->end) {
        look_at_line(text, cursor);
        if (cursor->end == text->end && !text->whole) {
            if (!history_text_more(text, error)) {
                return -1;
            }
            continue;
        }
        if (is_utf16(text, cursor)) {
            cursor->at = cursor->start;
            cursor->message = g_strdup(TEXT_START_UTF16);
        }
        text->at = cursor->end + (cursor->end < text->end);
        reader->number = text->line++;
        if (cursor->at < cursor->end) {
            return 1;
        }
    }
    return 0;
}

/* Sets @cursor to as much of the next line as is in memory. Skips blanks, and a
 * byte order mark, which any line of joined files may have. */
static void
look_at_line(const HistoryText *text, HistoryLine *cursor)
{
    size_t size = (size_t)(text->end - text->at);
    const char *at = text->at + text_start_mark(text->at, size);

    *cursor = (HistoryLine){.start = at,
                            .end = memchr(text->at, '\n', size) ?: text->end};
    while (at < cursor->end && g_ascii_isspace(*at)) {
        at++;
    }
    cursor->at = at;
}

static bool
is_utf16(const HistoryText *text, const HistoryLine *cursor)
{
    return text->line == 1 &&
           text_start_is_utf16(cursor->start,
                               (size_t)(cursor->end - cursor->start));
}

uint64_t
history_reader_line(const HistoryReader *reader)
{
    return reader->number;
}

static HistoryReader *
make(const char *name, Unpacked source, bool owned)
{
    HistoryReader *reader = g_new0(HistoryReader, 1);

    history_text_init(&reader->text, name, source, owned);
    reader->items = g_array_new(FALSE, FALSE, sizeof(HistoryValue));
    reader->names = g_hash_table_new(NULL, NULL);
    return reader;
}

HistoryReader *
history_reader_new(const char *path, GError **error)
{
    const char *name = strcmp(path, "-") == 0 ? "standard input" : path;
    Unpacked source;

    return unpacked_open(path, name, &source, error) ? make(name, source, true)
                                                     : NULL;
}

HistoryReader *
history_reader_new_file(FILE *file, const char *name)
{
    return make(name, (Unpacked){.file = file}, false);
}

void
history_reader_set_memory(HistoryReader *reader, size_t memory)
{
    reader->text.most = MAX(memory / GROWTH, HISTORY_TEXT_SIZE);
}

void
history_reader_set_tuples(HistoryReader *reader)
{
    reader->tuples = true;
}

void
history_reader_set_loose(HistoryReader *reader)
{
    reader->loose = true;
}

void
history_reader_free(HistoryReader *reader)
{
    if (reader == NULL) {
        return;
    }
    history_text_clear(&reader->text);
    g_free(reader->scratch);
    history_forms_free(reader->forms);
    g_array_free(reader->items, TRUE);
    g_hash_table_unref(reader->names);
    g_free(reader);
}
