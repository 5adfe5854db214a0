/* SPDX-License-Identifier: Apache-2.0 */
/* Nagle's algorithm between hosts, in Minshall's form: bytes that do not fill a
 * segment wait while an earlier small segment has no acknowledgement. */
#include <string.h>

#include "sim/linux/containers/tcp_flow.h"

/* Makes one chunk of @last and a small chunk before it, so that the peer reads
 * them together. */
static void
join(StreamEnd *end, Chunk *last)
{
    Chunk *first = last->unsent.prev != NULL ? last->unsent.prev->data : NULL;
    size_t size = first != NULL ? tcp_chunk_size(first) : 0;
    Bytes *both;

    if (size == 0 || size >= tcp_flow_segment_size(end) ||
        first->channel != last->channel) {
        return;
    }
    both = bytes_new(size + last->bytes->size);
    memcpy(both->data, first->bytes->data + first->read, size);
    memcpy(both->data + size, last->bytes->data, last->bytes->size);
    bytes_unref(first->bytes);
    first->bytes = both;
    first->read = 0;
    tcp_chunk_free(g_queue_pop_tail_link(end->unsent)->data);
}

void
tcp_nagle_admit(StreamEnd *end)
{
    Flow *flow = end->flow;
    uint64_t written = end->released + end->unsent_bytes, rest;
    Chunk *last;

    if (written == flow->admitted) {
        return;
    }
    last = end->unsent->tail->data;
    /* The kernel cuts a large write into bursts. Only its end can be small. */
    rest = tcp_chunk_size(last) < PORTS_BURST
               ? (written - flow->admitted) % tcp_flow_segment_size(end)
               : 0;
    flow->admitted = written;
    if (rest == 0) {
        return;
    }
    if (flow->is_linux && !flow->socket.no_delay && last->kind == CHUNK_DATA &&
        last->channel != CHANNEL_URGENT &&
        flow->status.acked < flow->small_end &&
        flow->small_end <= end->board.next) {
        flow->admitted -= rest;
        join(end, last);
    } else {
        flow->small_end = written;
    }
}
