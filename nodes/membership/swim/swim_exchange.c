/* SPDX-License-Identifier: Apache-2.0 */
/* Two members exchange their whole tables. That is how a member joins, how it
 * gets news that gossip has missed, and how the sides of a partition merge. */
#include "nodes/membership/swim/swim_private.h"

/* If the table needs several datagrams, only the last asks for an answer. */
static void
send_table(Swim *swim, NodeId to, SwimKind kind)
{
    SwimUpdate updates[SWIM_WIRE_UPDATES_MAX];
    SwimMessage message = {.kind = SWIM_EXCHANGE_REPLY, .updates = updates};

    for (NodeId member = 1; member <= swim->node_count; member++) {
        if (swim->rows[member].known.state == PROBE_VIEW_UNKNOWN) {
            continue;
        }
        if (message.update_count == SWIM_WIRE_UPDATES_MAX) {
            swim_send(swim, to, &message);
            message.update_count = 0;
        }
        updates[message.update_count++] = swim->rows[member].known;
    }
    message.kind = kind;
    swim_send(swim, to, &message);
}

/* Sets @timer to a random time within @interval, so that members do not act in
 * step. */
static void
plan_first(Swim *swim, SwimTimer timer, SimTime interval)
{
    swim_timer(swim, timer, 0,
               interval != 0 ? swim->input->now + swim_draw(swim, interval)
                             : SIM_NEVER);
}

static void
ask_to_join(Swim *swim, NodeId node)
{
    send_table(swim, node, SWIM_EXCHANGE);
    swim_timer(swim, SWIM_TIMER_EXCHANGE, 0,
               swim->input->now + swim->settings.probe_period);
}

static void
settle_in(Swim *swim)
{
    SimTime interval = swim->settings.reconnect_interval;

    /* A new member may have met only other new ones. So it soon tries the nodes
     * that it lacks, from node 1 on. */
    swim->reconnect_wait =
        swim->joined ? interval : MIN(interval, swim->settings.probe_period);
    swim->reconnected =
        swim->joined ? (NodeId)swim_draw(swim, swim->node_count) : 0;
    swim->joined = true;
    plan_first(swim, SWIM_TIMER_EXCHANGE,
               swim_limits_exchange(&swim->settings, swim->live));
    plan_first(swim, SWIM_TIMER_RECONNECT, swim->reconnect_wait);
}

void
swim_exchange_begin(Swim *swim)
{
    if (swim->joined || swim->node_count == 1) {
        settle_in(swim);
    } else {
        ask_to_join(swim, swim->self == 1 ? 2 : 1);
    }
}

static bool
is_alive(const Swim *swim, const SwimRow *row)
{
    (void)swim;
    return row->known.state == PROBE_VIEW_ALIVE;
}

void
swim_exchange_next(Swim *swim)
{
    NodeId node;

    if (!swim->joined) {
        node = 1 + (NodeId)swim_draw(swim, swim->node_count - 1);
        ask_to_join(swim, node + (node >= swim->self));
        return;
    }
    if (swim_gossip_choose(swim, is_alive, 1, &node) > 0) {
        send_table(swim, node, SWIM_EXCHANGE);
    }
    swim_timer(swim, SWIM_TIMER_EXCHANGE, 0,
               swim->input->now +
                   swim_limits_exchange(&swim->settings, swim->live));
}

void
swim_exchange_reconnect(Swim *swim)
{
    swim_timer(swim, SWIM_TIMER_RECONNECT, 0,
               swim->input->now + swim->reconnect_wait);
    swim->reconnect_wait =
        MIN(swim->reconnect_wait / 2 * 3, swim->settings.reconnect_interval);
    /* All members together try each absent node about once in an interval. */
    if (BUG(SWIM_NEVER_MERGES) ||
        swim_draw(swim, swim->live) >= swim->node_count - swim->live) {
        return;
    }
    do {
        swim->reconnected = swim->reconnected % swim->node_count + 1;
    } while (!swim_lacks(swim, swim->reconnected));
    send_table(swim, swim->reconnected, SWIM_EXCHANGE);
}

/* The wait gives gossip a chance, and limits the load. It is random, because
 * many members may get the same evidence at once. */
static void
plan_recheck(Swim *swim)
{
    SimTime half = swim->settings.probe_period / 2;

    if (!swim->recheck_due) {
        swim->recheck_due = true;
        swim_timer(swim, SWIM_TIMER_RECHECK, 0,
                   swim->input->now + half + 1 + swim_draw(swim, half));
    }
}

void
swim_exchange_note_alive(Swim *swim, NodeId node)
{
    g_assert(node >= 1 && node <= swim->node_count && swim_takes_part(swim));
    if (swim->settings.reconnect_interval != 0 && !BUG(SWIM_EVIDENCE_IGNORED)) {
        swim->rows[swim_settings_name(&swim->settings, node)].recheck = node;
        plan_recheck(swim);
    }
}

void
swim_exchange_recheck(Swim *swim)
{
    swim->recheck_due = false;
    for (unsigned i = 0; i < swim->node_count && !swim->recheck_due; i++) {
        SwimRow *row = &swim->rows[swim_draw_name(swim, swim->lots, i)];

        if (row->recheck != 0 &&
            !(is_alive(swim, row) && row->known.address == row->recheck)) {
            send_table(swim, row->recheck, SWIM_EXCHANGE);
            plan_recheck(swim);
        }
        row->recheck = 0;
    }
}

void
swim_exchange_handle(Swim *swim, NodeId from, const SwimMessage *message)
{
    for (unsigned i = 0; i < message->update_count; i++) {
        SwimUpdate update = message->updates[i];
        /* The member that admits a new one tells the others. */
        bool own = message->kind == SWIM_EXCHANGE && update.address == from;

        /* After a partition each side considers the other dead. As suspects,
         * they have time to refute that. */
        if (update.state == PROBE_VIEW_DEAD && swim->settings.rejoin &&
            swim->settings.suspicion &&
            swim_wire_is_live(&swim->rows[update.member].known)) {
            update.state = PROBE_VIEW_SUSPECT;
        }
        swim_table_merge(swim, &update, own);
    }
    if (message->kind == SWIM_EXCHANGE) {
        send_table(swim, from, SWIM_EXCHANGE_REPLY);
    }
    if (!swim->joined) {
        settle_in(swim);
    }
}
