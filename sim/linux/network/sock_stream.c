/* SPDX-License-Identifier: Apache-2.0 */
/* Sends and receives the bytes of connections. Linux checks the conditions for
 * TCP and for Unix sockets in different orders, and programs notice it. */
#include "sim/linux/network/sock.h"

static long may_send_tcp(Sock *sock);
static long may_send_unix(Sock *sock, const SockTransfer *transfer);
static long nothing_to_receive(Sock *sock);
static size_t capacity(const Sock *sock);
static bool is_writable(const Sock *sock);

long
sock_stream_send(Sock *sock, SockTransfer *transfer)
{
    size_t size = transfer->bytes->left, queued = sock_stream_queued(sock);
    long refusal = sock->family == AF_INET ? may_send_tcp(sock)
                                           : may_send_unix(sock, transfer);

    if (refusal < 0 || (size == 0 && sock->type == SOCK_STREAM)) {
        return refusal;
    }
    if (queued >= capacity(sock)) {
        return -EAGAIN;
    }
    if (sock->type == SOCK_STREAM) {
        size = MIN(size, capacity(sock) - queued);
    }
    if (sock->link != 0) {
        network_send(sock, transfer->bytes, size);
    } else if (sock->peer != NULL) {
        sock_inbox_put(sock->peer, sock, transfer, size);
    } else {
        /* The other end is closed, and answers these bytes with a reset. */
        for (size_t left = size; left > 0;) {
            left -= user_next(transfer->bytes, left).iov_len;
        }
        sock_on_reset(sock);
    }
    return (long)size;
}

static long
may_send_tcp(Sock *sock)
{
    if (sock->error != 0) {
        return sock_take_error(sock);
    }
    if (sock->state == SOCK_CONNECTING) {
        return -EAGAIN;
    }
    return sock->state != SOCK_CONNECTED || (sock->shut & SOCK_SHUT_WRITE) != 0
               ? -EPIPE
               : 0;
}

static long
may_send_unix(Sock *sock, const SockTransfer *transfer)
{
    if (transfer->address.family != 0 && sock->type == SOCK_STREAM) {
        return sock->state == SOCK_CONNECTED ? -EISCONN : -EOPNOTSUPP;
    }
    if (sock->state != SOCK_CONNECTED) {
        return -ENOTCONN;
    }
    if (sock->type == SOCK_SEQPACKET &&
        transfer->bytes->left > capacity(sock)) {
        return -EMSGSIZE;
    }
    return (sock->shut & SOCK_SHUT_WRITE) != 0 ? -EPIPE : 0;
}

long
sock_stream_receive(Sock *sock, SockTransfer *transfer)
{
    bool peer_waits = sock->peer != NULL && !is_writable(sock->peer);
    long result;

    if (sock_inbox_is_empty(sock)) {
        return nothing_to_receive(sock);
    }
    result = sock_inbox_take(sock, transfer);
    if (sock->link != 0) {
        network_window(sock);
    } else if (peer_waits && sock->peer != NULL && is_writable(sock->peer)) {
        descriptor_changed(&sock->peer->file, POLLOUT | POLLWRNORM);
    }
    return result;
}

static long
nothing_to_receive(Sock *sock)
{
    if (sock->family == AF_UNIX && sock->state != SOCK_CONNECTED) {
        return sock->type == SOCK_STREAM ? -EINVAL : -ENOTCONN;
    }
    if (sock->peer_ended) {
        return 0;
    }
    if (sock->error != 0) {
        return sock_take_error(sock);
    }
    if ((sock->shut & SOCK_SHUT_READ) != 0) {
        return 0;
    }
    return sock->state == SOCK_IDLE || sock->state == SOCK_LISTENING ? -ENOTCONN
                                                                     : -EAGAIN;
}

unsigned
sock_stream_poll(const Sock *sock)
{
    switch (sock->state) {
    case SOCK_IDLE:
        return POLLOUT | POLLHUP;
    case SOCK_CONNECTED:
        if (sock->family == AF_INET && (sock->shut & SOCK_SHUT_WRITE) != 0) {
            return POLLOUT;
        }
        return is_writable(sock) ? POLLOUT : 0;
    default:
        return 0;
    }
}

size_t
sock_stream_queued(const Sock *sock)
{
    return sock->peer != NULL ? sock->peer->inbox.size
                              : sock->sent_count - sock->status.acked;
}

/* Returns how many bytes may be queued. */
static size_t
capacity(const Sock *sock)
{
    size_t own = (size_t)sock->options[SOCK_SEND_BUFFER];

    if (sock->family == AF_UNIX) {
        return own;
    }
    if (sock->peer != NULL) {
        return own + (size_t)sock->peer->options[SOCK_RECEIVE_BUFFER];
    }
    return sock->link != 0 ? network_send_buffer(sock) : own;
}

/* A socket takes bytes as long as it has room, but it counts as writable only
 * if a good part of its buffer is free. */
static bool
is_writable(const Sock *sock)
{
    size_t most = capacity(sock);

    return sock_stream_queued(sock) <=
           (sock->family == AF_UNIX ? most / 4 : most / 3 * 2);
}
