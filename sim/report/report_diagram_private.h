/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by report_diagram.c, which draws rows and lifelines, and
 * report_diagram_arrows.c. */
#ifndef SEEDBED_REPORT_DIAGRAM_PRIVATE_H
#define SEEDBED_REPORT_DIAGRAM_PRIVATE_H

#include "sim/report/report_data.h"
#include "sim/report/report_event.h"

#define ROW_HEIGHT 19u
#define TOP        38u
#define LANES_LEFT 104u

typedef struct Row {
    SimTime at;
    NodeId cell;
    unsigned first, count; /* lines */
    bool major;            /* more than messages between clients */
    bool shown;
    unsigned place;
} Row;

/* A whole arrow. */
typedef struct Arrow {
    NodeId from, to;
    unsigned end; /* the place of the row at which it arrives */
} Arrow;

typedef struct Diagram {
    GString *out;
    const ReportData *data;
    GArray *lines;  /* ReportLine */
    GArray *rows;   /* Row, all of them */
    GArray *shown;  /* unsigned: numbers of rows */
    GArray *arrows; /* Arrow */
    double lane_width;
    unsigned left_out;
    bool clients; /* a row on the picture is about clients */
} Diagram;

/* Draws the messages that @row sends, and those that it receives from outside
 * of the picture. Call it for the rows from top to bottom. */
void report_diagram_arrows(const Diagram *diagram, const Row *row);

static inline const ReportLine *
line_of(const Diagram *diagram, const Row *row, unsigned i)
{
    return &g_array_index(diagram->lines, ReportLine, row->first + i);
}

static inline const Row *
row_shown(const Diagram *diagram, unsigned place)
{
    return &g_array_index(diagram->rows, Row,
                          g_array_index(diagram->shown, unsigned, place));
}

static inline double
lane_x(const Diagram *diagram, NodeId host)
{
    NodeId lane = MIN(host, diagram->data->node_count + 1);

    return LANES_LEFT + (double)(lane - 1) * diagram->lane_width + 8;
}

static inline double
row_y(const Row *row)
{
    return TOP + (double)row->place * ROW_HEIGHT;
}

#endif
