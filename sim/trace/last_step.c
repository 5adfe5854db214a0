/* SPDX-License-Identifier: Apache-2.0 */
/* Clients run inside the simulator, where no debugger stops. So a client stands
 * for the step of a node that last sent something to it. */
#include "sim/trace/last_step.h"

#include <signal.h>

#include "sim/carriers/carrier.h"

struct LastSteps {
    unsigned node_count, host_count;
    LastStep *hosts; /* by id */
    NodeId node;     /* that took the last step of a node; 0: none */
    NodeId client;   /* that got the last input of a client; 0: none */
    SimTime client_at;
};

LastSteps *
last_step_new(const TraceAbout *about)
{
    LastSteps *steps = g_new0(LastSteps, 1);

    steps->node_count = about->node_count;
    steps->host_count = about->node_count + about->client_count;
    steps->hosts = g_new0(LastStep, steps->host_count + 1);
    return steps;
}

void
last_step_observe(LastSteps *steps, const Record *record)
{
    NodeId id = event_cell(record->event);
    const CarrierDeath *death = record->death;

    g_assert(id <= steps->host_count);
    if (record->input == NULL && death == NULL) {
        return;
    }
    if (id > steps->node_count) {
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
                   .died = death != NULL,
                   .signalled = death != NULL && death->signal != 0 &&
                                death->signal != SIGKILL};
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];
        NodeId peer = fact->kind == FACT_SEND ? link_peer(fact->link) : 0;

        if (peer > steps->node_count && peer <= steps->host_count) {
            steps->hosts[peer] = steps->hosts[id];
        }
    }
}

LastStep
last_step_find(const LastSteps *steps, NodeId node, NodeId suspect, SimTime at)
{
    const LastStep *hosts = steps->hosts;
    NodeId known = suspect <= steps->host_count ? suspect : 0;
    const NodeId choices[] = {hosts[known].at == at ? known : 0,
                              hosts[steps->node].at == at ? steps->node : 0,
                              steps->client_at == at ? steps->client : 0, known,
                              steps->node};

    if (node != 0) {
        return hosts[node <= steps->node_count ? node : 0];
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
    g_free(steps);
}
