/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the parts of live_network.h. No other file includes it. */
#ifndef SEEDBED_LIVE_NETWORK_PRIVATE_H
#define SEEDBED_LIVE_NETWORK_PRIVATE_H

#include "nodes/live/network/live_connection.h"
#include "nodes/live/network/live_frame.h"
#include "nodes/live/network/live_network.h"
#include "nodes/live/network/live_unix.h"

/* The datagram link to a peer. */
typedef struct LivePeer {
    LiveNetwork *net;
    NodeId id;
    LiveConnection *conn; /* dialled by this node, or NULL */
    uv_timer_t again;
    uint64_t wait_ms;
    bool told;          /* the log says that it cannot be reached */
    bool greeted;       /* its notes were good, at some time */
    bool other_program; /* by its last note */
    bool unmarked;      /* it needs --found, by its last note */
    bool brief;         /* the last connection ended soon after its beginning */
    const char *refusal; /* why its own connections were closed, or NULL */
    uint64_t
        refusal_until; /* uv_now(); until then, the log does not repeat it */
    uint64_t dropped;  /* datagrams */
} LivePeer;

typedef struct LiveListener {
    union {
        uv_handle_t handle;
        uv_stream_t stream;
        uv_tcp_t tcp;
        uv_pipe_t pipe;
    } uv;
    LiveNetwork *net;
    const LiveAddress *address;
    LiveUnixFile file; /* its path is NULL unless it was made for clients */
    Channel channel;   /* of its clients; 0: it is for peers */
    bool waiting;      /* a connection came before live_network_start() */
} LiveListener;

struct LiveNetwork {
    uv_loop_t *loop;
    const LiveConfig *config;
    LiveDeliver deliver;
    LiveFolders *folders; /* or NULL */
    LivePeers *known;     /* or NULL */
    unsigned capacity;    /* the largest id that a peer can have */
    unsigned dialled;     /* the peers up to this one */
    SimTime listened;     /* for members of an existing cluster */
    NodeId member;        /* such a member, or 0 */
    bool unmarked;        /* this node needs --found */
    LiveLost lost;
    bool has_lost; /* this node's folder is wrong: it will end at once */
    void *user;
    LiveConnections conns;
    LiveListener listeners[3 * LIVE_LISTEN_MAX];
    unsigned listener_count;
    bool started;
    bool leaving;             /* see live_network_leave() */
    unsigned greeting_count;  /* accepted, but the hello has not arrived */
    unsigned handshake_count; /* of TLS clients */
    size_t http_unsent; /* at least the bytes that wait for clients of HTTP */
    LivePeer *peers;    /* [1..capacity] */
    uv_timer_t sweep;
    GHashTable *streams;       /* LinkId -> LiveConnection, for look-up only */
    unsigned *accepted_counts; /* [peer] streams accepted from it */
    NodeId client_next;        /* where the search for a free id begins */
    uint32_t client_number;
    LiveConnection **clients; /* [NODE_ID_MAX + 1] */
};

/* Accepts a connection of a peer and waits for its hello. */
void live_greeting_accept(LiveListener *listener);
/* Takes over a connection whose hello has arrived. Called within received() of
 * the connection. */
void live_datagrams_accept(LiveNetwork *net, LiveConnection *conn,
                           const LiveHello *hello);
void live_streams_accept(LiveNetwork *net, LiveConnection *conn,
                         const LiveHello *hello);
/* Accepts a connection of a client, or refuses it. */
void live_clients_accept(LiveListener *listener);
/* Takes over the connection of a client that was admitted with @id. */
void live_streams_accept_client(LiveNetwork *net, LiveConnection *conn,
                                NodeId id, Channel channel);
/* Closes the connection of a stream at once, and tells the node. */
void live_streams_reset(LiveConnection *conn);

/* Sends the notes with which a connection for datagrams begins. */
void live_notes_send(const LivePeer *peer);
/* Sends the note of live_peer_addresses.h, if @peer is connected. */
void live_notes_send_addresses(const LivePeer *peer);
/* Returns false if @frame is for the node. Otherwise it was a note, or its
 * sender is refused; @conn may be closed then. */
bool live_notes_take(LiveConnection *conn, const LiveFrame *frame);
/* Returns the mark for the hello of a stream. */
uint32_t live_notes_mark(const LiveNetwork *net);
/* Returns false if the opener of a stream may have a wrong data folder. */
bool live_notes_allow_stream(const LiveNetwork *net, const LiveHello *hello);

/* Decides whether a cluster may be founded. @passed is the time for which
 * the node has listened since the last call. */
void live_founding_judge(LiveNetwork *net, SimTime passed);

/* Resets the streams that this node has opened. */
void live_streams_reset_opened(LiveNetwork *net);
/* Takes the connections that came too early. */
void live_listeners_start(LiveNetwork *net);
void live_datagrams_start(LivePeer *peer);
void live_datagrams_stop(LivePeer *peer);
void live_datagrams_send(LivePeer *peer, const Effect *effect);
void live_streams_send(LiveNetwork *net, const Effect *effect);

#endif
