/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a member of four protocols, and gives each its settings. */
#include "nodes/membership/cluster/roster_program.h"

#include <string.h>

#include "nodes/membership/cluster/roster_agent.h"
#include "nodes/membership/cluster/roster_service.h"
#include "nodes/scheduler/board.h"
#include "nodes/scheduler/executor/executor.h"
#include "nodes/scheduler/executor/result_file.h"
#include "nodes/services/kv/raft_kv.h"
#include "nodes/service/service_protocol.h"

static const Service *const services[] = {&raft_kv_service, &roster_service,
                                          &scheduler_service};

typedef struct Node {
    NodeSetup setup; /* without its config */
    RosterContext context;
    SchedulerContext scheduler;
    const void *contexts[G_N_ELEMENTS(services)];
    Executor *executor;
    MemberProtocol services;
    GString *lines; /* the settings of `services` */
    Member *member;
} Node;

/* Every member applies all heartbeats, so each SWIM learns who runs. */
static void
tell_swim(Node *node, Effects *fx)
{
    RosterState *state =
        service_protocol_state(&node->services, SERVICE_CLUSTER);

    for (NodeId id = 0; (id = node_set_next(&state->heard, id)) != 0;) {
        swim_note_alive(node->context.swim, id, fx);
    }
    state->heard = (NodeSet){0};
}

/* The services would refuse the settings of the other protocols. */
static void
services_step(void *self, const Input *input, Effects *fx)
{
    Node *node = self;
    Board *board = service_protocol_state(&node->services, SERVICE_SCHEDULER);
    Input own = *input;

    board->policy = (TaskPolicy)node->context.settings.policy.chosen;
    board->drift_margin = node->context.settings.service.drift_margin;
    if (input->kind == INPUT_CONFIG) {
        own.config.bytes = slice_text(node->lines->str);
    }
    node->services.step(node->services.self, &own, fx);
    executor_notice(node->executor, fx);
    tell_swim(node, fx);
}

static void
services_free(void *self)
{
    Node *node = self;

    node->services.free(node->services.self);
}

static void
destroy(void *self)
{
    Node *node = self;

    g_clear_pointer(&node->member, member_free);
    g_string_free(node->lines, TRUE);
    g_free(node);
}

/* The simulator tries a configuration only for node 1, so that node checks the
 * keys of all others. */
static bool
check_others(NodeSetup setup, char *error, size_t error_size)
{
    g_autoptr(GString) rest = g_string_new(NULL);
    RosterSettings settings;
    bool good = true;

    while (good && ++setup.self <= setup.node_count) {
        good = roster_settings_read(
            &settings, &setup, g_string_truncate(rest, 0), error, error_size);
    }
    return good;
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Node *node = g_new0(Node, 1);
    RosterSettings *settings = &node->context.settings;
    MemberProtocol protocols[4];
    bool good;

    node->setup = *setup;
    node->scheduler =
        (SchedulerContext){&settings->scheduler, roster_service_member};
    node->contexts[1] = &node->context;
    node->contexts[2] = &node->scheduler;
    node->lines = g_string_new(NULL);
    good =
        roster_settings_read(settings, setup, node->lines, error, error_size) &&
        (setup->self != 1 || check_others(*setup, error, error_size));
    node->setup.config = node->lines->str;
    if (!good ||
        !service_protocol(&node->services, services, G_N_ELEMENTS(services),
                          node->contexts, &node->setup, error, error_size)) {
        destroy(node);
        return NULL;
    }
    node->setup.config = NULL;
    service_protocol_pace(&node->services);
    permit_take(setup, PERMIT_RUN);
    raft_kv_take_scopes(setup);
    if (setup->user_file != NULL) {
        *setup->user_file = INBOX_FILE;
    }
    node->context.swim = swim_new(setup, &settings->swim);
    swim_need_admission(node->context.swim, setup->self <= settings->founders);
    protocols[0] = swim_protocol(node->context.swim);
    protocols[1] = roster_agent_new(setup, settings);
    protocols[2] = node->services;
    protocols[2].self = node;
    protocols[2].step = services_step;
    protocols[2].free = services_free;
    protocols[3] =
        executor_new(setup->self, &node->services, &settings->run_tasks);
    node->executor = protocols[3].self;
    inspect_add(setup, executor_inspect, node->executor);
    node->member = member_new(protocols, G_N_ELEMENTS(protocols));
    return node;
}

static Slice
copy_text(const char *text, Effects *fx)
{
    size_t size = strlen(text);

    return slice_of(memcpy(effects_alloc(fx, size + 1), text, size + 1), size);
}

/* A node states one PROBE_CONFIG, so this adds to that of the services. */
static void
add_to_probe(Effect *probe, const uint64_t counts[2], GString *kept,
             Effects *fx)
{
    uint64_t *values = probe->probe.values;

    if (values[1] > 0) {
        g_string_append_printf(kept, "%s%.*s", counts[1] > 0 ? " " : "",
                               (int)probe->parts[0].size,
                               (const char *)probe->parts[0].data);
    }
    values[0] += counts[0];
    values[1] += counts[1];
    probe->parts = effects_alloc(fx, sizeof(Slice));
    probe->parts[0] = copy_text(kept->str, fx);
    probe->part_count = 1;
}

static void
on_config(Node *node, const Input *input, Effects *fx)
{
    g_autoptr(GString) kept = g_string_new(NULL);
    unsigned first = fx->count;
    uint64_t counts[2] = {0};
    RosterSettings fresh;
    char error[256];

    g_string_truncate(node->lines, 0);
    if (!roster_settings_parse(&fresh, node->setup, input->config.bytes,
                               node->lines, error, sizeof(error))) {
        effects_probe(fx, PROBE_CONFIG, counts, 2, copy_text(error, fx));
        return;
    }
    roster_settings_change(&node->context.settings, &fresh, counts, kept);
    member_step(node->member, input, fx);
    for (unsigned i = first; i < fx->count; i++) {
        if (fx->items[i].kind == EFFECT_PROBE &&
            fx->items[i].probe.id == PROBE_CONFIG) {
            add_to_probe(&fx->items[i], counts, kept, fx);
        }
    }
}

static void
step(void *self, const Input *input, Effects *fx)
{
    Node *node = self;

    if (input->kind == INPUT_CONFIG) {
        on_config(node, input, fx);
    } else {
        member_step(node->member, input, fx);
    }
}

const NodeProgram roster_program = {
    .abi = NODE_ABI,
    .name = "cluster",
    .summary =
        "approved members, tasks and a key-value store on Raft, with SWIM",
    .make = make,
    .step = step,
    .free = destroy,
};
