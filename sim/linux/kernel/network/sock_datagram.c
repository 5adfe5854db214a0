/* SPDX-License-Identifier: Apache-2.0 */
/* The sockets of udp(7) and raw(7). A full receiver drops a datagram. The port
 * of a raw socket is its protocol. */
#include <netinet/udp.h>

#include "sim/linux/kernel/network/sock.h"

static SockList all_raw;

static long
connect_datagram(Sock *sock, const SockAddress *to)
{
    IpHeader header = {0};
    long result;

    if (to->family == AF_UNSPEC) {
        sock->state = SOCK_IDLE;
        sock_unbind(sock);
        return 0;
    }
    if ((result = sock_route(sock, to, &header)) < 0 ||
        sock_bind_any(sock) < 0) {
        return result < 0 ? result : -EAGAIN;
    }
    sock->local.ip = sock->keeps_ip ? sock->local.ip : header.from;
    sock->remote =
        sock_address_ip(header.to, sock->type == SOCK_RAW ? 0 : to->port);
    sock->state = SOCK_CONNECTED;
    return 0;
}

static long
shutdown_datagram(Sock *sock, unsigned how)
{
    sock->shut |= how;
    sock_changed(sock);
    return sock->state == SOCK_IDLE ? -ENOTCONN : 0;
}

/* Notes for MSG_ERRQUEUE that a packet to @port has failed. */
static void
queue_error(Sock *sock, int error, const IpHeader *header, uint16_t port,
            Slice bytes)
{
    if (sock_ip_option(sock, SOCK_TELL_ERRORS, header->to) &&
        sock_inbox_has_room(sock)) {
        fifo_push(&sock->errors.bytes, bytes.data, bytes.size);
        sock_inbox_mark(&sock->errors, bytes.size,
                        &(SockEnvelope){sock_address_ip(header->to, port),
                                        *header, .error = error});
        descriptor_changed(&sock->file, POLLERR);
    }
}

/* Completes the address and the header in the envelope of @transfer. */
static long
prepare(Sock *sock, SockTransfer *transfer)
{
    SockAddress *to = &transfer->envelope.address;
    IpHeader *header = &transfer->envelope.header;
    Forwarding way;
    long result;

    if (to->family == 0 && sock->state != SOCK_CONNECTED) {
        return -EDESTADDRREQ;
    }
    *to = to->family != 0 ? *to : sock->remote;
    if (to->port == 0 && sock->type != SOCK_RAW) {
        return -EINVAL;
    }
    if ((result = sock_route(sock, to, header)) < 0) {
        return result;
    }
    way = forwarding_find(sock->type, header->to, to->port, 0);
    if (way.host != 0) {
        sock->dialled = header->to;
        header->from = way.from;
        header->to = way.to;
        header->interface = INTERFACE_ETH;
        to->port = way.port;
    } else if (result != 0) {
        return -ENETUNREACH;
    }
    header->protocol = (uint8_t)sock->protocol;
    if (!transfer->has_hops) {
        header->hops = (uint8_t)sock_ip_option(
            sock, ip_is_multicast(to->ip) ? SOCK_GROUP_HOPS : SOCK_HOPS,
            to->ip);
    }
    if (!transfer->has_class) {
        header->class = (uint8_t)sock_ip_option(sock, SOCK_CLASS, to->ip);
    }
    return sock_bind_any(sock) < 0 ? -EAGAIN : 0;
}

/* Returns 0 if @sock may send a packet with @size bytes of payload. */
static long
may_send(Sock *sock, const IpHeader *header, uint16_t port, size_t size)
{
    int finding = sock_ip_option(sock, SOCK_FIND_MTU, header->to);
    size_t whole = ip_header_size(header->to) + size;
    size_t mtu = ip_is_v4(header->to) ? 0 : (size_t)sock->options[SOCK_V6_MTU];
    bool leaves = header->interface == INTERFACE_ETH &&
                  interface_holding(header->to) == NULL;

    if ((ip_is_v4(header->to) ? whole : size) > UINT16_MAX) {
        return -EMSGSIZE;
    }
    if (((leaves && whole > ETH_DATA_LEN) || (mtu != 0 && whole > mtu)) &&
        (finding == IP_PMTUDISC_DO || finding == IP_PMTUDISC_PROBE ||
         sock->options[SOCK_NO_FRAGMENTS])) {
        queue_error(sock, EMSGSIZE, header, port, (Slice){0});
        return -EMSGSIZE;
    }
    if (leaves && ETH_HLEN + whole > DATAGRAM_MAX) {
        return refusal_error(EMSGSIZE, "a datagram of 60 KiB to another host");
    }
    return sock_take_error(sock)
               ?: (sock->shut & SOCK_SHUT_WRITE) != 0 ? -EPIPE
                                                      : 0;
}

void
sock_udp_uncork(Sock *sock)
{
    const IpHeader *header = &sock->corked_header;
    struct udphdr *head = (void *)fifo_bytes(&sock->corked);

    if (sock->corked.size > 0) {
        head->len = IP_SWAP16(sock->corked.size);
        ip_send(header, (uint8_t *)head, sock->corked.size,
                sock_ip_option(sock, SOCK_GROUP_LOOP, header->to));
        fifo_clear(&sock->corked);
    }
}

static long
send_udp(Sock *sock, SockTransfer *transfer)
{
    const SockEnvelope *envelope = &transfer->envelope;
    size_t size = transfer->bytes->left, before = sock->corked.size;
    uint8_t head[sizeof(struct udphdr)] = {0};
    long result = 0;

    if (before == 0) {
        result = prepare(sock, transfer);
        sock->corked_header = envelope->header;
        ports_put_header(head, sock->local.port, envelope->address.port);
    }
    result = result
                 ?: may_send(sock, &sock->corked_header, envelope->address.port,
                             (before ?: sizeof head) + size);
    if (result < 0) {
        fifo_clear(&sock->corked);
        return result;
    }
    user_take(transfer->bytes, sock_scratch, size); /* first: it may fail */
    fifo_push(&sock->corked, head, before == 0 ? sizeof head : 0);
    fifo_push(&sock->corked, sock_scratch, size);
    if ((transfer->flags & MSG_MORE) == 0 && !sock->options[SOCK_CORK]) {
        sock_udp_uncork(sock);
    }
    return (long)size;
}

static void
put(Sock *sock, const IpHeader *header, uint16_t source, Slice head, Slice rest)
{
    bool has_room = sock_inbox_has_room(sock);

    if (sock->operations == &sock_udp && ip_is_v4(header->to)) {
        network_counters.udp_in += has_room;
        network_counters.udp_no_room += !has_room;
    }
    if (has_room) {
        sock_inbox_put(sock,
                       &(SockEnvelope){sock_address_ip(header->from, source),
                                       .header = *header},
                       head, rest);
    }
}

/* Returns true if a socket takes the datagram as a published port's answer. */
static bool
put_forwarded(const IpHeader *header, uint16_t source, uint16_t target,
              Slice bytes)
{
    IpHeader seen = *header;
    uint16_t port;
    Sock *sock;

    LIST_FOREACH (sock, sock_at_port(target), same_name) {
        if (sock->dialled != 0 &&
            (port = forwarding_reverse(sock->dialled, header->from, source))) {
            seen.from = sock->dialled;
            seen.to = interface_route(seen.from, 0).source;
            if (sock_fitness(sock, &seen, port, target) > 0) {
                put(sock, &seen, port, bytes, (Slice){0});
                return true;
            }
        }
    }
    return false;
}

bool
sock_udp_arrive(const IpHeader *header, uint16_t source, uint16_t target,
                Slice bytes)
{
    Sock *best = sock_find(SOCK_DGRAM, header, source, target), *sock;

    if (put_forwarded(header, source, target, bytes)) {
        return true;
    }
    if (best != NULL && interface_holding(header->to) != NULL) {
        put(best, header, source, bytes, (Slice){0});
        return true;
    }
    LIST_FOREACH (sock, sock_at_port(target), same_name) {
        if (sock->type == SOCK_DGRAM &&
            sock_fitness(sock, header, source, target) > 0) {
            put(sock, header, source, bytes, (Slice){0});
        }
    }
    network_counters.udp_no_port += best == NULL && ip_is_v4(header->to) &&
                                    interface_holding(header->to) != NULL;
    return best != NULL;
}

void
sock_udp_refused(const IpHeader *header, uint16_t source, uint16_t target,
                 Slice bytes)
{
    IpHeader back = {header->to, header->from, .interface = header->interface};
    uint16_t own = source, other = target;
    Sock *sock = sock_find(SOCK_DGRAM, &back, other, own);

    if (sock != NULL && (sock->state == SOCK_CONNECTED ||
                         sock_ip_option(sock, SOCK_TELL_ERRORS, header->to))) {
        queue_error(sock, ECONNREFUSED, header, target, bytes);
        sock->error = ECONNREFUSED;
        sock_changed(sock);
    }
}

static long
open_raw(Sock *sock)
{
    if (sock->protocol <= 0 || sock->protocol > IPPROTO_RAW) {
        return -EPROTONOSUPPORT;
    }
    if (sock->protocol == IPPROTO_TCP && credentials_capable(CAP_NET_RAW)) {
        return refusal_error(EPERM, "TCP on a raw socket");
    }
    if (sock->protocol == IPPROTO_UDP) {
        refusal_note(MAILBOX_REFUSAL_GAP, "some UDP on a raw socket");
    }
    sock->local.port = (uint16_t)sock->protocol;
    sock->keeps_port = true;
    sock->options[SOCK_V6_ONLY] = sock->family == AF_INET6;
    sock->options[SOCK_OWN_HEADER] = sock->protocol == IPPROTO_RAW;
    sock->options[SOCK_CHECKSUM] = sock->protocol == IPPROTO_ICMPV6 ? 2 : -1;
    sock_enlist(sock, &all_raw);
    return credentials_capable(CAP_NET_RAW) ? 0 : -EPERM;
}

static long
send_raw(Sock *sock, SockTransfer *transfer)
{
    IpHeader *header = &transfer->envelope.header;
    size_t size = transfer->bytes->left;
    Slice payload = slice_of(sock_scratch, size);
    long result = size > UINT16_MAX ? -EMSGSIZE : prepare(sock, transfer);
    int sum_at = sock->options[SOCK_CHECKSUM];
    Ip source = header->from;

    if (result < 0) {
        return result;
    }
    user_take(transfer->bytes, sock_scratch, size);
    if (sock->options[SOCK_OWN_HEADER]
            ? !ip_take_header(header, &payload)
            : sum_at >= 0 && (size_t)sum_at + 2 > size) {
        return -EINVAL;
    }
    header->from = ip_is_any(header->from) ? source : header->from;
    if (sum_at >= 0 && !sock->options[SOCK_OWN_HEADER]) {
        ip_put_checksum(header, sock_scratch, size, (size_t)sum_at);
    }
    if ((result = may_send(sock, header, 0, payload.size)) < 0) {
        return result;
    }
    ip_send(header, (uint8_t *)payload.data, payload.size,
            sock_ip_option(sock, SOCK_GROUP_LOOP, header->to));
    return (long)size;
}

void
sock_raw_arrive(const IpHeader *header, Slice payload)
{
    uint8_t head[IP_HEADER_MAX], type = payload.size > 0 ? payload.data[0] : 0;
    Sock *sock;

    LIST_FOREACH (sock, &all_raw, same_name) {
        if (sock_fitness(sock, header, 0, header->protocol) > 0 &&
            (sock->icmp_filter[type / 32] >> type % 32 & 1) == 0) {
            size_t size = ip_put_header(header, payload.size, head);

            put(sock, header, 0,
                slice_of(head, ip_is_v4(header->to) ? size : 0), payload);
        }
    }
}

const SockOperations sock_udp = {
    .level = SOL_UDP,
    .bind = sock_bind,
    .connect = connect_datagram,
    .shutdown = shutdown_datagram,
    .send = send_udp,
    .receive = sock_inbox_receive,
    .close = sock_multicast_leave_all,
};

const SockOperations sock_raw = {
    .level = SOL_RAW,
    .open = open_raw,
    .bind = sock_bind,
    .connect = connect_datagram,
    .shutdown = shutdown_datagram,
    .send = send_raw,
    .receive = sock_inbox_receive,
    .close = sock_multicast_leave_all,
};
