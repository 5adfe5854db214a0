/* SPDX-License-Identifier: Apache-2.0 */
/* A node must ask for what its settings say, and at their rhythm. It is judged
 * by its datagrams and timers, on its own clock. */
#include "nodes/membership/swim/swim.h"
#include "sim/protocols/membership/cluster/member_checks.h"

/* How long a worker that stops may try to leave. */
#define FAREWELL  (800 * SIM_MS)
#define ASK_TIMER member_timer(CHANNEL_AGENT, 0)

/* Each function here returns what the node does wrong, or NULL. */
static const char *
judge_request(AuditNode *node, const RosterRequest *request)
{
    const RosterSettings *settings = &node->settings;
    const RosterOffer *offer = request->offer;
    AuditAgent *agent = &node->agent;

    agent->open_id = request->id;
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

static bool
says(const ServiceReply *reply, RosterStatus status)
{
    Slice name = slice_text(roster_wire_statuses[status]);

    return reply->value.size == name.size &&
           memcmp(reply->value.data, name.data, name.size) == 0;
}

/* @plans is true if the node has set its timer in this step. */
static const char *
judge_answer(AuditNode *node, Slice bytes, bool plans)
{
    g_autoptr(RosterDatagram) datagram = roster_wire_datagram(bytes);
    AuditAgent *agent = &node->agent;
    SimTime earliest = agent->earliest;
    ServiceReply reply;

    if (datagram == NULL || datagram->reply.len == 0 ||
        !service_wire_decode(
            slice_of(datagram->reply.data, datagram->reply.len), &reply) ||
        reply.status != SERVICE_OK || reply.id != agent->open_id) {
        return NULL;
    }
    agent->earliest = agent->planned + node->settings.interval;
    if (!plans || agent->planned < earliest) {
        return "asks again within member_heartbeat, although it has an answer";
    }
    if (agent->in_swim !=
        (says(&reply, ROSTER_ACTIVE) || says(&reply, ROSTER_LEAVING))) {
        return agent->in_swim ? "stays in SWIM, but is no member"
                              : "is a member, but stays out of SWIM";
    }
    return NULL;
}

/* @due is the time for which the timer was set before this step. */
static const char *
judge_timer(const AuditNode *node, const Input *input, SimTime due, bool plans)
{
    const AuditAgent *agent = &node->agent;

    if (input->kind == INPUT_START) {
        SimTime wait = agent->incarnation == 1 ? node->settings.join_after : 0;

        return plans && agent->planned == input->now + wait
                   ? NULL
                   : "does not make its first request when join_after says";
    }
    if (input->kind == INPUT_STOP) {
        return plans || agent->quiet_from == 0
                   ? NULL
                   : "stops without trying to leave";
    }
    if (agent->stopping) {
        return plans && due > agent->quiet_from
                   ? "goes on asking after it was told to stop"
                   : NULL;
    }
    if (input->kind == INPUT_CONFIG && !agent->has_asked) {
        return plans ? "does not wait for join_after" : NULL;
    }
    if (plans ? agent->planned > input->now + node->settings.interval
              : input->kind == INPUT_CONFIG || (input->kind == INPUT_TIMER &&
                                                input->timer.id == ASK_TIMER)) {
        return "plans no request within member_heartbeat";
    }
    return NULL;
}

static void
follow_input(AuditNode *node, NodeId id, const Input *input)
{
    const RosterSettings *settings = &node->settings;
    AuditAgent *agent = &node->agent;

    if (input->kind == INPUT_START) {
        *agent = (AuditAgent){.incarnation = input->start.incarnation,
                              .worker = settings->role.chosen != 0,
                              .in_swim = input->start.incarnation == 1 &&
                                         id <= settings->founders};
    } else if (input->kind == INPUT_CONFIG) {
        agent->earliest = 0;
    } else if (input->kind == INPUT_STOP) {
        agent->stopping = true;
        agent->quiet_from = agent->worker && settings->leave_on_stop
                                ? input->now + FAREWELL
                                : 0;
    }
}

void
audit_agent_step(Audit *audit, NodeId id, const Record *record)
{
    const Input *input = record->input;
    AuditNode *node = &audit->nodes[id];
    AuditAgent *agent = &node->agent;
    bool asks = input->kind == INPUT_TIMER && input->timer.id == ASK_TIMER;
    bool plans = false;
    SimTime due = agent->planned;
    const char *wrong = NULL;

    if (input->kind == INPUT_STOP && agent->stopping) {
        agent->quiet_from = input->now + FAREWELL; /* it may have halted */
        return;
    }
    follow_input(node, id, input);
    agent->has_asked |= asks;
    agent->open_id = asks ? 0 : agent->open_id;
    for (unsigned i = 0; i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_HALT) {
            return;
        }
        if (effect->kind == EFFECT_TIMER && effect->timer.id == ASK_TIMER) {
            agent->planned = effect->timer.at;
            plans = true;
        } else if (effect->kind == EFFECT_TIMER &&
                   effect->timer.id ==
                       member_timer(CHANNEL_MEMBERSHIP, SWIM_TIMER_LEAVE)) {
            agent->in_swim = effect->timer.at == SIM_NEVER;
        } else if (asks && effect->kind == EFFECT_SEND &&
                   effect->send.channel == CHANNEL_AGENT) {
            wrong = wrong ?: judge_send(node, effect->parts[0]);
        }
    }
    if (input->kind == INPUT_MESSAGE &&
        input->message.channel == CHANNEL_AGENT && agent->open_id != 0 &&
        !agent->stopping) {
        wrong = judge_answer(node, input->message.bytes, plans);
    }
    agent->open_id = plans && !asks ? 0 : agent->open_id;
    wrong = wrong ?: judge_timer(node, input, due, plans);
    if (wrong != NULL) {
        checks_violate(audit->checks, "member-request", id, "node %u %s", id,
                       wrong);
    }
}
