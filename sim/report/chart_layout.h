/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a chart into shapes with places, so that the picture and the report
 * show the same. Places are pixels from the top left. */
#ifndef SEEDBED_CHART_LAYOUT_H
#define SEEDBED_CHART_LAYOUT_H

#include "sim/metrics/charts/charts.h"

#define CHART_LAYOUT_WIDTH 900u

/* In the order of drawing. plots/chart.gp has the same numbers. */
typedef enum ShapeKind {
    SHAPE_BOX,
    SHAPE_HATCHED,
    SHAPE_TRIANGLE,
    SHAPE_CIRCLE,
    SHAPE_TEXT,
    SHAPE_HEADING,
    SHAPE_NAME,  /* a text that ends at x */
    SHAPE_LABEL, /* the text of a span; width 0: it has no room */
    SHAPE_TICK,  /* a time of an axis */
} ShapeKind;

typedef struct Shape {
    ShapeKind kind;
    double x, y; /* y is the middle */
    double width, height;
    unsigned colour;     /* 0xRRGGBB */
    char *text;          /* or NULL */
    const ChartRow *row; /* the span or mark; NULL if it has no time */
} Shape;

/* What a chart shows of its run. */
typedef struct ChartRun {
    SimTime end;
    SimTime failed, began; /* its first violation; SIM_NEVER: none */
} ChartRun;

typedef struct ChartLayout {
    GArray *shapes; /* Shape */
    double height;
    unsigned left, span; /* where time begins, and how wide the run is */
    SimTime end;         /* at least 1 */
    ChartRow failure[2]; /* the rows of the lines for `failed` and `began` */
} ChartLayout;

/* Lays out the chart that begins at row @first. The result borrows @charts. */
ChartLayout *chart_layout_new(const Charts *charts, unsigned first,
                              const ChartRun *run);
void chart_layout_free(ChartLayout *layout);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(ChartLayout, chart_layout_free)

#endif
