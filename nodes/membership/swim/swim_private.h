/* SPDX-License-Identifier: Apache-2.0 */
/* The state of one member, and what the files of this folder call of each
 * other. Each file calls only those above it here. */
#ifndef SEEDBED_SWIM_PRIVATE_H
#define SEEDBED_SWIM_PRIVATE_H

#include "nodes/bugs.h"
#include "nodes/node_inspect.h"
#include "nodes/membership/swim/swim.h"
#include "nodes/membership/swim/swim_limits.h"
#include "nodes/membership/swim/swim_wire.h"

typedef struct SwimSuspicion {
    unsigned live; /* the size of the group when it began */
    unsigned confirmations;
    uint16_t accusers[SWIM_CONFIRMATIONS_MAX + 1];
} SwimSuspicion;

typedef struct SwimRow {
    SwimUpdate known;
    SimTime since;
    SwimSuspicion *suspicion; /* NULL unless the member is suspect */
    NodeId recheck; /* a node with this name that seems to run; 0: none */
} SwimRow;

/* A row that is still being spread. */
typedef struct SwimRumour {
    uint16_t member, transmissions;
} SwimRumour;

typedef struct SwimProbe {
    SwimUpdate target; /* as it was at the ping; member 0: no answer is due */
    uint32_t sequence;
    unsigned asked, silent;          /* helpers; those of them without a nack */
    NodeId helpers[SWIM_CHOSEN_MAX]; /* the silent ones */
} SwimProbe;

struct Swim {
    SwimSettings settings;
    NodeId self, name;
    unsigned node_count;
    const NodePeers *peers; /* NULL in a simulation */
    bool joined;            /* it has got the table of another member */
    unsigned health;        /* 0 is best */

    bool needs_admission, admitted;
    SimTime rests_until; /* after it has left */

    SwimRow *rows; /* by name, from 1 */
    unsigned live; /* rows that are alive or suspect */

    SwimProbe probe;
    uint16_t *round; /* all names, in the order of this round of probes */
    unsigned turn;   /* the next place in it */

    SwimRumour *rumours; /* those that were sent least come last */
    unsigned rumour_count;
    bool *rumoured;    /* by name */
    SimTime gossip_at; /* the next round of gossip, or the last */
    bool gossip_due;   /* its timer is set */

    uint16_t *lots;         /* all names, for random choices */
    NodeId reconnected;     /* the node that was tried last */
    SimTime reconnect_wait; /* grows up to reconnect_interval */
    bool recheck_due;       /* SWIM_TIMER_RECHECK is set */

    /* Valid during a step: */
    const Input *input;
    Effects *fx;
    uint64_t draws;
};

static inline uint64_t
swim_draw(Swim *swim, uint64_t bound)
{
    return dice_below(dice_u64(&swim->input->dice, swim->draws++), bound);
}

/* Swaps a random one of @names from @place on to @place, and returns it. Called
 * for each place in turn, this is Fisher and Yates's shuffle. */
static inline uint16_t
swim_draw_name(Swim *swim, uint16_t *names, unsigned place)
{
    uint64_t other = place + swim_draw(swim, swim->node_count - place);
    uint16_t name = names[other];

    names[other] = names[place];
    names[place] = name;
    return name;
}

static inline void
swim_timer(Swim *swim, SwimTimer timer, uint64_t number, SimTime at)
{
    effects_timer(swim->fx, number << SWIM_TIMER_BITS | timer, at);
}

static inline void
swim_send(Swim *swim, NodeId to, const SwimMessage *message)
{
    /* A strange message may have named this node. */
    if (to != swim->self) {
        Slice bytes = swim_wire_encode(message, swim->fx);

        effects_send(swim->fx, link_datagram(to), CHANNEL_MEMBERSHIP, &bytes,
                     1);
    }
}

/* Returns false before the member begins, and after its end. */
static inline bool
swim_takes_part(const Swim *swim)
{
    return swim->rows[swim->name].known.state == PROBE_VIEW_ALIVE;
}

/* Returns true if @node is not the live member that has its name. */
static inline bool
swim_lacks(const Swim *swim, NodeId node)
{
    const SwimUpdate *known =
        &swim->rows[swim_settings_name(&swim->settings, node)].known;

    return !swim_wire_is_live(known) || known->address != node;
}

typedef bool (*SwimFits)(const Swim *swim, const SwimRow *row);
/* Stores the nodes of up to @wanted random other members that fit in @nodes.
 * Returns how many. */
unsigned swim_gossip_choose(Swim *swim, SwimFits fits, uint64_t wanted,
                            NodeId *nodes);
/* Spreads the row of @member. @own is false if the news came from others. */
void swim_gossip_spread(Swim *swim, NodeId member, bool own);
/* Sends @message with the updates that are due. */
void swim_gossip_send(Swim *swim, NodeId to, SwimMessage message);
void swim_gossip_round(Swim *swim);
/* Sends the member's own row at once, as often as gossip would. */
void swim_gossip_farewell(Swim *swim);

/* Makes the first rows: its own, and the members up to @known. */
void swim_table_begin(Swim *swim, unsigned known);
/* Takes over @update if it is news, or refutes it. */
void swim_table_merge(Swim *swim, const SwimUpdate *update, bool own);
/* The suspicion of @member has run out. */
void swim_table_expire(Swim *swim, NodeId member);
/* Changes the member's own row. */
void swim_table_announce(Swim *swim, ProbeView state, uint32_t incarnation);
/* Adds @change to its local health, within the limits. */
void swim_table_rate_health(Swim *swim, int change);

/* Ends the last probe and begins the next. */
void swim_probe_period(Swim *swim);
void swim_probe_ask_helpers(Swim *swim);
void swim_probe_nack(Swim *swim, uint64_t number);
void swim_probe_handle(Swim *swim, NodeId from, const SwimMessage *message);

void swim_exchange_begin(Swim *swim);
void swim_exchange_next(Swim *swim);
void swim_exchange_reconnect(Swim *swim);
/* Plans an exchange with @node, which seems to run. There is none if the view
 * has it alive by then. */
void swim_exchange_note_alive(Swim *swim, NodeId node);
void swim_exchange_recheck(Swim *swim);
void swim_exchange_handle(Swim *swim, NodeId from, const SwimMessage *message);

/* An InspectFunction; @data is a Swim. */
void swim_inspect(const void *data, NodeInspector *out);

#endif
