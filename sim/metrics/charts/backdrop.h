/* SPDX-License-Identifier: Apache-2.0 */
/* The faults and leaders of a run, as a group of lanes for any chart. */
#ifndef SEEDBED_BACKDROP_H
#define SEEDBED_BACKDROP_H

#include "sim/metrics/charts/bars.h"
#include "sim/metrics/cluster_view.h"
#include "sim/metrics/charts/curve.h"

typedef struct Backdrop {
    Bars faults, leaders;
    Curve shade;   /* of the faults, for curve_shade() after backdrop_draw() */
    GArray *open;  /* the faults that are in force */
    NodeId leader; /* of the highest term, or 0 */
    uint64_t term;
    SimTime since;
} Backdrop;

void backdrop_init(Backdrop *backdrop);
void backdrop_clear(Backdrop *backdrop);
/* @view has seen @record already. */
void backdrop_observe(Backdrop *backdrop, const ClusterView *view,
                      const Record *record);
/* Call it when the run has ended at @end. A run without leaders has no lane for
 * them. */
void backdrop_draw(Backdrop *backdrop, Charts *charts, SimTime end);
/* If there are few faults, names them in a note, because a short bar has no
 * label. Call it after backdrop_draw(). */
void backdrop_list(const Backdrop *backdrop, Charts *charts);

#endif
