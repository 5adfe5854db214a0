/* SPDX-License-Identifier: Apache-2.0 */
/* The faults and leaders of a run, as a group of lanes for any chart. */
#ifndef SEEDBED_BACKDROP_H
#define SEEDBED_BACKDROP_H

#include "sim/checks/bars.h"
#include "sim/checks/cluster_view.h"

typedef struct Backdrop {
    Bars faults, leaders;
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
/* Call it once, when the run has ended at @end. */
void backdrop_draw(Backdrop *backdrop, Charts *charts, SimTime end);

#endif
