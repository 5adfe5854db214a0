/* SPDX-License-Identifier: Apache-2.0 */
/* Tells the scripts in plots/ which data there are, because files may be
 * empty. */
#include "sim/report/plot.h"

#include <errno.h>
#include <inttypes.h>
#include <json-glib/json-glib.h>
#include <stdio.h>
#include <string.h>

#include "sim/report/gnuplot.h"
#include "sim/report/plot_chart.h"
#include "sim/report/plot_latency.h"
#include "sim/report/report_others.h"
#include "sim/util/json_text.h"

#define METRICS_COLUMNS                                                        \
    "at_ns,ok,fail,info,latency_p50_ns,latency_p99_ns,sent,delivered,"

/* For plots/roles.gp. */
#define OTHERS_FILE "roles.others.partial"
#define MARKS_FILE  "roles.faults.partial"

static const char *const pictures[] = {"roles", "latency", "rate"};
static const char *const formats[] = {"svg", "png"};

/* The data in a run folder. */
typedef struct Contents {
    char *title, *program;
    ChartRun times;
    uint64_t interval_ns;
    Charts *charts;
    bool has_roles; /* a node was more than up or down */
    unsigned nodes, faults, operations;
} Contents;

static bool read_contents(const char *folder, Contents *contents,
                          GError **error);
static bool read_run(const char *folder, Contents *contents, GError **error);
static bool read_metrics(const char *folder, Contents *contents,
                         GError **error);
static bool count_rows(const char *folder, const char *name,
                       const char *columns, unsigned *count, GError **error);
static bool has_columns(const char *path, const char *text, const char *columns,
                        GError **error);
static bool is_whole(const char *path, bool ends, GError **error);
static bool read_roles(const char *folder, Contents *contents, GError **error);
static bool draw_chart(const char *folder, const Contents *contents,
                       unsigned first, GPtrArray *files, GError **error);
static bool draw(const char *folder, const char *picture, const char *format,
                 const Contents *contents, GError **error);
static char *seconds_text(uint64_t ns);

bool
plot_svg(const char *folder, GError **error)
{
    return plot_run(folder, NULL, error);
}

/* Returns false if @picture would be empty. Without roles, the picture of roles
 * still shows the faults and the nodes that are down, unless a chart does. */
static bool
is_useful(const char *picture, const Contents *contents)
{
    return strcmp(picture, "roles") == 0
               ? contents->has_roles || contents->charts->rows->len == 0
               : contents->operations > 0;
}

/* If @files is NULL, it does the work of plot_svg(). */
bool
plot_run(const char *folder, GPtrArray *files, GError **error)
{
    unsigned format_count = files != NULL ? G_N_ELEMENTS(formats) : 1;
    Contents contents = {0};
    GError *wrong = NULL;
    bool good = read_contents(folder, &contents, &wrong);

    if (!good) {
        g_set_error_literal(error, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                            wrong->message);
        g_error_free(wrong);
    }
    for (unsigned i = 0; good && i < G_N_ELEMENTS(pictures); i++) {
        for (unsigned j = 0;
             good && j < format_count && is_useful(pictures[i], &contents);
             j++) {
            good = draw(folder, pictures[i], formats[j], &contents, error);
            if (files != NULL) {
                g_ptr_array_add(
                    files, g_strconcat(pictures[i], ".", formats[j], NULL));
            }
        }
    }
    for (unsigned i = 0;
         good && files != NULL && i < contents.charts->rows->len;
         i = charts_next(contents.charts, i)) {
        good = draw_chart(folder, &contents, i, files, error);
    }
    charts_free(contents.charts);
    g_free(contents.title);
    g_free(contents.program);
    return good;
}

static bool
draw_chart(const char *folder, const Contents *contents, unsigned first,
           GPtrArray *files, GError **error)
{
    const ChartRow *row = charts_row(contents->charts, first);
    g_autoptr(ChartLayout) layout =
        chart_layout_new(contents->charts, first, &contents->times);
    g_autofree char *name = g_strconcat(CHARTS_PICTURE, row->meaning, NULL);
    g_autofree char *title = g_strconcat(
        row->text, ": ", contents->title,
        contents->program != NULL ? ", program " : "", contents->program, NULL);
    bool good = true;

    for (unsigned i = 0; good && i < G_N_ELEMENTS(formats); i++) {
        good = plot_chart(folder, name, formats[i], title, layout, error);
        g_ptr_array_add(files, g_strconcat(name, ".", formats[i], NULL));
    }
    return good;
}

static gboolean
name_row(const GMatchInfo *match, GString *text, void *data)
{
    const bool *shown = data;
    g_autofree char *name = g_match_info_fetch(match, 0);
    uint64_t node = g_ascii_strtoull(name + 1, NULL, 10);

    if (node <= NODE_ID_SIMULATED_MAX && shown[node]) {
        g_string_append(text, name);
    } else if (g_str_has_suffix(text->str, "n0 ")) {
        g_string_truncate(text, text->len - 1);
    } else {
        g_string_append(text, "n0");
    }
    return FALSE;
}

/* gnuplot cuts a long field. So it gets a copy of faults.csv in which n0 stands
 * for the nodes that are not @shown. */
static bool
write_marks(const char *folder, bool *shown, GError **error)
{
    g_autofree char *from = g_build_filename(folder, "faults.csv", NULL);
    g_autofree char *to = g_build_filename(folder, MARKS_FILE, NULL);
    g_autoptr(GRegex) node = g_regex_new("\\bn\\d+\\b", G_REGEX_RAW, 0, NULL);
    g_autofree char *faults = NULL, *marks = NULL;

    if (g_file_get_contents(from, &faults, NULL, error)) {
        marks = g_regex_replace_eval(node, faults, -1, 0, 0, name_row, shown,
                                     error);
    }
    return marks != NULL && g_file_set_contents(to, marks, -1, error);
}

/* Writes the shares of the nodes without a row to @path, and appends those with
 * a row to @nodes. */
static bool
write_others(const char *folder, const char *path, GString *nodes,
             GError **error)
{
    g_autoptr(ReportData) data = report_data_load(folder, error);
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GArray) shares = NULL;
    g_autofree bool *shown = NULL;

    if (data == NULL || data->node_count <= REPORT_OTHERS_ABOVE) {
        return data != NULL;
    }
    shown = g_new0(bool, NODE_ID_SIMULATED_MAX + 1);
    shares = report_others(data, shown);
    g_string_append(nodes, " :");
    for (NodeId id = 1; id <= data->node_count; id++) {
        if (shown[id]) {
            g_string_append_printf(nodes, " %u", id);
        }
    }
    g_string_append(text, "0,0,0,0,0\n"); /* gnuplot refuses an empty file */
    for (unsigned i = 0; i < shares->len; i++) {
        const ReportShare *share = &g_array_index(shares, ReportShare, i);

        g_string_append_printf(text, "%u,%" PRIu64 ",%" PRIu64 ",%u,%u\n",
                               share->role, share->start, share->end,
                               share->low, share->high);
    }
    return write_marks(folder, shown, error) &&
           g_file_set_contents(path, text->str, (gssize)text->len, error);
}

static bool
draw(const char *folder, const char *picture, const char *format,
     const Contents *contents, GError **error)
{
    g_autofree char *end = seconds_text(contents->times.end);
    g_autofree char *failed = seconds_text(contents->times.failed);
    g_autofree char *began = seconds_text(contents->times.began);
    bool passed = contents->times.failed == SIM_NEVER;
    g_autofree char *times = g_strdup_printf(
        "%s %s %s", end, passed ? "-1" : failed, passed ? "-1" : began);
    g_autofree char *groups = g_build_filename(folder, "groups.csv", NULL);
    g_autoptr(GString) nodes = g_string_new(NULL);
    g_autofree char *faults = g_strdup_printf("%u", contents->faults);
    g_autofree char *operations = g_strdup_printf("%u", contents->operations);
    g_autofree char *interval = seconds_text(contents->interval_ns);
    g_autofree char *marks = g_build_filename(folder, MARKS_FILE, NULL);
    bool roles = strcmp(picture, "roles") == 0, good = true;
    g_autofree char *lines =
        g_build_filename(folder, roles ? OTHERS_FILE : PLOT_LATENCY_FILE, NULL);

    g_string_printf(nodes, "%u%s", contents->nodes,
                    g_file_test(groups, G_FILE_TEST_EXISTS) ? " named" : "");
    if (roles && contents->nodes > REPORT_OTHERS_ABOVE) {
        good = write_others(folder, lines, nodes, error);
    } else if (strcmp(picture, "latency") == 0) {
        good = plot_latency_write(folder, contents->times.end, error);
    }
    good =
        good &&
        gnuplot_draw(folder, "draw.gp", picture, format,
                     (const char *const[]){contents->title, times, nodes->str,
                                           faults, operations, interval, NULL},
                     error);
    (void)remove(lines);
    (void)remove(marks);
    return good;
}

bool
plot_why(const char *folder, const char *title, uint64_t failed_at,
         unsigned fault_count, GError **error)
{
    g_autofree char *seconds = seconds_text(failed_at);
    g_autofree char *faults = g_strdup_printf("%u", fault_count);
    const char *const arguments[] = {title, seconds, faults, NULL};
    bool good = true;

    for (unsigned i = 0; good && i < G_N_ELEMENTS(formats); i++) {
        good =
            gnuplot_draw(folder, "why.gp", "why", formats[i], arguments, error);
    }
    return good;
}

static char *
seconds_text(uint64_t ns)
{
    return g_strdup_printf("%" PRIu64 ".%09" PRIu64, ns / 1000000000,
                           ns % 1000000000);
}

static bool
read_contents(const char *folder, Contents *contents, GError **error)
{
    return read_run(folder, contents, error) &&
           read_metrics(folder, contents, error) &&
           count_rows(folder, "faults.csv",
                      "line,kind,start_ns,end_ns,whom,package\n",
                      &contents->faults, error) &&
           count_rows(folder, "operations.csv",
                      "invoke_ns,end_ns,outcome,operation,process",
                      &contents->operations, error) &&
           count_rows(folder, "roles.csv", "node,role,term,start_ns,end_ns\n",
                      NULL, error) &&
           read_roles(folder, contents, error);
}

/* Reads scenario, seed, duration and failure from run.json, and the charts. */
static bool
read_run(const char *folder, Contents *contents, GError **error)
{
    g_autofree char *path = g_build_filename(folder, "run.json", NULL);
    g_autoptr(JsonNode) run = NULL;

    if (!g_file_test(path, G_FILE_TEST_EXISTS)) {
        g_set_error(error, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                    "%s: found no %s, expected a run folder", folder,
                    g_file_test(folder, G_FILE_TEST_IS_DIR) ? "run.json in it"
                                                            : "folder");
        return false;
    }
    run = json_text_load(path, error);
    if (run == NULL) {
        return false;
    }
    contents->title =
        g_strdup_printf("%s, seed %s", json_read_text_or(run, "scenario", "?"),
                        json_read_text_or(run, "seed", "?"));
    contents->program = g_strdup(json_read_text_or(run, "program", NULL));
    contents->times = report_json_times(run);
    contents->charts =
        charts_load(folder, json_read_count(run, "chart_rows"), error);
    return contents->charts != NULL;
}

static bool
read_roles(const char *folder, Contents *contents, GError **error)
{
    g_autofree char *path = g_build_filename(folder, "roles.csv", NULL);
    g_autofree char *text = NULL;

    if (!g_file_get_contents(path, &text, NULL, error)) {
        return false;
    }
    /* The second column is neither REPORT_ROLE_DOWN nor REPORT_ROLE_UP. */
    contents->has_roles = g_regex_match_simple(
        "^[0-9]+,[^45]", text, G_REGEX_MULTILINE | G_REGEX_RAW, 0);
    return true;
}

/* Reads the number of nodes from the heading and the interval from the second
 * row. */
static bool
read_metrics(const char *folder, Contents *contents, GError **error)
{
    g_autofree char *path = g_build_filename(folder, "metrics.csv", NULL);
    g_autofree char *text = NULL;
    char *line;

    if (!g_file_get_contents(path, &text, NULL, error)) {
        return false;
    }
    if (!has_columns(path, text, METRICS_COLUMNS, error) ||
        !is_whole(path, g_str_has_suffix(text, "\n"), error)) {
        return false;
    }
    line = strchr(text, '\n');
    for (const char *at = strstr(text, ",role_n");
         at != NULL && line != NULL && at < line;
         at = strstr(at + 1, ",role_n")) {
        contents->nodes++;
    }
    contents->interval_ns = 100000000;
    if (line != NULL && (line = strchr(line + 1, '\n')) != NULL &&
        line[1] != '\0') {
        contents->interval_ns = g_ascii_strtoull(line + 1, NULL, 10);
    }
    return true;
}

/* Counts the rows below the heading. If @count is NULL, only checks that the
 * file is there. */
static bool
count_rows(const char *folder, const char *name, const char *columns,
           unsigned *count, GError **error)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    FILE *file = fopen(path, "rbe");
    char heading[80] = "";
    unsigned lines = 0;
    int byte, last = '\n';

    if (file == NULL) {
        int reason = errno;

        g_set_error(error, G_FILE_ERROR, (gint)g_file_error_from_errno(reason),
                    "%s: cannot open: %s", path, g_strerror(reason));
        return false;
    }
    if (fgets(heading, sizeof(heading), file) == NULL) {
        heading[0] = '\0';
    }
    while ((byte = getc_unlocked(file)) != EOF) {
        lines += byte == '\n';
        last = byte;
    }
    (void)fclose(file);
    if (count != NULL) {
        *count = lines;
    }
    return has_columns(path, heading, columns, error) &&
           is_whole(path, last == '\n', error);
}

/* Returns true if @text begins with the names of the columns. */
static bool
has_columns(const char *path, const char *text, const char *columns,
            GError **error)
{
    if (g_str_has_prefix(text, columns)) {
        return true;
    }
    g_set_error(error, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                "%s: found other columns, expected %.*s", path,
                (int)strcspn(columns, "\n"), columns);
    return false;
}

/* Returns @ends, which is false if the last line of a file is incomplete. Then
 * sets @error. */
static bool
is_whole(const char *path, bool ends, GError **error)
{
    if (!ends) {
        g_set_error(error, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                    "%s: found half a line at the end, expected a whole file",
                    path);
    }
    return ends;
}

GQuark
plot_error_quark(void)
{
    return g_quark_from_static_string("seedbed-plot-error");
}
