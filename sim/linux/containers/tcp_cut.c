/* SPDX-License-Identifier: Apache-2.0 */
/* Cuts or delays one connection, as a proxy between its ends could. */
#include <string.h>

#include "sim/linux/containers/tcp_flow.h"

/* Gives the program of @end @text, or the end of the stream if that is NULL. */
static void
forge(Cell *cell, StreamEnd *end, const char *text, SimTime at)
{
    Chunk *chunk = tcp_chunk_new(cell, end, text ? CHUNK_DATA : CHUNK_FIN,
                                 CHANNEL_TCP, cell_seq(cell));

    chunk->link = end->link;
    chunk->stamp = cell->now;
    if (text != NULL) {
        chunk->bytes = bytes_copy(text, strlen(text));
        end->flow->undelivered += strlen(text);
    }
    cell_emit(cell, cell->id, EVENT_CLASS_LINK, at, chunk->seq, 0,
              &(Event){.kind = EVENT_CHUNK, .data = chunk});
}

bool
tcp_cut(Cell *caller, LinkId link, const Fault *fault)
{
    Cell *service = caller->world->cells[link_peer(link)];
    StreamEnd *near = tcp_find(caller, link), *far;
    FaultKind kind =
        fault->kind == FAULT_REQUEST_OUTAGE ? FAULT_REQUEST_503 : fault->kind;
    g_autofree char *response = g_uri_unescape_string(fault->send, NULL);

    g_assert(fault_kind_is(kind, FAULT_REQUEST) && fault->number != 0);
    if (near == NULL || near->flow == NULL || near->flow->cut_by != 0) {
        return false;
    }
    far = tcp_lookup(service, link_far_end(link, caller->id), near->instance);
    if (kind == FAULT_REQUEST_DELAY || kind == FAULT_REQUEST_TWIN) {
        StreamEnd *receiver = fault->before != NULL ? far : near;

        if (receiver == NULL || receiver->delayed_by != 0 ||
            (kind == FAULT_REQUEST_TWIN && fault->duration == 0)) {
            return false;
        }
        receiver->delayed_by = fault->number;
        return true;
    }
    near->flow->cut_by = fault->number;
    if (far != NULL && kind == FAULT_REQUEST_SILENCE) {
        far->flow->cut_by = fault->number;
    } else if (far != NULL) {
        tcp_break(service, far, false);
    }
    if (kind == FAULT_REQUEST_503) {
        forge(caller, near,
              response && *response
                  ? response
                  : "HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\n"
                    "Content-Length: 0\r\n\r\n",
              caller->now + 1);
    }
    if (kind == FAULT_REQUEST_503 || kind == FAULT_REQUEST_CLOSE) {
        forge(caller, near, NULL, caller->now + 2);
    } else if (kind != FAULT_REQUEST_SILENCE) {
        tcp_break(caller, near, false);
    }
    return true;
}

void
tcp_cut_end_silence(Cell *cell, unsigned line)
{
    for (unsigned i = 0; i < cell->streams->len; i++) {
        StreamEnd *end = cell->streams->pdata[i];
        bool resets = end->flow != NULL && end->flow->cut_by == line;

        if (end->delayed_by == line) {
            end->delayed_by = 0;
            resets = end->reset_waits;
            tcp_read_on(cell, end);
        }
        if (resets) {
            tcp_break(cell, end, false);
        }
    }
}
