/* SPDX-License-Identifier: Apache-2.0 */
/* TCP and UDP with ports, between the hosts of a simulation. Linux programs and
 * scripts use them. A live host has neither.
 *
 * A stream on CHANNEL_TCP differs from other streams:
 *
 * - Its id has both ports, see ports_stream().
 * - LINK_UP of a stream that the peer opens is a request. The program accepts
 *   with an OPEN in the same step. Otherwise the peer gets LINK_RESET.
 * - A SEND of no bytes closes the sender's half. LINK_DOWN says that the peer
 *   has closed its half. The program may still send, and has to CLOSE.
 * - A CLOSE during a PAUSE resets the stream, as close() does with unread data.
 *   So do bytes that arrive after a CLOSE.
 * - INPUT_ROOM comes each time that the peer has acknowledged PORTS_ROOM bytes.
 * - If the peer does not answer, the state is PORTS_TIMED_OUT, not LINK_RESET.
 * - If the program ends, its machine closes the stream in good order.
 *
 * A datagram on CHANNEL_UDP begins with the ports of its sender and its
 * receiver, in big-endian order.
 *
 * A Linux kernel gets no INPUT_ROOM. It describes a socket with a PortsSocket
 * in a LOCAL effect for CHANNEL_TCP. It gets a PortsStatus as INPUT_LOCAL when
 * it asks, when a quarter of the send buffer has become free, when half of
 * `unsent_low` has left, and when the handshake of an accepted stream is
 * complete. It refuses a request with a CLOSE; without any answer, the peer
 * tries again.
 *
 * Between two kernels, an urgent byte is a message of its own in the stream,
 * with the channel CHANNEL_URGENT.
 *
 * On CHANNEL_UDP, the same effect tells another kernel that its datagram has
 * found no socket. Only `link` counts, which has the ports of the datagram.
 *
 * All that is between the hosts' first addresses, such as 10.0.0.1. For other
 * addresses, a PortsOpening in a LOCAL effect for CHANNEL_TCP replaces the OPEN
 * of a stream, and a kernel gets it as INPUT_LOCAL in place of LINK_UP. All
 * other packets are whole frames, in datagrams on CHANNEL_ETHERNET. */
#ifndef SEEDBED_PORTS_H
#define SEEDBED_PORTS_H

#include "nodes/node.h"

enum {
    CHANNEL_TCP = 15,
    CHANNEL_UDP = 16,
    CHANNEL_ETHERNET = 19,
    CHANNEL_URGENT = 20,
};

#define PORTS_TIMED_OUT   ((LinkState)(LINK_RESET + 1))
#define PORTS_ROOM        ((size_t)64 << 10)
#define PORTS_HEADER_SIZE 4u /* of a datagram */
/* Between a Linux program and a step program, the streams of another channel
 * appear at this port plus the channel. */
#define PORTS_CHANNELS 46000u

#define PORTS_MSS   1448u
#define PORTS_BURST 16384u /* bytes that travel together */
/* Between kernels, bursts are larger once the congestion window holds two of
 * them, as with segmentation offload. */
#define PORTS_BULK_BURST       65536u
#define PORTS_BULK_WINDOW      (2 * PORTS_BULK_BURST)
#define PORTS_FIRST_WINDOW     14480u /* ten segments (RFC 6928) */
#define PORTS_WINDOWS_BUFFERED 5u     /* congestion windows in a send buffer */
#define PORTS_LINEAR_SYNS      4u     /* tcp_syn_linear_timeouts */
#define PORTS_TIME_WAIT        (60 * SIM_S)

/* These three have no padding, because they go into the digest. Their sizes
 * tell them apart. */
typedef struct PortsOpening {
    LinkId link;
    uint8_t source[16], target[16]; /* IPv4 is mapped to IPv6 */
} PortsOpening;

typedef struct PortsSocket {
    LinkId link;
    uint64_t read;                   /* bytes that the program has read */
    SimTime user_timeout, keep_idle; /* 0: off */
    SimTime keep_interval;
    uint16_t keep_count, syn_retries;
    uint16_t no_delay;
    int16_t quick_ack; /* TCP_QUICKACK has just been set (1) or cleared (-1) */
    uint32_t send_buffer, receive_buffer; /* 0: it grows with the traffic */
    /* As the options of tcp(7); 0: the default. */
    uint32_t unsent_low, window_clamp;
    uint16_t segment_max;
    int16_t fin_wait_s; /* negative: resets in place of FIN-WAIT-2 */
    uint16_t thin_linear;
    uint8_t asks;    /* not 0: wants a status now */
    uint8_t lingers; /* not 0: wants a status when all is acknowledged */
} PortsSocket;

typedef struct PortsStatus {
    LinkId link;
    uint64_t acked;                          /* bytes */
    SimTime round_trip, variation, time_out; /* SRTT, RTTVAR and RTO */
    SimTime silence;                         /* since the peer's last packet */
    uint32_t send_buffer, receive_buffer, congestion_window, in_flight;
    uint32_t retransmits, total_retransmits, probes; /* as in TCP_INFO */
    uint16_t drained;     /* not 0: all is acknowledged, also a FIN */
    uint16_t segment_max; /* the lower TCP_MAXSEG of both ends, or 0 */
} PortsStatus;

static inline PortsStatus
ports_first_status(LinkId link)
{
    return (PortsStatus){.link = link,
                         .send_buffer =
                             PORTS_FIRST_WINDOW * PORTS_WINDOWS_BUFFERED,
                         .receive_buffer = 128 << 10,
                         .congestion_window = PORTS_FIRST_WINDOW};
}

/* Returns the lower of two limits, where 0 is none. */
static inline uint16_t
ports_lower(uint16_t a, uint16_t b)
{
    return a != 0 && (b == 0 || a < b) ? a : b;
}

/* Returns the most bytes in a segment, at most @usual. Time stamps take 12
 * bytes of a TCP_MAXSEG. */
static inline unsigned
ports_segment(unsigned segment_max, unsigned usual)
{
    return segment_max != 0 && segment_max - 12 < usual ? segment_max - 12
                                                        : usual;
}

/* Returns @wait, doubled for each of @tries after the first @linear ones, up to
 * two minutes. */
static inline SimTime
ports_back_off(SimTime wait, unsigned tries, unsigned linear)
{
    for (; tries > linear && wait < 120 * SIM_S; tries--) {
        wait = wait < 60 * SIM_S ? 2 * wait : 120 * SIM_S;
    }
    return wait;
}

/* A handshake with TCP_SYNCNT @retries ends at its first time-out after the
 * time that this returns. */
static inline SimTime
ports_handshake_time(unsigned retries)
{
    SimTime sum = 0;

    for (unsigned tries = 0; tries <= retries; tries++) {
        sum += ports_back_off(SIM_S, tries, 0);
    }
    return sum;
}

/* Returns the id of a stream from the port @source to @port of @peer. */
static inline LinkId
ports_stream(NodeId peer, uint16_t port, uint16_t source)
{
    return link_stream(peer, CHANNEL_TCP, (uint32_t)source << 16 | port) |
           (LinkId)(source >> 8) << 54;
}

static inline bool
ports_is_tcp(LinkId link)
{
    return link_channel(link) == CHANNEL_TCP;
}

/* Returns the port of the end that accepts the stream. */
static inline uint16_t
ports_target(LinkId link)
{
    return (uint16_t)link;
}

/* Returns the port of the end that opens the stream. */
static inline uint16_t
ports_source(LinkId link)
{
    return (uint16_t)((link >> 16 & 0xff) | (link >> 54 & 0xff) << 8);
}

/* Returns the channel that appears at @port, or CHANNEL_TCP. */
static inline Channel
ports_channel(uint16_t port)
{
    Channel channel = port - PORTS_CHANNELS;

    return channel >= 1 && channel <= CHANNEL_MAX ? channel : CHANNEL_TCP;
}

static inline void
ports_put_header(uint8_t *datagram, uint16_t source, uint16_t target)
{
    datagram[0] = (uint8_t)(source >> 8);
    datagram[1] = (uint8_t)source;
    datagram[2] = (uint8_t)(target >> 8);
    datagram[3] = (uint8_t)target;
}

/* Reads the ports of a datagram and removes them from *@bytes. Returns false if
 * the datagram is too short. */
static inline bool
ports_take_header(Slice *bytes, uint16_t *source, uint16_t *target)
{
    if (bytes->size < PORTS_HEADER_SIZE) {
        return false;
    }
    *source = (uint16_t)(bytes->data[0] << 8 | bytes->data[1]);
    *target = (uint16_t)(bytes->data[2] << 8 | bytes->data[3]);
    bytes->data += PORTS_HEADER_SIZE;
    bytes->size -= PORTS_HEADER_SIZE;
    return true;
}

/* Like ports_take_header(), for a datagram on any channel. Returns false if it
 * is not UDP. */
static inline bool
ports_take_udp(Channel channel, Slice *bytes, uint16_t *source,
               uint16_t *target)
{
    bool is_frame = channel == CHANNEL_ETHERNET && bytes->size >= 42;
    unsigned version = is_frame ? bytes->data[14] >> 4 : 0;
    size_t start = version == 4 ? 34 : 54;
    uint16_t length, sum;

    if (version == 0 || bytes->size < start + 8 ||
        bytes->data[version == 4 ? 23 : 20] != 17) {
        return channel == CHANNEL_UDP &&
               ports_take_header(bytes, source, target);
    }
    bytes->data += start;
    bytes->size -= start;
    return ports_take_header(bytes, source, target) &&
           ports_take_header(bytes, &length, &sum);
}

/* Returns true if @input asks to accept a stream, and stores its id. */
static inline bool
ports_is_request(const Input *input, LinkId *link)
{
    if (input->kind == INPUT_LOCAL && input->local.from == CHANNEL_TCP &&
        input->local.bytes.size == sizeof(PortsOpening)) {
        __builtin_memcpy(link, input->local.bytes.data, sizeof *link);
        return true;
    }
    *link = input->kind == INPUT_LINK ? input->link.link : 0;
    return (*link & LINK_ACCEPTED) != 0 && input->link.state == LINK_UP;
}

#endif
