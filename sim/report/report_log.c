/* SPDX-License-Identifier: Apache-2.0 */
/* The page has the log as one text, with a line of five columns for each entry.
 * Browsers are slow with 100,000 elements, so the script makes them only for
 * the lines in sight. */
#include "sim/report/report_log.h"

#include <inttypes.h>
#include <string.h>

#include "sim/report/report.h"
#include "sim/report/report_assets.h"
#include "sim/report/report_event.h"
#include "sim/report/report_log_compare.h"
#include "sim/report/report_tests.h"
#include "sim/util/html.h"

#define LAST_LINES 10u

struct ReportLog {
    const ReportData *data;
    GArray *lines; /* ReportLogLine, by time */
    GStringChunk *texts;
    bool has_output, has_messages;
    bool compared; /* with the run without faults */
};

static bool read_lines(ReportLog *log, GArray *lines, const char *folder,
                       const char *name);
static ReportLogLine parse(const char *text);
static void add_faults(ReportLog *log);
static void add_lives(ReportLog *log);
static void add_violations(ReportLog *log);
static void add(ReportLog *log, SimTime at, ReportLogKind kind, NodeId host,
                const char *text);
static gint by_time(gconstpointer left, gconstpointer right);
static void put_tools(GString *out, const ReportLog *log);

ReportLog *
report_log_load(const char *folder, const ReportData *data)
{
    ReportLog *log = g_new0(ReportLog, 1);
    g_autoptr(GArray) calm = g_array_new(FALSE, FALSE, sizeof(ReportLogLine));
    unsigned count;

    log->data = data;
    log->lines = g_array_new(FALSE, FALSE, sizeof(ReportLogLine));
    log->texts = g_string_chunk_new((gsize)1 << 16);
    add_faults(log);
    add_lives(log);
    log->has_output = read_lines(log, log->lines, folder, "output.txt");
    log->compared = read_lines(log, calm, folder, REPORT_NO_FAULTS_FILE);
    if (log->compared) {
        report_log_compare(data, log->lines, calm);
    }
    count = log->lines->len;
    (void)read_lines(log, log->lines, folder, REPORT_MESSAGES_FILE);
    log->has_messages = log->lines->len > count;
    add_violations(log);
    g_array_sort(log->lines, by_time); /* stable */
    return log;
}

/* Adds the lines of a file to @lines. Returns false if there is no file. */
static bool
read_lines(ReportLog *log, GArray *lines, const char *folder, const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    g_autofree char *bytes = NULL;
    unsigned first = lines->len;
    SimTime next = log->data->end;
    gsize size;

    if (!g_file_get_contents(path, &bytes, &size, NULL)) {
        return false;
    }
    for (gsize at = 0, length; at < size; at += length + 1) {
        const char *end = memchr(bytes + at, '\n', size - at) ?: bytes + size;
        g_autofree char *valid = NULL;
        ReportLogLine line;

        length = (gsize)(end - bytes) - at;
        valid = g_utf8_make_valid(bytes + at, (gssize)length);
        line = parse(g_string_chunk_insert(log->texts, valid));
        g_array_append_val(lines, line);
    }
    /* A line without a time tells what is left out before the next one. */
    for (unsigned i = lines->len; i > first; i--) {
        ReportLogLine *line = &g_array_index(lines, ReportLogLine, i - 1);

        next = line->at = line->kind == REPORT_LOG_NOTE ? next : line->at;
    }
    return true;
}

/* Reads "[  1.000000000] node 2 (db:1) | text" or "... > to 3: text". */
static ReportLogLine
parse(const char *text)
{
    ReportLogLine line = {.kind = REPORT_LOG_NOTE, .text = text};
    ReportEvent event;
    char *end;

    if (!report_event_parse(text, strlen(text), &event)) {
        return line;
    }
    if (event.sign == '|') {
        line = (ReportLogLine){event.at, REPORT_LOG_PRINTED, event.cell, 0,
                               event.rest};
    } else if (g_str_has_prefix(event.rest, "to ")) {
        guint64 peer = g_ascii_strtoull(event.rest + 3, &end, 10);

        if (peer <= NODE_ID_SIMULATED_MAX && g_str_has_prefix(end, ": ")) {
            line = (ReportLogLine){event.at,
                                   event.sign == '!' ? REPORT_LOG_TROUBLE
                                                     : REPORT_LOG_MESSAGE,
                                   event.cell, (NodeId)peer, end + 2};
        }
    }
    return line;
}

static void
add_faults(ReportLog *log)
{
    const ReportData *data = log->data;

    for (unsigned i = 0; i < data->faults->len; i++) {
        const ReportFault *fault = &g_array_index(data->faults, ReportFault, i);
        g_autofree char *what = report_data_fault(data, fault);
        g_autofree char *begins =
            g_strdup_printf("fault %" PRIu64 ": %s", fault->line, what);
        g_autofree char *ends =
            g_strdup_printf("fault %" PRIu64 " ends: %s", fault->line, what);

        add(log, fault->start, REPORT_LOG_FAULT, 0, begins);
        if (fault->end > fault->start && fault->end < data->end) {
            add(log, fault->end, REPORT_LOG_FAULT, 0, ends);
        }
    }
}

/* A node also goes down and comes back without a fault, when it exits. */
static void
add_lives(ReportLog *log)
{
    const ReportData *data = log->data;

    for (unsigned i = 0; i < data->roles->len; i++) {
        const ReportRole *role = &g_array_index(data->roles, ReportRole, i);

        if (role->role == REPORT_ROLE_DOWN && role->start > 0) {
            add(log, role->start, REPORT_LOG_NOTE, role->node,
                role->rest ? "is done" : "is down");
        }
        if (role->role == REPORT_ROLE_DOWN && role->start > 0 &&
            role->end < data->end) {
            add(log, role->end, REPORT_LOG_NOTE, role->node, "starts again");
        }
    }
}

static void
add_violations(ReportLog *log)
{
    JsonNode *array = json_read_member(log->data->run, "violations");

    for (unsigned i = 0; i < json_read_length(array); i++) {
        JsonNode *found = json_read_item(array, i);

        if (JSON_NODE_HOLDS_OBJECT(found)) {
            add(log, json_read_count(found, "at_ns"), REPORT_LOG_VIOLATION,
                (NodeId)MIN(json_read_count(found, "node"),
                            NODE_ID_SIMULATED_MAX),
                json_read_text(found, "message"));
        }
    }
}

static void
add(ReportLog *log, SimTime at, ReportLogKind kind, NodeId host,
    const char *text)
{
    g_autofree char *valid =
        g_strdelimit(g_utf8_make_valid(text, -1), "\n", ' ');
    ReportLogLine line = {at, kind, host, 0,
                          g_string_chunk_insert(log->texts, valid)};

    g_array_append_val(log->lines, line);
}

static gint
by_time(gconstpointer left, gconstpointer right)
{
    const ReportLogLine *one = left, *other = right;

    return (one->at > other->at) - (one->at < other->at);
}

/* Returns the number of the last fault that touched the failure. If the run
 * does not name it, takes the last one before the failure, if possible at its
 * host. Returns 0 if there is none. */
static uint64_t
opening_fault(const ReportData *data)
{
    JsonNode *first =
        json_read_item(json_read_member(data->run, "violations"), 0);
    JsonNode *test = report_tests_find(data, first);
    uint64_t named = json_read_count(test, "fault")
                         ?: json_read_count(data->run, "explaining_fault");
    SimTime until = test != NULL ? json_read_count(test, "end_ns")
                                 : report_json_times(data->run).began;
    g_autofree char *host =
        g_strdup_printf("\\bn%" PRIu64 "\\b",
                        first != NULL ? json_read_count(first, "node") : 0);
    const ReportFault *last[2] = {NULL, NULL}; /* elsewhere, and at the host */

    if (named != 0 ||
        g_str_equal(json_read_text(data->run, "verdict"), "pass")) {
        return named;
    }
    for (unsigned i = 0; i < data->faults->len; i++) {
        const ReportFault *fault = &g_array_index(data->faults, ReportFault, i);
        bool here = g_regex_match_simple(host, fault->whom, G_REGEX_RAW, 0);

        if (fault->start <= until &&
            (last[here] == NULL || fault->start >= last[here]->start)) {
            last[here] = fault;
        }
    }
    return last[1] != NULL   ? last[1]->line
           : last[0] != NULL ? last[0]->line
                             : 0;
}

void
report_log(GString *out, const ReportLog *log)
{
    if (!log->has_output && !log->has_messages) {
        return;
    }
    g_string_append_printf(
        out,
        "<section id=\"log\" class=\"long\" data-end=\"%" PRIu64
        "\" data-fault=\"%" PRIu64 "\">\n",
        log->data->end, opening_fault(log->data));
    put_tools(out, log);
    g_string_append(out, "<div id=\"log-rows\" tabindex=\"0\"></div>\n"
                         "<pre id=\"log-text\" hidden>");
    for (unsigned i = 0; i < log->lines->len; i++) {
        const ReportLogLine *line =
            &g_array_index(log->lines, ReportLogLine, i);

        html_printf(out, "%c\t%" PRIu64 ".%06" PRIu64 "\t%s\t%s\t%s\n",
                    line->kind, line->at / SIM_S, line->at % SIM_S / SIM_US,
                    log->data->names[line->host], log->data->names[line->peer],
                    line->text);
    }
    g_string_append(out,
                    "</pre>\n<noscript><style>#log-text { display: block } "
                    "#log-rows, .filters { display: none }</style></noscript>"
                    "</section>\n<script>" REPORT_ASSETS_LOG "</script>\n");
}

static void
put_tools(GString *out, const ReportLog *log)
{
    g_string_append_printf(
        out,
        "<h2>Log</h2>\n<div class=\"filters\"><input id=\"log-search\" "
        "type=\"search\" placeholder=\"Search\" aria-label=\"Search the log\">"
        "<select id=\"log-messages\" aria-label=\"Messages\"%s><option "
        "value=\"near\">Messages at faults<option value=\"all\">All messages"
        "<option value=\"none\">No messages</select><label%s><input "
        "id=\"log-marked\" type=\"checkbox\"> Only differences</label><button "
        "id=\"log-fault\" type=\"button\">Next fault</button><button "
        "id=\"log-failure\" type=\"button\">Failure</button></div>\n<div "
        "class=\"filters\"><span id=\"log-services\"></span><span "
        "id=\"log-count\" class=\"note\" role=\"status\"></span></div>\n"
        "<p class=\"note\">%s Drag over the timeline to choose a span. Click "
        "a time to see its line among all others.</p>\n",
        log->has_messages ? "" : " hidden", log->compared ? "" : " hidden",
        log->compared
            ? "Without its faults, this seed does not print the lines with "
              "<b class=\"extra\">+</b>. It prints those with <b "
              "class=\"missing\">−</b>, which are missing in this run."
            : "");
}

bool
report_log_has_messages(const ReportLog *log)
{
    return log->has_messages;
}

void
report_log_last_lines(GString *out, const ReportLog *log, NodeId host)
{
    const char *last[LAST_LINES];
    unsigned count = 0;

    for (unsigned i = log->lines->len; i > 0 && count < LAST_LINES; i--) {
        const ReportLogLine *line =
            &g_array_index(log->lines, ReportLogLine, i - 1);

        if (line->host == host && (line->kind == REPORT_LOG_PRINTED ||
                                   line->kind == REPORT_LOG_EXTRA)) {
            last[count++] = line->text;
        }
    }
    if (count == 0) {
        return;
    }
    g_string_append(out, "<p class=\"note\">The last lines of ");
    html_text(out, log->data->names[host]);
    g_string_append(out, ":</p><pre class=\"last\">\n");
    while (count > 0) {
        html_printf(out, "%s\n", last[--count]);
    }
    g_string_append(out, "</pre>\n");
}

void
report_log_free(ReportLog *log)
{
    g_array_unref(log->lines);
    g_string_chunk_free(log->texts);
    g_free(log);
}
