/* SPDX-License-Identifier: Apache-2.0 */
/* Makes CSV files from the database, and pictures from them. */
#include "sim/sweep/sweep_plot.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/report/gnuplot.h"
#include "sim/report/plot.h"
#include "sim/sweep/sweep_compare.h"
#include "sim/sweep/sweep_plot_private.h"
#include "sim/util/statistics.h"

/* The most curves that a reader can tell apart. If there are more variants,
 * those with the same value of the first axis are combined, and only the first
 * values are drawn. */
#define CURVES_MAX 7u
/* The most points of a curve. More would not be visible. */
#define POINTS_MAX 1000u

/* The values that make one curve. */
typedef struct Curve {
    char *name;
    uint64_t runs, whole; /* whole: no failure has stopped them early */
    GArray *values;       /* of double, of the runs that have one */
    unsigned variants;    /* how many are combined in it */
} Curve;

static bool plot_metric(SweepPlotWork *work, const char *name, GError **error);
static bool plot_cdf(SweepPlotWork *work, const SweepTableMetric *metric,
                     GError **error);
static GPtrArray *curves_of(const SweepPlotWork *work,
                            const SweepTableMetric *metric, GError **error);
static bool add_curve(GPtrArray *curves, const SweepTable *table,
                      const SweepTableMetric *metric,
                      const SweepTableVariant *variant, const char *name,
                      GError **error);
static void write_curve(FILE *file, unsigned number, const Curve *curve);
static bool plot_heat(SweepPlotWork *work, const SweepTableMetric *metric,
                      GError **error);
static double share_failed(const GArray *values, unsigned pooled,
                           StatisticsInterval *interval);
static double median(GArray *values, unsigned pooled,
                     StatisticsInterval *interval);
static GPtrArray *axis_values(const SweepTable *table, unsigned axis);
static bool heat_cell(const SweepPlotWork *work, const SweepTableMetric *metric,
                      const char *x, const char *y, GArray *values,
                      unsigned *pooled, GError **error);
static char *legend(const Curve *curve);
static void free_curve(void *curve);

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
 * variant had no election. */
static bool
plot_usual(SweepPlotWork *work, GError **error)
{
    const SweepTable *table = work->table;
    const char *names[SWEEP_COMPARE_MAIN_MAX + 3];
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
    SweepPlotWork work = {.options = options,
                          .out = options->out != NULL ? options->out
                                                      : options->folder,
                          .files = files};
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
    if (good && work.table->paths[1] != NULL) {
        SweepTableMetric failed;

        good = sweep_table_metric(work.table, "failed", &failed, error) &&
               plot_heat(&work, &failed, error);
        sweep_table_metric_clear(&failed);
    }
    sweep_table_free(work.other);
    sweep_table_free(work.table);
    return good;
}

static bool
plot_metric(SweepPlotWork *work, const char *name, GError **error)
{
    SweepTableMetric metric;
    GError *wrong = NULL;
    bool good;

    if (!sweep_table_metric(work->table, name, &metric, &wrong)) {
        if (work->options->metrics == NULL) {
            g_error_free(wrong);
            return true; /* a default metric that this program does not have */
        }
        g_set_error_literal(error, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                            wrong->message);
        g_error_free(wrong);
        return false;
    }
    good = plot_cdf(work, &metric, error) &&
           (work->table->paths[1] == NULL || plot_heat(work, &metric, error)) &&
           sweep_plot_paired(work, &metric, error);
    sweep_table_metric_clear(&metric);
    return good;
}

static bool
plot_cdf(SweepPlotWork *work, const SweepTableMetric *metric, GError **error)
{
    g_autoptr(GPtrArray) curves = curves_of(work, metric, error);
    WholeFile *file;
    g_autoptr(GPtrArray) words = g_ptr_array_new_with_free_func(g_free);
    unsigned drawn = 0;

    if (curves == NULL) {
        return false;
    }
    file = sweep_plot_csv(work, "cdf", metric, error);
    if (file == NULL) {
        return false;
    }
    g_ptr_array_add(words, NULL); /* room for the number of curves */
    fprintf(whole_file_stream(file), "curve,name,value,share,low_95,high_95\n");
    for (unsigned i = 0; i < curves->len; i++) {
        const Curve *curve = curves->pdata[i];

        if (curve->values->len > 0) {
            g_ptr_array_add(words, legend(curve));
            write_curve(whole_file_stream(file), ++drawn, curve);
        }
    }
    if (!whole_file_finish(file, error)) {
        return false;
    }
    words->pdata[0] = g_strdup_printf("%u", MIN(drawn, CURVES_MAX));
    if (drawn > CURVES_MAX) {
        char **last = (char **)&words->pdata[CURVES_MAX];
        char *more = g_strdup_printf("%s, and %u more in the CSV file", *last,
                                     drawn - CURVES_MAX);

        g_free(*last);
        *last = more;
    }
    g_ptr_array_add(words, NULL);
    return drawn == 0 ||
           sweep_plot_draw(work, "cdf", metric,
                           (const char *const *)words->pdata, error);
}

/* Returns a curve for each variant or, if these are too many, for each value of
 * the first axis. */
static GPtrArray *
curves_of(const SweepPlotWork *work, const SweepTableMetric *metric,
          GError **error)
{
    GPtrArray *curves = g_ptr_array_new_with_free_func(free_curve);
    const SweepTable *tables[] = {work->table, work->other};
    unsigned total = work->table->variants->len +
                     (work->other != NULL ? work->other->variants->len : 0);

    for (unsigned i = 0; i < G_N_ELEMENTS(tables) && tables[i] != NULL; i++) {
        for (unsigned j = 0; j < tables[i]->variants->len; j++) {
            const SweepTableVariant *variant =
                &g_array_index(tables[i]->variants, SweepTableVariant, j);
            bool pooled = total > CURVES_MAX && variant->values[0] != NULL;
            g_autofree char *which =
                pooled ? g_strdup_printf("%s=%s", tables[i]->paths[0],
                                         variant->values[0])
                       : g_strdup(variant->name);
            const char *whose = total == 1              ? "all runs"
                                : variant->build == 'B' ? "build B"
                                : i == 1                ? work->options->other
                                : work->other != NULL   ? work->options->folder
                                                        : "build A";
            g_autofree char *build = g_strdup_printf(
                "%s%s%s", which, which[0] != '\0' ? ", " : "", whose);
            bool single = work->other == NULL && variant->build == 'A' &&
                          which[0] != '\0';

            if (!add_curve(curves, tables[i], metric, variant,
                           single ? which : build, error)) {
                g_ptr_array_unref(curves);
                return NULL;
            }
        }
    }
    return curves;
}

static bool
add_curve(GPtrArray *curves, const SweepTable *table,
          const SweepTableMetric *metric, const SweepTableVariant *variant,
          const char *name, GError **error)
{
    g_autoptr(GArray) values =
        sweep_table_values(table, metric, variant->number, error);
    Curve *curve = NULL;
    uint64_t runs = 0, whole = 0;

    if (values == NULL ||
        !sweep_table_runs(table, variant->number, &runs, &whole, error)) {
        return false;
    }
    for (unsigned i = 0; i < curves->len && curve == NULL; i++) {
        Curve *other = curves->pdata[i];

        curve = strcmp(other->name, name) == 0 ? other : NULL;
    }
    if (curve == NULL) {
        curve = g_new0(Curve, 1);
        curve->name = g_strdup(name);
        curve->values = g_array_new(FALSE, FALSE, sizeof(double));
        g_ptr_array_add(curves, curve);
    }
    curve->runs += runs;
    curve->whole += MAX(whole, values->len);
    curve->variants++;
    for (unsigned i = 0; i < values->len; i++) {
        g_array_append_val(curve->values,
                           g_array_index(values, SweepTableValue, i).value);
    }
    return true;
}

/* Variants run the same seeds, so their values are not independent. The width
 * of the band is computed for the number of seeds, not of values. */
static void
write_curve(FILE *file, unsigned number, const Curve *curve)
{
    double *values = (double *)(void *)curve->values->data;
    unsigned count = curve->values->len;
    unsigned every = (count + POINTS_MAX - 1) / POINTS_MAX;
    double band = statistics_cdf_band(MAX(count / curve->variants, 1));
    g_autofree char *name = sweep_plot_quoted(curve->name);

    statistics_sort(values, count);
    /* The curve begins at 0, not at its first step. */
    for (unsigned i = 0; i <= count; i++) {
        double share = (double)i / count;

        if (i == 0 || (i - 1) % every == 0 || i == count) {
            fprintf(file, "%u,%s,%.9g,%.6f,%.6f,%.6f\n", number, name,
                    values[i > 0 ? i - 1 : 0], share, MAX(share - band, 0),
                    MIN(share + band, 1));
        }
    }
}

/* Draws the median of a metric, or the share of failed runs, by the first two
 * axes. The values of further axes are combined. */
static bool
plot_heat(SweepPlotWork *work, const SweepTableMetric *metric, GError **error)
{
    g_autoptr(GPtrArray) xs = axis_values(work->table, 0);
    g_autoptr(GPtrArray) ys = axis_values(work->table, 1);
    WholeFile *file = sweep_plot_csv(work, "heat", metric, error);
    g_autofree char *columns = g_strdup_printf("%u", xs->len);
    g_autofree char *rows = g_strdup_printf("%u", ys->len);
    g_autofree char *longest = NULL;
    size_t length = 0;
    bool good = file != NULL;

    if (good) {
        fprintf(whole_file_stream(file),
                "column,row,x,y,runs,value,low_95,high_95\n");
    }
    for (unsigned i = 0; good && i < xs->len * ys->len; i++) {
        const char *x = xs->pdata[i % xs->len], *y = ys->pdata[i / xs->len];
        g_autofree char *x_text = sweep_plot_quoted(x),
                        *y_text = sweep_plot_quoted(y);
        g_autoptr(GArray) values = g_array_new(FALSE, FALSE, sizeof(double));
        StatisticsInterval interval;
        unsigned pooled = 0;
        double middle;

        good = heat_cell(work, metric, x, y, values, &pooled, error);
        if (!good) {
            break;
        }
        if (values->len == 0) {
            fprintf(whole_file_stream(file), "%u,%u,%s,%s,0,,,\n", i % xs->len,
                    i / xs->len, x_text, y_text);
            continue;
        }
        middle = strcmp(metric->name, "failed") == 0
                     ? share_failed(values, pooled, &interval)
                     : median(values, pooled, &interval);
        fprintf(whole_file_stream(file), "%u,%u,%s,%s,%u,%.9g,%.9g,%.9g\n",
                i % xs->len, i / xs->len, x_text, y_text, values->len, middle,
                interval.low, interval.high);
    }
    if (!good) {
        whole_file_free(file);
        return false;
    }
    for (unsigned i = 0; i < ys->len; i++) {
        length = MAX(length, strlen(ys->pdata[i]));
    }
    longest = g_strdup_printf("%zu", length);
    return whole_file_finish(file, error) &&
           sweep_plot_draw(work, "heat", metric,
                           (const char *[]){work->table->paths[0],
                                            work->table->paths[1], columns,
                                            rows, longest, NULL},
                           error);
}

/* Returns the share in percent. Combined variants have the same seeds, so the
 * interval is computed for the number of seeds. */
static double
share_failed(const GArray *values, unsigned pooled,
             StatisticsInterval *interval)
{
    unsigned failed = 0;

    for (unsigned i = 0; i < values->len; i++) {
        failed += g_array_index(values, double, i) > 0;
    }
    g_assert(pooled > 0);
    *interval = statistics_share((failed + pooled - 1) / pooled,
                                 MAX(values->len / pooled, 1), STATISTICS_Z95);
    interval->low *= 100;
    interval->high *= 100;
    return 100.0 * failed / values->len;
}

/* As above, the interval is computed for the number of seeds: it uses one of
 * @pooled values. */
static double
median(GArray *values, unsigned pooled, StatisticsInterval *interval)
{
    double *data = (double *)(void *)values->data;
    double middle;
    unsigned kept = 0;

    statistics_sort(data, values->len);
    middle = statistics_quantile(data, values->len, 0.5);
    for (unsigned i = pooled / 2; i < values->len; i += pooled) {
        data[kept++] = data[i];
    }
    *interval = statistics_quantile_interval(data, MAX(kept, 1), 0.5);
    return middle;
}

/* Returns the values of an axis, in the order in which the user gave them. */
static GPtrArray *
axis_values(const SweepTable *table, unsigned axis)
{
    GPtrArray *values = g_ptr_array_new();

    for (unsigned i = 0; i < table->variants->len; i++) {
        char *value =
            g_array_index(table->variants, SweepTableVariant, i).values[axis];

        if (value != NULL && !g_ptr_array_find_with_equal_func(
                                 values, value, g_str_equal, NULL)) {
            g_ptr_array_add(values, value);
        }
    }
    return values;
}

static bool
heat_cell(const SweepPlotWork *work, const SweepTableMetric *metric,
          const char *x, const char *y, GArray *values, unsigned *pooled,
          GError **error)
{
    for (unsigned i = 0; i < work->table->variants->len; i++) {
        const SweepTableVariant *variant =
            &g_array_index(work->table->variants, SweepTableVariant, i);
        g_autoptr(GArray) found = NULL;

        if (variant->build != 'A' || g_strcmp0(variant->values[0], x) != 0 ||
            g_strcmp0(variant->values[1], y) != 0) {
            continue;
        }
        found = sweep_table_values(work->table, metric, variant->number, error);
        if (found == NULL) {
            return false;
        }
        ++*pooled;
        for (unsigned j = 0; j < found->len; j++) {
            g_array_append_val(values,
                               g_array_index(found, SweepTableValue, j).value);
        }
    }
    return true;
}

/* gnuplot takes at most nine arguments, so the title, the label of the metric
 * and @arguments are passed as one, as a list of quoted words. */
bool
sweep_plot_draw(SweepPlotWork *work, const char *picture,
                const SweepTableMetric *metric, const char *const *arguments,
                GError **error)
{
    static const char *const formats[] = {"svg", "png"};
    g_autofree char *name = g_strdup_printf("%s-%s", picture, metric->name);
    g_autofree char *script = g_strconcat(picture, ".gp", NULL);
    g_autoptr(GString) words = g_string_new(NULL);
    const char *about =
        work->table->scenario != NULL ? work->table->scenario : "sweep";

    for (unsigned i = 0; arguments[i] != NULL; i++) {
        g_autofree char *word =
            g_strdelimit(g_strdup(arguments[i]), "'\"", '`');

        g_string_append_printf(words, "'%s' ", word);
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(formats); i++) {
        const char *const all[] = {about, metric->label, words->str, NULL};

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
               const SweepTableMetric *metric, GError **error)
{
    g_autofree char *path =
        g_strdup_printf("%s/%s-%s.csv", work->out, picture, metric->name);

    return whole_file_new(path, error);
}

char *
sweep_plot_quoted(const char *text)
{
    g_autofree char *single = g_strdelimit(g_strdup(text), "\"", '\'');

    return g_strdup_printf("\"%s\"", single);
}

/* Returns the name of a curve for the legend. It says how many runs are left
 * out, and why. */
static char *
legend(const Curve *curve)
{
    GString *out = g_string_new(curve->name);
    unsigned drawn = curve->values->len;

    g_string_append_printf(out, " (%u run%s", drawn, drawn == 1 ? "" : "s");
    if (curve->runs > curve->whole) {
        g_string_append_printf(
            out, "; %" G_GUINT64_FORMAT " more failed and stopped early",
            curve->runs - curve->whole);
    }
    if (curve->whole > drawn) {
        g_string_append_printf(out,
                               "; %" G_GUINT64_FORMAT " more without a value",
                               curve->whole - drawn);
    }
    return g_string_free(g_string_append_c(out, ')'), FALSE);
}

static void
free_curve(void *data)
{
    Curve *curve = data;

    g_free(curve->name);
    g_array_unref(curve->values);
    g_free(curve);
}
