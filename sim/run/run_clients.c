/* SPDX-License-Identifier: Apache-2.0 */
/* Groups of clients that run the same program count together. */
#include "sim/run/run_clients.h"

#include "nodes/client.h"
#include "sim/engine/client_program.h"
#include "sim/protocols/external/external_companion.h"

enum { ASKED = 1, SUCCEEDED = 2 };

typedef struct Group {
    uint8_t seen;                         /* ASKED and SUCCEEDED */
    bool began[CLIENT_OPERATION_MAX + 1]; /* by operation */
} Group;

struct RunClients {
    const Scenario *scenario;
    bool any_succeeded;
    Group groups[];
};

RunClients *
run_clients_new(const Scenario *scenario)
{
    RunClients *clients = g_malloc0(
        sizeof(*clients) + scenario->client_group_count * sizeof(Group));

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
        Group *own = &clients->groups[group - scenario->clients];

        if (!operation->ends) {
            own->began[operation->probe->probe.values[1] &
                       CLIENT_OPERATION_MAX] = true;
        }
        own->seen |= ok ? SUCCEEDED : ASKED;
        clients->any_succeeded = clients->any_succeeded || ok;
    }
}

static void
name_unserved(RunClients *clients, char *names, size_t size)
{
    const ClientGroup *groups = clients->scenario->clients;
    unsigned count = clients->scenario->client_group_count;

    names[0] = '\0';
    for (unsigned i = 0; clients->any_succeeded && i < count; i++) {
        unsigned seen = 0;

        for (unsigned other = i; other < count; other++) {
            if (g_strcmp0(groups[i].program, groups[other].program) == 0) {
                seen |= clients->groups[other].seen;
                clients->groups[other].seen = 0; /* name each program once */
            }
        }
        if (seen == ASKED) {
            g_strlcat(names, names[0] != '\0' ? ", " : "", size);
            g_strlcat(names, groups[i].program, size);
        }
    }
}

/* Returns true if only programs without a model began @operation. */
static bool
is_unmodelled(const RunClients *clients, unsigned operation)
{
    const Scenario *scenario = clients->scenario;
    bool began = false;

    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        if (clients->groups[i].began[operation]) {
            if (client_program_of(&scenario->clients[i])->model != NULL) {
                return false;
            }
            began = true;
        }
    }
    return began;
}

void
run_clients_finish(RunClients *clients, RunResult *result)
{
    const LinearModel *model = client_program_model(clients->scenario);
    char *names = result->unmodelled;

    name_unserved(clients, result->unserved, sizeof(result->unserved));
    if (model != NULL && !external_companion_judges(model)) {
        g_strlcpy(result->model, model->name, sizeof(result->model));
    }
    for (unsigned i = 0; i <= CLIENT_OPERATION_MAX; i++) {
        if (model != NULL && is_unmodelled(clients, i)) {
            g_strlcat(names, companion_operation(i)->name,
                      sizeof(result->unmodelled));
            g_strlcat(names, "\n", sizeof(result->unmodelled));
        }
    }
    g_free(clients);
}
