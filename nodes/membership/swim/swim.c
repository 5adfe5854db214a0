/* SPDX-License-Identifier: Apache-2.0 */
/* Hands each input to the part that it is for. */
#include <string.h>

#include "nodes/node_set.h"
#include "nodes/membership/swim/swim_private.h"

static void
begin(Swim *swim, unsigned known)
{
    SimTime now = swim->input->now;

    /* An answer from before a restart must not fit a new probe. */
    swim->probe.sequence = (uint32_t)swim_draw(swim, 1u << 20);
    swim->gossip_at = now + swim_draw(swim, swim->settings.gossip_interval);
    swim->joined = known > 0;
    swim_table_begin(swim, known);
    swim_timer(swim, SWIM_TIMER_PERIOD, 0,
               now + swim_draw(swim, swim->settings.probe_period));
    swim_exchange_begin(swim);
}

static void
say_farewell(Swim *swim)
{
    if (swim_takes_part(swim)) {
        swim_table_announce(swim, PROBE_VIEW_LEFT,
                            swim->rows[swim->name].known.incarnation);
        swim_gossip_farewell(swim);
    }
}

/* Forgets the group, so that the member can begin again as after a restart. */
static void
leave(Swim *swim)
{
    say_farewell(swim);
    for (NodeId member = 1; member <= swim->node_count; member++) {
        if (swim->rows[member].suspicion != NULL) {
            swim_timer(swim, SWIM_TIMER_SUSPICION, member, SIM_NEVER);
            g_free(swim->rows[member].suspicion);
        }
        swim->rows[member] = (SwimRow){0};
        swim->rumoured[member] = false;
    }
    for (SwimTimer timer = SWIM_TIMER_PERIOD; timer <= SWIM_TIMER_RECONNECT;
         timer++) {
        swim_timer(swim, timer, 0, SIM_NEVER);
    }
    swim->probe = (SwimProbe){0};
    swim->health = swim->turn = swim->rumour_count = 0;
    swim->gossip_due = swim->recheck_due = false;
    /* The timers of nacks have run out by then. */
    swim->rests_until = swim->input->now + swim->settings.probe_period;
}

/* Timers give the change a step of its own, which checks can recognise. */
static void
on_admission(Swim *swim, bool admitted)
{
    SimTime now = swim->input->now;

    if (admitted != swim->admitted) {
        swim->admitted = admitted;
        swim_timer(swim, SWIM_TIMER_LEAVE, 0, admitted ? SIM_NEVER : now);
        swim_timer(swim, SWIM_TIMER_BEGIN, 0,
                   admitted &&
                           swim_state(swim, swim->name) == PROBE_VIEW_UNKNOWN
                       ? MAX(now, swim->rests_until)
                       : SIM_NEVER);
    }
}

static void
on_start(Swim *swim)
{
    unsigned known = MIN((unsigned)swim->settings.acquainted, swim->node_count);

    swim->admitted &= swim->input->start.incarnation == 1;
    if (swim->needs_admission && !swim->admitted) {
        return;
    }
    if (swim->input->start.incarnation > 1) {
        begin(swim, 0);
    } else if (swim->self <= known) {
        begin(swim, known);
    } else {
        swim_timer(swim, SWIM_TIMER_BEGIN, 0,
                   swim->input->now + (swim->self - MAX(known, 1)) *
                                          swim->settings.join_interval);
    }
}

static void
on_timer(Swim *swim, TimerId id)
{
    SwimTimer timer = (SwimTimer)(id & ((1u << SWIM_TIMER_BITS) - 1));

    if (timer != SWIM_TIMER_BEGIN && !swim_takes_part(swim)) {
        return;
    }
    switch (timer) {
    case SWIM_TIMER_BEGIN:
        begin(swim, 0);
        break;
    case SWIM_TIMER_LEAVE:
        leave(swim);
        break;
    case SWIM_TIMER_PERIOD:
        swim_probe_period(swim);
        break;
    case SWIM_TIMER_HELPERS:
        swim_probe_ask_helpers(swim);
        break;
    case SWIM_TIMER_GOSSIP:
        swim_gossip_round(swim);
        break;
    case SWIM_TIMER_EXCHANGE:
        swim_exchange_next(swim);
        break;
    case SWIM_TIMER_RECONNECT:
        swim_exchange_reconnect(swim);
        break;
    case SWIM_TIMER_RECHECK:
        swim_exchange_recheck(swim);
        break;
    case SWIM_TIMER_SUSPICION:
        swim_table_expire(swim, (NodeId)(id >> SWIM_TIMER_BITS));
        break;
    case SWIM_TIMER_NACK:
        swim_probe_nack(swim, id >> SWIM_TIMER_BITS);
        break;
    }
}

/* A node that restarts under another name still answers the pings for its old
 * one, so only the node itself can end that name. It tells @from directly,
 * because its own row for the name may belong to another node by now. Removes
 * such news from @updates, and returns how many are left. */
static unsigned
disown_old_names(Swim *swim, NodeId from, SwimUpdate *updates, unsigned count)
{
    unsigned kept = 0;

    for (unsigned i = 0; i < count; i++) {
        if (swim_wire_is_old_name(&updates[i], swim->self, swim->name)) {
            updates[i].state = PROBE_VIEW_LEFT;
            updates[i].accuser = 0;
            swim_send(swim, from,
                      &(SwimMessage){.kind = SWIM_GOSSIP,
                                     .update_count = 1,
                                     .updates = &updates[i]});
        } else {
            updates[kept++] = updates[i];
        }
    }
    return kept;
}

static void
on_message(Swim *swim, LinkId link, Slice bytes)
{
    NodeId from = link_peer(link);
    SwimUpdate room[SWIM_WIRE_UPDATES_MAX];
    SwimMessage message;

    if (!swim_takes_part(swim) || link_is_stream(link) ||
        from > swim->node_count ||
        !swim_wire_decode(bytes, swim->node_count, &message, room)) {
        return;
    }
    message.update_count =
        disown_old_names(swim, from, room, message.update_count);
    if (swim_wire_is_exchange(message.kind)) {
        swim_exchange_handle(swim, from, &message);
        return;
    }
    /* In a large group the rows are rarely in the cache. */
    for (unsigned i = 0; i < message.update_count; i++) {
        __builtin_prefetch(&swim->rows[room[i].member]);
    }
    /* The updates come first, so that an ack can carry a refutation. */
    for (unsigned i = 0; i < message.update_count; i++) {
        swim_table_merge(swim, &message.updates[i], false);
    }
    swim_probe_handle(swim, from, &message);
    /* A node that is not in the view gets no pings, and so hardly any news. */
    if (message.kind == SWIM_PING && swim_takes_part(swim) &&
        swim_lacks(swim, from)) {
        swim_exchange_note_alive(swim, from);
    }
}

/* @bytes are from swim_admit() or swim_note_alive(). */
static void
on_local(Swim *swim, Slice bytes)
{
    NodeId node;

    if (bytes.size != sizeof(node)) {
        on_admission(swim, bytes.data[0] != 0);
    } else if (swim_takes_part(swim)) {
        memcpy(&node, bytes.data, sizeof(node));
        swim_exchange_note_alive(swim, node);
    }
}

static void
on_config(Swim *swim, Slice bytes)
{
    SwimSettings fresh;

    if (!swim_settings_pick(&fresh, bytes) ||
        fresh.metadata == swim->settings.metadata) {
        return;
    }
    swim->settings.metadata = fresh.metadata;
    if (swim_takes_part(swim)) {
        swim_table_announce(swim, PROBE_VIEW_ALIVE,
                            swim->rows[swim->name].known.incarnation + 1);
    }
}

static void
step(void *self, const Input *input, Effects *fx)
{
    Swim *swim = self;

    swim->input = input;
    swim->fx = fx;
    swim->draws = 0;
    if (swim->peers != NULL) {
        swim->node_count = swim->peers->node_count;
    }
    switch (input->kind) {
    case INPUT_START:
        on_start(swim);
        break;
    case INPUT_TIMER:
        on_timer(swim, input->timer.id);
        break;
    case INPUT_MESSAGE:
        on_message(swim, input->message.link, input->message.bytes);
        break;
    case INPUT_CONFIG:
        on_config(swim, input->config.bytes);
        break;
    case INPUT_LOCAL:
        on_local(swim, input->local.bytes);
        break;
    case INPUT_STOP:
        say_farewell(swim);
        effects_halt(fx, "stopped");
        break;
    default:
        break;
    }
}

Swim *
swim_new(const NodeSetup *setup, const SwimSettings *settings)
{
    Swim *swim = g_new0(Swim, 1);
    /* A live cluster may grow. */
    unsigned count =
        MAX(setup->node_count, setup->peers != NULL ? NODE_SET_MAX : 0);

    g_assert(count <= SWIM_NODES_MAX);
    swim->settings = *settings;
    swim->self = setup->self;
    swim->name = swim_settings_name(&swim->settings, setup->self);
    swim->node_count = setup->node_count;
    swim->peers = setup->peers;
    swim->rows = g_new0(SwimRow, count + 1);
    swim->rumours = g_new(SwimRumour, count);
    swim->rumoured = g_new0(bool, count + 1);
    swim->round = g_new(uint16_t, count);
    swim->lots = g_new(uint16_t, count);
    for (unsigned i = 0; i < count; i++) {
        swim->round[i] = swim->lots[i] = (uint16_t)(i + 1);
    }
    inspect_add(setup, swim_inspect, swim);
    return swim;
}

static void
destroy(void *self)
{
    Swim *swim = self;

    for (NodeId member = 1; member <= swim->node_count; member++) {
        g_free(swim->rows[member].suspicion);
    }
    g_free(swim->rows);
    g_free(swim->rumours);
    g_free(swim->rumoured);
    g_free(swim->round);
    g_free(swim->lots);
    g_free(swim);
}

MemberProtocol
swim_protocol(Swim *swim)
{
    return (MemberProtocol){.name = "swim",
                            .channel = CHANNEL_MEMBERSHIP,
                            .self = swim,
                            .step = step,
                            .free = destroy};
}

void
swim_need_admission(Swim *swim, bool founder)
{
    swim->needs_admission = true;
    swim->admitted = founder;
}

void
swim_admit(bool admitted, Effects *fx)
{
    effects_local(fx, CHANNEL_MEMBERSHIP, slice_of(admitted ? "\1" : "", 1));
}

void
swim_note_alive(const Swim *swim, NodeId node, Effects *fx)
{
    if (node <= swim->node_count &&
        swim_state(swim, node) != PROBE_VIEW_ALIVE) {
        NodeId *copy = effects_alloc(fx, sizeof(node));

        *copy = node;
        effects_local(fx, CHANNEL_MEMBERSHIP, slice_of(copy, sizeof(node)));
    }
}

ProbeView
swim_state(const Swim *swim, NodeId member)
{
    return member <= swim->node_count
               ? (ProbeView)swim->rows[member].known.state
               : PROBE_VIEW_UNKNOWN;
}
