/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the page from top to bottom. The build turns report.css and report.js
 * into string constants. */
#include "sim/report/report.h"

#include <inttypes.h>
#include <string.h>

#include "sim/checks/check_table.h"
#include "sim/companion/trace_words.h"
#include "sim/report/plot.h"
#include "sim/report/report_assets.h"
#include "sim/report/report_chart.h"
#include "sim/report/report_command.h"
#include "sim/report/report_data.h"
#include "sim/report/report_diagram.h"
#include "sim/report/report_log.h"
#include "sim/report/report_steps.h"
#include "sim/report/report_story.h"
#include "sim/report/report_tables.h"
#include "sim/report/report_tests.h"
#include "sim/report/report_timeline.h"
#include "sim/scenario/nemesis.h"
#include "sim/util/html.h"
#include "sim/util/json_read.h"
#include "sim/util/whole_file.h"
#include "nodes/scripts/modules/script_operation.h"

/* The picture that is drawn if the history is not linearizable. */
#define HISTORY_PICTURE "linearizability.svg"
/* A larger picture is not put into the page. */
#define PICTURE_MAX ((size_t)8 * 1024 * 1024)

static void put_head(GString *out, const ReportData *data, const char *first);
static void put_stall(GString *out, const ReportData *data);
static void put_explanation(GString *out, const ReportData *data);
static void put_refusals(GString *out, const ReportData *data);
static void put_failures(GString *out, const ReportData *data,
                         const ReportLog *log);
static void put_failure(GString *out, const ReportData *data,
                        JsonNode *violation, bool explain);
static void put_host(GString *out, const ReportData *data, JsonNode *violation);
static NodeId host_of(JsonNode *violation);
static bool is_named(const ReportData *data, NodeId host);
static void put_headline(GString *out, const ReportData *data);
static void put_history(GString *out, const ReportData *data,
                        const char *folder);
static void put_timeline(GString *out, const ReportData *data);
static void put_charts(GString *out, const ReportData *data);
static bool has_role(const ReportData *data, unsigned role);
static char *kinds_of(const ReportData *data, const char *package);
static void put_diagram(GString *out, const ReportData *data);
static void put_pictures(GString *out, const ReportData *data,
                         const char *folder, const char *missing);
static void put_facts(GString *out, const ReportData *data);
static void put_fact(GString *out, const char *name, const char *text);
static void put_details(GString *out, const char *class, const char *name,
                        const char *text);
static bool draw_missing(const char *folder, char **missing, GError **error);

bool
report_write(const char *folder, const char *replay, GError **error)
{
    return report_write_warned(folder, replay, (const char *const[]){NULL},
                               NULL, error);
}

bool
report_write_warned(const char *folder, const char *replay,
                    const char *const *warnings, const char *first,
                    GError **error)
{
    g_autofree char *path = g_build_filename(folder, REPORT_FILE, NULL);
    g_autofree char *missing = NULL;
    g_autoptr(ReportData) data = NULL;
    g_autoptr(ReportLog) log = NULL;
    GError *wrong = NULL;
    WholeFile *file;
    GString *out;
    bool has_steps;

    data = report_data_load(folder, &wrong);
    if (data == NULL) {
        g_set_error_literal(error, REPORT_ERROR, REPORT_ERROR_NO_RUN,
                            wrong->message);
        g_error_free(wrong);
        return false;
    }
    if (!draw_missing(folder, &missing, error)) {
        return false;
    }
    if (missing == NULL) {
        /* Loads the data again, because there may be new pictures. */
        report_data_free(g_steal_pointer(&data));
        data = report_data_load(folder, error);
        if (data == NULL) {
            return false;
        }
    }
    file = whole_file_new(path, error);
    if (file == NULL) {
        return false;
    }
    out = g_string_new(NULL);
    log = report_log_load(folder, data);
    put_head(out, data, first ?: "");
    put_failures(out, data, log);
    if (data->crash != NULL) {
        g_string_append(out, "<pre class=\"death\">");
        html_text(out, data->crash);
        g_string_append(out, "</pre>\n");
    }
    replay = replay ?: json_read_text(data->run, "replay");
    report_command(out, folder, replay, warnings);
    put_history(out, data, folder);
    put_timeline(out, data);
    has_steps = report_steps(out, data, folder);
    report_log(out, log);
    put_refusals(out, data);
    put_charts(out, data);
    report_tables_clocks(out, data);
    if (!has_steps && !report_log_has_messages(log)) {
        put_diagram(out, data);
    }
    report_story(out, data);
    report_tables_criteria(out, data);
    put_pictures(out, data, folder, missing);
    report_tables_faults(out, data);
    report_tables_metrics(out, data);
    put_facts(out, data);
    g_string_append(out, "<script>" REPORT_ASSETS_SCRIPT "</script>\n"
                         "</body>\n</html>\n");
    (void)fwrite(out->str, 1, out->len, whole_file_stream(file));
    g_string_free(out, TRUE);
    return whole_file_finish(file, error);
}

/* Draws the pictures of the series if they are missing. If gnuplot cannot draw
 * them, sets @missing to the reason. Returns false and sets @error if they
 * cannot be written, as on a full disk. */
static bool
draw_missing(const char *folder, char **missing, GError **error)
{
    g_autofree char *last = g_build_filename(folder, "rate.svg", NULL);
    g_autoptr(GError) wrong = NULL;

    if (g_file_test(last, G_FILE_TEST_IS_REGULAR) || plot_svg(folder, &wrong)) {
        return true;
    }
    if (wrong->domain == G_FILE_ERROR) {
        g_propagate_error(error, g_steal_pointer(&wrong));
        return false;
    }
    *missing = g_strdup(wrong->message);
    return true;
}

const char *
report_name(const char *name, const char *title)
{
    return strstr(name, "compose") && title && *title != '\0' ? title : name;
}

static void
put_head(GString *out, const ReportData *data, const char *first)
{
    const char *name =
        report_name(json_read_text(data->run, "scenario"), data->title);
    const char *verdict = json_read_text(data->run, "verdict");
    bool pass = strcmp(verdict, "pass") == 0;
    bool violated = strcmp(verdict, "violated") == 0;

    g_string_append(
        out, "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta "
             "charset=\"utf-8\">\n"
             "<meta name=\"viewport\" content=\"width=device-width, "
             "initial-scale=1\">\n<meta http-equiv=\"Content-Security-Policy\" "
             "content=\"default-src 'none'; img-src data:; style-src "
             "'unsafe-inline'; script-src 'unsafe-inline'\">\n<title>");
    html_text(out, verdict);
    g_string_append(out, ": ");
    html_text(out, name);
    g_string_append(out, ", seed ");
    html_text(out, json_read_text(data->run, "seed"));
    g_string_append(out, "</title>\n<style>" REPORT_ASSETS_STYLE "</style>\n"
                         "</head>\n<body>\n"
                         "<svg width=\"0\" height=\"0\" aria-hidden=\"true\" "
                         "style=\"position:absolute\"><defs><marker "
                         "id=\"arrow\" viewBox=\"0 0 8 8\" refX=\"7\" "
                         "refY=\"4\" markerWidth=\"7\" markerHeight=\"7\" "
                         "orient=\"auto\"><path d=\"M0 0.8L8 4L0 7.2z\" "
                         "fill=\"context-stroke\"/></marker></defs></svg>\n");
    g_string_append_printf(out, "%s<header><p class=\"kicker\">", first);
    html_text(out, data->title);
    g_string_append(out, "</p>\n<h1>");
    put_headline(out, data);
    g_string_append_printf(out,
                           "</h1>\n<p><span class=\"verdict %s\">%s</span>",
                           pass       ? "pass"
                           : violated ? "violated"
                                      : "unknown",
                           pass       ? "✓ PASS"
                           : violated ? "✗ VIOLATED"
                                      : "? UNKNOWN");
    html_text(out, name);
    g_string_append(out, ", seed ");
    html_text(out, json_read_text(data->run, "seed"));
    g_string_append(out, ", ");
    html_time(out, data->end, false);
    g_string_append(out, " virtual, ");
    html_count(out, json_read_count(data->run, "events"));
    g_string_append_printf(out, " event%s</p></header>\n",
                           json_read_count(data->run, "events") == 1 ? ""
                                                                     : "s");
}

/* Names the user's own test, property or line. Otherwise writes a headline such
 * as "Node 5 (follower) violated durable-vote at 0.186 s". */
static void
put_headline(GString *out, const ReportData *data)
{
    JsonNode *first =
        json_read_item(json_read_member(data->run, "violations"), 0);
    static const char *const deaths[] = {"crash", "panic", "fatal-signal",
                                         NULL};
    const CompanionCheck *known;
    const char *check;

    if (first == NULL) {
        g_string_append(
            out, strcmp(json_read_text(data->run, "verdict"), "pass") == 0
                     ? "No violation"
                     : "Not everything could be checked");
        return;
    }
    check = json_read_text_or(first, "check", "?");
    known = check_table_find(check);
    if (strcmp(check, "test") == 0 || strcmp(check, "property") == 0) {
        html_printf(out, "%s failed: %s",
                    strcmp(check, "test") == 0 ? "Test" : "Property",
                    json_read_text(first, "name"));
        return;
    }
    /* The client has only noticed the failure. */
    if (strcmp(check, "workload") == 0) {
        const char *message = json_read_text(first, "message");
        const char *rows = strstr(message, SCRIPT_OPERATION_EVIDENCE);

        g_string_append(out, "The workload found a failure: ");
        html_text_size(out, message,
                       rows != NULL ? (size_t)(rows - message)
                                    : strlen(message));
        return;
    }
    if (strcmp(check, "log-violation") == 0) {
        html_text(out, json_read_text(first, "message"));
        return;
    }
    if (json_read_count(first, "node") > 0) {
        gsize start = out->len;

        put_host(out, data, first);
        if (!is_named(data, host_of(first))) {
            out->str[start] = g_ascii_toupper(out->str[start]);
        }
        if (g_strv_contains(deaths, check)) {
            g_string_append(out, " died");
        } else if (g_str_has_suffix(check, "-exit")) {
            g_string_append(out, " exited with an error");
        } else {
            html_printf(out, " violated %s", check);
        }
    } else if (strcmp(check, "criterion") == 0) {
        const char *message = json_read_text(first, "message");

        /* Turns "elections <= 0: it was 1" into a sentence. */
        g_string_append(out, "Expectation not met: ");
        html_text_size(out, message, strcspn(message, ":"));
    } else if (known != NULL && g_str_has_prefix(known->source, "expect.")) {
        html_printf(out, "Expectation not met: %s", check);
    } else {
        html_printf(out, "The run violated %s", check);
    }
    g_string_append(out, " at ");
    html_time(out, json_read_count(first, "at_ns"), false);
}

/* Shows the first violation and hides the others, which mostly follow from
 * it. Also shows why the verdict is unknown. */
static void
put_failures(GString *out, const ReportData *data, const ReportLog *log)
{
    JsonNode *array = json_read_member(data->run, "violations");
    unsigned count = json_read_length(array);
    const char *doubt = json_read_text(data->run, "unknown");
    const char *told = NULL;

    for (unsigned i = 0; i < count; i++) {
        JsonNode *violation = json_read_item(array, i);
        const char *check;

        if (i == 1) {
            g_string_append_printf(out,
                                   "<details class=\"more\"><summary>%u "
                                   "more violation%s</summary>\n",
                                   count - 1, count > 2 ? "s" : "");
        }
        if (JSON_NODE_HOLDS_OBJECT(violation)) {
            check = json_read_text_or(violation, "check", "?");
            put_failure(out, data, violation,
                        told == NULL || strcmp(told, check) != 0);
            told = check;
        }
        if (i == 0) {
            put_stall(out, data);
        }
        if (violation != NULL && i == 0 && data->has_commands) {
            put_explanation(out, data);
            report_log_last_lines(out, log, host_of(violation));
        }
    }
    g_string_append(out, count > 1 ? "</details>\n" : "");
    if (doubt[0] != '\0') {
        g_string_append(out, "<p class=\"warning\">");
        html_text(out, doubt);
        g_string_append(out, "</p>\n");
    }
    if (count == 0) {
        put_explanation(out, data);
    }
}

static void
put_stall(GString *out, const ReportData *data)
{
    JsonNode *stall = json_read_member(data->run, "stall");
    g_auto(GStrv) lines = json_read_texts(stall, "lines");
    g_autofree char *text = g_strjoinv("\n", lines);

    if (stall != NULL) {
        g_string_append(out, "<pre class=\"stall\">");
        html_printf(out, "cause     %s\n%s", json_read_text(stall, "cause"),
                    text);
        g_string_append(out, "</pre>\n");
    }
}

static void
put_explanation(GString *out, const ReportData *data)
{
    JsonNode *lines = json_read_member(data->run, "explanation");

    if (lines == NULL || !JSON_NODE_HOLDS_ARRAY(lines)) {
        return;
    }
    g_string_append(out, "<ul class=\"explanation\">\n");
    for (unsigned i = 0; i < json_read_length(lines); i++) {
        JsonNode *line = json_read_item(lines, i);

        if (json_node_get_value_type(line) == G_TYPE_STRING) {
            g_string_append(out, "<li>");
            html_text(out, json_node_get_string(line));
            g_string_append(out, "</li>\n");
        }
    }
    g_string_append(out, "</ul>\n");
}

/* Rows of one kind follow each other, and share their hint. */
static void
put_refusals(GString *out, const ReportData *data)
{
    JsonNode *rows = json_read_member(data->run, "refusals");
    const char *told = NULL;

    for (unsigned i = 0; i < json_read_length(rows); i++) {
        JsonNode *row = json_read_item(rows, i);
        const char *kind, *program;

        if (!JSON_NODE_HOLDS_OBJECT(row)) {
            continue;
        }
        kind = json_read_text(row, "kind");
        program = json_read_text(row, "program");
        if (g_strcmp0(told, kind) != 0) {
            g_string_append(out, told == NULL
                                     ? "<section><h2>What Seedbed "
                                       "refused</h2><dl class=\"refusals\">"
                                     : "");
            g_string_append(out, "<dt><b>");
            html_text(out, kind);
            g_string_append(out, "</b> <span class=\"note\">");
            html_text(out, json_read_text(row, "hint"));
            g_string_append(out, "</span></dt>");
            told = kind;
        }
        g_string_append(out, "<dd>");
        html_text(out, json_read_text(row, "what"));
        g_string_append(out, " <span class=\"note\">(");
        html_printf(out, "%s%s", program, *program ? " on " : "");
        put_host(out, data, row);
        g_string_append(out, " at ");
        html_time(out, json_read_count(row, "at_ns"), false);
        g_string_append(out, ")</span></dd>\n");
    }
    g_string_append(out, told != NULL ? "</dl></section>\n" : "");
}

/* With @explain, adds what the check demands. */
static void
put_failure(GString *out, const ReportData *data, JsonNode *violation,
            bool explain)
{
    const char *name = json_read_text_or(violation, "check", "?");
    const CompanionCheck *check = check_table_find(name);
    uint64_t node = json_read_count(violation, "node");

    g_string_append(out, "<div class=\"failure\"><p class=\"message\">");
    if (is_named(data, host_of(violation))) {
        html_printf(out, "%s: ", data->names[host_of(violation)]);
    } else if (node > 0) { /* most messages don't name the node */
        const char *member = report_data_member(data, (NodeId)node);

        html_printf(out, "%s %" PRIu64,
                    trace_words_host((NodeId)node, data->node_count), node);
        if (member != NULL) {
            html_printf(out, " (%s)", member);
        }
        g_string_append(out, ": ");
    }
    html_text(out, json_read_text(violation, "message"));
    g_string_append(out, "</p>\n");
    if (json_read_text(violation, "onset")[0] != '\0') {
        g_string_append(out, "<p>It began at ");
        html_time(out, json_read_count(violation, "since_ns"), false);
        g_string_append(out, ": ");
        html_text(out, json_read_text(violation, "onset"));
        g_string_append(out, ".</p>\n");
    }
    if (explain && check != NULL) {
        g_string_append(out, "<p>What must hold: ");
        html_text(out, check->text);
        g_string_append(out, ". <span class=\"note\">(");
        html_text(out, check->source);
        g_string_append(out, ")</span></p>\n");
    }
    g_string_append(out, "<p class=\"note\"><code>");
    html_text(out, name);
    g_string_append(out, "</code>");
    if (node > 0) {
        g_string_append(out, ", ");
        put_host(out, data, violation);
    }
    g_string_append(out, ", at ");
    html_time(out, json_read_count(violation, "at_ns"), true);
    g_string_append(out, "</p></div>\n");
}

/* Writes "node 5 (follower)", "client 6" or "api:2". */
static void
put_host(GString *out, const ReportData *data, JsonNode *violation)
{
    NodeId node = host_of(violation);
    const char *role = json_read_text(violation, "role");
    const char *member = report_data_member(data, node);

    if (is_named(data, node)) {
        html_printf(out, role[0] != '\0' ? "%s (%s)" : "%s%s",
                    data->names[node], role);
        return;
    }
    html_printf(out, "%s %u", trace_words_host(node, data->node_count), node);
    if (member != NULL || role[0] != '\0') {
        html_printf(out, " (%s%s%s)", member ?: "",
                    member != NULL && role[0] != '\0' ? ", " : "", role);
    }
}

static NodeId
host_of(JsonNode *violation)
{
    return (NodeId)MIN(json_read_count(violation, "node"),
                       NODE_ID_SIMULATED_MAX);
}

/* Returns true if the page calls @host by the name of its service alone. */
static bool
is_named(const ReportData *data, NodeId host)
{
    return data->has_commands && data->members[host] != NULL;
}

static void
put_history(GString *out, const ReportData *data, const char *folder)
{
    if (g_ptr_array_find_with_equal_func(data->pictures, HISTORY_PICTURE,
                                         g_str_equal, NULL)) {
        g_string_append(out, "<section class=\"long\"><h2>Operations that "
                             "cannot be ordered</h2>\n");
        report_picture(out, folder, HISTORY_PICTURE);
        g_string_append(out, "</section>\n");
    }
}

/* Begins a section with the buttons that zoom its drawing. */
static void
begin_zoomable(GString *out)
{
    g_string_append(out,
                    "<section><div class=\"tools\"><button type=\"button\" "
                    "data-zoom=\"back\" title=\"Earlier\">◀</button><button "
                    "type=\"button\" data-zoom=\"in\" title=\"Zoom "
                    "in\">+</button><button type=\"button\" data-zoom=\"out\" "
                    "title=\"Zoom out\">−</button><button type=\"button\" "
                    "data-zoom=\"on\" title=\"Later\">▶</button><button "
                    "type=\"button\" data-zoom=\"all\">All</button></div>\n");
}

static void
put_charts(GString *out, const ReportData *data)
{
    for (unsigned i = 0; i < data->charts->rows->len;
         i = charts_next(data->charts, i)) {
        begin_zoomable(out);
        report_chart(out, data, i);
        g_string_append(out, "</section>\n");
    }
}

static void
put_timeline(GString *out, const ReportData *data)
{
    static const char *const packages[] = {"partition", "kill",   "pause",
                                           "clock",     "packet", "disk",
                                           "upkeep",    "other"};
    static const unsigned roles[] = {3, 0, 1, 2, 4, 5, 6};
    static const char *const colours[] = {
        "follower", "precandidate", "candidate", "leader",
        "down",     "up",           "outside"};

    begin_zoomable(out);
    g_string_append_printf(
        out, "<h2>%s, and faults</h2>\n<ul class=\"legend\">",
        data->has_roles ? "Roles of the nodes" : "When the nodes were up");
    for (unsigned i = 0; i < G_N_ELEMENTS(roles); i++) {
        if (has_role(data, roles[i])) {
            g_string_append_printf(
                out, "<li><i style=\"background:var(--%s)\"></i>%s</li>",
                colours[roles[i]], report_role_name(roles[i]));
        }
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(packages); i++) {
        g_autofree char *kinds = kinds_of(data, packages[i]);

        if (kinds[0] != '\0') {
            g_string_append_printf(
                out, "<li><i style=\"background:var(--f-%s)\"></i>",
                packages[i]);
            html_text(out, kinds);
            g_string_append(out, "</li>");
        }
    }
    for (const char *const *outcome = report_tests_outcomes; *outcome != NULL;
         outcome++) {
        unsigned count = 0;

        for (unsigned i = 0; i < data->tests->len; i++) {
            count += report_tests_is(data->tests->pdata[i], *outcome);
        }
        if (count > 0) {
            g_string_append_printf(
                out, "<li><i class=\"test t-%s\"></i>%u test%s %s</li>",
                *outcome, count, count == 1 ? "" : "s", *outcome);
        }
    }
    g_string_append(out, "</ul>\n");
    report_timeline(out, data);
    g_string_append(out, "<p class=\"readout\" id=\"timeline-readout\">"
                         "</p></section>\n");
}

/* Returns true if a node had the role for longer than an instant. Until a node
 * states a role it is up, mostly too briefly to be seen. */
static bool
has_role(const ReportData *data, unsigned role)
{
    for (unsigned i = 0; i < data->roles->len; i++) {
        const ReportRole *band = &g_array_index(data->roles, ReportRole, i);

        SimTime least = role == REPORT_ROLE_UP ? data->end / 1000 : 0;

        if (band->role == role && band->end > band->start + least &&
            band->end > 1 && band->rest == NULL) {
            return true;
        }
    }
    return false;
}

/* Returns the kinds of the faults that belong to @package: "crash, kill". */
static char *
kinds_of(const ReportData *data, const char *package)
{
    g_autoptr(GPtrArray) kinds = g_ptr_array_new();

    for (unsigned i = 0; i < data->faults->len; i++) {
        const ReportFault *fault = &g_array_index(data->faults, ReportFault, i);

        if (strcmp(nemesis_of(fault_kind_find(fault->kind)), package) == 0 &&
            !g_ptr_array_find_with_equal_func(kinds, fault->kind, g_str_equal,
                                              NULL)) {
            g_ptr_array_add(kinds, (gpointer)fault->kind);
        }
    }
    g_ptr_array_add(kinds, NULL);
    return g_strjoinv(", ", (char **)kinds->pdata);
}

static void
put_diagram(GString *out, const ReportData *data)
{
    GString *diagram = g_string_new(NULL);

    JsonNode *violations = json_read_member(data->run, "violations");
    bool failed = json_read_length(violations) > 0;

    g_string_append(out, "<section class=\"long\"><h2>");
    if (data->onset[0] != '\0') {
        g_string_append(out, "Events before and after ");
        html_time(out, data->since, false);
        g_string_append(out, ", when the failure began");
    } else {
        g_string_append_printf(out, "The last events%s",
                               failed ? " before the failure" : "");
    }
    g_string_append(out, "</h2>\n");
    if (report_diagram(diagram, data)) {
        g_string_append(
            out, "<ul class=\"legend\"><li>→ arrives</li><li>✕ lost</li><li>- "
                 "- still on its way at the end</li><li><i "
                 "style=\"background:var(--candidate);width:3px\"></i>a sync "
                 "that is not durable yet</li><li>lifelines have the colours "
                 "of the timeline</li></ul>\n");
        g_string_append_len(out, diagram->str, (gssize)diagram->len);
        g_string_append(out, "<p class=\"readout\" id=\"diagram-readout\">"
                             "</p>\n");
    } else {
        g_string_append(
            out, "<p class=\"note\">Only a violated run keeps them. Add "
                 "them with <code>seedbed replay --trace text</code>, then "
                 "repeat <code>seedbed report</code>.</p>\n");
    }
    g_string_append(out, "</section>\n");
    g_string_free(diagram, TRUE);
}

/* Embeds each picture as an image, so that its ids and scripts cannot affect
 * the page. */
static void
put_pictures(GString *out, const ReportData *data, const char *folder,
             const char *missing)
{
    if (missing == NULL && data->pictures->len == 0) {
        return;
    }
    g_string_append(out, "<section class=\"long\"><h2>Pictures</h2>\n");
    if (missing != NULL) {
        g_string_append(out, "<p class=\"note\">Not drawn: ");
        html_text(out, missing);
        g_string_append(out, "</p>\n");
    }
    for (unsigned i = 0; i < data->pictures->len; i++) {
        if (strcmp(data->pictures->pdata[i], HISTORY_PICTURE) != 0) {
            report_picture(out, folder, data->pictures->pdata[i]);
        }
    }
    g_string_append(out, "</section>\n");
}

void
report_begin_static(GString *out, const char *title)
{
    g_string_append(
        out, "<!doctype html>\n<html lang=\"en\">\n<head>\n"
             "<meta charset=\"utf-8\">\n<meta name=\"viewport\" "
             "content=\"width=device-width, initial-scale=1\">\n"
             "<meta http-equiv=\"Content-Security-Policy\" content=\""
             "default-src 'none'; img-src data:; style-src 'unsafe-inline'\">\n"
             "<title>");
    html_text(out, title);
    g_string_append(out, "</title>\n<style>" REPORT_ASSETS_STYLE "</style>\n");
}

void
report_picture(GString *out, const char *folder, const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    g_autofree char *bytes = NULL;
    g_autofree char *coded = NULL;
    gsize size;

    if (!g_file_get_contents(path, &bytes, &size, NULL) || size > PICTURE_MAX) {
        return;
    }
    coded = g_base64_encode((const guchar *)bytes, size);
    g_string_append(out, "<figure><img alt=\"");
    html_text_size(out, name, strlen(name) - strlen(".svg"));
    g_string_append_printf(out,
                           "\" src=\"data:image/svg+xml;base64,%s\">"
                           "</figure>\n",
                           coded);
}

static void
put_facts(GString *out, const ReportData *data)
{
    static const char *const names[] = {"signature",     "digest", "isolation",
                                        "explore_order", "build",  "out"};
    JsonNode *bugs = json_read_member(data->run, "bugs");

    g_string_append(out, "<section class=\"long\"><h2>How to reproduce this "
                         "run</h2>\n<dl class=\"facts\">\n");
    put_fact(out, "seed", json_read_text(data->run, "seed"));
    for (unsigned i = 0; i < G_N_ELEMENTS(names); i++) {
        const char *text = json_read_text(data->run, names[i]);

        if (text[0] != '\0' && !(strcmp(names[i], "explore_order") == 0 &&
                                 strcmp(text, "0") == 0)) {
            put_fact(out, names[i], text);
        }
    }
    for (unsigned i = 0; i < json_read_length(bugs); i++) {
        JsonNode *bug = json_read_item(bugs, i);

        if (json_node_get_value_type(bug) == G_TYPE_STRING) {
            put_fact(out, "planted bug", json_node_get_string(bug));
        }
    }
    g_string_append(out, "</dl>\n");
    put_details(out, "events", "The last events as text", data->events);
    put_details(out, "plan", "The fault plan", data->plan);
    put_details(out, "scenario", "The scenario", data->scenario);
    g_string_append(out, "</section>\n");
}

static void
put_fact(GString *out, const char *name, const char *text)
{
    g_autofree char *words = g_strdelimit(g_strdup(name), "_", ' ');

    g_string_append_printf(out, "<dt>%s</dt><dd class=\"mono\">", words);
    html_text(out, text);
    g_string_append(out, "</dd>\n");
}

static void
put_details(GString *out, const char *class, const char *name, const char *text)
{
    if (text != NULL) {
        g_string_append_printf(
            out, "<details class=\"%s\"><summary>%s</summary><pre>", class,
            name);
        html_text(out, text);
        g_string_append(out, "</pre></details>\n");
    }
}

GQuark
report_error_quark(void)
{
    return g_quark_from_static_string("seedbed-report-error");
}
