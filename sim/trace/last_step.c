/* SPDX-License-Identifier: Apache-2.0 */
/* Clients run inside the simulator, where no debugger stops. So a client stands
 * for the step of a node that last sent something to it. */
#include "sim/trace/last_step.h"

#include "sim/carriers/mailbox_words.h"

#include <signal.h>

#include "sim/carriers/carrier.h"

struct LastSteps {
    unsigned node_count, host_count;
    LastStep *hosts; /* by id */
    bool *down;    /* by id: only a kernel can take steps, without processes */
    NodeId node;   /* that took the last step of a node; 0: none */
    NodeId client; /* that got the last input of a client; 0: none */
    SimTime client_at;
    NodeId spinner; /* the host of the latest MAILBOX_PROBE_SPIN, if it spins */
};

LastSteps *
last_step_new(const TraceAbout *about)
{
    LastSteps *steps = g_new0(LastSteps, 1);

    steps->node_count = about->node_count;
    steps->host_count = about->node_count + about->client_count;
    steps->hosts = g_new0(LastStep, steps->host_count + 1);
    steps->down = g_new0(bool, steps->host_count + 1);
    return steps;
}

/* Returns true if the step of host @id shows that it runs Linux programs. */
static bool
see_probes(LastSteps *steps, NodeId id, const Effects *fx)
{
    bool command = false;

    for (unsigned i = 0; i < fx->count; i++) {
        const Effect *effect = &fx->items[i];
        uint32_t probe = effect->kind == EFFECT_PROBE ? effect->probe.id : 0;

        command |= probe == MAILBOX_PROBE_CALLS;
        if (probe == MAILBOX_PROBE_SPIN) {
            steps->spinner = mailbox_fields(effect)->spin.spins != 0 ? id : 0;
        }
    }
    return command;
}

/* Returns true if the program of host @id had ended before @record. */
static bool
see_life(LastSteps *steps, NodeId id, const Record *record)
{
    bool was_down = steps->down[id];

    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        if (fact->kind == FACT_RESTART) {
            was_down = steps->down[id] = false;
        } else if (fact->kind == FACT_CRASH || fact->kind == FACT_HALT) {
            steps->down[fact->node] = true;
        }
    }
    return was_down;
}

void
last_step_observe(LastSteps *steps, const Record *record)
{
    NodeId id = event_cell(record->event);
    const CarrierDeath *death = record->death;
    bool command;

    g_assert(id <= steps->host_count);
    if (see_life(steps, id, record) ||
        (record->input == NULL && death == NULL)) {
        return;
    }
    command = (record->input != NULL && see_probes(steps, id, record->fx)) ||
              (steps->hosts[id].node == id && steps->hosts[id].command);
    if (id > steps->node_count && !command) {
        steps->client = id;
        steps->client_at = event_at(record->event);
        return;
    }
    steps->node = id;
    steps->hosts[id] =
        (LastStep){.node = id,
                   .at = event_at(record->event),
                   .input = record->input != NULL ? record->input->dice.counter
                                                  : UINT64_MAX,
                   .command = command,
                   .died = death != NULL,
                   .signalled = death != NULL && death->signal != 0 &&
                                death->signal != SIGKILL};
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];
        NodeId peer = fact->kind == FACT_SEND ? link_peer(fact->link) : 0;

        if (peer > steps->node_count && peer <= steps->host_count &&
            steps->hosts[peer].node != peer) {
            steps->hosts[peer] = steps->hosts[id];
        }
    }
}

LastStep
last_step_find(const LastSteps *steps, NodeId node, NodeId suspect, SimTime at)
{
    const LastStep *hosts = steps->hosts;
    NodeId known = suspect == 0                   ? steps->spinner
                   : suspect <= steps->host_count ? suspect
                                                  : 0;
    const NodeId choices[] = {hosts[known].at == at ? known : 0,
                              hosts[steps->node].at == at ? steps->node : 0,
                              steps->client_at == at ? steps->client : 0, known,
                              steps->node};

    if (node != 0) {
        return hosts[node <= steps->host_count && hosts[node].node == node
                         ? node
                         : 0];
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(choices); i++) {
        if (hosts[choices[i]].node != 0) {
            return hosts[choices[i]];
        }
    }
    return hosts[0];
}

void
last_step_free(LastSteps *steps)
{
    g_free(steps->hosts);
    g_free(steps->down);
    g_free(steps);
}
