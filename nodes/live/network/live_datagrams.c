/* SPDX-License-Identifier: Apache-2.0 */
/* Datagram links: frames on a connection that is dialled again whenever it is
 * lost. */
#include <string.h>
#include <sys/random.h>

#include "nodes/live/util/live_log.h"
#include "nodes/live/network/live_network_private.h"

#define AGAIN_FIRST_MS 10u
#define AGAIN_LAST_MS  1000u
/* Space for two whole frames: one that is incomplete and one behind it. */
#define RECEIVE_BYTES (2u * LIVE_FRAME_MAX)

static void dial(uv_timer_t *timer);
static void connected_at_last(uv_timer_t *timer);
static void out_connected(LiveConnection *conn);
static size_t out_received(LiveConnection *conn, Slice bytes);
static void out_ended(LiveConnection *conn, LiveConnectionEnd end,
                      const char *why);
static size_t in_received(LiveConnection *conn, Slice bytes);
static void in_ended(LiveConnection *conn, LiveConnectionEnd end,
                     const char *why);

static const LiveConnectionOps out_ops = {
    .connected = out_connected,
    .received = out_received,
    .ended = out_ended,
};

static const LiveConnectionOps in_ops = {
    .received = in_received,
    .ended = in_ended,
};

void
live_datagrams_start(LivePeer *peer)
{
    peer->wait_ms = AGAIN_FIRST_MS;
    dial(&peer->again);
}

void
live_datagrams_stop(LivePeer *peer)
{
    peer->conn = NULL;
    uv_close((uv_handle_t *)&peer->again, NULL);
}

/* ---- outgoing ---- */

static void
dial_later(LivePeer *peer)
{
    uint32_t word = 0;

    /* A random delay, so that nodes that lost the same peer don't keep dialling
     * it at the same moments. */
    if (getrandom(&word, sizeof word, GRND_NONBLOCK) < 0) {
        word = 0;
    }
    uv_timer_start(&peer->again, dial,
                   peer->wait_ms + word % (peer->wait_ms / 4 + 1), 0);
    peer->wait_ms = MIN(2 * peer->wait_ms, AGAIN_LAST_MS);
}

static void
dial(uv_timer_t *timer)
{
    LivePeer *peer = timer->data;
    LiveNetwork *net = peer->net;
    const LiveConfig *config = net->config;
    uint8_t bytes[LIVE_HELLO_SIZE];
    LiveHello hello = {
        .kind = LIVE_HELLO_DATAGRAMS,
        .from = config->self,
        .to = peer->id,
        .node_count = config->node_count,
        .founders = config->founders,
    };

    peer->conn = live_connection_dial(&net->conns, &config->peers[peer->id],
                                      &out_ops, peer, 0);
    if (peer->conn == NULL) {
        dial_later(peer);
        return;
    }
    peer->conn->tag = uv_now(net->loop); /* when dialling began */
    live_hello_put(&hello, bytes);
    live_connection_send(peer->conn, bytes, sizeof bytes);
}

static void
connected_at_last(uv_timer_t *timer)
{
    LivePeer *peer = timer->data;

    live_log("connected to node %u", peer->id);
    peer->told = false;
}

static void
out_connected(LiveConnection *conn)
{
    LivePeer *peer = conn->owner;

    conn->tag = uv_now(conn->conns->loop);
    if (peer->brief) {
        /* Perhaps the peer refuses this node each time. */
        uv_timer_start(&peer->again, connected_at_last, AGAIN_LAST_MS, 0);
    } else {
        connected_at_last(&peer->again);
    }
    live_notes_send(peer);
}

/* Closes the connection: the other node must not send on it. */
static size_t
out_received(LiveConnection *conn, Slice bytes)
{
    out_ended(conn, LIVE_CONNECTION_BROKEN,
              "it sent data on a one-way connection");
    return bytes.size;
}

static void
out_ended(LiveConnection *conn, LiveConnectionEnd end, const char *why)
{
    LivePeer *peer = conn->owner;
    bool soon = uv_now(conn->conns->loop) < conn->tag + AGAIN_LAST_MS;

    if (!peer->told) {
        live_log_warning(
            "no connection to node %u: %s%s", peer->id,
            end == LIVE_CONNECTION_EOF ? "it closed the connection" : why,
            conn->connected && soon ? "; its log may say why" : "");
    }
    peer->told = true;
    /* It has taken at least as long as the longest wait, so dial again soon:
     * the network may be back. */
    if (!soon) {
        peer->wait_ms = AGAIN_FIRST_MS;
        peer->brief = false;
    } else if (conn->connected) {
        peer->brief = true;
    }
    live_connection_kill(conn);
    peer->conn = NULL;
    dial_later(peer);
}

void
live_datagrams_send(LivePeer *peer, const Effect *effect)
{
    uint8_t header[LIVE_FRAME_HEADER];
    size_t size = effects_parts_size(effect);
    LiveConnection *conn = peer->conn;

    if (conn == NULL || !conn->connected ||
        live_connection_unsent(conn) + size >
            peer->net->config->datagram_buffer) {
        peer->dropped++;
        return;
    }
    live_frame_put(effect->send.channel, peer->net->config->self, size, header);
    live_connection_send(conn, header, sizeof header);
    live_connection_send_parts(conn, effect->parts, effect->part_count);
}

/* ---- incoming ---- */

void
live_datagrams_accept(LiveNetwork *net, LiveConnection *conn,
                      const LiveHello *hello)
{
    LivePeer *peer = &net->peers[hello->from];

    live_connection_become(conn, &in_ops, RECEIVE_BYTES);
    /* The peer may have gone back to the first release. Its notes will tell. */
    peer->other_program = false;
    if (net->known != NULL) {
        net->known->nodes[peer->id].upgraded = false;
    }
    if (peer->conn == NULL && peer->id <= net->dialled) {
        /* The peer is back, so dial it at once. */
        peer->wait_ms = AGAIN_FIRST_MS;
        uv_timer_start(&peer->again, dial, 0, 0);
    }
}

static size_t
in_received(LiveConnection *conn, Slice bytes)
{
    LiveNetwork *net = conn->owner;
    size_t done = 0;

    while (!conn->dead) {
        LiveFrame frame;
        const char *why;
        size_t used = 0;
        LiveParse parse = live_frame_parse(bytes.data + done, bytes.size - done,
                                           &frame, &used, &why);

        if (parse == LIVE_PARSE_MORE) {
            break;
        }
        if (parse == LIVE_PARSE_GOOD && frame.from != conn->peer) {
            parse = LIVE_PARSE_BAD;
            why = "a frame names another node";
        }
        if (parse == LIVE_PARSE_BAD) {
            in_ended(conn, LIVE_CONNECTION_BROKEN, why);
            break;
        }

        done += used;
        if (live_notes_take(conn, &frame)) {
            continue;
        }

        Input input = {.kind = INPUT_MESSAGE};

        input.message.link = link_datagram(conn->peer);
        input.message.channel = frame.channel;
        input.message.bytes = frame.bytes;
        net->deliver(net->user, &input);
    }
    return done;
}

static void
in_ended(LiveConnection *conn, LiveConnectionEnd end, const char *why)
{
    if (end == LIVE_CONNECTION_BROKEN) {
        live_log_warning("closed the connection from node %u: %s", conn->peer,
                         why);
    }
    live_connection_kill(conn);
}
