/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a new client gets a stream, and which id it has. */
#include <sys/ioctl.h>
#include <sys/resource.h>

#include "nodes/live/util/live_log.h"
#include "nodes/live/network/live_network_private.h"

/* A client that got an answer may still wait for others, if it sent several
 * requests at once. After this time it has all of them, because a node that
 * cannot commit steps down and tells its clients. */
#define ANSWERS_MS 1000u
/* The kernel's send buffer for a client on a Unix socket. The default is
 * smaller than one batch. TCP enlarges its buffers by itself, unless they are
 * set. */
#define SOCKET_BYTES (1 << 20)

/* Returns a peer id above node_count that no connected client has, or 0 if all
 * are taken. It tries the ids in turn, so that a late effect for a client that
 * has left does not reach a new one. */
static NodeId
client_id(LiveNetwork *net)
{
    NodeId first = net->config->node_count + 1;

    for (NodeId tries = first; tries <= NODE_ID_MAX; tries++) {
        NodeId id = MAX(net->client_next, first);

        net->client_next = id == NODE_ID_MAX ? first : id + 1;
        if (net->clients[id] == NULL) {
            return id;
        }
    }
    return 0;
}

/* Returns false if the last file descriptors are needed for files and peers: a
 * node that cannot open its next log file halts. The system always gives the
 * lowest free number. */
static bool
leaves_room(const LiveConnection *conn)
{
    struct rlimit limit;
    int fd;

    return uv_fileno(&conn->uv.handle, &fd) != 0 ||
           getrlimit(RLIMIT_NOFILE, &limit) != 0 ||
           (rlim_t)fd < limit.rlim_cur - limit.rlim_cur / 4;
}

/* Returns true if a client seems to wait for no answer. Its bytes have no
 * meaning here, so this is a guess. */
static bool
is_idle(const LiveConnection *conn)
{
    return !conn->asked && live_connection_unsent(conn) == 0 &&
           (!conn->answered ||
            uv_now(conn->conns->loop) - conn->active >= ANSWERS_MS);
}

/* Returns true if bytes have come that were not read yet. */
static bool
has_unread(const LiveConnection *conn)
{
    int fd, size = 0;

    return uv_fileno(&conn->uv.handle, &fd) == 0 &&
           ioctl(fd, FIONREAD, &size) == 0 && size > 0;
}

/* Closes the client connection that has been idle for longest. Returns false if
 * all clients wait for answers. */
static bool
drop_idle(LiveNetwork *net)
{
    LiveConnection *idlest = NULL;

    do {
        if (idlest != NULL) {
            idlest->asked = true;
        }
        idlest = NULL;
        for (NodeId id = 1; id <= NODE_ID_MAX; id++) {
            LiveConnection *conn = net->clients[id];

            if (conn != NULL && is_idle(conn) &&
                (idlest == NULL || conn->active < idlest->active)) {
                idlest = conn;
            }
        }
    } while (idlest != NULL && has_unread(idlest));
    if (idlest == NULL) {
        return false;
    }
    live_streams_reset(idlest);
    return true;
}

/* Returns the id for @conn, or 0 if there is no room for it. */
static NodeId
find_room(LiveNetwork *net, const LiveConnection *conn)
{
    NodeId id = client_id(net);

    if (id != 0 && leaves_room(conn)) {
        return id;
    }
    if (net->config->watches_clients) {
        live_log_seldom("closed a new client connection: there are too many %s",
                        id == 0 ? "(nodes and clients together can be 4095)"
                                : "open files; see `ulimit -Hn`");
        return 0;
    }
    if (!drop_idle(net)) {
        live_log_seldom("closed a new client connection: there are too "
                        "many, and all others wait for answers");
        return 0;
    }
    live_log_seldom("closed the client connection that was idle for "
                    "longest: there are too many");
    return id == 0 ? client_id(net) : id;
}

static void
admit(LiveConnection *conn)
{
    const LiveListener *listener = conn->owner;
    LiveNetwork *net = listener->net;
    bool is_unix = conn->uv.handle.type == UV_NAMED_PIPE;
    bool allowed = !is_unix || live_unix_admits(live_connection_fd(conn),
                                                &net->config->access);
    NodeId id = allowed ? find_room(net, conn) : 0;

    if (id == 0) {
        live_connection_kill(conn);
        return;
    }
    if (is_unix) {
        uv_send_buffer_size(&conn->uv.handle, &(int){SOCKET_BYTES});
    } else if (net->config->watches_clients) {
        live_connection_allow_stalls(conn);
    }
    live_streams_accept_client(net, conn, id, listener->channel);
}

static void
on_handshake(LiveConnection *conn)
{
    const LiveListener *listener = conn->owner;

    listener->net->handshake_count--;
    admit(conn);
}

static void
on_no_handshake(LiveConnection *conn, LiveConnectionEnd end, const char *why)
{
    const LiveListener *listener = conn->owner;

    (void)end, (void)why;
    listener->net->handshake_count--;
    live_connection_kill(conn);
}

/* A client gets no id before its handshake is done. Until then it can take the
 * place only of another handshake. */
static void
await_handshake(LiveNetwork *net, LiveConnection *conn)
{
    static const LiveConnectionOps ops = {.connected = on_handshake,
                                          .ended = on_no_handshake};
    struct rlimit limit;

    getrlimit(RLIMIT_NOFILE, &limit);
    if (net->handshake_count >= CLAMP(limit.rlim_cur / 16, 1, NODE_ID_MAX)) {
        live_log_seldom("closed the oldest of %u unfinished TLS handshakes",
                        net->handshake_count);
        on_no_handshake(live_connections_oldest(&net->conns, &ops),
                        LIVE_CONNECTION_BROKEN, NULL);
    }
    net->handshake_count++;
    live_connection_become(conn, &ops, 0);
    live_connection_secure(conn, LIVE_TLS_CLIENT);
}

void
live_clients_accept(LiveListener *listener)
{
    LiveConnection *conn = live_connection_accept(
        &listener->net->conns, &listener->uv.stream, NULL, listener, 0);

    if (conn != NULL && listener->address->tls) {
        await_handshake(listener->net, conn);
    } else if (conn != NULL) {
        admit(conn);
    }
}
