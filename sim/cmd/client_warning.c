/* SPDX-License-Identifier: Apache-2.0 */
/* A ClientLoop doubles its patience after a silent node, but every answer
 * resets it, even one that only names the leader. The loop must stay as it is,
 * or stored runs would replay differently. So Seedbed only warns. */
#include "sim/cmd/client_warning.h"

#include <string.h>

#include "nodes/client_loop.h"
#include "nodes/quantity.h"
#include "sim/cmd/command.h"
#include "sim/cmd/key_warning.h"
#include "sim/engine/client_program.h"
#include "sim/engine/ways.h"
#include "sim/scenario/scenario_source.h"

static bool warn_about(const char *verb, const Scenario *scenario,
                       const Ways *ways, const char *variant);
static SimTime longest_round_trip(const Scenario *scenario, const Ways *ways,
                                  NodeId first, unsigned count);
static SimTime retry_of(const ClientGroup *group);

void
client_warning_print(const char *verb, const RunOptions *options, char **sets,
                     const char *variant, const RunResult *result)
{
    static bool warned;
    Scenario *scenario = scenario_load(
        options->scenario, (const char *const *)sets,
        sets != NULL ? g_strv_length(sets) : 0, options->seed, NULL);
    const char *stale =
        scenario != NULL && !warned ? scenario_source_stale() : NULL;
    unsigned clients = 0;
    Ways *ways;

    if (scenario == NULL) {
        return; /* the run reports it */
    }
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        clients += scenario->clients[i].count;
    }
    ways = ways_new(scenario, options->seed, scenario->node_count + clients);
    key_warning_print(&(KeyWarning){verb, variant, scenario, ways, result,
                                    options->plan != NULL});
    if (clients > 0) {
        warned = warned || warn_about(verb, scenario, ways, variant);
    } else if (!warned && scenario_source_translator != NULL &&
               scenario_source_translator->warning() != NULL) {
        command_complain(verb, "%s", scenario_source_translator->warning());
        warned = true;
    }
    if (stale != NULL) {
        command_complain(verb, "warning: " SCENARIO_SOURCE_OLD ": %s", stale);
        warned = true;
    }
    ways_free(ways);
    scenario_free(scenario);
}

static bool
warn_about(const char *verb, const Scenario *scenario, const Ways *ways,
           const char *variant)
{
    NodeId first = scenario->node_count + 1;

    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        const ClientGroup *group = &scenario->clients[i];
        const CompanionClient *program = client_program_of(group);
        SimTime patience = MIN(retry_of(group), group->timeout / 2);
        SimTime trip = longest_round_trip(scenario, ways, first, group->count);

        if (trip >= patience && (program == NULL || !program->own_loop)) {
            command_complain(
                verb,
                "warning: %s%s%sthe clients of group %u try another node after "
                "%.4g ms without an answer, but a round trip takes up to %.4g "
                "ms, so they may never reach "
                "the leader; set clients.%u.config.retry to several round "
                "trips, and clients.%u.timeout to at least twice that",
                variant[0] != '\0' ? "with " : "", variant,
                variant[0] != '\0' ? ": " : "", i, (double)patience / 1e6,
                (double)trip / 1e6, i, i);
            return true;
        }
        first += group->count;
    }
    return false;
}

/* Between any node and the @count clients from @first on, without jitter. */
static SimTime
longest_round_trip(const Scenario *scenario, const Ways *ways, NodeId first,
                   unsigned count)
{
    SimTime longest = 0;

    for (NodeId client = first; client < first + count; client++) {
        for (NodeId node = 1; node <= scenario->cluster_count; node++) {
            const NetemConfig *there = ways_between(ways, client, node);
            const NetemConfig *back = ways_between(ways, node, client);

            if (there != NULL && back != NULL) {
                longest = MAX(longest, there->distance + there->delay +
                                           back->distance + back->delay);
            }
        }
    }
    return longest;
}

static SimTime
retry_of(const ClientGroup *group)
{
    SimTime retry = CLIENT_LOOP_RETRY;

    for (char **line = group->config.lines; line != NULL && *line != NULL;
         line++) {
        if (g_str_has_prefix(*line, "retry=")) {
            (void)quantity_duration(*line + strlen("retry="), &retry, NULL);
        }
    }
    return retry;
}
