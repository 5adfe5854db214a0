/* SPDX-License-Identifier: Apache-2.0 */
/* The queue before a host with the key `downlink`. It stands for the port of a
 * switch, so it also works while the host is down.
 *
 * Each stream is a lane, and so are the datagrams of each sender. Lanes keep
 * their order and share the rate equally (self-clocked fair queueing, Golestani
 * 1994). The bytes of TCP take their time as EVENT_BURST, so a chunk only waits
 * for its bursts. When a burst has passed, its sender may send the next. */
#include "sim/engine/cell_private.h"
#include "sim/engine/tcp_private.h"

/* A stream sends this many bursts more than fit into its round trip. */
#define SPARE_BURSTS 6u
#define QUEUE_BYTES                                                            \
    ((uint64_t)NETEM_LIMIT_DEFAULT * (LINK_SEGMENT_SIZE + LINK_HEADER_SIZE))

typedef struct Packet {
    LinkId lane;           /* first, because it is the key of `lasts` */
    uint64_t size;         /* bytes with headers; 0: bursts have carried them */
    uint64_t turn, number; /* the place in the queue */
    Event event;
} Packet;

struct CellDownlink {
    uint64_t rate;      /* bytes per second */
    Packet *passing;    /* NULL if idle; the queue of events owns its event */
    GSequence *waiting; /* Packet */
    GHashTable *lasts;  /* the last Packet of each lane that has one */
    uint64_t count;
};

uint64_t
cell_downlink_rate(const Scenario *scenario, NodeId id)
{
    const ScenarioGroup *group = scenario_node_group(scenario, id);
    const ClientGroup *clients = scenario_client_group(scenario, id);

    return group != NULL     ? group->downlink
           : clients != NULL ? clients->downlink
                             : 0;
}

/* Returns false if @event does not come through the downlink. */
static bool
describe(const Cell *cell, const Event *event, Packet *packet)
{
    *packet = (Packet){event->stream.link, LINK_HEADER_SIZE, 0, 0, *event};
    if (event->kind == EVENT_BURST) {
        packet->lane = link_is_stream(event->stream.link)
                           ? link_far_end(event->stream.link, event->flags)
                           : link_datagram(event->flags);
        packet->size = event->stream.size;
    } else if (event->kind == EVENT_DATAGRAM) {
        size_t size = ((const Bytes *)event->data)->size;

        packet->lane = link_datagram(event->flags);
        packet->size = event->datagram.in_tcp
                           ? 0
                           : size + link_packets(size) * LINK_HEADER_SIZE;
    } else if (event->kind == EVENT_CHUNK || event->kind == EVENT_SEGMENT) {
        packet->lane = ((const Chunk *)event->data)->link;
        packet->size = tcp_chunk_size(event->data) > 0 ? 0 : LINK_HEADER_SIZE;
    } else if (event->kind != EVENT_STREAM_RESET) {
        return false;
    }
    return event->flags != cell->id && cell_link_is_remote(cell, event->flags);
}

static int
compare(const void *left, const void *right, G_GNUC_UNUSED void *data)
{
    const Packet *a = left, *b = right;

    return a->turn != b->turn
               ? (a->turn > b->turn) - (a->turn < b->turn)
               : (a->number > b->number) - (a->number < b->number);
}

static SimTime
wire_time(const CellDownlink *downlink, uint64_t size)
{
    return MAX((size * SIM_S + downlink->rate - 1) / downlink->rate, 1);
}

/* The event of @packet comes again when its last bit has passed. It keeps its
 * sender and its number, which observers read. */
static void
begin(Cell *cell, Packet *packet)
{
    cell->downlink->passing = packet;
    packet->event.at = cell->now + wire_time(cell->downlink, packet->size);
    usage_add(&cell->downlink_usage, cell->now, packet->event.at);
    queue_push(cell->queue, &packet->event);
}

static void
finish(Cell *cell)
{
    CellDownlink *downlink = cell->downlink;
    g_autofree Packet *packet = g_steal_pointer(&downlink->passing);
    GSequenceIter *next = g_sequence_get_begin_iter(downlink->waiting);
    NodeId peer = packet->event.flags;

    if (packet->event.kind == EVENT_BURST) {
        /* Datagrams in TCP may use a link that has no way back. */
        SimTime delay = cell_link(cell, peer) != NULL
                            ? tcp_delay(cell, peer)
                            : cell_link_delay(cell, peer, cell->id);

        packet->event.kind = EVENT_BURST_PASSED;
        cell_emit(cell, peer, EVENT_CLASS_LINK, cell->now + delay,
                  cell_seq(cell), 0, &packet->event);
    }
    if (g_hash_table_lookup(downlink->lasts, packet) == packet) {
        g_hash_table_remove(downlink->lasts, packet);
    }
    if (!g_sequence_iter_is_end(next)) {
        begin(cell, g_sequence_get(next));
        g_sequence_remove(next);
    }
}

bool
cell_downlink_takes(Cell *cell, const Event *event)
{
    CellDownlink *downlink = cell->downlink;
    const Packet *passing = downlink->passing, *last;
    Packet packet, *kept;

    if (passing != NULL && event_compare(event, &passing->event) == 0) {
        finish(cell);
        return false;
    }
    if (!describe(cell, event, &packet)) {
        return false;
    }
    last = g_hash_table_lookup(downlink->lasts, &packet);
    if (last == NULL && packet.size == 0) {
        return false;
    }
    if (passing != NULL) {
        packet.turn = (last ?: passing)->turn;
        if (event->kind == EVENT_DATAGRAM && packet.size > 0 &&
            packet.turn - passing->turn >
                QUEUE_BYTES / g_hash_table_size(downlink->lasts)) {
            cell_drop_datagram(cell, event, "downlink full");
            return true;
        }
    }
    packet.turn += packet.size;
    packet.number = downlink->count++;
    kept = g_memdup2(&packet, sizeof packet);
    g_hash_table_add(downlink->lasts, kept);
    if (passing == NULL) {
        begin(cell, kept);
    } else {
        g_sequence_insert_sorted(downlink->waiting, kept, compare, NULL);
    }
    return true;
}

SimTime
cell_downlink_wait(const Cell *cell, NodeId peer)
{
    const Packet *first = cell->downlink->passing;
    SimTime all = first != NULL ? wire_time(cell->downlink, first->size) : 0;
    SimTime wait = first != NULL && first->event.flags == peer ? all : 0;

    for (GSequenceIter *at = g_sequence_get_begin_iter(cell->downlink->waiting);
         !g_sequence_iter_is_end(at); at = g_sequence_iter_next(at)) {
        const Packet *packet = g_sequence_get(at);

        all += wire_time(cell->downlink, packet->size);
        wait = packet->event.flags == peer ? all : wait;
    }
    return wait;
}

uint64_t
cell_downlink_room(const StreamEnd *end, uint64_t rate, uint64_t segment)
{
    uint64_t burst = MAX(rate / segment / TCP_BURSTS_PER_S, 1) * segment;

    return end->to_downlink <
                   (unsigned __int128)rate * end->board.round_trip / SIM_S +
                       SPARE_BURSTS * burst
               ? burst
               : 0;
}

void
cell_downlink_send(Cell *cell, StreamEnd *end, const LinkBurst *burst,
                   SimTime at)
{
    Event event = {.kind = EVENT_BURST,
                   .stream.link = end->link,
                   .stream.instance = end->instance,
                   .stream.size = burst->joined};

    for (unsigned i = 0; i < burst->count; i++) {
        if ((burst->lost >> i & 1) == 0) {
            event.stream.size += link_burst_offset(burst, i + 1) -
                                 link_burst_offset(burst, i) + LINK_HEADER_SIZE;
        }
    }
    g_assert(event.stream.size > 0);
    end->to_downlink += event.stream.size;
    cell_emit(cell, link_peer(end->link), EVENT_CLASS_LINK, at, cell_seq(cell),
              0, &event);
}

void
cell_downlink_passed(Cell *cell, const Event *event)
{
    StreamEnd *end =
        tcp_lookup(cell, event->stream.link, event->stream.instance);

    if (end != NULL) {
        end->to_downlink -= MIN(event->stream.size, end->to_downlink);
        if (end->unsent_bytes > 0) {
            tcp_burst_wake(cell, end, cell->now + 1);
        }
    }
}

CellDownlink *
cell_downlink_new(uint64_t rate)
{
    return rate == 0
               ? NULL
               : g_memdup2(&(CellDownlink){.rate = rate,
                                           .waiting = g_sequence_new(NULL),
                                           .lasts = g_hash_table_new(
                                               g_int64_hash, g_int64_equal)},
                           sizeof(CellDownlink));
}

static void
drop(void *packet, G_GNUC_UNUSED void *data)
{
    cell_event_drop(&((Packet *)packet)->event);
    g_free(packet);
}

void
cell_downlink_free(CellDownlink *downlink)
{
    g_sequence_foreach(downlink->waiting, drop, NULL);
    g_sequence_free(downlink->waiting);
    g_hash_table_unref(downlink->lasts);
    g_free(downlink->passing);
    g_free(downlink);
}
