/* SPDX-License-Identifier: Apache-2.0 */
/* The quantiles of metrics.csv are of no use here: they belong to the time when
 * operations ended, and mix all regions. */
#include "sim/report/plot_latency.h"

#include <stdio.h>
#include <string.h>

#include "sim/util/statistics.h"

#define INTERVALS_MAX 50u
#define REGIONS_MAX   32u /* more than there are */
#define NO_REGION     "no region"
#define OUTCOME_OK    1u

/* The latencies of one region in ms, by interval. */
typedef struct Region {
    char *name;
    GArray *intervals[INTERVALS_MAX + 1]; /* of double; NULL: none */
} Region;

typedef struct Latencies {
    SimTime interval;
    Region regions[REGIONS_MAX];
    unsigned region_count;
} Latencies;

/* Returns 1, 2 or 5 times a power of ten. */
static SimTime
interval_of(SimTime end)
{
    SimTime interval = SIM_MS;

    for (unsigned turn = 0; end / interval > INTERVALS_MAX; turn++) {
        interval = turn % 3 == 1 ? interval / 2 * 5 : interval * 2;
    }
    return interval;
}

/* Returns NULL if there are too many regions. */
static Region *
region_of(Latencies *latencies, const char *name)
{
    for (unsigned i = 0; i < latencies->region_count; i++) {
        if (strcmp(latencies->regions[i].name, name) == 0) {
            return &latencies->regions[i];
        }
    }
    if (latencies->region_count == REGIONS_MAX) {
        return NULL;
    }
    latencies->regions[latencies->region_count].name = g_strdup(name);
    return &latencies->regions[latencies->region_count++];
}

/* Ignores a line that is not a successful operation. Folders of older builds
 * have no regions. */
static void
add_line(Latencies *latencies, char *line)
{
    uint64_t fields[5] = {0}; /* invoke_ns, end_ns, outcome, ... */
    uint64_t interval;
    Region *region;
    double ms;

    for (unsigned i = 0; i < G_N_ELEMENTS(fields); i++) {
        fields[i] = g_ascii_strtoull(line, &line, 10);
        line += *line == ',';
    }
    interval = fields[0] / latencies->interval;
    if (fields[2] != OUTCOME_OK || fields[1] < fields[0] ||
        interval > INTERVALS_MAX) {
        return;
    }
    line[strcspn(line, ",\"'\n")] = '\0';
    region = region_of(latencies, line[0] != '\0' ? line : NO_REGION);
    if (region == NULL) {
        return;
    }
    if (region->intervals[interval] == NULL) {
        region->intervals[interval] = g_array_new(FALSE, FALSE, sizeof(double));
    }
    ms = MAX((double)(fields[1] - fields[0]) / 1e6, 0.001);
    g_array_append_val(region->intervals[interval], ms);
}

/* Writes the rows of @region, and frees what it owns. An interval without
 * operations interrupts the lines. */
static void
put_region(GString *out, Region *region, double seconds)
{
    for (unsigned i = 0; i <= INTERVALS_MAX; i++) {
        g_autoptr(GArray) all = region->intervals[i];
        double *values = all != NULL ? (double *)(void *)all->data : NULL;

        if (all == NULL) {
            g_string_append_printf(out, "\"%s\",NaN,NaN,NaN,%g\n", region->name,
                                   seconds);
            continue;
        }
        statistics_sort(values, all->len);
        for (unsigned edge = i; edge <= i + 1; edge++) {
            g_string_append_printf(
                out, "\"%s\",%.9g,%.6g,%.6g,%g\n", region->name, edge * seconds,
                statistics_quantile(values, all->len, 0.5),
                statistics_quantile(values, all->len, 0.99), seconds);
        }
    }
    g_free(region->name);
}

bool
plot_latency_write(const char *folder, SimTime end, GError **error)
{
    g_autofree char *from = g_build_filename(folder, "operations.csv", NULL);
    g_autofree char *to = g_build_filename(folder, PLOT_LATENCY_FILE, NULL);
    g_autofree Latencies *latencies = g_new0(Latencies, 1);
    g_autoptr(GString) out = g_string_new(NULL);
    FILE *file = fopen(from, "rbe");
    char line[256];

    latencies->interval = interval_of(end);
    while (file != NULL && fgets(line, sizeof(line), file) != NULL) {
        add_line(latencies, line);
    }
    if (file != NULL) {
        (void)fclose(file);
    }
    if (latencies->region_count == 0) {
        (void)region_of(latencies,
                        NO_REGION); /* gnuplot refuses an empty file */
    }
    for (unsigned i = 0; i < latencies->region_count; i++) {
        put_region(out, &latencies->regions[i],
                   (double)latencies->interval / 1e9);
    }
    return g_file_set_contents(to, out->str, (gssize)out->len, error);
}
