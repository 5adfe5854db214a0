/* SPDX-License-Identifier: Apache-2.0 */
/* How TCP connections begin and end. Within a host each step takes effect at
 * once at the other end. */
#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/network/tap.h"

#include <netinet/tcp.h>

#define LISTENERS_NAMED 6u

static void connect_here(ThreadAlarm *retry);
static void finish_if_both_ended(Sock *sock);
static void forget(Sock *sock);

static SockList listeners;

unsigned
sock_tcp_served(void)
{
    const Sock *sock;
    unsigned count = 0;

    LIST_FOREACH (sock, &listeners, next_listener) {
        const InterfaceAddress *own = interface_holding(sock->local.ip);

        count += sock->keeps_port &&
                 (ip_is_any(sock->local.ip) ||
                  host_table_is_outside(BORDER_MAILBOX->self) ||
                  (own != NULL && own->interface == INTERFACE_ETH));
    }
    return count;
}

static void
tell_served(void)
{
    if (settings_tells_ports()) {
        BORDER_PROBE(MAILBOX_PROBE_SERVICE, service, NULL, 0,
                     .news = MAILBOX_SERVICE_PORTS, .value = sock_tcp_served());
    }
}

static long
listen_tcp(Sock *sock)
{
    if (sock->state != SOCK_LISTENING) {
        if (sock_bind_any(sock) < 0 || sock_is_taken(sock, &sock->local)) {
            return -EADDRINUSE;
        }
        LIST_INSERT_HEAD(&listeners, sock, next_listener);
        tap_listen(sock);
        tell_served();
    }
    sock->shut = 0;
    return 0;
}

Sock *
sock_tcp_listener(const SockAddress *to, const SockAddress *from, int interface)
{
    IpHeader header = {from->ip, to->ip, .interface = interface};
    Sock *sock = sock_find(SOCK_STREAM, &header, from->port, to->port);
    Fifo text = {0};

    if (sock != NULL) {
        return sock;
    }
    sock = LIST_FIRST(&listeners);
    sock_address_print(&text, to);
    fifo_print(&text, "; %s listens on %s", settings_name(),
               sock == NULL ? "no port" : "");
    for (unsigned i = 0; sock != NULL && i < LISTENERS_NAMED; i++) {
        sock_address_print(&text, &sock->local);
        sock = LIST_NEXT(sock, next_listener);
        fifo_print(&text, "%s", sock != NULL ? ", " : "");
    }
    refusal_note(MAILBOX_REFUSAL_CONNECTION, "%.*s%s", (int)text.size,
                 fifo_bytes(&text), sock != NULL ? "..." : "");
    fifo_clear(&text);
    return NULL;
}

Forwarding
sock_tcp_way(const Sock *sock)
{
    return sock->forwarding.host != 0
               ? sock->forwarding
               : (Forwarding){sock->local.ip, sock->remote.ip, 0,
                              sock->remote.port};
}

static long
send_syn(Sock *sock)
{
    NodeId host = sock->forwarding.host;

    if (host != 0 ? host != BORDER_MAILBOX->self
                  : interface_holding(sock->remote.ip) == NULL) {
        tap_connect(sock, false);
        return network_open(sock);
    }
    tap_connect(sock, true);
    sock->retry = (ThreadAlarm){.ring = connect_here, .owner = sock};
    sock->retries = 0;
    sock->retries_end =
        border_now +
        ports_handshake_time((unsigned)sock->options[SOCK_SYN_RETRIES]);
    connect_here(&sock->retry);
    return 0;
}

bool
sock_tcp_try_next(Sock *sock)
{
    if (sock->state != SOCK_CONNECTING || sock->forwarding.host == 0) {
        return false;
    }
    if (sock->link != 0) {
        network_close(sock, false);
    }
    sock->forwarding = forwarding_find(
        SOCK_STREAM, sock->remote.ip, sock->remote.port, sock->forwarding.host);
    return sock->forwarding.host != 0 && send_syn(sock) == 0;
}

/* Begins to connect. The outcome is in the state and the error of @sock. */
static long
begin(Sock *sock, const SockAddress *to)
{
    IpHeader header = {0};
    long result = sock_route(sock, to, &header);

    assert(sock->state == SOCK_IDLE && sock->link == 0 && sock->peer == NULL);
    if (result >= 0) {
        sock->forwarding = forwarding_find(SOCK_STREAM, header.to, to->port, 0);
        result = sock->forwarding.host != 0 ? 0 : result;
    }
    if (result > 0 || result == -ENETUNREACH) {
        Fifo text = {0};

        sock_address_print(&text, to);
        refusal_note(MAILBOX_REFUSAL_OUTSIDE, "%.*s", (int)text.size,
                     fifo_bytes(&text));
        fifo_clear(&text);
    }
    if (result != 0 || (result = sock_bind_any(sock)) != 0) {
        return result < 0 ? result : -ENETUNREACH;
    }
    sock->local.ip = header.from;
    sock->remote = sock_address_ip(header.to, to->port);
    sock->remote.interface = header.interface;
    sock->state = SOCK_CONNECTING;
    network_counters.active_opens++;
    sock->shut = 0;
    sock->error = 0;
    return send_syn(sock);
}

/* Connects within the host. A listener with a full backlog ignores the SYN. */
static void
connect_here(ThreadAlarm *retry)
{
    Sock *sock = retry->owner;
    Forwarding way = sock_tcp_way(sock);
    SockAddress to =
        way.host ? sock_address_ip(way.to, way.port) : sock->remote;
    Sock *listener =
        sock_tcp_listener(&to, &sock->local, sock->remote.interface);

    assert(sock->state == SOCK_CONNECTING);
    if (border_now >= sock->retries_end) {
        sock_finish(sock, ETIMEDOUT);
    } else if (listener == NULL) {
        if (!sock_tcp_try_next(sock)) {
            sock_on_reset(sock);
        }
    } else if (listener->waiting_count <= listener->backlog) {
        sock->peer = sock_tcp_admit(listener, &to, &sock->local);
        sock->peer->peer = sock;
        sock->state = SOCK_CONNECTED;
        sock_changed(sock);
    } else {
        thread_alarm(retry, border_now + ports_back_off(SIM_S, sock->retries++,
                                                        PORTS_LINEAR_SYNS));
    }
}

/* A call that does not block never returns the outcome of the attempt that it
 * begins. The next call returns it, unless SO_ERROR has taken the error. */
static long
connect_tcp(Sock *sock, const SockAddress *to)
{
    SimTime deadline = descriptor_deadline(sock->file.write_limit);
    long unfinished = sock->owes_outcome ? -EALREADY : -EINPROGRESS, result;

    if (to->family == AF_UNSPEC) {
        forget(sock);
        return 0;
    }
    if (sock->was_connected || sock->state == SOCK_LISTENING) {
        return -EISCONN;
    }
    if (!sock->owes_outcome) {
        if ((result = begin(sock, to)) < 0) {
            return result;
        }
        sock->owes_outcome = true;
        if ((sock->file.flags & O_NONBLOCK) != 0) {
            return unfinished;
        }
    }
    while (sock->state == SOCK_CONNECTING) {
        if ((result = descriptor_wait(&sock->file, deadline)) < 0) {
            return result == -EAGAIN ? unfinished : result;
        }
    }
    if (sock->state != SOCK_CONNECTED) {
        forget(sock);
        return sock->error != 0 ? sock_take_error(sock) : -ECONNABORTED;
    }
    sock->owes_outcome = false;
    sock->was_connected = true;
    return 0;
}

void
sock_tcp_offer(Sock *sock)
{
    Sock *listener = sock->deferred_by;

    if (listener != NULL) {
        sock->deferred_by = NULL;
        thread_alarm(&sock->retry, SIM_NEVER);
        descriptor_changed(&listener->file, POLLIN | POLLRDNORM);
    }
}

/* The program never sees a deferred connection that has been reset. */
static void
on_defer_time(ThreadAlarm *alarm)
{
    Sock *sock = alarm->owner;

    if (sock->state == SOCK_CONNECTED) {
        sock_tcp_offer(sock);
        return;
    }
    STAILQ_REMOVE(&sock->deferred_by->waiting, sock, Sock, next_waiting);
    sock->deferred_by->waiting_count--;
    descriptor_unref(&sock->file);
}

Sock *
sock_tcp_admit(Sock *listener, const SockAddress *local,
               const SockAddress *remote)
{
    Sock *sock = sock_admit(listener, local, remote);

    memcpy(sock->options, listener->options, sizeof sock->options);
    sock->linger = listener->linger;
    sock->file.read_limit = listener->file.read_limit;
    sock->file.write_limit = listener->file.write_limit;
    sock_hold_port(sock);
    network_counters.passive_opens++;
    if (sock->options[SOCK_DEFER_ACCEPT] > 0) {
        sock->deferred_by = listener;
        sock->retry = (ThreadAlarm){.ring = on_defer_time, .owner = sock};
        thread_alarm(
            &sock->retry,
            thread_after((SimTime)sock->options[SOCK_DEFER_ACCEPT] * SIM_S));
    }
    return sock;
}

static long
shutdown_tcp(Sock *sock, unsigned how)
{
    bool ends = (how & ~sock->shut & SOCK_SHUT_WRITE) != 0;

    if (ends) {
        sock_stream_uncork(sock);
    }
    switch (sock->state) {
    case SOCK_IDLE:
        sock->shut |= how;
        sock_changed(sock);
        return -ENOTCONN;
    case SOCK_LISTENING:
        if ((how & SOCK_SHUT_READ) != 0) {
            forget(sock);
        }
        break;
    case SOCK_CONNECTING:
        forget(sock);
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
            tap_end(sock, false);
            sock->ack.owed = false;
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
    assert(sock->operations == &sock_tcp && sock->state == SOCK_CONNECTED);
    sock_tcp_offer(sock);
    sock->peer_ended = true;
    sock->shut |= SOCK_SHUT_READ;
    finish_if_both_ended(sock);
    sock_stream_on_ack(sock);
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
    assert(sock->operations == &sock_tcp);
    network_counters.failed_opens += sock->state == SOCK_CONNECTING;
    network_counters.resets += sock->state == SOCK_CONNECTED && error != 0;
    fifo_clear(&sock->corked);
    /* The caller still uses @sock, so an alarm frees it. */
    thread_alarm(&sock->retry,
                 sock->deferred_by != NULL ? border_now : SIM_NEVER);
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

/* Closes the connection of @sock, or those that wait in it. With @abort, the
 * other end is reset. */
static void
disconnect(Sock *sock, bool abort)
{
    Sock *peer = sock->peer;

    tap_end(sock, true);
    sock->tap = 0;
    if (sock->state == SOCK_LISTENING) {
        LIST_REMOVE(sock, next_listener);
        tell_served();
        sock_dismiss(sock);
        network_dismiss(sock);
    }
    thread_alarm(&sock->retry, SIM_NEVER);
    network_counters.resets += sock->state == SOCK_CONNECTED && abort;
    if (!abort && (sock->link != 0 || peer != NULL)) {
        sock_keep_port(sock);
    }
    sock_release_port(sock);
    if (sock->link != 0) {
        network_close(sock, abort);
    }
    if (peer != NULL) {
        sock->peer = peer->peer = NULL;
        (abort ? sock_on_reset : sock_on_end)(peer);
        if (sock->options[SOCK_FIN_WAIT] < 0 && peer->state == SOCK_CONNECTED) {
            sock_on_reset(peer);
        }
    }
}

void
sock_tcp_abort(Sock *sock)
{
    if (sock->link != 0) {
        network_close(sock, true);
    } else if (sock->peer != NULL) {
        sock_on_reset(sock->peer);
    }
    sock_finish(sock, ECONNRESET);
}

/* Makes @sock as it was before connect() or listen(). */
static void
forget(Sock *sock)
{
    disconnect(sock, true);
    sock_inbox_clear(&sock->inbox);
    fifo_clear(&sock->corked);
    sock->read_count = 0;
    sock->ack = (DelayedAck){0};
    sock->urgent = SOCK_URGENT_NONE;
    sock->state = SOCK_IDLE;
    sock->owes_outcome = sock->was_connected = sock->peer_ended = false;
    sock->shut = 0;
    sock_unbind(sock);
    sock_changed(sock);
}

static void
close_tcp(Sock *sock)
{
    bool abort = sock->unaccepted || !sock_inbox_is_empty(sock) ||
                 (sock->linger.l_onoff && sock->linger.l_linger == 0);

    if (!abort) {
        sock_stream_uncork(sock);
    }
    disconnect(sock, abort);
}

static long
open_tcp(Sock *sock)
{
    sock->options[SOCK_SEND_BUFFER] = SOCK_BUFFER_TUNED;
    sock->options[SOCK_RECEIVE_BUFFER] = SOCK_BUFFER_TUNED;
    return 0;
}

void
sock_tcp_info(const Sock *sock, struct tcp_info *info)
{
    const PortsStatus *status = &sock->status;

    info->tcpi_reordering = 3;
    info->tcpi_state = sock_state(sock);
    if (sock->state == SOCK_LISTENING) {
        info->tcpi_unacked = sock->waiting_count;
        info->tcpi_sacked = sock->backlog;
        return;
    }
    info->tcpi_retransmits = info->tcpi_backoff = (uint8_t)status->retransmits;
    info->tcpi_total_retrans = status->total_retransmits;
    info->tcpi_probes = (uint8_t)status->probes;
    info->tcpi_rto = (uint32_t)((status->time_out ?: 200 * SIM_MS) / SIM_US);
    info->tcpi_rtt = (uint32_t)(status->round_trip / SIM_US);
    info->tcpi_rttvar = (uint32_t)(status->variation / SIM_US);
    info->tcpi_last_ack_recv = (uint32_t)(status->silence / SIM_MS);
    info->tcpi_snd_mss = info->tcpi_rcv_mss = info->tcpi_advmss =
        sock_stream_segment(sock);
    info->tcpi_unacked = howmany(status->in_flight, PORTS_MSS);
    info->tcpi_snd_cwnd =
        MAX((status->congestion_window ?: PORTS_FIRST_WINDOW) / PORTS_MSS, 1);
}

const SockOperations sock_tcp = {
    .level = IPPROTO_TCP,
    .open = open_tcp,
    .bind = sock_bind,
    .listen = listen_tcp,
    .connect = connect_tcp,
    .shutdown = shutdown_tcp,
    .send = sock_stream_send,
    .receive = sock_stream_receive,
    .poll = sock_stream_poll,
    .close = close_tcp,
};
