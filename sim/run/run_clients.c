/* SPDX-License-Identifier: Apache-2.0 */
/* Groups of clients that run the same program count together. */
#include "sim/run/run_clients.h"

#include "nodes/scripts/modules/script_operation.h"
#include "sim/engine/client_program.h"
#include "sim/linearizability/linear_models.h"
#include "sim/protocols/external/external_companion.h"

enum { ASKED = 1, SUCCEEDED = 2 };

typedef struct Group {
    uint8_t seen;                            /* ASKED and SUCCEEDED */
    bool began[CLIENT_OPERATION_MAX + 1];    /* by operation */
    bool modelled[CLIENT_OPERATION_MAX + 1]; /* it has asked for a model */
} Group;

struct RunClients {
    const Scenario *scenario;
    const LinearModel *model;
    bool any_succeeded;
    Group groups[];
};

RunClients *
run_clients_new(const Scenario *scenario)
{
    RunClients *clients = g_malloc0(
        sizeof(*clients) + scenario->client_group_count * sizeof(Group));

    clients->scenario = scenario;
    clients->model = client_program_model(scenario);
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

const LinearModel *
run_clients_model(const RunClients *clients)
{
    return clients->model;
}

/* Returns the built-in model called @name, or NULL. */
static const LinearModel *
find_model(Slice name)
{
    char text[RUN_MODEL_SIZE];

    if (name.size >= sizeof(text)) {
        return NULL;
    }
    memcpy(text, name.data, name.size);
    text[name.size] = '\0';
    return linear_models_built_in(text, NULL);
}

void
run_clients_choose_model(RunClients *clients, NodeId id, const Effect *probe,
                         GError **error)
{
    const uint64_t *values = probe->probe.values;
    unsigned number = values[1] & CLIENT_OPERATION_MAX;
    const LinearModel *model = &linear_models_kv;
    const ClientGroup *group;
    Slice name = slice_text("kv");

    if (number == SCRIPT_OPERATION) {
        name = script_operation_word(record_payload(probe),
                                     values[2] + values[3], SCRIPT_MODEL);
        model = find_model(name);
    } else if ((values[1] & SCRIPT_OPERATION_KV) == 0) {
        return;
    }
    group = scenario_client_group(clients->scenario, id);
    if (group == NULL ||
        (name.size == 4 && memcmp(name.data, "none", 4) == 0)) {
        return;
    }
    clients->groups[group - clients->scenario->clients].modelled[number] = true;
    /* The refusal of an unknown model is reported by a judge. */
    clients->model = clients->model ?: model ?: &linear_models_kv;
    if (model != clients->model) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "found the model %.*s, expected %s%s", (int)name.size,
                    (const char *)name.data,
                    model != NULL ? clients->model->name
                                  : "one of `seedbed list models`",
                    model != NULL ? "; a run has only one" : "");
    }
}

static bool
is_modelled(const RunClients *clients, const ClientGroup *group,
            unsigned operation)
{
    return client_program_of(group)->model != NULL ||
           clients->groups[group - clients->scenario->clients]
               .modelled[operation];
}

bool
run_clients_modelled(const RunClients *clients, NodeId id,
                     const RecordOperation *operation)
{
    const ClientGroup *group = scenario_client_group(clients->scenario, id);

    return group != NULL &&
           is_modelled(clients, group,
                       operation->probe->probe.values[operation->ends ? 2 : 1] &
                           CLIENT_OPERATION_MAX);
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
            if (is_modelled(clients, &scenario->clients[i], operation)) {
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
    const LinearModel *model = clients->model;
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
