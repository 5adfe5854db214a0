/* SPDX-License-Identifier: Apache-2.0 */
/* A chart shows spans of time on named lanes, and lanes form groups. A family
 * of checks draws it (CheckFamily.draw). It becomes a part of charts.csv, a
 * picture, a section of the report and tracks in Perfetto. seedbed-output(7)
 * describes the file. */
#ifndef SEEDBED_CHARTS_H
#define SEEDBED_CHARTS_H

#include <glib.h>
#include <stdbool.h>

#include "nodes/node.h"

#define CHARTS_FILE "charts.csv"
/* The name of a chart's picture is this and the name of the chart. */
#define CHARTS_PICTURE "chart-"

typedef enum ChartLook {
    /* The structure. Each of these has only a text. */
    CHART_TITLE,  /* begins a chart; `meaning` is its name, of a-z and '-' */
    CHART_GROUP,  /* begins a group of lanes */
    CHART_LEGEND, /* of the rows up to the next one; a title has one, too */
    CHART_LANE,   /* begins a lane; the spans and marks after it are on it */
    CHART_NOTE,   /* sentences about the group or chart, from `start` on */
    /* Spans. They differ in brightness as well as in colour. */
    CHART_CALM,
    CHART_SHADE, /* a background, which has no label and no track */
    CHART_SCALE, /* a line at the height `high`, with its text at the left */
    CHART_LEVEL, /* a column of a curve; its text is a whole number */
    CHART_GOOD,
    CHART_IDLE,
    CHART_DISTURBED,
    CHART_OFF,
    CHART_WARNING,
    CHART_SEVERE,
    CHART_WARNING_HATCHED,
    CHART_SEVERE_HATCHED,
    /* Marks of the moment `start`. */
    CHART_TRIANGLE,
    CHART_CIRCLE,
    CHART_LOOKS
} ChartLook;

typedef struct ChartRow {
    ChartLook look;
    SimTime start, end;
    /* The part of its lane's height that a span fills, in percent from below.
     * Both 0: all of it. Use it for shares, and for spans that overlap.
 * If a lane has `high`, it is that many lines high, and its spans are
     * separate bars. */
    unsigned low, high;
    const char *meaning; /* of the look, for the legend: "running"; or NULL */
    const char *text;    /* of this row: "task 7"; or NULL */
} ChartRow;

typedef struct Charts {
    GArray *rows; /* ChartRow, from top to bottom; their texts are not NULL */
    GStringChunk *texts;
} Charts;

Charts *charts_new(void);
void charts_free(Charts *charts); /* NULL is allowed */
G_DEFINE_AUTOPTR_CLEANUP_FUNC(Charts, charts_free)

/* Appends @row and copies its texts. */
void charts_add(Charts *charts, ChartRow row);
/* Appends a group, a lane or a note. */
void charts_printf(Charts *charts, ChartLook look, const char *format, ...)
    G_GNUC_PRINTF(3, 4);

/* Appends a copy of the chart called @name as a group, if there is one. */
void charts_include(Charts *charts, const char *name);
/* Moves the rows from @first on to the top. The summary names the top chart. */
void charts_promote(Charts *charts, unsigned first);

typedef struct ChartUnit {
    SimTime size;
    const char *name;
} ChartUnit;

/* Returns the largest of ms, s, min, h and d that is not above @time, or ms. */
ChartUnit charts_unit(SimTime time);

/* Returns the unit of a time axis that ends at @end. */
static inline ChartUnit
charts_axis_unit(SimTime end)
{
    return charts_unit(MAX(end / 10, SIM_S));
}

/* Writes CHARTS_FILE into @folder, unless there are no rows. On an error,
 * returns false and sets @error. */
bool charts_save(const Charts *charts, const char *folder, GError **error);
/* Reads that file, which must have @row_count rows; if that is 0, no file is
 * needed. On an error, returns NULL and sets @error to one line. */
Charts *charts_load(const char *folder, uint64_t row_count, GError **error);

static inline const ChartRow *
charts_row(const Charts *charts, unsigned index)
{
    return &g_array_index(charts->rows, ChartRow, index);
}

/* Returns the index after the last row of the chart that begins at @first. */
unsigned charts_next(const Charts *charts, unsigned first);

#endif
