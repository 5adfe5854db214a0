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
/* Returns true if the optional node @id has exited with an error at its start,
 * before any fault, and has not worked since. @waits may be NULL. */
bool waits_is_failing(const Waits *waits, NodeId id);
/* Like waits_is_failing(), at a time after the latest record. */
bool waits_is_failing_at(const Waits *waits, NodeId id, SimTime now);
/* Like waits_is_failing(), but also true if the node has not become ready. */
bool waits_goes_without(const Waits *waits, NodeId id);
/* Returns true if @id is not optional, or has talked with a needed host. */
bool waits_is_needed(const Waits *waits, NodeId id);
/* If the optional node @id waits in vain for a group, returns it; else NULL. */
const NodeGroup *waits_held_by(const Waits *waits, NodeId id);

#endif
