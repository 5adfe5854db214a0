/* SPDX-License-Identifier: Apache-2.0 */
/* Sends and receives datagrams. UDP drops a datagram if its receiver is full; a
 * Unix socket lets the sender wait. */
#include "sim/linux/network/sock.h"

#define UDP_SIZE_MAX 65507u
/* Linux charges a buffer about this much more for each datagram. */
#define OVERHEAD 768u

static long connect_udp(Sock *sock, SockAddress to);
static long send_udp(Sock *sock, SockTransfer *transfer);
static long send_unix(Sock *sock, SockTransfer *transfer);
static bool is_full(const Sock *sock, int limit);

long
sock_datagram_connect(Sock *sock, SockAddress to)
{
    Sock *peer;
    long result;

    if (to.family == AF_UNSPEC) {
        sock->state = SOCK_IDLE;
        sock->peer = NULL;
        sock->local.ip = sock->keeps_ip ? sock->local.ip : INADDR_ANY;
        sock->local.port = sock->keeps_port ? sock->local.port : 0;
        return 0;
    }
    if (sock->family != AF_UNIX) {
        return sock->family == AF_INET ? connect_udp(sock, to)
                                       : sock_bind_any(sock);
    }
    result = sock_find_unix(SOCK_DGRAM, &to, &peer);
    if (result < 0) {
        return result;
    }
    if (peer->peer != NULL && peer->peer != sock) {
        return -EPERM;
    }
    sock->peer = peer;
    sock->remote = peer->local;
    sock->state = SOCK_CONNECTED;
    return 0;
}

static long
connect_udp(Sock *sock, SockAddress to)
{
    uint32_t source = 0;
    long host = sock_route(sock, &to, &source);

    if (host < 0 || sock_bind_any(sock) < 0) {
        return host < 0 ? host : -EAGAIN;
    }
    sock->local.ip = source;
    sock->remote = to;
    sock->state = SOCK_CONNECTED;
    return 0;
}

long
sock_datagram_send(Sock *sock, SockTransfer *transfer)
{
    bool is_udp = sock->family == AF_INET;

    if (transfer->address.family == 0 && sock->state != SOCK_CONNECTED) {
        return is_udp ? -EDESTADDRREQ : -ENOTCONN;
    }
    if (transfer->bytes->left >
        (is_udp ? UDP_SIZE_MAX
                : (size_t)sock->options[SOCK_SEND_BUFFER] - 32)) {
        return -EMSGSIZE;
    }
    if (sock->error != 0) {
        return sock_take_error(sock);
    }
    if ((sock->shut & SOCK_SHUT_WRITE) != 0) {
        return -EPIPE;
    }
    return is_udp ? send_udp(sock, transfer) : send_unix(sock, transfer);
}

static long
send_udp(Sock *sock, SockTransfer *transfer)
{
    static uint8_t packet[PORTS_HEADER_SIZE + UDP_SIZE_MAX];
    uint8_t *bytes = packet + PORTS_HEADER_SIZE;
    size_t size = transfer->bytes->left;
    SockAddress to =
        transfer->address.family != 0 ? transfer->address : sock->remote;
    uint32_t source = 0;
    long host = to.port != 0 ? sock_route(sock, &to, &source) : -EINVAL;
    SockAddress from;

    if (host < 0 || sock_bind_any(sock) < 0) {
        return host < 0 ? host : -ENOBUFS;
    }
    if (host > 0 && PORTS_HEADER_SIZE + size > DATAGRAM_MAX) {
        user_unsupported("a datagram of %zu bytes to another host", size);
    }
    user_take(transfer->bytes, bytes, size);
    from = sock_address_inet(source, sock->local.port);
    if (host > 0) {
        Effect *effect;

        ports_put_header(packet, from.port, to.port);
        effect = border_effect(EFFECT_SEND, packet, PORTS_HEADER_SIZE + size);
        effect->send.link = link_datagram((NodeId)host);
        effect->send.channel = CHANNEL_UDP;
    } else if (!sock_datagram_arrive(&to, &from, (Slice){bytes, size, NULL})) {
        sock_datagram_refused(&from, &to);
    }
    return (long)size;
}

void
sock_datagram_refused(const SockAddress *from, const SockAddress *to)
{
    Sock *sock = sock_find_inet(SOCK_DGRAM, from, to);

    if (sock != NULL &&
        (sock->state == SOCK_CONNECTED || sock->options[SOCK_RECEIVE_ERRORS])) {
        sock->error = ECONNREFUSED;
        sock_changed(sock);
    }
}

bool
sock_datagram_arrive(const SockAddress *to, const SockAddress *from,
                     Slice bytes)
{
    Sock *sock = sock_find_inet(SOCK_DGRAM, to, from);

    if (sock != NULL && !is_full(sock, sock->options[SOCK_RECEIVE_BUFFER])) {
        fifo_push(&sock->inbox, bytes.data, bytes.size);
        sock_inbox_mark(sock, bytes.size, from, NULL);
        descriptor_changed(&sock->file, POLLIN | POLLRDNORM);
    }
    return sock != NULL;
}

static long
send_unix(Sock *sock, SockTransfer *transfer)
{
    size_t size = transfer->bytes->left;
    Sock *receiver = sock->peer;

    if (transfer->address.family != 0) {
        long result = sock_find_unix(SOCK_DGRAM, &transfer->address, &receiver);

        if (result < 0) {
            return result;
        }
    } else if (receiver == NULL) {
        sock->state = SOCK_IDLE;
        return -ECONNREFUSED;
    }
    if (receiver->peer != NULL && receiver->peer != sock) {
        return -EPERM;
    }
    if ((receiver->shut & SOCK_SHUT_READ) != 0) {
        return -EPIPE;
    }
    if (is_full(receiver, sock->options[SOCK_SEND_BUFFER])) {
        sock_stall(sock);
        return -EAGAIN;
    }
    sock_inbox_put(receiver, sock, transfer, size);
    return (long)size;
}

long
sock_datagram_receive(Sock *sock, SockTransfer *transfer)
{
    bool blocks = (sock->file.flags & O_NONBLOCK) == 0 &&
                  (transfer->flags & MSG_DONTWAIT) == 0;
    long result;

    if (sock->error != 0) {
        return sock_take_error(sock);
    }
    if (sock_inbox_is_empty(sock)) {
        return blocks && (sock->shut & SOCK_SHUT_READ) != 0 ? 0 : -EAGAIN;
    }
    result = sock_inbox_take(sock, transfer);
    sock_unstall();
    return result;
}

unsigned
sock_datagram_poll(Sock *sock)
{
    if (sock->peer != NULL &&
        is_full(sock->peer, sock->options[SOCK_SEND_BUFFER])) {
        sock_stall(sock);
        return 0;
    }
    return POLLOUT;
}

static bool
is_full(const Sock *sock, int limit)
{
    return sock->inbox.size + (size_t)sock->record_count * OVERHEAD >=
           (size_t)limit;
}
