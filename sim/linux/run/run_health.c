/* SPDX-License-Identifier: Apache-2.0 */
/* Each check is a visit. As in Docker, one success is enough. */
#include "sim/linux/run/run_health.h"

#include <string.h>

#include "sim/linux/containers/exchange_log.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/linux/run/visit.h"
#include "sim/linux/verdicts/command_checks.h"
#include "sim/scenario/scenario_command.h"

#define CHECKS_MAX 3u
#define PAUSE_MAX  (5 * SIM_S)

static bool
discard(void *user, int fd, Slice bytes, GError **error)
{
    (void)user, (void)fd, (void)bytes, (void)error;
    return true;
}

/* Returns the exit code of the last check, or 0 if there is none. */
static int
check(World *world, NodeId id, ImageHealth health, SimTime at)
{
    int status = 0;

    for (unsigned i = 0;
         health.command != NULL && world_visit_runs(world, id) &&
         i < MIN(health.retries, CHECKS_MAX) && (i == 0 || status != 0);
         i++) {
        g_autoptr(GError) error = NULL;

        at = MAX(at, world_visit_now(world)) +
             (i > 0 ? MIN(health.interval, PAUSE_MAX) : 0);
        status = visit_run(
            &(Visit){world, id, at, MIN(health.timeout, VISIT_LIMIT),
                     health.command, .no_input = true, .output = discard},
            &error);
        if (error != NULL && status != VISIT_TIMED_OUT) {
            return 0;
        }
    }
    return status;
}

void
run_health_check(World *world, const Scenario *scenario, RunResult *result)
{
    CommandOutcome *outcome = (CommandOutcome *)result->plugin_state;
    unsigned unstarted = outcome->trouble_count;
    bool wanted = result->verdict == RUN_PASS;

    g_assert(unstarted <= G_N_ELEMENTS(outcome->troubles));
    for (unsigned kind = 0; kind < FAULT_KIND_COUNT; kind++) {
        wanted &= kind == FAULT_REDRAW || result->faults[kind].applied == 0;
    }
    for (NodeId id = 1;
         wanted && id <= scenario->node_count &&
         outcome->trouble_count < G_N_ELEMENTS(outcome->troubles);
         id++) {
        const ScenarioCommand *command = scenario_command_of(scenario, id);
        CommandTrouble one = {id, .started = true};
        size_t used = strlen(result->omitted);
        int status;

        for (unsigned i = 0; i < unstarted; i++) {
            command = outcome->troubles[i].node == id ? NULL : command;
        }
        status = command != NULL
                     ? check(world, id, scenario_command_health(command),
                             result->virtual_ns)
                     : 0;
        if (status != 0) {
            g_snprintf(one.text, sizeof one.text,
                       status == VISIT_TIMED_OUT
                           ? "%s (its health check takes too long)"
                           : "%s (its health check ends with status %d)",
                       scenario_host_name(scenario, id), status);
            outcome->troubles[outcome->trouble_count++] = one;
            g_snprintf(result->omitted + used, sizeof result->omitted - used,
                       "%s" COMMAND_CHECKS_UNHEALTHY ": %s",
                       used > 0 ? "\n" : "", one.text);
        }
    }
}
