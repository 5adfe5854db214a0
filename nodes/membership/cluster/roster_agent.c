/* SPDX-License-Identifier: Apache-2.0 */
/* Each attempt first asks the node's own service. If this node does not lead,
 * the refusal names the leader or the agent guesses one. The agent repeats a
 * request until it is committed. */
#include "nodes/membership/cluster/roster_agent.h"

#include <string.h>

#include "nodes/leader_search.h"
#include "nodes/service/service_protocol.h"
#include "nodes/membership/swim/swim.h"

/* An id has the incarnation, a count, and in its lowest bits the node. */
#define ID_NODES          ((uint64_t)NODE_ID_MAX + 1)
#define INCARNATION_SHIFT 44
#define RETRY_MAX         (200 * SIM_MS)
/* How long a node that stops tries to leave. */
#define FAREWELL (800 * SIM_MS)
/* The service may answer all waiting requests in one step. */
#define WAITING_MAX (MEMBER_LOCAL_MAX / 2)

enum { TIMER_ASK, TIMER_HALT };

/* The last request of a node that this agent gave to the service. */
typedef struct Handed {
    uint64_t id; /* 0: it is answered */
    RosterVerb verb;
    SimTime at;
} Handed;

typedef struct Agent {
    const RosterSettings *settings;
    NodeId self;
    const NodePeers *peers; /* NULL in a simulation */
    uint64_t incarnation;
    bool started; /* it has made its first request */
    bool member;  /* according to the last answer */
    bool stopping;
    bool refused;  /* it may not leave now, so a heartbeat comes next */
    NodeId leader; /* the last node that answered as one */
    LeaderSearch founders, everybody;
    RosterVerb verb;
    uint64_t id;       /* of the last attempt */
    unsigned attempts; /* without an answer */
    unsigned redirects;
    SimTime asked_at; /* the first of these attempts */
    Bytes *request;
    unsigned waiting; /* requests that the service has not answered */
    Handed handed[NODE_SET_MAX + 1];
} Agent;

/* While the leader commits nothing, agents repeat their requests often. One in
 * each interval is enough to keep a member online. */
static void
to_service(Agent *agent, const RosterRequest *request, Slice bytes, SimTime now,
           Effects *fx)
{
    Handed *last = &agent->handed[request->node];

    if (agent->waiting == WAITING_MAX ||
        (last->id != 0 && last->verb == request->verb &&
         now - last->at < agent->settings->interval)) {
        return;
    }
    agent->waiting++;
    *last = (Handed){request->id, request->verb, now};
    service_protocol_ask(SERVICE_CLUSTER, bytes, fx);
}

static void
ask(Agent *agent, SimTime now, Effects *fx)
{
    const RosterSettings *settings = agent->settings;
    bool leaves = agent->stopping || (settings->leave && !agent->refused);
    RosterVerb verb = leaves          ? ROSTER_LEAVE
                      : agent->member ? ROSTER_HEARTBEAT
                                      : ROSTER_JOIN;
    RosterRequest request = roster_wire_ask(verb, agent->self);
    RosterOffer offer = roster_settings_offer(settings);

    if (agent->attempts == 0 || verb != agent->verb) {
        agent->attempts = 0;
        agent->asked_at = now;
    }
    agent->attempts++;
    agent->redirects = 0;
    agent->started = true;
    agent->verb = verb;
    agent->id += ID_NODES;
    request.id = agent->id;
    request.incarnation = agent->incarnation;
    offer.revision = agent->peers != NULL ? ROSTER_REVISION : 0;
    request.offer = &offer;
    bytes_unref(agent->request);
    agent->request = service_message_pack(&request);
    to_service(agent, &request, slice_bytes(agent->request), now, fx);
    effects_timer(fx, TIMER_ASK, now + MIN(settings->interval / 2, RETRY_MAX));
}

/* Returns the node to ask if this one does not lead. A hint may be old, so
 * every second attempt guesses. Half of the guesses are founders, because most
 * other nodes of a new cluster know no leader. */
static NodeId
choose(Agent *agent, NodeId hint)
{
    LeaderSearch *search = agent->founders.failures == agent->everybody.failures
                               ? &agent->founders
                               : &agent->everybody;

    hint = hint != 0 ? hint : agent->leader;
    if (hint != 0 && hint != agent->self && agent->attempts % 2 == 1) {
        return hint;
    }
    agent->founders.count = agent->settings->founders;
    (void)leader_search_next(search, 0, NULL);
    return search->server;
}

static void
forward(Agent *agent, NodeId to, Effects *fx)
{
    if (to >= 1 && to <= agent->everybody.count && to != agent->self &&
        agent->redirects++ <= LEADER_SEARCH_HINTS_MAX) {
        roster_wire_send(to, true, slice_bytes(agent->request), fx);
    }
}

static bool
has_status(const ServiceReply *reply, RosterStatus status)
{
    Slice name = slice_text(roster_wire_statuses[status]);

    return reply->value.size == name.size &&
           memcmp(reply->value.data, name.data, name.size) == 0;
}

static void
on_reply(Agent *agent, NodeId from, const ServiceReply *reply, SimTime now,
         Effects *fx)
{
    SimTime interval = agent->settings->interval;

    if (agent->id - reply->id >= agent->attempts * ID_NODES) {
        return; /* it answers an earlier request */
    }
    if (agent->peers != NULL) { /* a live cluster may grow */
        agent->everybody.count = agent->peers->node_count;
    }
    if (reply->status == SERVICE_NOT_LEADER) {
        forward(agent,
                from == agent->self ? choose(agent, reply->leader)
                                    : reply->leader,
                fx);
    }
    if (reply->status != SERVICE_OK && reply->status != SERVICE_MISMATCH) {
        return;
    }
    agent->attempts = 0;
    agent->leader = from;
    agent->refused = agent->verb == ROSTER_LEAVE && reply->status != SERVICE_OK;
    agent->member = agent->refused || has_status(reply, ROSTER_ACTIVE);
    swim_admit(agent->member || has_status(reply, ROSTER_LEAVING), fx);
    if (agent->stopping) {
        effects_halt(fx, "stopped");
    } else if (agent->refused) {
        effects_timer(fx, TIMER_ASK, now);
    } else {
        effects_timer(fx, TIMER_ASK, MAX(now, agent->asked_at + interval));
    }
}

static void
on_local(Agent *agent, const Input *input, Effects *fx)
{
    ServiceReply reply;
    NodeId asker;

    g_assert(agent->waiting > 0 && agent->waiting <= WAITING_MAX);
    agent->waiting--;
    if (!service_wire_decode(input->local.bytes, &reply)) {
        return;
    }
    asker = (NodeId)(reply.id % ID_NODES);
    if (agent->handed[asker].id == reply.id) {
        agent->handed[asker].id = 0;
    }
    if (asker == agent->self) {
        on_reply(agent, asker, &reply, input->now, fx);
    } else if (asker != 0) {
        roster_wire_send(asker, false, input->local.bytes, fx);
    }
}

static void
on_message(Agent *agent, const Input *input, Effects *fx)
{
    g_autoptr(RosterDatagram) datagram =
        roster_wire_datagram(input->message.bytes);
    NodeId from = link_peer(input->message.link);
    ServiceReply reply;

    if (datagram == NULL) {
        return;
    }
    if (datagram->request.len > 0) {
        Slice bytes = slice_of(datagram->request.data, datagram->request.len);
        g_autoptr(RosterRequest) request = roster_wire_request(bytes);

        /* An agent speaks only for itself, and cannot approve itself. */
        if (request != NULL && request->verb >= ROSTER_JOIN &&
            request->verb <= ROSTER_LEAVE && request->node == from &&
            request->id % ID_NODES == from) {
            to_service(agent, request, bytes, input->now, fx);
        }
    } else if (service_wire_decode(
                   slice_of(datagram->reply.data, datagram->reply.len),
                   &reply)) {
        on_reply(agent, from, &reply, input->now, fx);
    }
}

/* Raft halts now, so the agent has to find the leader by itself. */
static void
say_farewell(Agent *agent, SimTime now, Effects *fx)
{
    ask(agent, now, fx);
    forward(agent, choose(agent, 0), fx);
}

static void
step(void *self, const Input *input, Effects *fx)
{
    Agent *agent = self;
    const RosterSettings *settings = agent->settings;

    switch (input->kind) {
    case INPUT_START:
        agent->incarnation = input->start.incarnation;
        agent->id = agent->incarnation << INCARNATION_SHIFT | agent->self;
        effects_timer(fx, TIMER_ASK,
                      input->now +
                          (agent->incarnation == 1 ? settings->join_after : 0));
        break;
    case INPUT_CONFIG:
        if (agent->started) {
            agent->attempts = 0; /* their answers confirm the old settings */
            effects_timer(fx, TIMER_ASK, input->now);
        }
        break;
    case INPUT_TIMER:
        if (input->timer.id == TIMER_HALT) {
            effects_halt(fx, "stopped");
        } else if (agent->stopping) {
            say_farewell(agent, input->now, fx);
        } else {
            ask(agent, input->now, fx);
        }
        break;
    case INPUT_STOP:
        if (settings->leave_on_stop && roster_settings_offer(settings).worker) {
            agent->stopping = true;
            effects_timer(fx, TIMER_ASK, input->now);
            effects_timer(fx, TIMER_HALT, input->now + FAREWELL);
        } else {
            effects_halt(fx, "stopped");
        }
        break;
    case INPUT_MESSAGE:
        on_message(agent, input, fx);
        break;
    case INPUT_LOCAL:
        on_local(agent, input, fx);
        break;
    default:
        break;
    }
}

static void
destroy(void *self)
{
    Agent *agent = self;

    bytes_unref(agent->request);
    g_free(agent);
}

static void
inspect(const void *data, NodeInspector *out)
{
    const Agent *agent = data;

    inspect_field(out, "agent", "%s%s, last answer from node %u",
                  agent->member ? "a member" : "not a member",
                  agent->stopping ? ", stopping" : "", agent->leader);
    if (agent->attempts > 0) {
        inspect_field(out, "agent asks", "%s since %.6f s, %u attempts",
                      roster_wire_verbs[agent->verb],
                      (double)agent->asked_at / 1e9, agent->attempts);
    }
}

MemberProtocol
roster_agent_new(const NodeSetup *setup, const RosterSettings *settings)
{
    Agent *agent = g_new0(Agent, 1);

    agent->settings = settings;
    agent->self = setup->self;
    agent->everybody.count = setup->node_count;
    agent->peers = setup->peers;
    inspect_add(setup, inspect, agent);
    return (MemberProtocol){.name = "agent",
                            .channel = CHANNEL_AGENT,
                            .self = agent,
                            .step = step,
                            .free = destroy};
}
