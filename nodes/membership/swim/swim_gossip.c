/* SPDX-License-Identifier: Apache-2.0 */
/* Spreads changed rows. Those that were sent least go first, and each is sent a
 * limited number of times (SWIM section 4.1). */
#include <string.h>

#include "nodes/membership/swim/swim_private.h"

unsigned
swim_gossip_choose(Swim *swim, SwimFits fits, uint64_t wanted, NodeId *nodes)
{
    unsigned count = 0;

    for (unsigned i = 0; i < swim->node_count && count < wanted; i++) {
        NodeId member = swim_draw_name(swim, swim->lots, i);

        if (member != swim->name && fits(swim, &swim->rows[member])) {
            nodes[count++] = swim->rows[member].known.address;
        }
    }
    return count;
}

static bool
listens(const Swim *swim, const SwimRow *row)
{
    return swim_wire_is_live(&row->known) ||
           (row->known.state == PROBE_VIEW_DEAD &&
            swim->input->now <= row->since + swim->settings.gossip_to_dead);
}

/* Sends only the row of @member, to @wanted members. */
static void
send_row(Swim *swim, NodeId member, unsigned wanted)
{
    NodeId *nodes = effects_alloc(swim->fx, wanted * sizeof(NodeId));
    unsigned count = swim_gossip_choose(swim, listens, wanted, nodes);

    for (unsigned i = 0; i < count; i++) {
        swim_send(swim, nodes[i],
                  &(SwimMessage){.kind = SWIM_GOSSIP,
                                 .update_count = 1,
                                 .updates = &swim->rows[member].known});
    }
}

void
swim_gossip_farewell(Swim *swim)
{
    if (!swim->settings.multicast) {
        send_row(swim, swim->name,
                 swim_limits_transmissions(&swim->settings, swim->live));
    }
}

/* Rounds keep their rhythm, but a member without rumours sleeps through them.
 */
static void
plan_round(Swim *swim)
{
    SimTime now = swim->input->now, interval = swim->settings.gossip_interval;

    if (swim->gossip_due || swim->rumour_count == 0 ||
        swim->settings.gossip_fanout == 0) {
        return;
    }
    if (swim->gossip_at <= now) {
        swim->gossip_at = now + interval - (now - swim->gossip_at) % interval;
    }
    swim->gossip_due = true;
    swim_timer(swim, SWIM_TIMER_GOSSIP, 0, swim->gossip_at);
}

void
swim_gossip_spread(Swim *swim, NodeId member, bool own)
{
    SwimRumour *rumours = swim->rumours;

    g_assert(swim->rows[member].known.member == member);
    if (swim->settings.multicast) {
        if (own) {
            send_row(swim, member, swim->node_count);
        }
        return;
    }
    if (swim->rumoured[member]) {
        unsigned at = --swim->rumour_count;

        while (rumours[at].member != member) {
            g_assert(at > 0);
            at--;
        }
        memmove(&rumours[at], &rumours[at + 1],
                (swim->rumour_count - at) * sizeof(SwimRumour));
    }
    swim->rumoured[member] = true;
    rumours[swim->rumour_count++] = (SwimRumour){(uint16_t)member, 0};
    plan_round(swim);
}

/* Merges @count rumours, of which the first was sent least, into the others. */
static void
put_back(Swim *swim, const SwimRumour *sent, unsigned count)
{
    SwimRumour *rumours = swim->rumours;
    unsigned from = swim->rumour_count, to = from + count;

    swim->rumour_count = to;
    for (unsigned i = 0; i < count; i++) {
        while (from > 0 &&
               rumours[from - 1].transmissions < sent[i].transmissions) {
            rumours[--to] = rumours[--from];
        }
        rumours[--to] = sent[i];
    }
}

/* Stores the updates for one message in @updates, and returns how many. */
static unsigned
take(Swim *swim, SwimUpdate *updates)
{
    unsigned limit = swim_limits_transmissions(&swim->settings, swim->live);
    unsigned count =
        MIN(swim->rumour_count, (unsigned)swim->settings.piggyback_max);
    SwimRumour kept[SWIM_PIGGYBACK_MAX];
    unsigned kept_count = 0;

    for (unsigned i = 0; i < count; i++) {
        SwimRumour rumour = swim->rumours[--swim->rumour_count];

        g_assert(swim->rumoured[rumour.member]);
        g_assert(swim->rumour_count == 0 ||
                 swim->rumours[swim->rumour_count - 1].transmissions >=
                     rumour.transmissions);
        updates[i] = swim->rows[rumour.member].known;
        if (++rumour.transmissions < limit || BUG(SWIM_GOSSIP_FOR_EVER)) {
            kept[kept_count++] = rumour;
        } else {
            swim->rumoured[rumour.member] = false;
        }
    }
    put_back(swim, kept, kept_count);
    return count;
}

void
swim_gossip_send(Swim *swim, NodeId to, SwimMessage message)
{
    const SwimUpdate *peer =
        &swim->rows[swim_settings_name(&swim->settings, to)].known;
    SwimUpdate updates[1 + SWIM_PIGGYBACK_MAX];
    unsigned count = 0;

    /* The buddy system (Lifeguard section IV-C). */
    if (message.kind == SWIM_PING && swim->settings.buddy &&
        peer->state == PROBE_VIEW_SUSPECT) {
        updates[count++] = *peer;
    }
    message.update_count = count + take(swim, updates + count);
    message.updates = updates;
    swim_send(swim, to, &message);
}

void
swim_gossip_round(Swim *swim)
{
    NodeId nodes[SWIM_CHOSEN_MAX];
    unsigned count =
        swim_gossip_choose(swim, listens, swim->settings.gossip_fanout, nodes);

    for (unsigned i = 0; i < count && swim->rumour_count > 0; i++) {
        swim_gossip_send(swim, nodes[i], (SwimMessage){.kind = SWIM_GOSSIP});
    }
    swim->gossip_due = false;
    if (count > 0) {
        plan_round(swim);
    }
}
