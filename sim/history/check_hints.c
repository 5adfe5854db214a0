/* SPDX-License-Identifier: Apache-2.0 */
/* Hints about histories. */
#include "sim/history/check_hints.h"

#include <string.h>

#include "sim/history/form.h"

static bool
is(const HistoryEvent *event, const char *function)
{
    return event->function.size == strlen(function) &&
           memcmp(event->function.data, function, event->function.size) == 0;
}

static bool
see_time(CheckHints *hints, const HistoryEvent *event, uint64_t line)
{
    void *process = GSIZE_TO_POINTER(event->process), *above = NULL;

    if (event->time < hints->latest && hints->backward == 0) {
        hints->backward = line;
        hints->late = g_hash_table_new(NULL, NULL);
    }
    if (event->type == HISTORY_INVOKE && event->time < hints->latest) {
        g_hash_table_insert(hints->late, process,
                            GSIZE_TO_POINTER(hints->latest));
    } else if (hints->late != NULL) {
        g_hash_table_steal_extended(hints->late, process, NULL, &above);
    }
    hints->latest = MAX(hints->latest, event->time);
    return event->time >= GPOINTER_TO_SIZE(above);
}

bool
check_hints_see(CheckHints *hints, const HistoryEvent *event, uint64_t line)
{
    if (!event->untimed && !see_time(hints, event, line)) {
        return false;
    }
    if (event->type != HISTORY_OK || hints->first != NULL) {
        return true;
    }
    /* Some stores answer "" for a key that is absent, at any time. */
    if ((is(event, "read") || is(event, "get")) && !event->pair &&
        !event->list &&
        (hints->answered ? event->value.kind == HISTORY_BYTES &&
                               event->value.bytes.size == 0
                         : event->value.kind != HISTORY_NULL)) {
        GString *text = g_string_new(NULL);

        history_print_value(text, &event->value);
        hints->first = g_string_free(text, FALSE);
    }
    hints->answered = true;
    return true;
}

void
check_hints_clear(CheckHints *hints)
{
    g_clear_pointer(&hints->first, g_free);
    g_clear_pointer(&hints->late, g_hash_table_unref);
}

void
check_hints_refused(const HistoryEvent *event, GError **error)
{
    if (event->pair && !is(event, "cas")) {
        g_autofree char *text = g_strdup((*error)->message);

        g_free((*error)->message);
        (*error)->message = g_strconcat(
            text, "; if values are [key, value], add --independent", NULL);
    }
}

/* Returns true if @text is one value of EDN that JSON does not have. */
static bool
is_edn(const char *text)
{
    FormReader reader = {.at = text, .end = text + strlen(text), .edn = true};
    g_autoptr(GString) value = g_string_new(NULL);

    return text[0] != '\0' && strchr(":#{\\", text[0]) != NULL &&
           form_read(&reader, value) && reader.at == reader.end;
}

static bool
read_value(const char *format, const char *text, HistoryReader **reader,
           HistoryValue *out)
{
    g_auto(GStrv) parts = g_strsplit(format, "$", 2);
    g_autofree char *line = g_strconcat(parts[0], text, parts[1], NULL);
    FILE *file = fmemopen(line, strlen(line), "r");
    HistoryEvent event;
    bool good;

    *reader = history_reader_new_file(file, "--init");
    good = history_reader_next(*reader, &event, NULL) == 1 && !event.pair &&
           !event.list;
    fclose(file);
    *out = event.value;
    return good;
}

bool
check_hints_value(const char *text, HistoryReader **reader, HistoryValue *out)
{
    if (strchr(text, '\n') != NULL) {
        return false;
    }
    if (read_value("{\"process\":0,\"type\":\"ok\",\"f\":\"read\","
                   "\"value\":$}",
                   text, reader, out)) {
        return true;
    }
    history_reader_free(*reader);
    *reader = NULL;
    return is_edn(text) &&
           read_value("{:process 0 :type :ok :f :read :value $}", text, reader,
                      out);
}
