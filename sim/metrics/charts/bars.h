/* SPDX-License-Identifier: Apache-2.0 */
/* Spans that may overlap, stacked on the lanes of a chart. Of too many, the
 * largest are kept. */
#ifndef SEEDBED_BARS_H
#define SEEDBED_BARS_H

#include "sim/metrics/charts/charts.h"

typedef struct Bar {
    unsigned lane;
    ChartLook look;
    SimTime start, end;
    uint64_t size; /* its thickness, in any unit; at least 1 */
    bool notable;  /* it is kept before larger ones, up to half of the limit */
    const char *meaning; /* static */
    char text[96];
    uint64_t number, bottom; /* private */
} Bar;

typedef struct Bars {
    GArray *kept;   /* Bar */
    unsigned limit; /* drawing costs its square */
    uint64_t count; /* of all that were added */
} Bars;

void bars_init(Bars *bars, unsigned limit);
void bars_clear(Bars *bars);
void bars_add(Bars *bars, Bar bar);
/* Appends @lane with its bars. It has room for a thickness of at least @room,
 * and a line for each unit, but at most @lines. */
void bars_draw(Bars *bars, Charts *charts, unsigned lane, const char *name,
               uint64_t room, unsigned lines);
/* Appends a note if bars were left out. @what is a plural. */
void bars_note(const Bars *bars, Charts *charts, const char *what);

#endif
