/* SPDX-License-Identifier: Apache-2.0 */
/* One connection of a live node, TCP, TLS or Unix: it dials, reads into a
 * buffer, writes from a bounded one, and closes without losing sent bytes. The
 * bytes have no meaning here.
 *
 * Everything runs on the loop. Functions of this file call the owner back only
 * where their comment says so. */
#ifndef SEEDBED_LIVE_CONNECTION_H
#define SEEDBED_LIVE_CONNECTION_H

#include <glib.h>
#include <uv.h>

#include "nodes/live/config/live_config.h"
#include "nodes/live/network/live_frame.h"
#include "nodes/live/identity/live_recovery_origin.h"
#include "nodes/live/network/live_send_queue.h"
#include "nodes/live/network/live_tls_stream.h"

typedef struct LiveConnection LiveConnection;

typedef enum LiveConnectionEnd {
    LIVE_CONNECTION_EOF = 1, /* the far end will say no more */
    LIVE_CONNECTION_BROKEN,  /* reset, refused, unreachable */
} LiveConnectionEnd;

/* Calls to the owner of a connection. After ended(), the owner calls
 * live_connection_leave() or live_connection_kill(). */
typedef struct LiveConnectionOps {
    /* After live_connection_dial() or live_connection_secure(). May be NULL. */
    void (*connected)(LiveConnection *conn);
    /* Returns how many of @bytes it has handled.
     * The others are passed again, together with the bytes that follow them. */
    size_t (*received)(LiveConnection *conn, Slice bytes);
    /* The kernel took bytes of the send buffer. May be NULL. */
    void (*drained)(LiveConnection *conn);
    void (*ended)(LiveConnection *conn, LiveConnectionEnd end, const char *why);
} LiveConnectionOps;

/* All connections of a node. Those with unsent bytes are in a list, so that the
 * bytes of many effects leave in one system call before the loop waits. */
typedef struct LiveConnections {
    uv_loop_t *loop;
    GPtrArray *all; /* not closing */
    GQueue unsent;
    LiveConnection *heard; /* the last one that was read, or NULL */
    const LiveCertificates *certificates; /* set it before TLS is used */
    Bytes *block; /* for the next read of any connection */
} LiveConnections;

struct LiveConnection {
    union {
        uv_handle_t handle;
        uv_stream_t stream;
        uv_tcp_t tcp;
        uv_pipe_t pipe;
    } uv;
    LiveConnections *conns;
    const LiveConnectionOps *ops;
    void *owner;        /* the owner's */
    uint64_t tag;       /* the owner's */
    uint32_t peer;      /* the owner's */
    LiveChunks chunks;  /* the owner's */
    uint64_t deadline;  /* uv_now() when it is closed; 0: never */
    LiveOrigin origin;  /* the owner's: of the peer's folder */
    char *addresses;    /* the owner's: a note that waits; freed at the end */
    LiveCaller *caller; /* the owner's: of a client; freed at the end */
    bool trusted;       /* the owner's: this client needs no rule */
    bool disagrees;     /* the owner's: the peer has other witnesses */
    bool admitted;      /* the owner's: the peer's notes were good */
    LiveTls *tls;       /* or NULL */
    bool open;          /* the socket is connected */
    bool connected;     /* and the TLS handshake is done, if there is one */
    bool held;          /* a pause may have left bytes in `tls` */
    bool reading;
    bool paused;
    bool yields; /* it has read a full block in this turn of the loop */
    bool eof;
    bool leaving;
    bool shut;       /* shutdown under way or done */
    bool dead;       /* handle is closing */
    GList listed;    /* in conns->unsent, if it has data */
    bool above_half; /* the owner's, for ROOM */
    size_t largest;  /* the owner's: bytes in one message sent so far */
    bool asked;      /* the owner's: bytes came since some were sent */
    bool answered;   /* the owner's: some were sent */
    uint64_t active; /* the owner's: uv_now() at the last bytes */
    uint8_t *in;     /* own receive buffer, or NULL: the shared block */
    size_t in_size, in_used;
    LivePackets packets; /* if it has no receive buffer of its own */
    LiveQueue out;       /* not yet taken by the kernel */
    size_t writing;      /* bytes in `write` */
    uv_write_t write;
    uv_connect_t connect;
    uv_shutdown_t shutdown;
};

void live_connections_init(LiveConnections *conns, uv_loop_t *loop);
void live_connections_clear(LiveConnections *conns);
/* Hands the bytes sent since the last call to the kernel, in the order in which
 * the connections got their first ones. The connection that was read last comes
 * last. May call the owners. */
void live_connections_flush(LiveConnections *conns);
/* Closes the connections whose deadline has passed. Call it now and then. May
 * call ended(). */
void live_connections_sweep(LiveConnections *conns);
/* Returns the connection with @ops that has the first deadline. One must
 * exist. */
LiveConnection *live_connections_oldest(const LiveConnections *conns,
                                        const LiveConnectionOps *ops);
/* Runs the loop until all bytes are delivered, for at most 2 s, and closes the
 * connections. All of them must be leaving. */
void live_connections_drain(LiveConnections *conns);

/* Accepts a connection from @listener and begins to read. @in_size is the size
 * of its own receive buffer; with 0, received() must always handle all bytes,
 * and they have an owner of their size.
 * Returns NULL if the system refuses. */
LiveConnection *live_connection_accept(LiveConnections *conns,
                                       uv_stream_t *listener,
                                       const LiveConnectionOps *ops,
                                       void *owner, size_t in_size);
/* Begins TLS on a connection that was just accepted. Calls connected() or
 * ended() within 5 s. A failed handshake is logged. */
void live_connection_secure(LiveConnection *conn, LiveTlsSide side);
/* Dials @address. Calls connected() or ended() later, never during this
 * call. */
LiveConnection *live_connection_dial(LiveConnections *conns,
                                     const LiveAddress *address,
                                     const LiveConnectionOps *ops, void *owner,
                                     size_t in_size);

/* Replaces the callbacks and the receive buffer. If received() calls it, it
 * must then handle all its bytes. */
void live_connection_become(LiveConnection *conn, const LiveConnectionOps *ops,
                            size_t in_size);

/* Appends to the send buffer. The connection need not be established yet. */
void live_connection_send(LiveConnection *conn, const void *data, size_t size);
/* The same for the parts of a SEND. It may take references to their owners. */
void live_connection_send_parts(LiveConnection *conn, const Slice *parts,
                                unsigned count);
/* Lets the other side of a TCP connection stop reading for any time. */
void live_connection_allow_stalls(LiveConnection *conn);
/* Returns the socket, or -1 if there is none. */
int live_connection_fd(const LiveConnection *conn);
/* Returns how many bytes of the send buffer the kernel has not taken yet. */
size_t live_connection_unsent(const LiveConnection *conn);
void live_connection_pause(LiveConnection *conn, bool paused);

/* Sends the rest, ends the outgoing direction, waits some seconds for the other
 * side to end its own, and closes. Received bytes are discarded. ended() is not
 * called; the owner forgets the connection. */
void live_connection_leave(LiveConnection *conn);
/* Closes at once and discards unsent bytes. The owner forgets the
 * connection. */
void live_connection_kill(LiveConnection *conn);

#endif
