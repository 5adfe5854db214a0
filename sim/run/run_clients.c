/* SPDX-License-Identifier: Apache-2.0 */
/* Groups of clients that run the same program count together. */
#include "sim/run/run_clients.h"

#include "nodes/client.h"

enum { ASKED = 1, SUCCEEDED = 2 };

struct RunClients {
    const Scenario *scenario;
    bool any_succeeded;
    uint8_t seen[]; /* by group: ASKED and SUCCEEDED */
};

RunClients *
run_clients_new(const Scenario *scenario)
{
    RunClients *clients =
        g_malloc0(sizeof(*clients) + scenario->client_group_count);

    clients->scenario = scenario;
    return clients;
}

void
run_clients_observe(RunClients *clients, NodeId id,
                    const RecordOperation *operation)
{
    const Scenario *scenario = clients->scenario;
    const ClientGroup *group = scenario_client_group(scenario, id);
    bool ok =
        operation->ends && client_answered(operation->probe->probe.values[1]);

    if (group != NULL) {
        clients->seen[group - scenario->clients] |= ok ? SUCCEEDED : ASKED;
        clients->any_succeeded = clients->any_succeeded || ok;
    }
}

void
run_clients_finish(RunClients *clients, char *names, size_t size)
{
    const ClientGroup *groups = clients->scenario->clients;
    unsigned count = clients->scenario->client_group_count;

    names[0] = '\0';
    for (unsigned i = 0; clients->any_succeeded && i < count; i++) {
        unsigned seen = 0;

        for (unsigned other = i; other < count; other++) {
            if (g_strcmp0(groups[i].program, groups[other].program) == 0) {
                seen |= clients->seen[other];
                clients->seen[other] = 0; /* name each program once */
            }
        }
        if (seen == ASKED) {
            g_strlcat(names, names[0] != '\0' ? ", " : "", size);
            g_strlcat(names, groups[i].program, size);
        }
    }
    g_free(clients);
}
