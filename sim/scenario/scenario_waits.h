/* SPDX-License-Identifier: Apache-2.0 */
/* The keys that wait for hosts: `after`, `faults.start: ready`, and `clients`
 * in end_when. sim/engine/waits.h follows them in a run. */
#ifndef SEEDBED_SCENARIO_WAITS_H
#define SEEDBED_SCENARIO_WAITS_H

#include "sim/scenario/scenario_read.h"

typedef enum ScenarioStage {
    SCENARIO_STAGE_STARTED,
    SCENARIO_STAGE_READY,
    SCENARIO_STAGE_ENDED,  /* with status 0 */
    SCENARIO_STAGE_EXITED, /* with any status */
    SCENARIO_STAGE_COUNT,  /* the stages that a scenario can name */
    SCENARIO_STAGE_SETTLED /* it listens, is idle, or has ended for good */
} ScenarioStage;

/* A wait until all members of a group have reached a stage. */
typedef struct ScenarioWait {
    const NodeGroup *group; /* one of Scenario.hosts */
    ScenarioStage stage;
    bool or_failed; /* an optional group that fails to start ends the wait */
} ScenarioWait;

/* Stores the wait number @index, from 0, of @waiter. That is one of
 * Scenario.hosts, or NULL for the moment when all nodes are ready. Returns
 * false after the last. */
bool scenario_waits_at(const Scenario *scenario, const NodeGroup *waiter,
                       unsigned index, ScenarioWait *wait);
/* Returns true if the faults wait until the hosts of @command have settled. */
bool scenario_waits_settles(const Scenario *scenario,
                            const ScenarioCommand *command);
/* Returns true if host @id may fail to start. */
bool scenario_waits_is_optional(const Scenario *scenario, NodeId id);
/* Returns true if a client waits until all nodes are ready. */
bool scenario_waits_for_all(const Scenario *scenario);
/* Returns the start of a message about a key that waits for the group that
 * begins with @id to be ready, or NULL if none does. The text is borrowed. */
const char *scenario_waits_for_ready(const Scenario *scenario, NodeId id);
/* Returns the time of the plan at which @waiter may start because of its key
 * after_faults, or 0 without that key. NULL stands for any group. Returns
 * SIM_NEVER if the faults last until the other waits of the group are over. */
SimTime scenario_waits_calm(const Scenario *scenario, const NodeGroup *waiter);
/* Returns the lines of end_when without `clients`. They are borrowed. */
ScenarioLines scenario_waits_end_criteria(const Scenario *scenario);
/* Judges the keys and completes @scenario. Call it when all groups are read. */
bool scenario_waits_read(ScenarioReader *reader, const YamlNode *root,
                         Scenario *scenario);

#endif
