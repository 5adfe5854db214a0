/* SPDX-License-Identifier: Apache-2.0 */
/* The rows of charts, in memory and in their file. */
#include "sim/metrics/charts/charts.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/csv_guard.h"
#include "sim/util/whole_file.h"

#define CHARTS_ERROR (g_quark_from_static_string("seedbed-charts"))
#define COLUMNS      "look,start_ns,end_ns,low,high,meaning,text"

static const char *const looks[CHART_LOOKS] = {"title",
                                               "group",
                                               "legend",
                                               "lane",
                                               "note",
                                               "calm",
                                               "shade",
                                               "scale",
                                               "level",
                                               "good",
                                               "idle",
                                               "disturbed",
                                               "off",
                                               "warning",
                                               "severe",
                                               "warning-hatched",
                                               "severe-hatched",
                                               "triangle",
                                               "circle"};

/* Returns a copy of @text with spaces for control and @banned characters. */
static const char *
keep_text(Charts *charts, const char *text, const char *banned)
{
    g_autofree char *copy = g_utf8_make_valid(text != NULL ? text : "", -1);

    for (char *at = copy; *at != '\0'; at++) {
        if (g_ascii_iscntrl(*at) || strchr(banned, *at) != NULL) {
            *at = ' ';
        }
    }
    return g_string_chunk_insert_const(charts->texts, copy);
}

/* Returns what is expected instead if @row cannot be the next one, or NULL. */
static const char *
expected(const Charts *charts, const ChartRow *row)
{
    unsigned count = charts->rows->len;
    ChartLook last;

    if (row->look == CHART_TITLE) {
        size_t size = strspn(row->meaning, "abcdefghijklmnopqrstuvwxyz-");

        return size > 0 && size <= 32 && row->meaning[size] == '\0'
                   ? NULL
                   : "a name of 1 to 32 small letters and hyphens";
    }
    if (count == 0) {
        return "a title first";
    }
    last = charts_row(charts, count - 1)->look;
    if (row->look >= CHART_CALM && last < CHART_CALM && last != CHART_LANE) {
        return "a lane before it";
    }
    if (row->end < row->start) {
        return "an end that is not before the start";
    }
    return row->low > row->high || row->high > 100 ? "low <= high <= 100"
                                                   : NULL;
}

void
charts_add(Charts *charts, ChartRow row)
{
    row.meaning = keep_text(charts, row.meaning, "\",");
    row.text = keep_text(charts, row.text, "\"");
    row.end = MAX(row.start, row.end);
    g_assert(expected(charts, &row) == NULL);
    g_array_append_val(charts->rows, row);
}

void
charts_printf(Charts *charts, ChartLook look, const char *format, ...)
{
    g_autofree char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    charts_add(charts, (ChartRow){.look = look, .text = text});
}

unsigned
charts_next(const Charts *charts, unsigned first)
{
    unsigned next = first + 1;

    while (next < charts->rows->len &&
           charts_row(charts, next)->look != CHART_TITLE) {
        next++;
    }
    return next;
}

void
charts_include(Charts *charts, const char *name)
{
    unsigned first = 0, end;

    while (first < charts->rows->len &&
           strcmp(charts_row(charts, first)->meaning, name) != 0) {
        first = charts_next(charts, first);
    }
    if (first == charts->rows->len) {
        return;
    }
    end = charts_next(charts, first);
    charts_printf(charts, CHART_GROUP, "%s", charts_row(charts, first)->text);
    charts_add(charts, (ChartRow){.look = CHART_LEGEND});
    for (unsigned i = first + 1; i < end; i++) {
        charts_add(charts, *charts_row(charts, i));
    }
}

void
charts_promote(Charts *charts, unsigned first)
{
    for (unsigned i = 0; i < first; i++) {
        charts_add(charts, *charts_row(charts, i));
    }
    g_array_remove_range(charts->rows, 0, first);
}

ChartUnit
charts_unit(SimTime time)
{
    static const ChartUnit units[] = {{SIM_MS, "ms"},
                                      {SIM_S, "s"},
                                      {60 * SIM_S, "min"},
                                      {3600 * SIM_S, "h"},
                                      {86400 * SIM_S, "d"}};
    unsigned i = G_N_ELEMENTS(units) - 1;

    while (i > 0 && units[i].size > time) {
        i--;
    }
    return units[i];
}

bool
charts_save(const Charts *charts, const char *folder, GError **error)
{
    g_autofree char *path = g_build_filename(folder, CHARTS_FILE, NULL);
    WholeFile *file;

    if (charts->rows->len == 0) {
        return true;
    }
    file = whole_file_new(path, error);
    if (file == NULL) {
        return false;
    }
    fputs(COLUMNS "\n", whole_file_stream(file));
    for (unsigned i = 0; i < charts->rows->len; i++) {
        const ChartRow *row = charts_row(charts, i);

        fprintf(whole_file_stream(file),
                "%s,%" PRIu64 ",%" PRIu64 ",%u,%u,%s%s,\"%s%s\"\n",
                looks[row->look], row->start, row->end, row->low, row->high,
                csv_guard(row->meaning), row->meaning, csv_guard(row->text),
                row->text);
    }
    return whole_file_finish(file, error);
}

/* Adds the row in @line. Returns what is expected instead of it, or NULL. */
static const char *
read_row(Charts *charts, const char *line)
{
    g_auto(GStrv) fields = g_strsplit(line, ",", 7);
    uint64_t numbers[4];
    unsigned look = 0;
    const char *wanted;
    ChartRow row;

    if (g_strv_length(fields) != 7 || fields[6][0] != '"' ||
        !g_str_has_suffix(fields[6] + 1, "\"")) {
        return "7 columns, the last one in quotes";
    }
    fields[6][strlen(fields[6]) - 1] = '\0';
    while (strcmp(fields[0], looks[look]) != 0) {
        if (++look == CHART_LOOKS) {
            return "a look that seedbed-output(7) lists";
        }
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(numbers); i++) {
        if (!g_ascii_string_to_unsigned(fields[i + 1], 10, 0,
                                        i < 2 ? SIM_NEVER : 100, &numbers[i],
                                        NULL)) {
            return "two times and two percentages";
        }
    }
    row = (ChartRow){(ChartLook)look,
                     numbers[0],
                     numbers[1],
                     (unsigned)numbers[2],
                     (unsigned)numbers[3],
                     csv_guard_skip(fields[5]),
                     csv_guard_skip(fields[6] + 1)};
    wanted = expected(charts, &row);
    if (wanted == NULL) {
        charts_add(charts, row);
    }
    return wanted;
}

Charts *
charts_load(const char *folder, uint64_t row_count, GError **error)
{
    g_autofree char *path = g_build_filename(folder, CHARTS_FILE, NULL);
    g_autoptr(Charts) charts = charts_new();
    g_autofree char *text = NULL;
    g_auto(GStrv) lines = NULL;

    if (row_count == 0) {
        return g_steal_pointer(&charts);
    }
    if (!g_file_get_contents(path, &text, NULL, NULL)) {
        g_set_error(error, CHARTS_ERROR, 0,
                    "%s: cannot read it; repeat the run to get it back", path);
        return NULL;
    }
    if (!g_str_has_prefix(text, COLUMNS "\n")) {
        g_set_error(error, CHARTS_ERROR, 0,
                    "%s: found other columns, expected " COLUMNS, path);
        return NULL;
    }
    lines = g_strsplit_set(g_strchomp(text), "\n", -1);
    for (unsigned i = 1; lines[i] != NULL; i++) {
        const char *wanted = read_row(charts, lines[i]);

        if (wanted != NULL) {
            g_set_error(error, CHARTS_ERROR, 0,
                        "%s:%u: found '%.60s', expected %s", path, i + 1,
                        keep_text(charts, lines[i], ""), wanted);
            return NULL;
        }
    }
    if (charts->rows->len != row_count) {
        g_set_error(error, CHARTS_ERROR, 0,
                    "%s: found %u rows, expected %" PRIu64 " as run.json says",
                    path, charts->rows->len, row_count);
        return NULL;
    }
    return g_steal_pointer(&charts);
}

Charts *
charts_new(void)
{
    Charts *charts = g_new(Charts, 1);

    charts->rows = g_array_new(FALSE, FALSE, sizeof(ChartRow));
    charts->texts = g_string_chunk_new(4096);
    return charts;
}

void
charts_free(Charts *charts)
{
    if (charts != NULL) {
        g_array_unref(charts->rows);
        g_string_chunk_free(charts->texts);
        g_free(charts);
    }
}
