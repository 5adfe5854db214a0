/* SPDX-License-Identifier: Apache-2.0 */
/* What only streams on CHANNEL_TCP do: a program accepts or refuses them,
 * closes one half, or resets them. nodes/ports.h has the rules. */
#include "sim/engine/flow.h"

static void queue_control(Cell *cell, StreamEnd *end, ChunkKind kind,
                          uint64_t seq);

void
tcp_ports_offer(Cell *cell, StreamEnd *end)
{
    LinkId link = end->link;
    uint64_t instance = end->instance;

    g_assert(ports_is_tcp(link) && !end->up);
    if (end->flow != NULL && end->flow->opening.link != 0) {
        end->flow->opening.link = link;
        cell->out->record.peer = link_peer(link);
        tcp_ports_tell(cell, CHANNEL_TCP, &end->flow->opening,
                       sizeof(PortsOpening));
    } else {
        cell_input_link(cell, link, LINK_UP);
    }
    end = tcp_lookup(cell, link, instance);
    if (end == NULL || end->up) {
        return;
    }
    if (end->flow != NULL && end->flow->is_linux) {
        tcp_drop(cell, end); /* the backlog is full */
    } else {
        tcp_abort(cell, end);
    }
}

void
tcp_ports_open_again(Cell *cell, StreamEnd *end, uint64_t seq)
{
    g_assert(ports_is_tcp(end->link) && !end->closing);
    if (!end->up && (end->link & LINK_ACCEPTED) != 0) {
        end->up = true;
        queue_control(cell, end, CHUNK_SYN_ACK, seq);
    }
}

void
tcp_ports_send(Cell *cell, StreamEnd *end, Channel channel, uint64_t seq,
               Bytes *bytes)
{
    g_assert(ports_is_tcp(end->link) && !end->closing);
    if (end->shut || (!end->up && (end->link & LINK_ACCEPTED) != 0)) {
        bytes_unref(bytes);
    } else if (bytes->size > 0) {
        tcp_queue_chunk(cell, end, CHUNK_DATA,
                        channel == CHANNEL_URGENT ? channel : CHANNEL_TCP, seq,
                        bytes);
    } else {
        bytes_unref(bytes);
        end->shut = true;
        queue_control(cell, end, CHUNK_FIN, seq);
    }
}

void
tcp_ports_close(Cell *cell, StreamEnd *end, uint64_t seq)
{
    g_assert(ports_is_tcp(end->link) && !end->closing);
    if (end->up && end->flow != NULL && end->flow->is_linux &&
        end->flow->acked == 0) {
        tcp_drop(cell, end); /* Linux forgets half a handshake silently */
        return;
    }
    if (end->paused || !end->up) {
        tcp_abort(cell, end);
        return;
    }
    end->closing = true;
    if (!end->shut) {
        queue_control(cell, end, CHUNK_FIN, seq);
    } else if (end->flow != NULL) {
        cell->world->flows->timer_set(cell, end);
    } else if (end->unsent->length == 0) {
        tcp_finish(cell, end, MAX(end->last_arrival, cell->now + 1));
    }
}

void
tcp_ports_kill(Cell *cell, StreamEnd *end)
{
    g_assert(ports_is_tcp(end->link));
    if (end->up && !end->closing && !end->paused && end->unread->length == 0) {
        tcp_ports_close(cell, end, cell_seq(cell));
    }
}

void
tcp_ports_account(Cell *cell, StreamEnd *end, uint64_t size, SimTime at)
{
    for (end->uncredited += size; end->uncredited >= PORTS_ROOM;
         end->uncredited -= PORTS_ROOM) {
        Event room = {.kind = EVENT_STREAM_ROOM,
                      .stream.link = end->link,
                      .stream.instance = end->instance,
                      .stream.has_room = true};

        cell_emit(cell, cell->id, EVENT_CLASS_LINK, at, cell_seq(cell), 0,
                  &room);
    }
}

bool
tcp_ports_read(Cell *cell, StreamEnd *end, Chunk *chunk)
{
    bool is_data = chunk->kind == CHUNK_DATA;
    bool is_fin = chunk->kind == CHUNK_FIN;

    if (chunk->kind == CHUNK_SYN_ACK || (is_data && !end->closing)) {
        return false;
    }
    tcp_chunk_free(chunk);
    if (is_data) {
        tcp_abort(cell, end);
        return true;
    }
    tcp_read_on(cell, end);
    if (is_fin && !end->closing) {
        cell_input_link(cell, end->link, LINK_DOWN);
    }
    return true;
}

static void
queue_control(Cell *cell, StreamEnd *end, ChunkKind kind, uint64_t seq)
{
    tcp_queue_chunk(cell, end, kind, CHANNEL_TCP, seq, NULL);
}

/* Returns false if the PortsOpening of @effect has an invalid link. */
bool
tcp_ports_effect(Cell *cell, const Effect *effect)
{
    PortsOpening opening;

    if (effect->local.to != CHANNEL_TCP ||
        effects_parts_size(effect) != sizeof opening) {
        return cell->world->scenario->expect.commands &&
               cell->world->flows->socket_effect(cell, effect);
    }
    effects_parts_gather(effect, (uint8_t *)&opening);
    if (!link_is_stream(opening.link) || !ports_is_tcp(opening.link) ||
        link_peer(opening.link) - 1 >= cell->world->host_count) {
        return false;
    }
    tcp_open_between(cell, opening.link, cell_seq(cell), &opening);
    return true;
}

void
tcp_ports_tell(Cell *cell, Channel channel, const void *data, size_t size)
{
    Bytes *bytes = bytes_copy(data, size);

    cell_scrap(cell, bytes);
    cell->out->input.kind = INPUT_LOCAL;
    cell->out->input.local.from = channel;
    cell->out->input.local.bytes = slice_bytes(bytes);
    cell_step(cell);
}
