/* SPDX-License-Identifier: Apache-2.0 */
/* The receiving half of a stream. Data waits while the program does not read.
 * With network.stream.read, the program gets it in pieces of random sizes, as
 * from a socket. */
#include "sim/engine/cell_private.h"
#include "sim/engine/flow.h"

static void read_chunk(Cell *cell, StreamEnd *end, Chunk *chunk);
static void read_data(Cell *cell, StreamEnd *end, Chunk *chunk);

bool
tcp_arrive(Cell *cell, StreamEnd *end, Chunk *chunk)
{
    if (end->paused || end->delayed_by != 0 || end->unread->length > 0) {
        g_queue_push_tail(end->unread, chunk);
        return false;
    }
    read_chunk(cell, end, chunk);
    return true;
}

void
tcp_read_next(Cell *cell, StreamEnd *end)
{
    g_assert(end->unread->length > 0);
    read_chunk(cell, end, g_queue_pop_head(end->unread));
}

/* Gives a chunk to the program, unless the program has closed the stream. Takes
 * @chunk. */
static void
read_chunk(Cell *cell, StreamEnd *end, Chunk *chunk)
{
    LinkId link = end->link;
    ChunkKind kind = chunk->kind;

    if (ports_is_tcp(link) && tcp_ports_read(cell, end, chunk)) {
        return;
    }
    if (kind == CHUNK_DATA && !end->closing) {
        read_data(cell, end, chunk);
        return;
    }
    tcp_read_on(cell, end);
    tcp_chunk_free(chunk);
    if (kind == CHUNK_FIN) {
        bool told = !end->closing;

        tcp_drop(cell, end);
        if (told) {
            cell_input_link(cell, link, LINK_DOWN);
        }
    } else if (kind == CHUNK_SYN_ACK && !end->closing) {
        end->up = true;
        cell_input_link(cell, link, LINK_UP);
    }
}

/* Data that the program does not read now is put back to the front of the
 * queue. */
static void
read_data(Cell *cell, StreamEnd *end, Chunk *chunk)
{
    uint64_t most = cell->world->scenario->stream_read;
    Slice bytes = slice_sub(slice_bytes(chunk->bytes), chunk->read, SIZE_MAX);

    g_assert(chunk->read <= chunk->bytes->size);
    if (most > 0) {
        bytes = slice_sub(bytes, 0, 1 + stream_below(&end->pieces, most));
    }
    chunk->read += bytes.size;
    if (end->flow != NULL) {
        cell->world->flows->delivered(cell, end, bytes.size);
    }
    cell_scrap(cell, bytes_ref(chunk->bytes));
    cell->out->input.kind = INPUT_MESSAGE;
    cell->out->input.message.link = end->link;
    cell->out->input.message.channel = chunk->channel;
    cell->out->input.message.bytes = bytes;
    cell->out->record.message = chunk->message;
    cell->out->record.peer = link_peer(end->link);
    if (chunk->read < chunk->bytes->size) {
        g_queue_push_head(end->unread, chunk);
    } else {
        tcp_chunk_free(chunk);
    }
    tcp_read_on(cell, end);
    cell_step(cell);
}

void
tcp_read_on(Cell *cell, const StreamEnd *end)
{
    Event next = {.kind = EVENT_STREAM_ROOM,
                  .stream.link = end->link,
                  .stream.instance = end->instance};

    if (end->unread->length > 0) {
        cell_emit(cell, cell->id, EVENT_CLASS_LINK, cell->now + 1,
                  cell_seq(cell), 0, &next);
    }
}
