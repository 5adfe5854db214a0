/* SPDX-License-Identifier: Apache-2.0 */
/* Notes from the records which hosts have started, been ready and ended, for
 * the waits of sim/scenario/scenario_waits.h. A host keeps a stage for good. */
#ifndef SEEDBED_WAITS_H
#define SEEDBED_WAITS_H

#include "sim/engine/record.h"
#include "sim/scenario/scenario_waits.h"

typedef struct Waits Waits;

/* Returns NULL if nothing in @scenario waits. Free the result with g_free(). */
Waits *waits_new(const Scenario *scenario);
/* Returns true if a host has reached a new stage in @record. */
bool waits_observe(Waits *waits, const Record *record);
/* Returns the first host that @waiter still waits for, and stores that wait.
 * Returns 0 if there is none. @waiter is as for scenario_waits_at(). */
NodeId waits_blocker(const Waits *waits, const NodeGroup *waiter,
                     ScenarioWait *wait);

#endif
