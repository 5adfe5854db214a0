/* SPDX-License-Identifier: Apache-2.0 */
/* A group that reports operations is served if one of them succeeds. For other
 * groups, any answer from another host counts. */
#include "sim/run/run_clients.h"

#include "nodes/scripts/modules/script_operation.h"
#include "sim/carriers/mailbox_words.h"
#include "sim/companion/trace_words.h"
#include "sim/engine/client_program.h"
#include "sim/linearizability/linear_models.h"
#include "sim/protocols/external/external_companion.h"
#include "sim/util/mask.h"

typedef struct Group {
    bool started, served;
    uint64_t asked, failed; /* operations; the others got no answer */
    bool waited;            /* for a connection, a name or a datagram */
    bool connected, sent, answered;
    bool accepted;     /* an answer of HTTP or Redis was no refusal */
    char refusal[160]; /* the first one of those, or "" */
    bool began[CLIENT_OPERATION_MAX + 1];    /* by operation */
    bool modelled[CLIENT_OPERATION_MAX + 1]; /* it has asked for a model */
} Group;

struct RunClients {
    const Scenario *scenario;
    const LinearModel *model;
    SimTime last_work;
    uint64_t loaded; /* operations of load{} that succeeded */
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

static bool
is_scripted(const ClientGroup *group)
{
    return group->script.text != NULL || group->command.text != NULL;
}

/* Returns true if @probe tells of a wait that the network does not show. */
static bool
waits_in_vain(const Effect *probe)
{
    uint64_t kind = probe->probe.id == MAILBOX_PROBE_REFUSAL
                        ? mailbox_fields(probe)->refusal.kind
                        : MAILBOX_REFUSAL_KINDS;

    return kind == MAILBOX_REFUSAL_HOST || kind == MAILBOX_REFUSAL_OUTSIDE ||
           kind == MAILBOX_REFUSAL_CONNECTION ||
           (probe->probe.id == PROBE_SCRIPT &&
            probe->probe.values[1] == PROBE_SCRIPT_UNANSWERED);
}

static void
observe_network(Group *own, const Record *record)
{
    const Input *input = record->input;

    own->started = true;
    own->answered = input->kind == INPUT_MESSAGE;
    own->connected |= input->kind == INPUT_LINK && input->link.state == LINK_UP;
    for (unsigned i = 0; i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        own->sent |=
            effect->kind == EFFECT_SEND && effects_parts_size(effect) > 0;
        own->waited |= effect->kind == EFFECT_OPEN ||
                       (effect->kind == EFFECT_PROBE && waits_in_vain(effect));
    }
}

static void
note_answer(Group *own, const Effect *probe)
{
    Slice text = record_payload(probe);

    own->accepted |= probe->probe.values[0] != 0;
    if (!own->accepted && own->refusal[0] == '\0') {
        g_autoptr(GString) line =
            g_string_new("each request was refused, as with ");

        trace_words_text(line, (const char *)text.data, text.size);
        mask_copy(own->refusal, line->str, sizeof own->refusal);
    }
}

void
run_clients_observe(RunClients *clients, const Record *record)
{
    const Scenario *scenario = clients->scenario;
    const ClientGroup *group =
        scenario_client_group(scenario, event_cell(record->event));
    Group *own = &clients->groups[group - scenario->clients];
    const Effect *probe;

    g_assert(group != NULL);
    if (!own->answered && record->input != NULL) {
        observe_network(own, record);
    }
    if (record->operation_count > 0 ||
        (record->input != NULL &&
         (record->input->kind == INPUT_MESSAGE ||
          (record->input->kind == INPUT_LINK && is_scripted(group)))) ||
        (record->fact_count > 0 && record->facts->kind == FACT_SEND &&
         record->input != NULL && record->input->kind != INPUT_LINK)) {
        clients->last_work = event_at(record->event);
    }
    for (unsigned i = 0; i < record->operation_count; i++) {
        const RecordOperation *operation = &record->operations[i];
        const uint64_t *values = operation->probe->probe.values;

        if (!operation->ends) {
            own->began[values[1] & CLIENT_OPERATION_MAX] = true;
            own->asked += (operation->flags & CLIENT_FILLER) == 0;
        } else if (record_served(operation)) {
            own->served = true;
        } else {
            own->failed += values[1] != CLIENT_INFO;
        }
    }
    /* The operations of load{} are in no history. */
    for (unsigned at = 0;
         (probe = record_next_probe(record, PROBE_BIT(SCRIPT), &at)) != NULL;) {
        bool ok = probe->probe.values[1] == SCRIPT_OPERATION_TIME &&
                  probe->probe.values[3] == CLIENT_OK;

        clients->loaded += ok;
        own->served |= ok;
        own->asked += probe->probe.values[1] == SCRIPT_OPERATION_BEGUN;
        if (!own->served && probe->probe.values[1] == PROBE_SCRIPT_ANSWER) {
            note_answer(own, probe);
        }
    }
}

uint64_t
run_clients_loaded(const RunClients *clients)
{
    return clients->loaded;
}

bool
run_clients_print_history(const RunClients *clients)
{
    bool found = false;

    for (unsigned i = 0; i < clients->scenario->client_group_count; i++) {
        found |= clients->scenario->clients[i].command.text != NULL &&
                 clients->groups[i].asked > 0;
    }
    return found;
}

SimTime
run_clients_last_work(const RunClients *clients)
{
    return clients->last_work;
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

/* Returns true if the clients of @group, from @first on, time out before an
 * answer can arrive. */
static bool
is_impatient(const Scenario *scenario, const Ways *ways,
             const ClientGroup *group, NodeId first)
{
    SimTime longest = 0;

    for (NodeId node = 1; node <= scenario->cluster_count; node++) {
        const NetemConfig *there = ways_between(ways, first, node);
        const NetemConfig *back = ways_between(ways, node, first);

        if (there != NULL && back != NULL) {
            longest = MAX(longest, there->distance + there->delay +
                                       back->distance + back->delay);
        }
    }
    /* A new connection takes a round trip, too. */
    return !client_program_of(group)->own_loop && 2 * longest >= group->timeout;
}

/* Returns NULL if @group was served, or has made no request and need not. */
static const char *
why_unserved(const ClientGroup *group, const Group *own, SimTime end,
             bool impatient)
{
    bool scripted = is_scripted(group);

    if (own->refusal[0] != '\0' && !own->accepted && !own->served) {
        return own->refusal;
    }
    if (own->asked > 0) {
        return own->served ? NULL
               : own->failed > 0 && !impatient
                   ? "its operations failed or were refused; check its "
                     "addresses, requests and `config`"
               : scripted
                   ? "its operations ended in errors or time-outs; check its "
                     "addresses and time-outs, and the errors that it catches"
               : impatient
                   ? "it times out before an answer can arrive; set its "
                     "`timeout` to several round trips"
                   : "no operation got an answer; raise its `timeout`, start "
                     "it earlier, or "
                     "check that its `program` fits nodes.program";
    }
    return group->start >= end ? "the run ends before its `start`; lower that, "
                                 "or raise duration"
           : !own->started     ? "it never began; check its `start` and `after`"
           : !scripted && group->stop <= group->start
               ? "its `stop` is not after its `start`"
           : own->answered || !own->waited || (own->connected && !own->sent)
               ? NULL
           : own->connected
               ? "no host answered its requests; check their protocol and "
                 "time-outs"
               : "no host answered it; check its host names, ports and "
                 "messages, and let it wait until the nodes are ready";
}

void
run_clients_find_unserved(const RunClients *clients, Checks *checks,
                          const Ways *ways)
{
    const Scenario *scenario = clients->scenario;
    NodeId first = scenario->node_count + 1;
    unsigned unserved = 0;

    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        const ClientGroup *group = &scenario->clients[i];
        const Group *own = &clients->groups[i];
        const char *why = why_unserved(
            group, own, checks_now(checks),
            !own->served && is_impatient(scenario, ways, group, first));
        char key[32];

        if (why != NULL) {
            g_snprintf(key, sizeof key, "clients.%u", i);
            checks_lack(checks, EVIDENCE_MOST, key,
                        "%s (%s) was never served: %s", key,
                        group->name ?: group->program, why);
        }
        unserved += why != NULL;
        first += group->count;
    }
    if (scenario->swarm_asked && unserved > 0 &&
        unserved == scenario->client_group_count) {
        checks_lack(checks, EVIDENCE_MOST, "clients",
                    "no client was served; try the scenario without faults");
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

    for (unsigned i = 0; i < clients->scenario->client_group_count; i++) {
        const Group *own = &clients->groups[i];

        result->served |= own->asked > 0 ? own->served : own->answered;
    }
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
