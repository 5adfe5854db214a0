/* SPDX-License-Identifier: Apache-2.0 */
/* Finds nodes that lag at the end of a run, for expect.caught_up_within. A
 * running node that no fault hinders any more learns what the others committed
 * (Raft section 5.3: the leader retries until all followers store all
 * entries). */
#ifndef SEEDBED_CATCH_UP_H
#define SEEDBED_CATCH_UP_H

#include "sim/engine/world.h"
#include "sim/metrics/cluster_view.h"
#include "sim/scenario/scenario.h"

typedef struct CatchUp CatchUp;

/* A node that has not applied everything that was committed. */
typedef struct CatchUpLag {
    NodeId node;
    uint64_t applied, committed;
    SimTime at; /* latest time at which that was committed */
} CatchUpLag;

/* @view is borrowed. Update it with each record before catch_up_observe().
 * @scenario is borrowed, and may be NULL. */
CatchUp *catch_up_new(const ClusterView *view, const Scenario *scenario);
void catch_up_free(CatchUp *catch_up);
/* O(1) amortised; an entry is kept for each 10 ms of commits. */
void catch_up_observe(CatchUp *catch_up, const Record *record);
/* Returns true if a running member has not applied everything that was
 * committed by @before. Then the first such node is in @lag. Otherwise only
 * lag->committed is set; it is 0 if nothing was committed. Nodes that faults
 * of @world keep out of a healed core don't count; @world may be NULL. */
bool catch_up_lag(const CatchUp *catch_up, const World *world, SimTime before,
                  CatchUpLag *lag);

#endif
