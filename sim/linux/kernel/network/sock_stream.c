/* SPDX-License-Identifier: Apache-2.0 */
/* Sends and receives the bytes of TCP. Nagle's algorithm is here only for
 * connections within the host. Between hosts, the engine applies it. */
#include "sim/linux/kernel/network/tap.h"

#define CORK_TIME (200 * SIM_MS)

static long may_send_tcp(Sock *sock);
static long nothing_to_receive(Sock *sock);
static size_t capacity(const Sock *sock);
static bool is_writable(const Sock *sock);
static size_t waiting_bytes(const Sock *sock);

static size_t
unsent_low(const Sock *sock)
{
    return (unsigned)sock->options[SOCK_UNSENT_LOW] ?: UINT32_MAX;
}

void
sock_stream_arrive(Sock *sock, const uint8_t *bytes, size_t size, bool urgent)
{
    network_counters.segments_in +=
        sock->link != 0 ? howmany(size, PORTS_MSS) : 1;
    if (sock->shut == SOCK_SHUT_BOTH) {
        sock_tcp_abort(sock); /* nobody will read them */
        return;
    }
    fifo_push(&sock->inbox.bytes, bytes, size);
    if (urgent) {
        sock_urgent_arrive(sock);
    }
    sock_tcp_offer(sock);
    descriptor_changed(&sock->file,
                       POLLIN | POLLRDNORM | (urgent ? POLLPRI : 0));
}

/* Sends all but the last @rest bytes that are held back. */
static void
push(Sock *sock, size_t rest, bool urgent)
{
    Fifo held = sock->corked;
    size_t size = held.size - rest;

    if (size == 0) {
        return;
    }
    assert(sock->state == SOCK_CONNECTED);
    thread_alarm(&sock->retry, SIM_NEVER);
    sock->corked = (Fifo){0};
    if (rest > 0) {
        fifo_push(&sock->corked, fifo_bytes(&held) + size, rest);
    }
    if (sock->link != 0) {
        tap_connect(sock, false);
        network_send(sock, fifo_bytes(&held), size, urgent);
    } else if (sock->peer != NULL) {
        network_counters.segments_out++;
        interface_count(INTERFACE_LO, INTERFACE_SENT, size);
        delayed_ack_answer(&sock->ack, border_now);
        delayed_ack_receive(&sock->peer->ack, border_now,
                            size < sock_stream_segment(sock));
        sock_stream_arrive(sock->peer, fifo_bytes(&held), size, urgent);
        if (sock->peer != NULL) {
            sock_stream_on_ack(sock->peer);
        }
    } else {
        /* The other end is closed, and answers these bytes with a reset. */
        sock_on_reset(sock);
    }
    fifo_clear(&held);
}

void
sock_stream_uncork(Sock *sock)
{
    push(sock, 0, false);
}

static void
on_cork_time(ThreadAlarm *alarm)
{
    push(alarm->owner, 0, false);
}

static void
on_ack_time(ThreadAlarm *alarm)
{
    sock_stream_resume(alarm->owner);
}

/* Sends the bytes that neither a cork nor Nagle's algorithm holds back. With a
 * full segment the peer acknowledges at once, so no rest has to wait. */
static void
offer(Sock *sock, bool corks)
{
    size_t size = sock->corked.size;
    size_t tail = corks ? size % PORTS_MSS : 0;
    bool waits = sock->peer != NULL && !sock->options[SOCK_NO_DELAY] &&
                 delayed_ack_waits(&sock->peer->ack, border_now) &&
                 size < sock_stream_segment(sock);

    push(sock, waits ? size : tail, false);
    if (sock->corked.size > 0 && (waits || !sock->retry.set)) {
        sock->retry.ring = waits ? on_ack_time : on_cork_time;
        sock->retry.owner = sock;
        thread_alarm(&sock->retry,
                     waits ? sock->peer->ack.until : thread_after(CORK_TIME));
    }
}

void
sock_stream_resume(Sock *sock)
{
    offer(sock, sock->options[SOCK_TCP_CORK]);
}

void
sock_stream_on_ack(Sock *sock)
{
    if (sock->retry.set && sock->retry.ring == on_ack_time) {
        thread_alarm(&sock->retry, SIM_NEVER);
        sock_stream_resume(sock);
    }
}

void
sock_stream_quick_ack(Sock *sock, bool quick)
{
    sock->ack.owed = delayed_ack_waits(&sock->ack, border_now) && !quick;
    sock->ack.ping_pong = !quick;
    if (sock->link != 0) {
        network_quick_ack(sock, quick);
    } else if (quick && sock->peer != NULL) {
        sock_stream_on_ack(sock->peer);
    }
}

long
sock_stream_send(Sock *sock, SockTransfer *transfer)
{
    size_t size = transfer->bytes->left, queued = sock_stream_queued(sock);
    size_t low = unsent_low(sock), unsent = waiting_bytes(sock);
    bool corks = sock->options[SOCK_TCP_CORK] || (transfer->flags & MSG_MORE);
    long refusal;

    if (transfer->bytes->partly_sent && sock->error != 0) {
        return -EIO; /* this call returns its count, the next the error */
    }
    refusal = may_send_tcp(sock);
    if (refusal < 0 || size == 0) {
        return refusal;
    }
    if (queued >= capacity(sock) || unsent >= low) {
        return -EAGAIN;
    }
    transfer->bytes->partly_sent = true;
    /* Linux tests the limit only before each large segment. */
    size = MIN(MIN(size, capacity(sock) - queued), low - unsent + PORTS_BURST);
    fifo_push_user(&sock->corked, transfer->bytes, size);
    /* Bytes may leave later, when the thread that wrote them does not run. */
    tap_send(sock, fifo_bytes(&sock->corked) + sock->corked.size - size, size);
    if ((transfer->flags & MSG_OOB) != 0) {
        push(sock, 0, true);
    } else {
        offer(sock, corks);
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

long
sock_stream_receive(Sock *sock, SockTransfer *transfer)
{
    bool peer_waits = sock->peer != NULL && !is_writable(sock->peer);
    size_t size = MIN(sock_urgent_readable(sock), transfer->bytes->left);
    size_t hole = sock_urgent_hole(sock);
    bool peeks = (transfer->flags & MSG_PEEK) != 0;

    if (tap_holds(sock)) {
        return -EAGAIN;
    }
    if (sock->inbox.bytes.size == hole) {
        sock_urgent_consume(sock, peeks ? 0 : hole);
        return nothing_to_receive(sock);
    }
    if (size <
            MIN(transfer->bytes->left, (size_t)sock->options[SOCK_LOW_WATER]) &&
        sock->urgent == SOCK_URGENT_NONE &&
        (sock->shut & SOCK_SHUT_READ) == 0 && sock_blocks(sock, transfer)) {
        return -EAGAIN;
    }
    tap_receive(sock);
    /* With MSG_TRUNC, TCP discards the bytes. */
    if ((transfer->flags & MSG_TRUNC) == 0) {
        user_give(transfer->bytes, fifo_bytes(&sock->inbox.bytes) + hole, size);
    }
    sock_urgent_consume(sock, peeks ? 0 : hole + size);
    if (sock->link != 0) {
        network_window(sock);
    } else if (peer_waits && sock->peer != NULL && is_writable(sock->peer)) {
        descriptor_changed(&sock->peer->file, POLLOUT | POLLWRNORM);
    }
    return (long)size;
}

static long
nothing_to_receive(Sock *sock)
{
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
sock_stream_poll(Sock *sock)
{
    switch (sock->state) {
    case SOCK_IDLE:
        return POLLOUT | POLLHUP;
    case SOCK_CONNECTED:
        if ((sock->shut & SOCK_SHUT_WRITE) != 0) {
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
    return sock->peer != NULL ? sock->peer->inbox.bytes.size
                              : sock->sent_count - sock->status.acked;
}

/* Within a host, a small rest counts as acknowledged. */
size_t
sock_stream_unacked(const Sock *sock)
{
    size_t count = sock_stream_queued(sock);

    return sock->corked.size +
           (sock->link != 0 ? count : count - count % PORTS_ROOM);
}

/* Returns the bytes that wait for a window. */
static size_t
waiting_bytes(const Sock *sock)
{
    size_t queued = sock_stream_queued(sock);
    size_t gone = sock->peer != NULL
                      ? (size_t)sock->peer->options[SOCK_RECEIVE_BUFFER]
                      : sock->status.in_flight;

    return queued - MIN(queued, gone);
}

size_t
sock_stream_unsent(const Sock *sock)
{
    return sock->corked.size + waiting_bytes(sock);
}

unsigned
sock_stream_segment(const Sock *sock)
{
    const Sock *peer = sock->peer ?: sock;

    return sock->link != 0
               ? ports_segment(sock->status.segment_max, PORTS_MSS)
               : ports_segment(
                     ports_lower((uint16_t)sock->options[SOCK_SEGMENT_MAX],
                                 (uint16_t)peer->options[SOCK_SEGMENT_MAX]),
                     PORTS_ROOM / 2);
}

/* Returns how many bytes may be queued. */
static size_t
capacity(const Sock *sock)
{
    size_t own = (size_t)sock->options[SOCK_SEND_BUFFER];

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
    return sock_stream_queued(sock) <= capacity(sock) / 3 * 2 &&
           2 * waiting_bytes(sock) < unsent_low(sock);
}
