/* SPDX-License-Identifier: Apache-2.0 */
/* The failure detector (SWIM section 3.1, Lifeguard section IV-A). A helper
 * keeps no state: its ping and the ack name the node that asked. */
#include "nodes/quantity.h"
#include "nodes/membership/swim/swim_private.h"

/* Returns the next member of the round. Each round has a new order of all
 * names, so a new member has a random place in it (SWIM section 4.3). */
static NodeId
next_target(Swim *swim)
{
    NodeId member;

    do {
        member = BUG(SWIM_ORDER_BIASED)
                     ? swim->round[swim->turn]
                     : swim_draw_name(swim, swim->round, swim->turn);
        if (!BUG(SWIM_ORDER_RANDOM)) {
            swim->turn = (swim->turn + 1) % swim->node_count;
        }
    } while (member == swim->name ||
             !swim_wire_is_live(&swim->rows[member].known));
    return member;
}

static void
accuse(Swim *swim)
{
    SwimUpdate accusation = swim->probe.target;

    g_assert(accusation.member != swim->name && swim_wire_is_live(&accusation));
    accusation.state =
        swim->settings.suspicion ? PROBE_VIEW_SUSPECT : PROBE_VIEW_DEAD;
    accusation.accuser = (uint16_t)swim->self;
    swim_table_merge(swim, &accusation, true);
}

void
swim_probe_period(Swim *swim)
{
    const SwimSettings *settings = &swim->settings;
    SwimProbe *probe = &swim->probe;
    SimTime now = swim->input->now;

    g_assert(probe->silent <= probe->asked);
    if (probe->target.member != 0) {
        /* If all helpers have answered, the fault is not here. */
        swim_table_rate_health(
            swim, settings->nacks && probe->asked > 0 ? (int)probe->silent : 1);
        accuse(swim);
    }
    *probe = (SwimProbe){.sequence = probe->sequence + 1};
    swim_timer(swim, SWIM_TIMER_PERIOD, 0,
               now + settings->probe_period * (swim->health + 1));
    if (swim->live > 1) {
        probe->target = swim->rows[next_target(swim)].known;
        effects_probe(swim->fx, PROBE_VIEW_PING,
                      (uint64_t[]){probe->target.member}, 1, slice_of(NULL, 0));
        swim_gossip_send(
            swim, probe->target.address,
            (SwimMessage){.kind = SWIM_PING, .sequence = probe->sequence});
        swim_timer(swim, SWIM_TIMER_HELPERS, 0,
                   now + settings->probe_timeout * (swim->health + 1));
    }
}

static bool
can_help(const Swim *swim, const SwimRow *row)
{
    return row->known.state == PROBE_VIEW_ALIVE &&
           row->known.member != swim->probe.target.member &&
           row->known.address != swim->probe.target.address;
}

void
swim_probe_ask_helpers(Swim *swim)
{
    SwimProbe *probe = &swim->probe;

    if (probe->target.member == 0) {
        return;
    }
    if (BUG(SWIM_SUSPECT_EARLY)) {
        accuse(swim);
    }
    probe->asked = probe->silent = swim_gossip_choose(
        swim, can_help, swim->settings.helpers, probe->helpers);
    for (unsigned i = 0; i < probe->asked; i++) {
        swim_gossip_send(swim, probe->helpers[i],
                         (SwimMessage){.kind = SWIM_PING_REQUEST,
                                       .sequence = probe->sequence,
                                       .node = probe->target.address});
    }
}

static void
plan_nack(Swim *swim, NodeId to, uint32_t sequence, SimTime at)
{
    if (swim->settings.nacks) {
        swim_timer(swim, SWIM_TIMER_NACK,
                   (uint64_t)to << swim_sequence_bits(swim->node_count) |
                       sequence,
                   at);
    }
}

void
swim_probe_nack(Swim *swim, uint64_t number)
{
    unsigned bits = swim_sequence_bits(swim->node_count);

    swim_gossip_send(
        swim, (NodeId)(number >> bits),
        (SwimMessage){.kind = SWIM_NACK,
                      .sequence = (uint32_t)(number % (1ull << bits))});
}

static void
help(Swim *swim, NodeId from, const SwimMessage *request)
{
    SimTime wait = (SimTime)((unsigned __int128)swim->settings.probe_timeout *
                             swim->settings.nack_after / QUANTITY_ONE);

    swim_gossip_send(swim, request->node,
                     (SwimMessage){.kind = SWIM_PING,
                                   .sequence = request->sequence,
                                   .node = from});
    plan_nack(swim, from, request->sequence, swim->input->now + wait);
}

static void
on_ack(Swim *swim, const SwimMessage *ack)
{
    SwimProbe *probe = &swim->probe;

    if (ack->node != 0) {
        plan_nack(swim, ack->node, ack->sequence, SIM_NEVER);
        swim_gossip_send(
            swim, ack->node,
            (SwimMessage){.kind = SWIM_ACK, .sequence = ack->sequence});
    } else if (ack->sequence == probe->sequence && probe->target.member != 0) {
        probe->target.member = 0;
        swim_timer(swim, SWIM_TIMER_HELPERS, 0, SIM_NEVER);
        swim_table_rate_health(swim, -1);
    }
}

static void
on_nack(SwimProbe *probe, NodeId from, uint32_t sequence)
{
    for (unsigned i = 0; sequence == probe->sequence && i < probe->silent;
         i++) {
        if (probe->helpers[i] == from) {
            probe->helpers[i] = probe->helpers[--probe->silent];
        }
    }
}

void
swim_probe_handle(Swim *swim, NodeId from, const SwimMessage *message)
{
    switch (message->kind) {
    case SWIM_PING:
        swim_gossip_send(swim, from,
                         (SwimMessage){.kind = SWIM_ACK,
                                       .sequence = message->sequence,
                                       .node = message->node});
        break;
    case SWIM_PING_REQUEST:
        help(swim, from, message);
        break;
    case SWIM_ACK:
        on_ack(swim, message);
        break;
    case SWIM_NACK:
        on_nack(&swim->probe, from, message->sequence);
        break;
    default:
        break;
    }
}
