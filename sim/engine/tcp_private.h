/* SPDX-License-Identifier: Apache-2.0 */
/* One end of a stream, shared by the files tcp*.c. */
#ifndef SEEDBED_TCP_PRIVATE_H
#define SEEDBED_TCP_PRIVATE_H

#include "netmodel/scoreboard.h"
#include "nodes/ports.h"
#include "sim/engine/tcp.h"

#define TCP_SEND_BUFFER_MAX (4u << 20) /* tcp_wmem */
/* At a rate, the segments of a quarter of a millisecond arrive together. */
#define TCP_BURSTS_PER_S 4000u

/* One end of a connection. */
typedef struct StreamEnd {
    LinkId link;
    uint64_t instance;
    bool up;      /* the program knows that the handshake is done */
    bool closing; /* after CLOSE: ends when the queue is empty */
    bool paused;
    bool reset_waits;    /* until the end of the delay */
    unsigned delayed_by; /* the fault during which all stays unread, or 0 */
    bool finished;       /* FIN has arrived; only discards further chunks */
    bool orphaned; /* its process has ended, but the machine still sends */
    bool retrying; /* the first chunk will be sent again at retry_at */
    SimTime retry_at;
    SimTime retry_ns;
    SimTime failing_since; /* since when the first chunk was lost each time */
    SimTime last_arrival;  /* of the latest chunk: order is kept */
    GQueue *unsent;        /* Chunk, in order */
    GQueue *unread;        /* Chunk: arrived, but not read by the program yet */
    Stream pieces;         /* draws the sizes of the pieces that it reads */
    uint64_t unsent_bytes;
    Scoreboard board;
    uint32_t segment_size; /* in the latest burst */
    uint32_t repaired;     /* board.retransmits at the latest progress */
    uint64_t released;     /* bytes that have become events */
    uint32_t mattered;     /* as in Fate, for the bytes behind those */
    bool clogged;          /* a clog has held the latest burst */
    bool stalled;          /* only a time-out or new bytes can repair a loss */
    SimTime wake_at;       /* the pending wake-up, or SIM_NEVER */
    SimTime turn_at, drained_at; /* the latest turn in the queue of a rate */
    int64_t turn_left;           /* segments */
    uint64_t to_downlink;  /* bytes that have not passed the peer's downlink */
    SimTime ordered_until; /* no datagram overtakes before this time */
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
    /* Only on CHANNEL_TCP: */
    bool shut;           /* the program has closed its half */
    uint64_t uncredited; /* bytes that were sent, and that no ROOM stands for */
    struct Flow *flow;   /* NULL between two step programs */
} StreamEnd;

typedef struct Unacked {
    SimTime at;
    uint64_t size;
} Unacked;

/* Returns the bytes of @chunk that are neither read nor cut off. */
static inline size_t
tcp_chunk_size(const Chunk *chunk)
{
    return chunk->bytes != NULL ? chunk->bytes->size - chunk->read : 0;
}

/* Returns how many of the unsent bytes will arrive without a gap. */
static inline uint64_t
tcp_burst_ready(const StreamEnd *end)
{
    return end->board.through - end->released;
}

/* In tcp_burst.c. Sends a burst: a lost segment, or new ones from the first
 * @most unsent bytes. Returns false if none may leave now. Then tcp_retry()
 * follows in time, unless @end is stalled. */
bool tcp_burst_send(Cell *cell, StreamEnd *end, uint64_t most);
/* States that @chunk, the first of the ready bytes, is on its way. Returns its
 * arrival. Call it in the event that has made it ready. */
SimTime tcp_burst_release(Cell *cell, StreamEnd *end, const Chunk *chunk);
/* Repeats a segment whose acknowledgement is lost. */
void tcp_burst_repeat(Cell *cell, StreamEnd *end);
/* The unheard segments of @end are acknowledged at @at. */
void tcp_burst_hear(Cell *cell, StreamEnd *end, SimTime at);
/* Asks for tcp_retry() at @at or earlier. */
void tcp_burst_wake(Cell *cell, StreamEnd *end, SimTime at);
Fact *tcp_burst_fact(Cell *cell, FactKind kind, LinkId link,
                     const Chunk *chunk);
/* Sends @chunk, which has no data, on @link. Returns false if it is lost.
 * Otherwise it arrives later than *@arrival, which gets that time. */
bool tcp_transmit(Cell *cell, LinkId link, const Chunk *chunk,
                  SimTime *arrival);
/* Sends a small packet without a fact. Returns its arrival, or 0 if it is
 * lost. */
SimTime tcp_send_packet(Cell *cell, NodeId peer);

/* In cell_downlink.c, for a peer with a downlink of @rate bytes/s. Returns the
 * most bytes of the next burst. If that is 0, tcp_retry() follows in time. */
uint64_t cell_downlink_room(const StreamEnd *end, uint64_t rate,
                            uint64_t segment);
/* The segments of @burst that are not lost reach that downlink at @at. */
void cell_downlink_send(Cell *cell, StreamEnd *end, const LinkBurst *burst,
                        SimTime at);

/* In tcp_datagram.c. Takes @chunk, which arrives at @at. */
void tcp_datagram_emit(Cell *cell, StreamEnd *end, Chunk *chunk, SimTime at);
/* Returns true if @end is a connection for datagrams with nothing to do. */
bool tcp_datagram_is_idle(const Cell *cell, const StreamEnd *end);
/* Drops @end, states the loss of its datagrams, and dials again. */
void tcp_datagram_give_up(Cell *cell, StreamEnd *end);

/* Returns how long after a first loss a live node gives up a connection for
 * datagrams: Linux probes, times out, and then allows TCP_USER_TIMEOUT. */
static inline SimTime
tcp_datagram_patience(SimTime time_out)
{
    return 2 * time_out + 2 * SIM_S;
}

/* In tcp_dial.c. The connection for datagrams to @peer ends at @lost_at, unless
 * the way is open before. Does nothing if it is failing already. */
void tcp_dial_begin(Cell *cell, NodeId peer, SimTime lost_at);
/* Returns true if @way, which must have a dial, has no connection now. */
bool tcp_dial_waits(Cell *cell, CellLink *way);
/* For a process that ends. */
void tcp_dial_forget(Cell *cell);

/* Returns network.stream.reset for a step program. */
static inline SimTime
tcp_reset_time(const Cell *cell)
{
    return cell->world->scenario->stream_reset ?: SCENARIO_STREAM_RESET;
}

/* In tcp_send.c. @seq is the number of the emission. Takes @bytes. */
void tcp_queue_chunk(Cell *cell, StreamEnd *end, ChunkKind kind,
                     Channel channel, uint64_t seq, Bytes *bytes);
Chunk *tcp_chunk_new(const Cell *cell, const StreamEnd *end, ChunkKind kind,
                     Channel channel, uint64_t seq);
/* Sends what may leave now. */
void tcp_send_queued(Cell *cell, StreamEnd *end);
/* The program has closed @end, and its FIN arrives at @arrival. */
void tcp_finish(Cell *cell, StreamEnd *end, SimTime arrival);

/* In tcp.c. Returns NULL if there is no such stream, or another connection in
 * its place. */
StreamEnd *tcp_lookup(const Cell *cell, LinkId link, uint64_t instance);
StreamEnd *tcp_find(const Cell *cell, LinkId link);
StreamEnd *tcp_add(Cell *cell, LinkId link, uint64_t instance);
/* Like tcp_open(), with the addresses of @opening unless that is NULL. */
void tcp_open_between(Cell *cell, LinkId link, uint64_t seq,
                      const PortsOpening *opening);
void tcp_drop(Cell *cell, StreamEnd *end);
/* Like tcp_drop(). A peer that probes the closed window of @end is reset. */
void tcp_abandon(Cell *cell, StreamEnd *end);
/* Like tcp_drop(). The peer is reset after the chunks that are on their way. */
void tcp_abort(Cell *cell, StreamEnd *end);
/* Ends @end without a packet. The program learns it in an event of its own,
 * because its CPU may be busy. */
void tcp_break(Cell *cell, StreamEnd *end, bool timed_out);
/* Records that @chunk has reached a node that is down. */
void tcp_note_drop(Cell *cell, const Chunk *chunk);
/* Sends resets until one arrives, or until the peer would give up. */
void tcp_answer_reset(Cell *cell, NodeId peer, LinkId far_link,
                      uint64_t instance);
/* Returns the delay to @peer without jitter. */
SimTime tcp_delay(const Cell *cell, NodeId peer);
/* @timed_out: no reset was sent; the other end gives up by itself. */
void tcp_emit_reset(Cell *cell, NodeId peer, SimTime at, LinkId far_link,
                    uint64_t instance, bool timed_out);

/* In tcp_read.c. Takes @chunk, which has arrived. Returns false if the program
 * gets it later. */
bool tcp_arrive(Cell *cell, StreamEnd *end, Chunk *chunk);
/* Part of the data has waited: gives the program the next piece. */
void tcp_read_next(Cell *cell, StreamEnd *end);
/* Queues an event for the data that still waits. */
void tcp_read_on(Cell *cell, const StreamEnd *end);

/* Gives a kernel a copy of @data as INPUT_LOCAL. */
void tcp_ports_tell(Cell *cell, Channel channel, const void *data, size_t size);

/* In tcp_ports.c, for streams on CHANNEL_TCP. Each may drop @end. */

/* Asks the program whether it accepts @end. */
void tcp_ports_offer(Cell *cell, StreamEnd *end);
/* These carry out effects. tcp_ports_send() takes @bytes. */
void tcp_ports_open_again(Cell *cell, StreamEnd *end, uint64_t seq);
void tcp_ports_send(Cell *cell, StreamEnd *end, Channel channel, uint64_t seq,
                    Bytes *bytes);
void tcp_ports_close(Cell *cell, StreamEnd *end, uint64_t seq);
/* The process has ended. Closes @end unless it has unread data. Keeps @end. */
void tcp_ports_kill(Cell *cell, StreamEnd *end);
/* The peer acknowledges @size bytes at @at. */
void tcp_ports_account(Cell *cell, StreamEnd *end, uint64_t size, SimTime at);
/* Returns false if @chunk is read as on other streams. Otherwise takes it. */
bool tcp_ports_read(Cell *cell, StreamEnd *end, Chunk *chunk);

#endif
