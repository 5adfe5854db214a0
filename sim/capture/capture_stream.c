/* SPDX-License-Identifier: Apache-2.0 */
/* Shows streams as TCP connections: a handshake, segments whose sequence
 * numbers count delivered bytes, and an end. */
#include "sim/capture/capture_private.h"

#include "sim/engine/tcp.h"

#define HEADERS_SIZE   40u    /* IP and TCP */
#define SEGMENTS_ACKED 16u    /* a receiver acknowledges after this many */
#define PORT_FIRST     35000u /* of the opener; see CAPTURE_PORT_MIN */
#define PORT_COUNT     9000u
#define PORT_TAKEN     40000u /* a dissector of Wireshark 4.4 uses it */
#define ENDED_MAX      1024u  /* connections kept after their end */

/* The end that opened the stream is side 0. */
enum { OPENER = 0, ACCEPTER = 1 };

typedef struct ConnectionKey {
    NodeId opener, accepter;
    Channel channel;
    uint32_t number;
} ConnectionKey;

typedef struct Connection {
    ConnectionKey key;
    CaptureEnd end[2];
    uint32_t next[2]; /* sequence number of the next byte from that side */
    uint32_t sent[2]; /* likewise, of bytes that are on their way */
    bool up[2];       /* this side knows that the stream is up */
    bool shaken;      /* the handshake is in the file */
    bool refused;     /* the file has a SYN that gets a reset */
    bool ended;       /* and its end as well */
} Connection;

static Connection *connection_find(Capture *capture, NodeId self, NodeId peer,
                                   LinkId link);
static Connection *connection_open(Capture *capture, NodeId self, NodeId peer,
                                   LinkId link);
static Connection *connection_new(Capture *capture, NodeId self, NodeId peer,
                                  LinkId link);
static void connection_end(Capture *capture, Connection *connection);
static void handshake(Capture *capture, Connection *connection);
static ConnectionKey connection_key(NodeId self, NodeId peer, LinkId link);
static void segment(Capture *capture, Connection *connection, unsigned side,
                    unsigned flags, const uint8_t *bytes, size_t size);
static gint compare(gconstpointer left, gconstpointer right, gpointer data);

void
capture_stream_bytes(Capture *capture, NodeId self, NodeId peer,
                     const Input *input)
{
    LinkId link = input->message.link;
    Connection *connection = connection_find(capture, self, peer, link);
    unsigned to = (link & LINK_ACCEPTED) != 0 ? ACCEPTER : OPENER;
    Slice bytes = input->message.bytes;
    size_t mss = capture->mtu - HEADERS_SIZE;
    unsigned count = 0;

    if (connection == NULL || !connection->shaken) {
        connection = connection_open(capture, self, peer, link);
    }
    for (size_t at = 0; at < bytes.size; at += mss) {
        size_t part = MIN(mss, bytes.size - at);
        bool last = at + part == bytes.size;

        segment(capture, connection, 1 - to,
                CAPTURE_TCP_ACK | (last ? CAPTURE_TCP_PSH : 0u),
                bytes.data + at, part);
        if (last || ++count % SEGMENTS_ACKED == 0) {
            uint64_t message = capture->packet.id;

            capture->packet.id = 0; /* acknowledgements have no message */
            segment(capture, connection, to, CAPTURE_TCP_ACK, NULL, 0);
            capture->packet.id = message;
        }
    }
}

void
capture_stream_link(Capture *capture, NodeId self, NodeId peer,
                    const Input *input)
{
    LinkId link = input->link.link;
    Connection *connection = connection_find(capture, self, peer, link);
    unsigned side = (link & LINK_ACCEPTED) != 0 ? ACCEPTER : OPENER;

    switch (input->link.state) {
    case LINK_UP:
        /* If this side learns it a second time, an earlier stream of the same
         * name has ended. */
        if (connection == NULL || connection->up[side] || !connection->shaken) {
            connection = connection_open(capture, self, peer, link);
        }
        connection->up[side] = true;
        break;
    case LINK_DOWN:
        if (connection != NULL && connection->shaken) {
            segment(capture, connection, 1 - side,
                    CAPTURE_TCP_FIN | CAPTURE_TCP_ACK, NULL, 0);
            segment(capture, connection, side, CAPTURE_TCP_ACK, NULL, 0);
            connection_end(capture, connection);
        }
        break;
    case LINK_RESET:
        /* If the stream never came up, it was refused without a packet. */
        if (connection != NULL && (connection->shaken || connection->refused)) {
            segment(capture, connection, 1 - side,
                    CAPTURE_TCP_RST | CAPTURE_TCP_ACK, NULL, 0);
            connection_end(capture, connection);
        }
        break;
    }
}

void
capture_stream_request(Capture *capture, NodeId self, NodeId peer, LinkId link,
                       const Effects *fx)
{
    Connection *connection;

    g_assert(ports_is_tcp(link) && (link & LINK_ACCEPTED) != 0);
    for (unsigned i = 0; i < fx->count; i++) {
        if (fx->items[i].kind == EFFECT_OPEN &&
            fx->items[i].stream.link == link) {
            connection_open(capture, self, peer, link)->up[ACCEPTER] = true;
            return;
        }
    }
    connection = connection_new(capture, self, peer, link);
    connection->refused = true;
    segment(capture, connection, OPENER, CAPTURE_TCP_SYN, NULL, 0);
}

/* Writes a piece of a stream that was lost. Its sequence number is the one that
 * it will have when it is sent again. If it reached a dead host, it already has
 * a number. */
void
capture_stream_lost(Capture *capture, const Fact *fact, NodeId from, NodeId to)
{
    bool arrived = fact->kind == FACT_DROP;
    uint64_t kind = arrived ? fact->chunk_kind : fact->value;
    NodeId peer = arrived ? from : to;
    Connection *connection =
        connection_find(capture, fact->node, peer, fact->link);
    unsigned side, flags = CAPTURE_TCP_ACK;
    size_t mss = capture->mtu - HEADERS_SIZE;
    uint32_t next;

    if (connection == NULL) {
        connection = connection_new(capture, fact->node, peer, fact->link);
    }
    side = from == connection->key.opener ? OPENER : ACCEPTER;
    next = connection->next[side];
    if (!arrived) {
        connection->next[side] =
            connection->sent[side] + (uint32_t)fact->offset;
    }
    if (kind == CHUNK_SYN) {
        flags = CAPTURE_TCP_SYN;
    } else if (kind == CHUNK_SYN_ACK) {
        flags |= CAPTURE_TCP_SYN;
    } else if (kind == CHUNK_FIN) {
        flags |= CAPTURE_TCP_FIN;
    } else if (kind == CHUNK_RESET) {
        flags |= CAPTURE_TCP_RST;
    } else if (fact->bytes.size > 0) {
        flags |= CAPTURE_TCP_PSH;
    }
    for (size_t at = 0; at == 0 || at < fact->bytes.size; at += mss) {
        segment(capture, connection, side, flags,
                at > 0 ? fact->bytes.data + at : fact->bytes.data,
                MIN(mss, fact->bytes.size - at));
    }
    if (!arrived) {
        connection->next[side] = next;
    }
}

/* The first attempt to open a stream assigns its ports. Bytes that will arrive
 * get their sequence numbers now. */
void
capture_stream_sent(Capture *capture, const Fact *fact)
{
    NodeId peer = link_peer(fact->link);
    Connection *connection =
        connection_find(capture, fact->node, peer, fact->link);
    unsigned side = (fact->link & LINK_ACCEPTED) != 0 ? ACCEPTER : OPENER;

    if (connection == NULL ||
        (fact->value == CHUNK_SYN && connection->shaken &&
         (connection->up[OPENER] || !ports_is_tcp(fact->link)))) {
        connection = connection_new(capture, fact->node, peer, fact->link);
    }
    if (fact->fate.drop == FATE_NOT_DROPPED && fact->value == CHUNK_DATA) {
        connection->sent[side] += (uint32_t)fact->bytes.size;
    }
}

static Connection *
connection_find(Capture *capture, NodeId self, NodeId peer, LinkId link)
{
    ConnectionKey key = connection_key(self, peer, link);

    return g_tree_lookup(capture->connections, &key);
}

/* Returns a connection that is up. If the attempts to open one were lost so
 * far, it is that one; otherwise it is a new one, which replaces an old one. */
static Connection *
connection_open(Capture *capture, NodeId self, NodeId peer, LinkId link)
{
    Connection *connection = connection_find(capture, self, peer, link);

    if (connection == NULL || connection->shaken) {
        connection = connection_new(capture, self, peer, link);
    }
    handshake(capture, connection);
    return connection;
}

/* A host uses its source ports in turn, so that viewers do not take two
 * connections for the same. */
static Connection *
connection_new(Capture *capture, NodeId self, NodeId peer, LinkId link)
{
    Connection *connection = g_new0(Connection, 1);
    ConnectionKey key = connection_key(self, peer, link);
    uint32_t turn = capture->opened[key.opener]++ % PORT_COUNT;
    uint32_t port = PORT_FIRST + turn;

    port += port >= PORT_TAKEN;
    connection->key = key;
    connection->end[OPENER] =
        capture_host_end(capture, key.opener, (uint16_t)port);
    connection->end[ACCEPTER] = capture_host_end(
        capture, key.accepter, capture_channel_port(key.channel));
    if (ports_is_tcp(link)) {
        connection->end[OPENER] =
            capture_port_end(capture, key.opener, ports_source(link));
        connection->end[ACCEPTER] =
            capture_port_end(capture, key.accepter, ports_target(link));
    }
    connection->next[OPENER] = key.opener << 20 | key.number;
    connection->next[ACCEPTER] = 1u << 31 | key.accepter << 16 | key.number;
    connection->sent[OPENER] = connection->next[OPENER];
    connection->sent[ACCEPTER] = connection->next[ACCEPTER];
    g_tree_replace(capture->connections, &connection->key, connection);
    return connection;
}

/* Ends a connection. It is kept for a while, because the other side may still
 * learn of the end. Only the latest ones are kept, because a long run has
 * many. */
static void
connection_end(Capture *capture, Connection *connection)
{
    if (connection->ended) {
        return;
    }
    connection->ended = true;
    g_queue_push_tail(capture->ended,
                      g_memdup2(&connection->key, sizeof(connection->key)));
    if (capture->ended->length > ENDED_MAX) {
        g_autofree ConnectionKey *key = g_queue_pop_head(capture->ended);
        Connection *oldest = g_tree_lookup(capture->connections, key);

        if (oldest != NULL && oldest->ended) {
            g_tree_remove(capture->connections, key);
        }
    }
}

static void
handshake(Capture *capture, Connection *connection)
{
    CapturePacket packet = capture->packet;

    capture->packet = (CapturePacket){.id = 0};
    connection->shaken = true;
    connection->sent[OPENER]++; /* a SYN counts as one byte */
    connection->sent[ACCEPTER]++;
    segment(capture, connection, OPENER, CAPTURE_TCP_SYN, NULL, 0);
    segment(capture, connection, ACCEPTER, CAPTURE_TCP_SYN | CAPTURE_TCP_ACK,
            NULL, 0);
    segment(capture, connection, OPENER, CAPTURE_TCP_ACK, NULL, 0);
    capture->packet = packet;
}

static ConnectionKey
connection_key(NodeId self, NodeId peer, LinkId link)
{
    bool accepted = (link & LINK_ACCEPTED) != 0;

    return (ConnectionKey){
        .opener = accepted ? peer : self,
        .accepter = accepted ? self : peer,
        .channel = link_channel(link),
        .number = (uint32_t)((link & 0xffffffu) | (link >> 54 & 0xff) << 24),
    };
}

/* Writes a segment from @side and advances its sequence number. */
static void
segment(Capture *capture, Connection *connection, unsigned side, unsigned flags,
        const uint8_t *bytes, size_t size)
{
    NodeId host =
        side == OPENER ? connection->key.opener : connection->key.accepter;
    CaptureTcp tcp = {
        .sequence = connection->next[side],
        .acknowledgement = connection->next[1 - side],
        .flags = flags,
        .mss = (uint16_t)MIN(capture->mtu - HEADERS_SIZE, 65495u),
    };

    capture->packet.outbound = host == capture->self;

    capture_frame_tcp(&connection->end[side], &connection->end[1 - side],
                      capture->identifications[host]++, &tcp, bytes, size,
                      capture_emit, capture);
    connection->next[side] += (uint32_t)size;
    if ((flags & (CAPTURE_TCP_SYN | CAPTURE_TCP_FIN)) != 0) {
        connection->next[side]++;
    }
}

void
capture_stream_init(Capture *capture)
{
    capture->opened = g_new0(uint32_t, capture->host_count + 1);
    capture->connections = g_tree_new_full(compare, NULL, NULL, g_free);
    capture->ended = g_queue_new();
}

void
capture_stream_clear(Capture *capture)
{
    g_tree_destroy(capture->connections);
    g_queue_free_full(capture->ended, g_free);
    g_free(capture->opened);
}

static gint
compare(gconstpointer left, gconstpointer right, gpointer data)
{
    const ConnectionKey *a = left, *b = right;

    (void)data;
    if (a->opener != b->opener) {
        return a->opener < b->opener ? -1 : 1;
    }
    if (a->accepter != b->accepter) {
        return a->accepter < b->accepter ? -1 : 1;
    }
    if (a->channel != b->channel) {
        return a->channel < b->channel ? -1 : 1;
    }
    return a->number < b->number ? -1 : a->number > b->number;
}
