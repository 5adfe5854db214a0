/* SPDX-License-Identifier: Apache-2.0 */
/* One end of a stream, shared by tcp.c, tcp_send.c and tcp_read.c. */
#ifndef SEEDBED_TCP_PRIVATE_H
#define SEEDBED_TCP_PRIVATE_H

#include "sim/engine/tcp.h"

/* One end of a connection. */
typedef struct StreamEnd {
    LinkId link;
    uint64_t instance;
    bool up;      /* the program knows that the handshake is done */
    bool closing; /* after CLOSE: ends when the queue is empty */
    bool paused;
    bool finished; /* FIN has arrived; only discards further chunks */
    bool retrying; /* the first chunk will be sent again at retry_at */
    SimTime retry_at;
    SimTime retry_ns;
    SimTime failing_since; /* since when the first chunk was lost each time */
    SimTime last_arrival;  /* of the latest chunk: order is kept */
    GQueue *unsent;        /* Chunk, in order */
    GQueue *unread;        /* Chunk: arrived, but not read by the program yet */
    Stream pieces;         /* draws the sizes of the pieces that it reads */
    uint64_t unsent_bytes;
    /* Chunks on their way. The time of their acknowledgement is known. */
    GArray *unacked;        /* Unacked, in order, */
    unsigned unacked_first; /* index of the first one that still counts */
    uint64_t unacked_bytes;
    bool room_queued; /* over half full: the program waits for ROOM */
    /* The other end reads nothing, so its window is closed. Messages about the
     * window are numbered, because they may overtake each other: @window_told
     * counts those that were sent, @window_seen is the latest that arrived. */
    bool held;
    uint64_t window_told, window_seen;
} StreamEnd;

typedef struct Unacked {
    SimTime at;
    uint64_t size;
} Unacked;

/* In tcp_send.c. @seq is the number of the emission. Takes @bytes. */
void tcp_queue_chunk(Cell *cell, StreamEnd *end, ChunkKind kind,
                     Channel channel, uint64_t seq, Bytes *bytes);

/* In tcp.c. Returns NULL if there is no such stream, or another connection in
 * its place. */
StreamEnd *tcp_lookup(const Cell *cell, LinkId link, uint64_t instance);
void tcp_drop(Cell *cell, StreamEnd *end);
/* Like tcp_drop(). A peer that probes the closed window of @end is reset. */
void tcp_abandon(Cell *cell, StreamEnd *end);
/* Returns the delay to @peer without jitter. */
SimTime tcp_delay(const Cell *cell, NodeId peer);
void tcp_emit_reset(Cell *cell, NodeId peer, SimTime at, LinkId far_link,
                    uint64_t instance);

/* In tcp_read.c. Takes @chunk, which has arrived. Returns false if the program
 * gets it later. */
bool tcp_arrive(Cell *cell, StreamEnd *end, Chunk *chunk);
/* Part of the data has waited: gives the program the next piece. */
void tcp_read_next(Cell *cell, StreamEnd *end);
/* Queues an event for the data that still waits. */
void tcp_read_on(Cell *cell, const StreamEnd *end);

#endif
