/* SPDX-License-Identifier: Apache-2.0 */
/* A night is compared with the first nights since the last drift or the last
 * change of the scenario. So a slow drift is found, too, and each is told once.
 */
#include "sim/nights/trend_history.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "nodes/csv_guard.h"
#include "sim/nights/trend_private.h"
#include "sim/protocols/protocol_metrics.h"
#include "sim/sweep/database/results_private.h"
#include "sim/util/whole_file.h"

#define TEXT_COLUMNS    6u /* before three for each time */
#define BASELINE_NIGHTS 7u
#define RUNS_MIN        30
#define DRIFT_MIN       1.1 /* a factor */
/* A drift must exceed so many standard errors. Chance does that in one of a
 * million comparisons, and a year has about ten thousand. */
#define DRIFT_ERRORS 5

const TrendTime trend_history_times[TREND_HISTORY_TIMES] = {
    {METRIC(failover_time_mean_ns), "failover time"},
    {METRIC(steady_latency_p50_ns), "median latency"},
    {METRIC(detection_mean_ns), "detection time"},
    {METRIC(steady_task_wait_p50_ns), "median wait of tasks"},
    {METRIC(steady_end_to_end_p50_ns), "median end-to-end latency"}};

static void
add_sums(TrendSums *sums, TrendSums more)
{
    sums->runs += more.runs;
    sums->sum += more.sum;
    sums->squares += more.squares;
}

static void
add_value(TrendSums *sums, double value)
{
    add_sums(sums, (TrendSums){1, value, value * value});
}

static double
mean_of(TrendSums sums)
{
    return sums.sum / sums.runs;
}

static double
variance_of(TrendSums sums)
{
    return fmax(sums.squares - sums.sum * mean_of(sums), 0) /
           fmax(sums.runs - 1, 1);
}

double
trend_history_typical(TrendSums sums)
{
    return sums.runs > 0 ? exp(mean_of(sums)) / 1e6 : (double)NAN;
}

bool
trend_history_measure(Results *results, TrendSums times[TREND_HISTORY_TIMES],
                      GError **error)
{
    for (unsigned i = 0; i < TREND_HISTORY_TIMES; i++) {
        g_autofree char *column =
            g_strconcat("metric_", trend_history_times[i].metric, NULL);
        g_autofree char *query = g_strdup_printf(
            "SELECT %s FROM runs WHERE verdict = 'pass' AND %s > 0", column,
            column);
        sqlite3_stmt *rows;

        if (!results_has_column(results, column)) {
            continue;
        }
        rows = results_prepare(results, query, error);
        while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
            add_value(&times[i], log(sqlite3_column_double(rows, 0)));
        }
        if (!results_end(results, rows, error)) {
            return false;
        }
    }
    return true;
}

/* Returns false unless @line is a row of the file. */
static bool
parse_record(const char *line, TrendRecord *record)
{
    g_auto(GStrv) cells = g_strsplit(line, "\t", 0);
    double numbers[TEXT_COLUMNS + 3 * TREND_HISTORY_TIMES];
    bool good = g_strv_length(cells) == G_N_ELEMENTS(numbers);

    for (unsigned i = TEXT_COLUMNS - 2; good && i < G_N_ELEMENTS(numbers);
         i++) {
        char *end;

        numbers[i] = g_ascii_strtod(cells[i], &end);
        good = *end == '\0' && numbers[i] >= 0 && numbers[i] < 1e18;
    }
    if (!good) {
        return false;
    }
    *record = (TrendRecord){
        g_intern_string(cells[0]),    g_intern_string(cells[1]),
        g_intern_string(cells[2]),    g_intern_string(cells[3]),
        .runs = (uint64_t)numbers[4], .violated = (uint64_t)numbers[5]};
    for (unsigned i = 0; i < TREND_HISTORY_TIMES; i++) {
        const double *own = &numbers[TEXT_COLUMNS + 3 * i];
        double runs = own[0], mean = log(own[1] * 1e6), deviation = own[2];

        if (runs > 0 && own[1] > 0) {
            record->times[i] = (TrendSums){
                runs, runs * mean,
                runs * mean * mean + (runs - 1) * deviation * deviation};
        }
    }
    return true;
}

static void
append_record(GString *out, const TrendRecord *record)
{
    g_string_append_printf(out, "%s\t%s\t%s\t%s\t%" PRIu64 "\t%" PRIu64,
                           record->night, record->scenario,
                           record->scenario_hash, record->commit, record->runs,
                           record->violated);
    for (unsigned i = 0; i < TREND_HISTORY_TIMES; i++) {
        TrendSums sums = record->times[i];

        if (sums.runs > 0) {
            g_string_append_printf(out, "\t%.0f\t%.6g\t%.4g", sums.runs,
                                   trend_history_typical(sums),
                                   sqrt(variance_of(sums)));
        } else {
            g_string_append(out, "\t\t\t");
        }
    }
    g_string_append_c(out, '\n');
}

/* Returns @text, which may be NULL, as it stands in a cell. It is interned. */
static const char *
cell_of(const char *text)
{
    g_autofree char *cell = g_strconcat(csv_guard(text ?: ""), text, NULL);

    return g_intern_string(g_strdelimit(cell, "\t\r\n", ' '));
}

/* Adds @record, or replaces the one of its night and scenario. */
static void
put_record(GArray *history, const TrendRecord *record)
{
    for (unsigned i = 0; i < history->len; i++) {
        TrendRecord *old = &g_array_index(history, TrendRecord, i);

        if (old->night == record->night && old->scenario == record->scenario) {
            *old = *record;
            return;
        }
    }
    g_array_append_vals(history, record, 1);
}

static void
add_nights(Trend *trend)
{
    for (unsigned at = 0; at < trend->nights->len; at++) {
        const TrendNight *night = trend->nights->pdata[at];

        for (unsigned i = 0; i < trend->scenarios->len; i++) {
            const TrendScenario *scenario = trend->scenarios->pdata[i];
            const TrendWork *work = &scenario->work[at];
            TrendRecord record = {
                cell_of(night->name),         cell_of(scenario->name),
                cell_of(work->scenario_hash), cell_of(night->commit),
                .runs = work->runs,           .violated = work->violated};

            memcpy(record.times, work->times, sizeof record.times);
            if (work->runs > 0) {
                put_record(trend->history, &record);
            }
        }
    }
}

/* The nights that later ones are compared with. */
typedef struct Baseline {
    const TrendRecord *first;
    TrendSums runs, nights; /* the latter has the mean of each night */
} Baseline;

/* Runs of one night may be correlated. So from three nights on, the noise is at
 * least the variance between nights. */
static bool
has_drifted(const Baseline *then, TrendSums now)
{
    double change = fabs(mean_of(now) - mean_of(then->runs));
    double noise =
        variance_of(now) / now.runs + variance_of(then->runs) / then->runs.runs;

    if (then->nights.runs >= 3) {
        noise = fmax(noise, variance_of(then->nights));
    }
    return change > log(DRIFT_MIN) && change > DRIFT_ERRORS * sqrt(noise);
}

static void
tell_drift(const Trend *trend, const TrendRecord *record, unsigned time,
           const Baseline *then)
{
    double before = trend_history_typical(then->runs);
    double after = trend_history_typical(record->times[time]);

    for (unsigned i = 0; i < trend->nights->len; i++) {
        TrendNight *night = trend->nights->pdata[i];
        TrendAlert alert = {"drift", record->scenario, NULL, true};

        if (cell_of(night->name) == record->night) {
            alert.text = g_strdup_printf(
                "the %s has %s from %.4g ms to %.4g ms since the night %s",
                trend_history_times[time].title,
                after > before ? "risen" : "fallen", before, after,
                then->first->night);
            g_array_append_val(night->alerts, alert);
        }
    }
}

static void
find_drift(const Trend *trend, const char *scenario, unsigned time)
{
    Baseline then = {0};

    for (unsigned i = 0; i < trend->history->len; i++) {
        TrendRecord *record = &g_array_index(trend->history, TrendRecord, i);
        TrendSums now = record->times[time];
        bool goes_on = then.first != NULL &&
                       then.first->scenario_hash == record->scenario_hash;

        if (record->scenario != scenario || now.runs < RUNS_MIN) {
            continue;
        }
        record->drifts[time] = goes_on && has_drifted(&then, now);
        if (record->drifts[time]) {
            tell_drift(trend, record, time, &then);
        }
        if (!goes_on || record->drifts[time]) {
            then = (Baseline){.first = record};
        }
        if (then.nights.runs < BASELINE_NIGHTS) {
            add_sums(&then.runs, now);
            add_value(&then.nights, mean_of(now));
        }
    }
}

static GString *
new_heading(void)
{
    GString *text =
        g_string_new("night\tscenario\tscenario_hash\tcommit\truns\tviolated");

    for (unsigned i = 0; i < TREND_HISTORY_TIMES; i++) {
        const char *metric = trend_history_times[i].metric;
        int stem = (int)(strlen(metric) - strlen("_ns"));

        g_string_append_printf(text, "\t%.*s_runs\t%.*s_ms\t%.*s_spread", stem,
                               metric, stem, metric, stem, metric);
    }
    return text;
}

/* @text may be NULL, or in UTF-16. Zeros, as after a power loss, end a line. */
static char **
split_lines(char *text, size_t size)
{
    g_autofree char *converted =
        size >= 2 && (g_str_has_prefix(text, "\xff\xfe") ||
                      g_str_has_prefix(text, "\xfe\xff"))
            ? g_convert(text, (gssize)size, "UTF-8", "UTF-16", NULL, NULL, NULL)
            : NULL;

    for (size_t i = 0; i < size; i++) {
        if (text[i] == '\0') {
            text[i] = '\n';
        }
    }
    return g_strsplit_set(converted ?: text ?: "", "\r\n", 0);
}

void
trend_history_update(Trend *trend)
{
    TrendNight *last = trend->nights->pdata[trend->nights->len - 1];
    g_autofree char *path =
        g_build_filename(trend->path, TREND_HISTORY_FILE, NULL);
    g_autoptr(GString) text = new_heading();
    g_autoptr(GString) damaged = g_string_new(NULL);
    g_autoptr(GError) error = NULL;
    g_autofree char *old = NULL;
    size_t size = 0;
    bool keeps = g_file_test(path, G_FILE_TEST_EXISTS) &&
                 g_file_get_contents(path, &old, &size, &error);
    g_auto(GStrv) lines = split_lines(old, size);

    for (char **line = lines; *line != NULL; line++) {
        TrendRecord record;

        if (parse_record(*line, &record)) {
            g_array_append_val(trend->history, record);
        } else if (**line != '\0' && !g_str_has_suffix(*line, text->str)) {
            g_string_append_printf(damaged, "%s\n", *line);
        }
    }
    add_nights(trend);
    for (unsigned i = 0; i < trend->scenarios->len * TREND_HISTORY_TIMES; i++) {
        const TrendScenario *scenario =
            trend->scenarios->pdata[i / TREND_HISTORY_TIMES];

        find_drift(trend, cell_of(scenario->name), i % TREND_HISTORY_TIMES);
    }
    g_string_append_c(text, '\n');
    for (unsigned i = 0; i < trend->history->len; i++) {
        append_record(text, &g_array_index(trend->history, TrendRecord, i));
    }
    g_string_append(text, damaged->str);
    if (keeps && strcmp(old, text->str) != 0) {
        (void)whole_file_write(path, text->str, text->len, &error);
    }
    if (error != NULL) {
        trend_trouble(last, NULL, "the history is not kept: %s",
                      error->message);
    } else if (damaged->len > 0) {
        trend_trouble(
            last, NULL,
            "%s ends with damaged lines; each needs the columns of the "
            "heading, with tabs between them; repair or delete them",
            path);
    }
}
