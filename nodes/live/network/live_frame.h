/* SPDX-License-Identifier: Apache-2.0 */
/* The protocol between live nodes. A connection begins with a hello; then come
 * frames with datagrams, or the bytes of a stream. Integers are big-endian.
 *
 *   hello, 24 bytes:  "SBLV"  version u8 (1)  kind u8  channel u16
 *                     from u32  to u32  number u32  founders u16
 *                     node_count u16
 *   frame:            size u32  channel u16  from u16  bytes...
 *   chunk:            size u32  bytes...
 *
 * In the hello of a stream, the upper halves of `from` and `to` are the mark of
 * the sender's cluster. It is 0 while nodes of the first release may exist.
 *
 * Each datagram is a frame. The bytes of a stream between peers come in chunks
 * of any size. A chunk of size 0 closes the stream. If a connection ends
 * without one, it was cut, and bytes may be lost.
 *
 * Sizes are checked before memory is allocated for the bytes, because the
 * sender may be a stranger. */
#ifndef SEEDBED_LIVE_FRAME_H
#define SEEDBED_LIVE_FRAME_H

#include "nodes/node.h"

#define LIVE_HELLO_SIZE   24u
#define LIVE_FRAME_HEADER 8u
#define LIVE_FRAME_MAX    (LIVE_FRAME_HEADER + DATAGRAM_MAX)

/* Frames of these channels are for the host, not the node
 * (live_lost_data.h). */
#define LIVE_CHANNEL_ADDRESSES 27u /* see live_peer_addresses.h */
#define LIVE_CHANNEL_PEERS     28u
#define LIVE_CHANNEL_CLUSTER   29u
#define LIVE_CHANNEL_STARTS    30u
#define LIVE_CHANNEL_FOLDERS   31u

typedef enum LiveHelloKind {
    LIVE_HELLO_DATAGRAMS = 1, /* frames follow, from the dialler only */
    LIVE_HELLO_STREAM,        /* the bytes of one stream, both ways */
} LiveHelloKind;

typedef struct LiveHello {
    LiveHelloKind kind;
    Channel channel; /* of a stream; else 0 */
    NodeId from, to; /* 1..node_count, different */
    uint32_t number; /* of a stream: bits 0..23 of its link; else 0 */
    uint32_t node_count;
    uint32_t founders; /* LiveConfig.founders; earlier versions refuse others
                        * than 0 */
    uint32_t mark;     /* of a stream: a part of the cluster's identity, or 0 */
} LiveHello;

typedef struct LiveFrame {
    Channel channel;
    NodeId from;
    Slice bytes; /* a view of the input */
} LiveFrame;

/* The position in the chunks of a stream. All zero at its beginning. */
typedef struct LiveChunks {
    uint32_t left; /* bytes of the chunk that are still to come */
    uint8_t head[4];
    unsigned head_size;
    bool closed; /* the last chunk has been seen */
} LiveChunks;

#define LIVE_CHUNK_HEADER 4u

/* The position in a row of packets, each after its length (nodes/frame.h). The
 * chunks of peers have this form, too. All zero at the beginning. */
typedef struct LivePackets {
    uint32_t left; /* bytes of the packet that are still to come */
    uint32_t head; /* the first bytes of the next length */
    unsigned head_size;
} LivePackets;

typedef enum LiveParse {
    LIVE_PARSE_MORE = 1, /* a good start; more bytes are needed */
    LIVE_PARSE_GOOD,
    LIVE_PARSE_BAD, /* not of ours */
} LiveParse;

void live_hello_put(const LiveHello *hello, uint8_t out[LIVE_HELLO_SIZE]);
/* Parses the first @size bytes of a connection. If the result is BAD, @why is a
 * constant text. */
LiveParse live_hello_parse(const uint8_t *data, size_t size, LiveHello *hello,
                           const char **why);

/* Writes the header of a frame with @size bytes. */
void live_frame_put(Channel channel, NodeId from, size_t size,
                    uint8_t out[LIVE_FRAME_HEADER]);
/* If the result is GOOD, @frame is set, and *@used is the size of the whole
 * frame. */
LiveParse live_frame_parse(const uint8_t *data, size_t size, LiveFrame *frame,
                           size_t *used, const char **why);

/* Writes the header of a chunk. @size 0 closes the stream. */
void live_chunk_put(size_t size, uint8_t out[LIVE_CHUNK_HEADER]);
/* GOOD: the first *@used bytes of @data end with *@bytes of the stream, at
 * least one. MORE: all of @data is used and has no byte of the stream. BAD:
 * bytes follow the chunk that closed the stream. */
LiveParse live_chunks_parse(LiveChunks *chunks, const uint8_t *data,
                            size_t size, Slice *bytes, size_t *used);

/* Moves @packets over the next @size bytes of the stream. Any bytes are
 * allowed. */
void live_packets_skip(LivePackets *packets, const uint8_t *data, size_t size);

#endif
