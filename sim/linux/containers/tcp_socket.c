/* SPDX-License-Identifier: Apache-2.0 */
/* The LOCAL effects and inputs by which a Linux kernel and the engine tell each
 * other about sockets. nodes/ports.h has their rules. */
#include "sim/linux/containers/tcp_flow.h"

/* Sends ICMP's "port unreachable". */
static void
refuse_datagram(Cell *cell, LinkId link)
{
    NodeId peer = link_peer(link);
    Event event = {.kind = EVENT_SOCKET,
                   .stream.link = link_far_end(link, cell->id),
                   .stream.channel = CHANNEL_UDP};
    SimTime at =
        peer <= cell->world->host_count ? tcp_send_packet(cell, peer) : 0;

    if (at != 0) {
        cell_emit(cell, peer, EVENT_CLASS_MESSAGE, at, cell_seq(cell), 0,
                  &event);
    }
}

/* Carries out TCP_QUICKACK and TCP_NODELAY. */
static void
end_delays(Cell *cell, StreamEnd *end)
{
    Flow *flow = end->flow;

    if (flow->socket.quick_ack != 0) {
        flow->ack.ping_pong = flow->socket.quick_ack < 0;
    }
    if (flow->socket.quick_ack > 0 && flow->ack.owed && !flow->broken) {
        tcp_flow_acknowledge(cell, end);
    }
    if (flow->socket.no_delay && end->unsent_bytes > 0) {
        tcp_flow_push(cell, end);
    }
}

bool
tcp_socket_effect(Cell *cell, const Effect *effect)
{
    PortsSocket socket;
    StreamEnd *end;

    if ((effect->local.to != CHANNEL_TCP && effect->local.to != CHANNEL_UDP) ||
        effects_parts_size(effect) != sizeof socket) {
        return false;
    }
    effects_parts_gather(effect, (uint8_t *)&socket);
    if (effect->local.to == CHANNEL_UDP) {
        refuse_datagram(cell, socket.link);
    } else if ((end = tcp_find(cell, socket.link)) != NULL &&
               end->flow != NULL) {
        end->flow->socket = socket;
        end_delays(cell, end);
        tcp_flow_open_window(cell, end);
        tcp_timer_set(cell, end);
        tcp_socket_report(cell, end);
    }
    return true;
}

static bool
is_drained(const StreamEnd *end)
{
    return end->unsent->length == 0 && end->flow->acked == end->flow->sent;
}

static uint32_t
in_flight(const StreamEnd *end)
{
    return (uint32_t)(end->unacked_bytes + end->board.next - end->released);
}

/* Returns true if the kernel may be waiting for TCP_NOTSENT_LOWAT in vain. */
static bool
has_sent_enough(const StreamEnd *end)
{
    const Flow *flow = end->flow;
    uint64_t low = flow->socket.unsent_low;

    return low != 0 &&
           2 * (flow->status.acked + in_flight(end)) >=
               2 * (flow->reported.acked + flow->reported.in_flight) + low;
}

void
tcp_socket_report(Cell *cell, StreamEnd *end)
{
    Flow *flow = end->flow;
    uint32_t buffer = flow->socket.send_buffer ?: flow->reported.send_buffer;
    Event event = {.kind = EVENT_SOCKET,
                   .stream.link = end->link,
                   .stream.instance = end->instance,
                   .stream.channel = CHANNEL_TCP};

    if (!flow->report_queued && !end->closing &&
        (flow->socket.asks || (flow->socket.lingers && is_drained(end)) ||
         has_sent_enough(end) ||
         flow->status.acked - flow->reported.acked >= buffer / 4)) {
        flow->report_queued = true;
        cell_emit(cell, cell->id, EVENT_CLASS_LINK, cell->now + 1,
                  cell_seq(cell), 0, &event);
    }
}

static PortsStatus
take_status(const Cell *cell, const StreamEnd *end)
{
    Flow *flow = end->flow;
    PortsStatus status = flow->status;

    status.in_flight = in_flight(end);
    flow->report_queued = false;
    flow->socket.asks = 0;
    flow->reported = status;
    status.time_out = tcp_timer_interval(cell, end);
    status.total_retransmits += end->board.retransmits;
    status.silence = cell->now - flow->heard_at;
    status.drained = is_drained(end);
    if (flow->wait == FLOW_ACK || flow->wait == FLOW_HANDSHAKE) {
        status.retransmits =
            flow->tries - (flow->tries > 0 && flow->wait == FLOW_ACK);
    } else {
        status.probes = flow->unanswered;
    }
    return status;
}

bool
tcp_socket_input(Cell *cell, const Event *event)
{
    const StreamEnd *end =
        tcp_lookup(cell, event->stream.link, event->stream.instance);
    PortsStatus status = {.link = event->stream.link};

    if (!cell->up || (event->stream.channel == CHANNEL_TCP &&
                      (end == NULL || end->closing))) {
        return false;
    }
    if (event->stream.channel == CHANNEL_TCP) {
        status = take_status(cell, end);
    }
    tcp_ports_tell(cell, (Channel)event->stream.channel, &status,
                   sizeof status);
    return true;
}
