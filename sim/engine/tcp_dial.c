/* SPDX-License-Identifier: Apache-2.0 */
/* Dials a lost connection for datagrams again, at the times of a live node
 * (nodes/live/network). A large cluster can lose many connections at once, so
 * attempts are no events. They are judged when a datagram needs the result, and
 * before the network changes. */
#include "sim/engine/cell_private.h"
#include "sim/engine/tcp_private.h"

/* A live node dials after a pause, and ends an attempt in the first sweep after
 * its time limit. At that limit, Linux also repeats the SYN. */
#define AGAIN_FIRST (10 * SIM_MS)
#define DIAL_LIMIT  SIM_S
#define SWEEP       (250 * SIM_MS)

typedef struct Dial {
    NodeId peer;
    SimTime lost_at, up_at; /* there is no connection between these times */
    SimTime began_at;       /* of the current attempt */
    bool repeats;           /* the next SYN is the second of that attempt */
    bool arrived;           /* the latest SYN has reached the peer */
    bool cut;     /* a direction is closed since the network last changed */
    GList listed; /* in Cell.dials */
} Dial;

static bool
is_cut(Cell *cell, NodeId peer, CellLink *way)
{
    return cell_link_check(cell, peer, way) != PARTITION_OPEN ||
           cell_link_cut_back(cell, peer, way);
}

void
tcp_dial_begin(Cell *cell, NodeId peer, SimTime lost_at)
{
    CellLink *way = cell_link(cell, peer);

    g_assert(way != NULL);
    if (way->dial == NULL) {
        way->dial = g_new(Dial, 1);
        *way->dial = (Dial){.peer = peer,
                            .lost_at = lost_at,
                            .up_at = SIM_NEVER,
                            .began_at = lost_at + AGAIN_FIRST,
                            .cut = is_cut(cell, peer, way),
                            .listed.data = way};
        g_queue_push_tail_link(&cell->dials, &way->dial->listed);
    }
}

static void
forget(Cell *cell, CellLink *way)
{
    g_queue_unlink(&cell->dials, &way->dial->listed);
    g_clear_pointer(&way->dial, g_free);
}

bool
tcp_dial_waits(Cell *cell, CellLink *way)
{
    Dial *dial = way->dial;
    SimTime syn_at;

    while (dial->up_at == SIM_NEVER &&
           (syn_at = dial->began_at + dial->repeats * DIAL_LIMIT) < cell->now) {
        SimTime ends_at = ((dial->began_at + DIAL_LIMIT) / SWEEP + 1) * SWEEP;
        SimTime round_trip = tcp_delay(cell, dial->peer) + way->delay_back;
        /* A first SYN is never too slow, because runs begin connected. */
        bool open =
            !dial->cut && (!dial->repeats || syn_at + round_trip < ends_at);
        /* The peer repeats its answer to the first SYN, which looks slow. */
        bool late = open && dial->repeats && dial->arrived &&
                    !cell_link_loses(way, way->back);

        dial->arrived = open && !cell_link_loses(way, way->link.config);
        if (late || (dial->arrived && !cell_link_loses(way, way->back))) {
            dial->up_at = MIN(syn_at + round_trip, ends_at);
            way->handshake = round_trip + late * DIAL_LIMIT;
        } else if (dial->repeats) {
            dial->began_at = ends_at + AGAIN_FIRST;
        }
        dial->repeats = !dial->repeats;
    }
    if (dial->up_at <= cell->now) {
        forget(cell, way);
    }
    return way->dial != NULL && dial->lost_at <= cell->now;
}

void
tcp_dial_update(Cell *cell)
{
    for (GList *at = cell->dials.head, *next; at != NULL; at = next) {
        CellLink *way = at->data;
        NodeId peer = way->dial->peer;

        next = at->next;
        if (tcp_dial_waits(cell, way)) {
            way->dial->cut = is_cut(cell, peer, way);
        } else if (way->dial != NULL &&
                   cell_link_check(cell, peer, way) != PARTITION_CUT) {
            forget(cell, way); /* the cut was short enough */
        }
    }
}

void
tcp_dial_forget(Cell *cell)
{
    while (cell->dials.head != NULL) {
        forget(cell, cell->dials.head->data);
    }
}
