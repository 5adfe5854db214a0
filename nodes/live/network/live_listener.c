/* SPDX-License-Identifier: Apache-2.0 */
/* Listens for peers and clients, and passes their connections on. */
#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "nodes/live/network/live_socket_activation.h"
#include "nodes/live/util/live_log.h"
#include "nodes/live/network/live_network_private.h"

#define BACKLOG 4096

static bool listen_on(LiveListener *listener, int fd, GError **error);
static void on_connection(uv_stream_t *stream, int status);

static void
add(LiveNetwork *net, const LiveAddress *addresses, unsigned count,
    Channel channel)
{
    for (unsigned i = 0; i < count; i++) {
        LiveListener *listener = &net->listeners[net->listener_count++];

        listener->net = net;
        listener->address = &addresses[i];
        listener->channel = channel;
        if (addresses[i].socket.ss_family == AF_UNIX) {
            uv_pipe_init(net->loop, &listener->uv.pipe, 0);
        } else {
            uv_tcp_init(net->loop, &listener->uv.tcp);
        }
        listener->uv.handle.data = listener;
    }
}

bool
live_network_listen(LiveNetwork *net, GError **error)
{
    const LiveConfig *config = net->config;
    const LiveAddress *addresses[G_N_ELEMENTS(net->listeners)] = {NULL};
    int fds[G_N_ELEMENTS(net->listeners)];
    bool good;

    add(net, config->listen_peers, config->listen_peer_count, 0);
    add(net, config->listen_clients, config->listen_client_count,
        CHANNEL_CLIENT);
    add(net, config->listen_http, config->listen_http_count, CHANNEL_HTTP);
    for (unsigned i = 0; i < net->listener_count; i++) {
        addresses[i] = net->listeners[i].address;
    }
    good = live_activation_take(addresses, fds, net->listener_count, error);
    for (unsigned i = 0; good && i < net->listener_count; i++) {
        good = listen_on(&net->listeners[i], fds[i], error);
    }
    if (good) {
        live_certificates_log(&config->access.tls);
    }
    return good;
}

/* Removes a Unix socket on which no process listens any more. Any other file
 * stays, and listening fails. */
static void
remove_stale(const LiveAddress *address)
{
    const struct sockaddr_un *un = (const void *)&address->socket;
    struct stat status;
    int fd;

    if (stat(un->sun_path, &status) != 0 || !S_ISSOCK(status.st_mode)) {
        return;
    }
    fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0) {
        return;
    }
    if (connect(fd, (const struct sockaddr *)un, address->size) != 0 &&
        errno == ECONNREFUSED) {
        unlink(un->sun_path);
    }
    close(fd);
}

static int
bind_unix(LiveNetwork *net, LiveListener *listener, const LiveAddress *address)
{
    const struct sockaddr_un *un = (const void *)&address->socket;

    remove_stale(address);
    if (listener->channel == 0) {
        return uv_pipe_bind(&listener->uv.pipe, un->sun_path);
    }
    return live_unix_bind(&listener->file, &listener->uv.pipe, un->sun_path,
                          &net->config->access);
}

/* Logs the address, with the port that the system chose. */
static void
log_listening(const LiveListener *listener, const LiveAddress *address)
{
    const char *whom = listener->channel == CHANNEL_CLIENT ? "clients"
                       : listener->channel == CHANNEL_HTTP ? "HTTP"
                                                           : "peers";
    struct sockaddr_storage bound;
    int size = sizeof bound;
    unsigned port = 0;

    if (address->socket.ss_family != AF_UNIX &&
        uv_tcp_getsockname(&listener->uv.tcp, (struct sockaddr *)&bound,
                           &size) == 0) {
        port = bound.ss_family == AF_INET
                   ? ntohs(((struct sockaddr_in *)&bound)->sin_port)
                   : ntohs(((struct sockaddr_in6 *)&bound)->sin6_port);
    }
    if (port != 0) {
        live_log("listening for %s on %s, port %u", whom, address->text, port);
    } else {
        live_log("listening for %s on %s", whom, address->text);
    }
}

/* Returns why listening failed with @status. */
static const char *
explain(const LiveAddress *address, int status)
{
    const struct sockaddr_un *un = (const void *)&address->socket;
    struct stat file;

    if (address->socket.ss_family != AF_UNIX) {
        return uv_strerror(status);
    }
    if (status == UV_EADDRINUSE && lstat(un->sun_path, &file) == 0 &&
        !S_ISSOCK(file.st_mode)) {
        return "the path exists and is not a socket";
    }
    /* libuv reports a missing folder as EACCES. */
    return status == UV_EACCES ? "permission denied, or no such folder"
                               : uv_strerror(status);
}

static bool
guard(LiveListener *listener, GError **error)
{
    const LiveAccess *access = &listener->net->config->access;

    if (listener->channel == CHANNEL_CLIENT &&
        listener->uv.handle.type == UV_TCP &&
        !(listener->address->tls && access->tls.ca != NULL) &&
        access->users.count + access->groups.count > 0) {
        live_log_warning("allow_users and allow_groups do not protect %s: they "
                         "apply only to Unix sockets",
                         listener->address->text);
    }
    return listener->file.path == NULL ||
           live_unix_set_rights(&listener->file, access, error);
}

void
live_network_guard(LiveNetwork *net)
{
    live_certificates_log(&net->config->access.tls);
    for (unsigned i = 0; i < net->listener_count; i++) {
        g_autoptr(GError) error = NULL;

        if (!guard(&net->listeners[i], &error)) {
            live_log_error("%s; it keeps its old rights", error->message);
        }
    }
}

/* @fd is a socket of the service manager, or -1. */
static bool
listen_on(LiveListener *listener, int fd, GError **error)
{
    const LiveAddress *address = listener->address;
    bool is_unix = address->socket.ss_family == AF_UNIX;
    int status;

    if (fd >= 0) {
        live_log("got %s by socket activation%s", address->text,
                 is_unix ? "; it keeps its mode and group" : "");
        status = is_unix ? uv_pipe_open(&listener->uv.pipe, fd)
                         : uv_tcp_open(&listener->uv.tcp, fd);
    } else if (is_unix) {
        status = bind_unix(listener->net, listener, address);
    } else {
        status = uv_tcp_bind(&listener->uv.tcp,
                             (const struct sockaddr *)&address->socket, 0);
    }
    if (status == 0 && !guard(listener, error)) {
        return false;
    }
    if (status == 0) {
        status = uv_listen(&listener->uv.stream, BACKLOG, on_connection);
    }
    if (status != 0) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_FAILED,
                    "cannot listen on %s: %s", address->text,
                    explain(address, status));
        return false;
    }
    log_listening(listener, address);
    return true;
}

void
live_listeners_start(LiveNetwork *net)
{
    for (unsigned i = 0; i < net->listener_count; i++) {
        if (net->listeners[i].waiting) {
            on_connection(&net->listeners[i].uv.stream, 0);
        }
    }
}

static void
on_connection(uv_stream_t *stream, int status)
{
    LiveListener *listener = stream->data;
    LiveNetwork *net = listener->net;

    if (status != 0) {
        live_log_seldom("cannot accept a connection: %s", uv_strerror(status));
        return;
    }
    if (!net->started) {
        listener->waiting = true; /* libuv reports no other until it is taken */
        return;
    }
    if (listener->channel != 0) {
        live_clients_accept(listener);
        return;
    }
    live_greeting_accept(listener);
}
