/* SPDX-License-Identifier: Apache-2.0 */
/* A node must ask for what its settings say. It is judged by its datagrams. */
#include "sim/protocols/membership/cluster/member_checks.h"

/* Returns what the node does wrong, or NULL. */
static const char *
judge_request(AuditNode *node, const RosterRequest *request)
{
    const RosterSettings *settings = &node->settings;
    const RosterOffer *offer = request->offer;
    AuditAgent *agent = &node->agent;

    if (request->verb == ROSTER_LEAVE) {
        return settings->leave || agent->stopping
                   ? NULL
                   : "asks to leave without a reason";
    }
    if (agent->stopping || (settings->leave && !agent->refused)) {
        return "asks to stay, but has to leave";
    }
    if (offer == NULL || request->incarnation != agent->incarnation ||
        (offer->worker != 0) != agent->worker ||
        strcmp(offer->tags, settings->tags) != 0 ||
        offer->cpus != settings->cpus || offer->memory != settings->memory ||
        offer->gpus != settings->gpus ||
        offer->slots != settings->slots * settings->run_tasks) {
        return "describes itself otherwise than its settings do";
    }
    return NULL;
}

static const char *
judge_send(AuditNode *node, Slice bytes)
{
    g_autoptr(RosterDatagram) datagram = roster_wire_datagram(bytes);
    g_autoptr(RosterRequest) request = NULL;

    if (datagram != NULL && datagram->request.len > 0) {
        request = roster_wire_request(
            slice_of(datagram->request.data, datagram->request.len));
    }
    return request != NULL ? judge_request(node, request) : NULL;
}

void
audit_agent_step(Audit *audit, NodeId id, const Record *record)
{
    const Input *input = record->input;
    AuditNode *node = &audit->nodes[id];
    const char *wrong = NULL;

    if (input->kind == INPUT_START) {
        node->agent = (AuditAgent){.incarnation = input->start.incarnation,
                                   .worker = node->settings.role.chosen != 0};
    }
    node->agent.stopping |= input->kind == INPUT_STOP;
    for (unsigned i = 0; i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_SEND &&
            effect->send.channel == CHANNEL_AGENT) {
            audit->datagrams++;
            /* A redirected request may be older than the settings. */
            if (input->kind == INPUT_TIMER) {
                wrong = wrong ?: judge_send(node, effect->parts[0]);
            }
        }
    }
    if (wrong != NULL) {
        checks_violate(audit->checks, "member-request", id, "node %u %s", id,
                       wrong);
    }
}
