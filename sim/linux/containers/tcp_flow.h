/* SPDX-License-Identifier: Apache-2.0 */
/* The functions behind sim/engine/flow.h, and the faults of flows. */
#ifndef SEEDBED_TCP_FLOW_H
#define SEEDBED_TCP_FLOW_H

#include "sim/engine/flow.h"

/* Returns the most bytes in a segment. */
static inline uint32_t
tcp_flow_segment_size(const StreamEnd *end)
{
    return end->segment_size ?: PORTS_MSS;
}

/* tcp_flow.c. Returns NULL for a stream between two step programs. */
Flow *tcp_flow_new(const Cell *cell, LinkId link);
/* Sends the chunks that the windows allow, and sets the timer. */
void tcp_flow_push(Cell *cell, StreamEnd *end);
/* Repeats the oldest chunk that has no acknowledgement, or sends a probe. */
void tcp_flow_resend(Cell *cell, StreamEnd *end);
/* Sends an acknowledgement now. */
void tcp_flow_acknowledge(Cell *cell, StreamEnd *end);
/* Call it when @size bytes become an input. */
void tcp_flow_delivered(Cell *cell, StreamEnd *end, size_t size);
/* Call it when Flow.socket.read has grown. */
void tcp_flow_open_window(Cell *cell, StreamEnd *end);
/* Sends one reset, which arrives later than @after or is lost. */
void tcp_flow_reset(Cell *cell, LinkId link, uint64_t instance, SimTime after);
void tcp_flow_network_changed(Cell *cell, StreamEnd *end);

/* tcp_nagle.c. Advances Flow.admitted. May join the last two unsent chunks. */
void tcp_nagle_admit(StreamEnd *end);

/* tcp_timer.c. Call tcp_timer_set() after each change of the flow. */
void tcp_timer_set(Cell *cell, StreamEnd *end);
/* Begins the current wait again, without back-off. */
void tcp_timer_restart(const Cell *cell, Flow *flow);
void tcp_timer_measure(Flow *flow, SimTime round_trip);
/* Returns the retransmission time-out with its back-off. */
SimTime tcp_timer_interval(const Cell *cell, const StreamEnd *end);
void tcp_timer_ring(Cell *cell, StreamEnd *end);

/* tcp_idle.c. @chunk has come for @end, which the fault drop-idle has hit. */
void tcp_idle_refuse(Cell *cell, StreamEnd *end, const Chunk *chunk);
/* Records that the program learns of the loss of such an @end. */
void tcp_idle_note(Cell *cell, const StreamEnd *end);

/* tcp_socket.c. Queues a PortsStatus for the kernel if it needs one. */
void tcp_socket_report(Cell *cell, StreamEnd *end);
/* Returns false if the LOCAL @effect is no PortsSocket. */
bool tcp_socket_effect(Cell *cell, const Effect *effect);
/* Handles EVENT_SOCKET. */
bool tcp_socket_input(Cell *cell, const Event *event);
/* Returns true if @chunk goes on to tcp_chunk(). Otherwise takes it. */
bool tcp_flow_segment(Cell *cell, Chunk *chunk);

/* The fault drop-idle with the number @line begins, and ends. Only the world
 * may call these, because they reach both ends. The first returns true if it
 * has found a connection that was silent for @time. */
bool tcp_idle_drop(Cell *cell, unsigned line, SimTime time);
void tcp_idle_end_silence(Cell *cell, unsigned line);
/* Likewise for a @fault with FAULT_REQUEST. The first returns false if the
 * connection is gone. */
bool tcp_cut(Cell *caller, LinkId link, const Fault *fault);
void tcp_cut_end_silence(Cell *cell, unsigned line);

#endif
