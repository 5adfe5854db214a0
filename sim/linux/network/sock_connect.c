/* SPDX-License-Identifier: Apache-2.0 */
/* How connections begin and end: those of TCP, and those of Unix sockets.
 * Within a host each step takes effect at once at the other end. */
#include "sim/linux/network/sock.h"

static void connect_here(ThreadAlarm *retry);
static long shutdown_tcp(Sock *sock, unsigned how);
static void finish_if_both_ended(Sock *sock);

long
sock_listen(Sock *sock, int backlog)
{
    assert(sock_has_connections(sock));
    if (sock->was_connected || sock->owes_outcome ||
        (sock->family == AF_UNIX && sock->local.path_size == 0)) {
        return -EINVAL;
    }
    if (sock->family == AF_INET &&
        (sock_bind_any(sock) < 0 || sock_is_taken(sock, &sock->local))) {
        return -EADDRINUSE;
    }
    sock->state = SOCK_LISTENING;
    sock->shut = sock->family == AF_INET ? 0 : sock->shut;
    sock->backlog = MIN((unsigned)backlog, SOMAXCONN);
    sock->process = thread_current->process->id;
    sock_unstall();
    return 0;
}

long
sock_connect_tcp(Sock *sock, SockAddress to)
{
    uint32_t source = 0;
    long host = sock_route(sock, &to, &source);

    assert(sock->state == SOCK_IDLE && sock->link == 0 && sock->peer == NULL);
    if (host < 0 || sock_bind_any(sock) < 0) {
        return host < 0 ? host : -EADDRNOTAVAIL;
    }
    sock->local.ip = source;
    sock->remote = to;
    sock->state = SOCK_CONNECTING;
    sock->shut = 0;
    sock->error = 0;
    if (host > 0) {
        return network_open(sock, (NodeId)host);
    }
    sock->retry = (ThreadAlarm){.ring = connect_here, .owner = sock};
    sock->retries = 0;
    sock->retries_end =
        border_now +
        ports_handshake_time((unsigned)sock->options[SOCK_SYN_RETRIES]);
    connect_here(&sock->retry);
    return 0;
}

/* Connects within the host. A listener with a full backlog ignores the SYN. */
static void
connect_here(ThreadAlarm *retry)
{
    Sock *sock = retry->owner;
    Sock *listener = sock_find_inet(SOCK_STREAM, &sock->remote, &sock->local);

    assert(sock->state == SOCK_CONNECTING);
    if (border_now >= sock->retries_end) {
        sock_finish(sock, ETIMEDOUT);
    } else if (listener == NULL) {
        sock_on_reset(sock);
    } else if (listener->waiting_count <= listener->backlog) {
        sock_pair(sock, sock_admit(listener, &sock->remote, &sock->local));
    } else {
        thread_alarm(retry, border_now + ports_back_off(SIM_S, sock->retries++,
                                                        PORTS_LINEAR_SYNS));
    }
}

long
sock_connect_unix(Sock *sock, const SockAddress *to)
{
    Sock *listener;
    long result = sock_find_unix(sock->type, to, &listener);

    if (result < 0) {
        return result;
    }
    if (listener->state != SOCK_LISTENING ||
        (listener->shut & SOCK_SHUT_READ) != 0) {
        return -ECONNREFUSED;
    }
    if (listener->waiting_count > listener->backlog) {
        sock_stall(sock);
        return -EAGAIN;
    }
    if (sock->state != SOCK_IDLE) {
        return sock->state == SOCK_CONNECTED ? -EISCONN : -EINVAL;
    }
    sock->process = thread_current->process->id;
    sock->was_connected = true;
    sock_pair(sock, sock_admit(listener, &listener->local, &sock->local));
    return 0;
}

void
sock_pair(Sock *one, Sock *other)
{
    assert(one->peer == NULL && other->peer == NULL);
    one->peer = other;
    other->peer = one;
    one->remote = other->local;
    one->peer_process = other->process;
    other->peer_process = one->process;
    one->state = other->state = SOCK_CONNECTED;
    sock_changed(one);
}

Sock *
sock_admit(Sock *listener, const SockAddress *local, const SockAddress *remote)
{
    Sock *sock = sock_new(listener->family, listener->type, 0);

    assert(listener->state == SOCK_LISTENING);
    if (listener->family == AF_INET) {
        memcpy(sock->options, listener->options, sizeof sock->options);
        sock->linger = listener->linger;
        sock->file.read_limit = listener->file.read_limit;
        sock->file.write_limit = listener->file.write_limit;
    }
    sock->process = listener->process;
    sock->local = *local;
    sock->remote = *remote;
    sock->state = SOCK_CONNECTED;
    sock->accepted = sock->was_connected = true;
    STAILQ_INSERT_TAIL(&listener->waiting, sock, next_waiting);
    listener->waiting_count++;
    descriptor_changed(&listener->file, POLLIN | POLLRDNORM);
    return sock;
}

long
sock_shutdown(Sock *sock, unsigned how)
{
    assert(how >= SOCK_SHUT_READ && how <= SOCK_SHUT_BOTH);
    if (sock->family == AF_INET && sock->type == SOCK_STREAM) {
        return shutdown_tcp(sock, how);
    }
    sock->shut |= how;
    sock_changed(sock);
    if (sock->peer != NULL && sock_has_connections(sock)) {
        sock->peer->shut |= (how << 1 | how >> 1) & SOCK_SHUT_BOTH;
        sock_changed(sock->peer);
    }
    return sock->family == AF_INET && sock->state == SOCK_IDLE ? -ENOTCONN : 0;
}

static long
shutdown_tcp(Sock *sock, unsigned how)
{
    bool ends = (how & ~sock->shut & SOCK_SHUT_WRITE) != 0;

    switch (sock->state) {
    case SOCK_IDLE:
        sock->shut |= how;
        sock_changed(sock);
        return -ENOTCONN;
    case SOCK_LISTENING:
        if ((how & SOCK_SHUT_READ) != 0) {
            sock_forget(sock);
        }
        break;
    case SOCK_CONNECTING:
        sock_forget(sock);
        sock->error = ECONNRESET;
        break;
    case SOCK_CONNECTED:
        sock->was_connected = true;
        sock->owes_outcome = false;
        sock->shut |= how;
        if (ends) {
            sock_keep_port(sock);
        }
        if (ends && sock->link != 0) {
            network_shutdown(sock);
        } else if (ends && sock->peer != NULL) {
            sock_on_end(sock->peer);
        }
        finish_if_both_ended(sock);
        break;
    }
    sock_changed(sock);
    return 0;
}

void
sock_on_end(Sock *sock)
{
    assert(sock->family == AF_INET && sock->state == SOCK_CONNECTED);
    sock->peer_ended = true;
    sock->shut |= SOCK_SHUT_READ;
    finish_if_both_ended(sock);
    sock_changed(sock);
}

static void
finish_if_both_ended(Sock *sock)
{
    if (sock->peer_ended && (sock->shut & SOCK_SHUT_WRITE) != 0) {
        sock_finish(sock, 0);
    }
}

void
sock_on_reset(Sock *sock)
{
    sock_finish(sock, sock->state == SOCK_CONNECTING ? ECONNREFUSED
                      : sock->peer_ended             ? EPIPE
                                                     : ECONNRESET);
}

void
sock_finish(Sock *sock, int error)
{
    assert(sock->family == AF_INET && sock->type == SOCK_STREAM);
    if (sock->link != 0) {
        network_close(sock, false);
    }
    if (sock->peer != NULL) {
        sock->peer->peer = NULL;
        sock->peer = NULL;
    }
    sock->state = SOCK_IDLE;
    sock->shut = SOCK_SHUT_BOTH;
    sock->error = error != 0 ? error : sock->error;
    sock_changed(sock);
}

void
sock_disconnect(Sock *sock, bool abort)
{
    Sock *peer = sock->peer, *waiting;

    while ((waiting = STAILQ_FIRST(&sock->waiting)) != NULL) {
        STAILQ_REMOVE_HEAD(&sock->waiting, next_waiting);
        sock_disconnect(waiting, true);
        descriptor_unref(&waiting->file);
    }
    sock->waiting_count = 0;
    thread_alarm(&sock->retry, SIM_NEVER);
    if (!abort && sock->family == AF_INET &&
        (sock->link != 0 || peer != NULL)) {
        sock_keep_port(sock);
    }
    if (sock->link != 0) {
        network_close(sock, abort);
    }
    if (peer == NULL) {
        return;
    }
    sock->peer = peer->peer = NULL;
    if (sock->family == AF_UNIX) {
        peer->shut = SOCK_SHUT_BOTH;
        peer->error = abort ? ECONNRESET : peer->error;
        sock_changed(peer);
    } else if (abort) {
        sock_on_reset(peer);
    } else {
        sock_on_end(peer);
    }
}

void
sock_forget(Sock *sock)
{
    assert(sock->family == AF_INET && sock->type == SOCK_STREAM);
    sock_disconnect(sock, true);
    sock_inbox_clear(sock);
    sock->state = SOCK_IDLE;
    sock->owes_outcome = sock->was_connected = sock->peer_ended = false;
    sock->shut = 0;
    sock->local.ip = sock->keeps_ip ? sock->local.ip : INADDR_ANY;
    sock->local.port = sock->keeps_port ? sock->local.port : 0;
    sock_changed(sock);
}
