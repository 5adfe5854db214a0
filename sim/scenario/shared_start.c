/* SPDX-License-Identifier: Apache-2.0 */
/* A start depends only on scenario and seed, not on a sweep's seeds, jobs or
 * shards. So every command means the same run by a seed. */
#include "sim/scenario/shared_start.h"

#include <string.h>

#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_read.h"
#include "sim/scenario/scenario_value.h"

#define KEY "shared_start.until"
/* Multiples of it have their own start. As a prime, it spreads these slower
 * seeds over the shards of a sweep. */
#define OWN_EVERY 17u

bool
shared_start_is_shared(const Scenario *scenario, uint64_t seed)
{
    return scenario->shared_until != 0 && scenario->shared_seeds > 1 &&
           seed % OWN_EVERY != 0;
}

uint64_t
shared_start_seed(const Scenario *scenario, uint64_t seed)
{
    return shared_start_is_shared(scenario, seed)
               ? seed - (seed - 1) % scenario->shared_seeds
               : seed;
}

bool
shared_start_awaits_clients(const Scenario *scenario)
{
    return g_strcmp0(scenario->shared_start, "connect") == 0 &&
           scenario->client_group_count > 0;
}

static bool
states_ready(const Scenario *scenario)
{
    bool found = scenario->faults_wait;

    for (unsigned i = 0; i < scenario->group_count; i++) {
        found |= scenario->groups[i].command.image_health ||
                 scenario_command_gets_ready(&scenario->groups[i].command) ||
                 scenario->groups[i].command.job;
    }
    return found;
}

/* Returns NULL, or what was expected. */
static const char *
set_until(Scenario *scenario)
{
    const char *text = scenario->shared_start;
    int64_t time = 0;

    if (!scenario->expect.commands) {
        return "it only with Linux programs; others start at no cost";
    }
    if (strcmp(text, "ready") == 0 || strcmp(text, "connect") == 0 ||
        (strcmp(text, "faults") == 0 && scenario->faults_wait)) {
        scenario->shared_until = SHARED_START_READY;
        return states_ready(scenario)
                   ? NULL
                   : "it only with nodes.log.ready or nodes.health, or a "
                     "time such as 2 s";
    }
    if (strcmp(text, "faults") == 0) {
        scenario->shared_until = scenario->fault_start;
        return scenario->fault_start > 0
                   ? NULL
                   : "it only with faults.start, or a time such as 2 s";
    }
    if (!scenario_value_parse(SCENARIO_TYPE_DURATION, text, &time) ||
        time <= 0) {
        return "ready, connect, faults, or a time above 0 such as 2 s";
    }
    scenario->shared_until = (SimTime)time;
    return NULL;
}

bool
shared_start_read(ScenarioReader *reader, const YamlNode *root,
                  Scenario *scenario)
{
    const YamlNode *seeds = scenario_read_find(root, "shared_start.seeds");
    const char *expected;

    if (scenario->shared_start == NULL) {
        return seeds == NULL ||
               scenario_read_fail(reader, seeds, "shared_start.seeds",
                                  "it only with " KEY);
    }
    expected = set_until(scenario);
    return expected == NULL ||
           scenario_read_fail(reader, scenario_read_find(root, KEY), KEY,
                              expected);
}
