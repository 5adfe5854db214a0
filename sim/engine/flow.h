/* SPDX-License-Identifier: Apache-2.0 */
/* TCP as Linux has it, for the streams with a Linux program at one end or both:
 * acknowledgements, windows and time-outs. The machine does this work without a
 * step of its program, also when the program is paused or has ended.
 *
 * As on other streams, bytes behind a gap become an event only when the gap is
 * filled. So each byte arrives once and in order, and observers need no
 * reassembly. Where Linux would send a duplicate, a CHUNK_PROBE asks for the
 * same acknowledgement.
 *
 * Sequence numbers begin at 0. SYN, SYN-ACK and FIN count as one byte. */
#ifndef SEEDBED_FLOW_H
#define SEEDBED_FLOW_H

#include "sim/engine/tcp_private.h"
#include "sim/util/delayed_ack.h"

/* What the timer of an end waits for. */
typedef enum FlowWait {
    FLOW_IDLE,      /* the time for a keep-alive probe */
    FLOW_HANDSHAKE, /* the answer to a SYN or SYN-ACK */
    FLOW_ACK,
    FLOW_WINDOW,
    FLOW_CLOSED, /* the end of FIN-WAIT-2 or TIME-WAIT */
} FlowWait;

typedef struct Flow {
    bool is_linux;        /* false: this end belongs to a step program */
    bool broken;          /* an EVENT_STREAM_RESET will drop this end */
    PortsOpening opening; /* its link is 0 between first addresses */
    PortsSocket socket;
    PortsStatus status;
    PortsStatus reported; /* the latest that the kernel has got */
    bool report_queued;

    /* When the accepting end was made, plus 1; 0 until its SYN-ACK arrives. A
     * repeated SYN makes a second end if the first is gone. This tells them
     * apart, as the first sequence number does in TCP. */
    SimTime handshake;

    uint64_t sent, acked, peer_window_end; /* sequence numbers */
    SimTime lost_at;      /* when a SYN-ACK or FIN was lost; 0: it wasn't */
    bool resends_at_heal; /* does not wait for the timer after this partition */
    /* These two count bytes of data, as StreamEnd.released does. */
    uint64_t admitted;  /* Nagle's algorithm holds back the bytes after these */
    uint64_t small_end; /* the end of the latest segment that was not full */

    uint64_t received, window_end; /* sequence numbers */
    bool peer_ended;               /* its FIN has arrived */
    uint64_t undelivered;          /* bytes that wait to become inputs */
    uint64_t tuned_read;           /* socket.read at tuned_at */
    SimTime tuned_at;
    DelayedAck ack;
    SimTime echo;       /* for the next chunk that leaves */
    SimTime data_stamp; /* of the latest data that has arrived */

    bool spoke_last;     /* the latest data were sent by this end */
    unsigned dropped_by; /* the number of a fault drop-idle, or 0 */
    bool silenced;       /* that fault is in force */

    unsigned cut_by; /* the fault after which no segment arrives, or 0 */

    FlowWait wait;
    unsigned tries, unanswered;
    SimTime waits_since, tried_at, heard_at;
    SimTime asked_at;  /* the time of the first unanswered try */
    SimTime queued_at; /* of the timer's event, or SIM_NEVER */
} Flow;

/* Each CHUNK_SYN that a flow transmits is one of these. */
typedef struct FlowSyn {
    Chunk chunk;
    PortsOpening opening;
} FlowSyn;

/* The rules of flows. tcp_flow.h describes the functions. */
typedef struct FlowOps {
    Flow *(*make)(const Cell *cell, LinkId link);
    void (*push)(Cell *cell, StreamEnd *end);
    bool (*segment)(Cell *cell, Chunk *chunk);
    void (*delivered)(Cell *cell, StreamEnd *end, size_t size);
    void (*reset)(Cell *cell, LinkId link, uint64_t instance, SimTime after);
    void (*network_changed)(Cell *cell, StreamEnd *end);
    void (*timer_set)(Cell *cell, StreamEnd *end);
    void (*timer_ring)(Cell *cell, StreamEnd *end);
    void (*idle_note)(Cell *cell, const StreamEnd *end);
    bool (*socket_effect)(Cell *cell, const Effect *effect);
    bool (*socket_input)(Cell *cell, const Event *event);
} FlowOps;

#endif
