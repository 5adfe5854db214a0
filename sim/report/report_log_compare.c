/* SPDX-License-Identifier: Apache-2.0 */
/* Pairs lines of the same service, in any order, because a fault changes the
 * order and which replica answers. Each round ignores more of the lines that
 * are left. So the early rounds find the order that was charged twice, and the
 * later ones see to it that a shifted counter marks nothing. */
#include "sim/report/report_log_compare.h"

#include <string.h>

/* Times, addresses, UUIDs and hashes; durations; other long ids. */
#define IDS                                                                    \
    "\\b(?=[a-fA-F-]*\\d)[[:xdigit:]][[:xdigit:]T:.,/-]{7,}|\\d+\\.\\d+|"      \
    "\\b(?=[a-zA-Z]*\\d)[[:alnum:]]{16,}"

static const char *const ignored[] = {
    IDS, IDS "|(?<![\\w-])\\d+",    /* "receipt 7", but not "order-7" */
    "\\b(?=[a-zA-Z_-]*\\d)[\\w-]+", /* every word with a digit */
};

static void pair(const ReportData *data, GArray *lines, GArray *calm,
                 const char *pattern);
static char *key_of(const ReportData *data, const ReportLogLine *line,
                    const GRegex *regex);
static void turn(GArray *lines, ReportLogKind from, ReportLogKind to);

void
report_log_compare(const ReportData *data, GArray *lines, GArray *calm)
{
    turn(lines, REPORT_LOG_PRINTED, REPORT_LOG_EXTRA);
    turn(calm, REPORT_LOG_PRINTED, REPORT_LOG_MISSING);
    for (unsigned i = 0; i < G_N_ELEMENTS(ignored); i++) {
        pair(data, lines, calm, ignored[i]);
    }
    for (unsigned i = 0; i < calm->len; i++) {
        const ReportLogLine *line = &g_array_index(calm, ReportLogLine, i);

        if (line->kind == REPORT_LOG_MISSING && line->at <= data->end) {
            g_array_append_vals(lines, line, 1);
        }
    }
}

/* Makes both lines of each pair REPORT_LOG_PRINTED, the earliest first. */
static void
pair(const ReportData *data, GArray *lines, GArray *calm, const char *pattern)
{
    g_autoptr(GRegex) regex =
        g_regex_new(pattern, G_REGEX_RAW | G_REGEX_OPTIMIZE, 0, NULL);
    g_autoptr(GHashTable) waiting = g_hash_table_new_full(
        g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_queue_free);

    g_assert(regex != NULL);
    for (unsigned i = 0; i < calm->len; i++) {
        ReportLogLine *line = &g_array_index(calm, ReportLogLine, i);

        if (line->kind == REPORT_LOG_MISSING) {
            g_autofree char *key = key_of(data, line, regex);
            GQueue *queue = g_hash_table_lookup(waiting, key);

            if (queue == NULL) {
                queue = g_queue_new();
                g_hash_table_insert(waiting, g_steal_pointer(&key), queue);
            }
            g_queue_push_tail(queue, line);
        }
    }
    for (unsigned i = 0; i < lines->len; i++) {
        ReportLogLine *line = &g_array_index(lines, ReportLogLine, i);

        if (line->kind == REPORT_LOG_EXTRA) {
            g_autofree char *key = key_of(data, line, regex);
            GQueue *queue = g_hash_table_lookup(waiting, key);

            if (queue != NULL && queue->length > 0) {
                ReportLogLine *partner = g_queue_pop_head(queue);

                line->kind = partner->kind = REPORT_LOG_PRINTED;
            }
        }
    }
}

/* Returns the service and the start of the text, without what @regex matches.
 * The limit keeps a huge line cheap. The caller owns the result. */
static char *
key_of(const ReportData *data, const ReportLogLine *line, const GRegex *regex)
{
    const char *name = data->names[line->host];
    g_autofree char *text = g_regex_replace_literal(
        regex, line->text, (gssize)strnlen(line->text, 1000), 0, "#", 0, NULL);

    return g_strdup_printf("%.*s %s", (int)strcspn(name, ":"), name,
                           text ?: line->text);
}

static void
turn(GArray *lines, ReportLogKind from, ReportLogKind to)
{
    for (unsigned i = 0; i < lines->len; i++) {
        ReportLogLine *line = &g_array_index(lines, ReportLogLine, i);

        line->kind = line->kind == from ? to : line->kind;
    }
}
