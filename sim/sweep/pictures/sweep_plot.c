/* SPDX-License-Identifier: Apache-2.0 */
/* Makes CSV files from the database, and pictures from them. */
#include "sim/sweep/pictures/sweep_plot.h"

#include <stdio.h>
#include <string.h>

#include "sim/report/gnuplot.h"
#include "sim/report/plot.h"
#include "sim/sweep/summary/sweep_compare.h"
#include "sim/sweep/pictures/sweep_plot_private.h"

static bool plot_metric(SweepPlotWork *work, const char *name, GError **error);
static const char *length_key(const SweepTable *table);

/* Returns the number of variants in which the metric @name is ever above 0. */
static unsigned
variants_with(const SweepTable *table, const char *name)
{
    SweepTableMetric metric;
    unsigned count = 0;

    if (!sweep_table_metric(table, name, &metric, NULL)) {
        return 0;
    }
    for (unsigned i = 0; i < table->variants->len; i++) {
        bool found = false;
        g_autoptr(GArray) values = sweep_table_values(
            table, &metric,
            g_array_index(table->variants, SweepTableVariant, i).number, NULL);

        for (unsigned j = 0; values != NULL && j < values->len; j++) {
            found |= g_array_index(values, SweepTableValue, j).value > 0;
        }
        count += found;
    }
    sweep_table_metric_clear(&metric);
    return count;
}

/* Draws the main metrics of companions, and those of clients and leaders.
 * Beside main metrics, the others are left out if there was no client, or if a
 * variant had no election. The failover time is drawn if there was a failover,
 * and the share of seeds that never recover if there are any, or if the length
 * of a fault was varied. */
static bool
plot_usual(SweepPlotWork *work, GError **error)
{
    const SweepTable *table = work->table;
    const char *names[SWEEP_COMPARE_MAIN_MAX + 5];
    unsigned count = sweep_compare_main(table->results, names);
    bool all = count == 0, good = true;

    if (all || variants_with(table, "operations_ok") > 0) {
        names[count++] = "latency_p99_ns";
        names[count++] = "availability";
    }
    if (all || variants_with(table, "candidacies") == table->variants->len ||
        variants_with(table, "elections") == table->variants->len) {
        names[count++] = "leaderless_ns";
    }
    if (variants_with(table, "failover_time_max_ns") > 0) {
        names[count++] = "failover_time_max_ns";
    }
    if (variants_with(table, "unrecovered") > 0 ||
        (length_key(table) != NULL &&
         variants_with(table, "operations_ok") > 0)) {
        names[count++] = "unrecovered";
    }
    for (unsigned i = 0; good && i < count; i++) {
        SweepTableMetric theirs = {0};

        if (work->other == NULL ||
            sweep_table_metric(work->other, names[i], &theirs, NULL)) {
            good = plot_metric(work, names[i], error);
        }
        sweep_table_metric_clear(&theirs);
    }
    return good;
}

bool
sweep_plot(const SweepPlotOptions *options, GPtrArray *files, GError **error)
{
    char **metrics = options->metrics;
    g_autoptr(GPtrArray) caption = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) missing = g_string_new(NULL);
    SweepPlotWork work = {.options = options,
                          .out = options->out != NULL ? options->out
                                                      : options->folder,
                          .files = files,
                          .caption = caption,
                          .missing = missing,
                          .asked = metrics != NULL};
    GError *wrong = NULL;
    bool good;

    work.table = sweep_table_open(options->folder, &wrong);
    if (work.table != NULL && options->other != NULL) {
        work.other = sweep_table_open(options->other, &wrong);
    }
    if (work.other != NULL && work.table->scenario != NULL &&
        work.other->scenario != NULL &&
        strcmp(work.table->scenario, work.other->scenario) != 0) {
        g_set_error(&wrong, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                    "%s: found a sweep of %s, expected one of %s as in %s",
                    options->other, work.other->scenario, work.table->scenario,
                    options->folder);
    }
    good = wrong == NULL;
    if (!good) {
        g_set_error_literal(error, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                            wrong->message);
        g_error_free(wrong);
    }
    g_assert(!good || work.table != NULL);
    if (good && options->out != NULL) {
        /* If this fails, creating the first file reports the error. */
        (void)g_mkdir_with_parents(options->out, 0777);
    }
    good = good && (metrics != NULL || plot_usual(&work, error));
    for (unsigned i = 0; good && metrics != NULL && metrics[i] != NULL; i++) {
        good = plot_metric(&work, metrics[i], error);
    }
    work.asked = false;
    if (good && (metrics == NULL ||
                 !g_strv_contains((const char *const *)metrics, "failed"))) {
        good = plot_metric(&work, "failed", error);
    }
    if (good && missing->len > 0) {
        g_set_error_literal(error, PLOT_ERROR, PLOT_ERROR_NO_RUN, missing->str);
        good = false;
    }
    sweep_table_free(work.other);
    sweep_table_free(work.table);
    return good;
}

/* Returns the varied key that says how long a fault lasts, or NULL. */
static const char *
length_key(const SweepTable *table)
{
    for (unsigned i = 0; i < SWEEP_AXES_MAX && table->paths[i] != NULL; i++) {
        if (g_str_has_suffix(table->paths[i], SWEEP_GRID_LENGTH)) {
            return table->paths[i];
        }
    }
    return NULL;
}

static bool
plot_metric(SweepPlotWork *work, const char *name, GError **error)
{
    const char *const *by = (const char *const *)work->options->by;
    const char *const length[] = {length_key(work->table), NULL};
    g_autoptr(SweepGrid) grid = NULL;
    SweepTableMetric metric;
    GError *wrong = NULL;
    uint64_t valued = 0;
    bool good, by_seed;

    if (!sweep_table_metric(work->table, name, &metric, &wrong)) {
        if (!work->asked) {
            g_error_free(wrong);
            return true; /* a default metric that this program does not have */
        }
        g_set_error_literal(error, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                            wrong->message);
        g_error_free(wrong);
        return false;
    }
    if (by == NULL && strcmp(name, "unrecovered") == 0) {
        by = length;
    }
    grid = sweep_grid_new(work->table, work->other, by, error);
    by_seed = work->asked || !metric.yes_or_no;
    good =
        grid != NULL && sweep_plot_caption(work, grid, &metric, &valued, error);
    if (good && valued == 0 && work->asked && metric.needs != NULL) {
        g_string_append_printf(
            work->missing,
            "%s--metric %s: no complete run has a value; it needs %s",
            work->missing->len > 0 ? ". " : "", name, metric.needs);
    } else if (good) {
        good = (!by_seed || sweep_plot_cdf(work, grid, &metric, error)) &&
               (grid->key_count == 0 ||
                sweep_plot_keys(work, grid, &metric, error)) &&
               (!by_seed || sweep_plot_paired(work, &metric, error));
    }
    sweep_table_metric_clear(&metric);
    return good;
}

/* A lower bound comes after an exact value of the same size. */
static int
by_value(gconstpointer a, gconstpointer b)
{
    const SweepTableValue *left = a, *right = b;

    if (left->value != right->value) {
        return left->value < right->value ? -1 : 1;
    }
    return left->at_least - right->at_least;
}

GArray *
sweep_plot_values(const SweepGridCell *cell, const SweepTableMetric *metric,
                  uint64_t *runs, uint64_t *whole, GError **error)
{
    unsigned variant = cell->variant->number;
    g_autoptr(GArray) found =
        sweep_table_values(cell->table, metric, variant, error);

    if (found == NULL ||
        !sweep_table_runs(cell->table, variant, runs, whole, error)) {
        return NULL;
    }
    g_array_sort(found, by_value);
    return g_steal_pointer(&found);
}

SweepPlotWords
sweep_plot_words(void)
{
    return (SweepPlotWords){g_ptr_array_new_with_free_func(g_free),
                            g_ptr_array_new_with_free_func(g_free),
                            g_ptr_array_new_with_free_func(g_free), 0};
}

void
sweep_plot_words_clear(SweepPlotWords *words)
{
    g_ptr_array_unref(words->panels);
    g_ptr_array_unref(words->lines);
    g_ptr_array_unref(words->extras);
}

bool
sweep_plot_panels(SweepPlotWork *work, const char *picture, const char *name,
                  const char *label, const SweepPlotWords *words,
                  GError **error)
{
    g_autofree char *panels = g_strdup_printf("%u", words->panels->len);
    g_autofree char *lines = g_strdup_printf("%u", words->lines->len);
    g_autofree char *period = g_strdup_printf("%u", words->period);
    g_autoptr(GPtrArray) all = g_ptr_array_new();

    g_ptr_array_add(all, panels);
    g_ptr_array_add(all, lines);
    g_ptr_array_add(all, period);
    g_ptr_array_extend(all, words->panels, NULL, NULL);
    g_ptr_array_extend(all, words->lines, NULL, NULL);
    g_ptr_array_extend(all, words->extras, NULL, NULL);
    g_ptr_array_add(all, NULL);
    return sweep_plot_draw(work, picture, name, label,
                           (const char *const *)all->pdata, error);
}

static void
append_word(GString *words, const char *text)
{
    g_autofree char *word = g_strdelimit(g_strdup(text), "'\"", '`');

    g_string_append_printf(words, "'%s' ", word);
}

/* gnuplot takes at most nine arguments, so @arguments are passed as one, as a
 * list of quoted words. So are the lines of the caption. */
bool
sweep_plot_draw(SweepPlotWork *work, const char *picture, const char *metric,
                const char *label, const char *const *arguments, GError **error)
{
    static const char *const formats[] = {"svg", "png"};
    g_autofree char *name = g_strdup_printf("%s-%s", picture, metric);
    g_autofree char *script = g_strconcat(picture, ".gp", NULL);
    g_autoptr(GString) words = g_string_new(NULL);
    g_autoptr(GString) caption = g_string_new(" ");
    const char *about =
        work->table->scenario != NULL ? work->table->scenario : "sweep";

    for (unsigned i = 0; arguments[i] != NULL; i++) {
        append_word(words, arguments[i]);
    }
    for (unsigned i = 0; i < work->caption->len; i++) {
        append_word(caption, work->caption->pdata[i]);
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(formats); i++) {
        const char *const all[] = {about, label, words->str, caption->str,
                                   NULL};

        if (!gnuplot_draw(work->out, script, name, formats[i], all, error)) {
            return false;
        }
        g_ptr_array_add(work->files,
                        g_strdup_printf("%s.%s", name, formats[i]));
    }
    return true;
}

WholeFile *
sweep_plot_csv(const SweepPlotWork *work, const char *picture,
               const char *metric, GError **error)
{
    g_autofree char *path =
        g_strdup_printf("%s/%s-%s.csv", work->out, picture, metric);

    return whole_file_new(path, error);
}

char *
sweep_plot_quoted(const char *text)
{
    g_autofree char *single = g_strdelimit(g_strdup(text), "\"", '\'');

    return g_strdup_printf("\"%s\"", single);
}
