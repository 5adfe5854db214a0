/* SPDX-License-Identifier: Apache-2.0 */
/* Streams between hosts, as a program sees TCP. A program gets the bytes as
 * they were sent, or in other pieces with network.stream.read. A stream never
 * loses or reorders a byte. netmodel/scoreboard.h decides when its segments
 * leave, and a chunk becomes an event when all of its segments are through. The
 * stream stalls while the network loses them, and tries again after a time-out
 * that doubles (RFC 6298). It is reset if that
 * lasts longer than network.stream.reset, or if the process at the other end is
 * gone. After its own CLOSE, a program gets no more inputs about a stream. A
 * PAUSE closes the window: then the other end's bytes stay in the other end's
 * buffer. That end probes the window, so it is reset if this end is gone.
 *
 * SYN, SYN-ACK and FIN are chunks, too, and keep their order with the data.
 * There is no event for an acknowledgement: the sender knows at once whether a
 * chunk arrives, and whether the way back loses the answer. An end that lost
 * its state answers with a reset. A machine without power does not answer. When
 * it is back, or after network.stream.reset, the sender is reset.
 *
 * If a Linux program is at one end, flow.h adds its sockets' rules. */
#ifndef SEEDBED_TCP_H
#define SEEDBED_TCP_H

#include "sim/engine/cell.h"

typedef enum ChunkKind {
    CHUNK_SYN = 1,
    CHUNK_SYN_ACK,
    CHUNK_DATA,
    CHUNK_FIN,
    /* Only in a flow. A CHUNK_ACK has a FACT_SEND only if it is lost. */
    CHUNK_ACK,
    CHUNK_PROBE,
    CHUNK_RESET,
} ChunkKind;

/* The data of an EVENT_CHUNK. */
typedef struct Chunk {
    ChunkKind kind;
    Channel channel;
    LinkId link;       /* at the receiver */
    uint64_t instance; /* the number that the opening end gave the connection */
    uint64_t message;  /* id of the FACT_SEND */
    uint64_t seq;      /* emission number at its sender */
    Bytes *bytes;      /* DATA */
    size_t read;       /* how many of them were read, or cut off to be sent */
    GList unsent;      /* the link in StreamEnd.unsent */
    /* Only in a flow: */
    uint64_t acked, window_end;
    SimTime handshake;    /* of its sender, as in Flow */
    uint16_t segment_max; /* of its sender, as in PortsSocket */
    bool continues;       /* more bytes of the same write follow */
    SimTime stamp;        /* when it left */
    SimTime echo; /* the stamp of the chunk that it acknowledges, or 0 */
} Chunk;

void tcp_chunk_free(Chunk *chunk);

/* These carry out effects of the program. */
void tcp_open(Cell *cell, LinkId link, uint64_t seq);
/* Takes @bytes. Bytes for a stream that is not open are dropped. */
void tcp_send(Cell *cell, LinkId link, Channel channel, uint64_t seq,
              Bytes *bytes);
void tcp_close(Cell *cell, LinkId link, uint64_t seq);
void tcp_pause(Cell *cell, LinkId link, bool paused);
/* Takes the bytes of @datagram and returns true if it travels over TCP, or
 * if it is dropped because there is no connection. */
bool tcp_datagram_send(Cell *cell, CellLink *way, CellHeld datagram);
/* Returns false if the LOCAL @effect is not about a socket. */
bool tcp_ports_effect(Cell *cell, const Effect *effect);

/* If the chunk of @event will become a message for the program as soon as it
 * arrives, fills in @input and returns true. */
bool tcp_foresee(const Cell *cell, const Event *event, Input *input);

/* These handle events. */
bool tcp_chunk(Cell *cell, const Event *event);
bool tcp_reset(Cell *cell, const Event *event);
bool tcp_room(Cell *cell, const Event *event);
void tcp_window(Cell *cell, const Event *event);
void tcp_retry(Cell *cell, LinkId link, uint64_t instance);
void tcp_dead(Cell *cell, const Event *event);

/* The process ended before it read the chunk of @event. If the chunk opened a
 * connection, the peer gets the same answer as if it had arrived after that. */
void tcp_unread(Cell *cell, const Event *event);
/* The process has ended and the machine resets all streams; or the machine has
 * crashed, too. */
void tcp_kill(Cell *cell);
void tcp_crash(Cell *cell);
/* Resets this end of all streams to @peer. Returns true if one was in use. */
bool tcp_reset_all(Cell *cell, NodeId peer);
void tcp_network_changed(Cell *cell, SimTime at);
/* Judges the attempts to dial so far. Call it before a link's configuration
 * changes, and after a partition has. */
void tcp_dial_update(Cell *cell);
/* Acknowledgements from @peer now take less time than @before. */
void tcp_burst_hasten(Cell *cell, NodeId peer, SimTime before);
/* Sends the chunks that a block has held. */
void tcp_unblock(Cell *cell);
/* The process has ended. Resets the streams whose chunks a block holds. */
void tcp_forget_blocked(Cell *cell);
void tcp_free(Cell *cell);

#endif
