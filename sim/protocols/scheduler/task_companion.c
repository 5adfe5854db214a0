/* SPDX-License-Identifier: Apache-2.0 */
/* Settings and client programs. */
#include "sim/protocols/scheduler/task_companion.h"

#include "nodes/client.h"
#include "nodes/scheduler/scheduler.h"
#include "nodes/scheduler/task_load.h"
#include "sim/protocols/scheduler/task_checks.h"
#include "sim/scenario/manual/scenario_manual.h"

static const CompanionClient clients[] = {{.name = "cluster-tasks",
                                           .program = &task_load_program,
                                           .needs = "cluster"},
                                          {0}};

static const CompanionOperation operations[] = {
    {CLIENT_TASK, "task", COMPANION_VALUE_NONE}, {0}};

static void
setting_keys(ConfigKey *keys)
{
    static TaskRules defaults;

    scheduler_keys(&defaults, keys);
}

static const ScenarioManualSettings settings = {
    .program = "the scheduler",
    .about = "More keys of nodes.config for the program cluster. The leader's "
             "values are used, and a running node applies changes.",
    .count = SCHEDULER_KEYS,
    .keys = setting_keys};

const Companion task_companion = {
    .name = "scheduler",
    .settings = &settings,
    .checks = &ledger_checks,
    .check_names = ledger_names,
    .clients = clients,
    .operations = operations,
};
