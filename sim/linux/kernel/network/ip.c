/* SPDX-License-Identifier: Apache-2.0 */
/* Sends packets, hands them to sockets, and answers with ICMP (RFC 791, 792,
 * 8200 and 4443). The links cut packets into fragments and verify checksums. */
#include "sim/linux/kernel/network/ip.h"

#include <netinet/icmp6.h>
#include <netinet/ip6.h>
#include <netinet/ip_icmp.h>
#include <netinet/udp.h>

#include "sim/linux/kernel/network/resolver.h"
#include "sim/linux/kernel/network/sock.h"

#define QUOTED_MAX 528u /* bytes of a payload in an error of ICMP */

typedef struct Icmp {
    uint8_t protocol, echo, reply, unreachable, no_port;
} Icmp;

/* The index is ip_is_v4(). */
static const Icmp icmps[] = {
    {IPPROTO_ICMPV6, ICMP6_ECHO_REQUEST, ICMP6_ECHO_REPLY, ICMP6_DST_UNREACH,
     ICMP6_DST_UNREACH_NOPORT},
    {IPPROTO_ICMP, ICMP_ECHO, ICMP_ECHOREPLY, ICMP_DEST_UNREACH,
     ICMP_PORT_UNREACH},
};

static void deliver(const IpHeader *header, Slice payload, NodeId sender);

Ip
ip_load(const void *bytes, size_t size)
{
    Ip ip = 0xffff; /* stays only in front of 4 bytes */

    assert(size == 4 || size == 16);
    for (size_t i = 0; i < size; i++) {
        ip = ip << 8 | ((const uint8_t *)bytes)[i];
    }
    return ip;
}

void
ip_store(Ip ip, void *bytes, size_t size)
{
    for (; size > 0; ip >>= 8) {
        ((uint8_t *)bytes)[--size] = (uint8_t)ip;
    }
}

/* Stores the checksum of RFC 1071 at @at. @sum is that of further words. */
static void
put_sum(uint8_t *bytes, size_t size, size_t at, uint64_t sum)
{
    assert(at + 2 <= size);
    bytes[at] = bytes[at + 1] = 0;
    for (size_t i = 0; i < size; i++) {
        sum += (uint64_t)bytes[i] << (i % 2 == 0 ? 8 : 0);
    }
    ip_store(0xffff - sum % 0xffff, bytes + at, 2);
}

void
ip_put_checksum(const IpHeader *header, uint8_t *payload, size_t size,
                size_t at)
{
    uint64_t sum = size + header->protocol;

    for (unsigned bit = 0; bit < 128; bit += 16) {
        sum += (uint16_t)(header->from >> bit);
        sum += (uint16_t)(header->to >> bit);
    }
    put_sum(payload, size, at, header->protocol != IPPROTO_ICMP ? sum : 0);
}

size_t
ip_put_header(const IpHeader *header, size_t size, uint8_t *out)
{
    size_t end = ip_header_size(header->to), each = ip_size(header->to);
    struct iphdr four = {.version = 4,
                         .ihl = 5,
                         .tos = header->class,
                         .tot_len = IP_SWAP16(end + size),
                         .id = header->id,
                         .ttl = header->hops,
                         .protocol = header->protocol};
    struct ip6_hdr six = {
        .ip6_flow = __builtin_bswap32(6u << 28 | (unsigned)header->class << 20),
        .ip6_plen = IP_SWAP16(size),
        .ip6_nxt = header->protocol,
        .ip6_hlim = header->hops};

    memcpy(out, each == 4 ? (void *)&four : (void *)&six, end);
    ip_store(header->from, out + end - 2 * each, each);
    ip_store(header->to, out + end - each, each);
    if (each == 4) {
        put_sum(out, end, offsetof(struct iphdr, check), 0);
    }
    return end;
}

bool
ip_take_header(IpHeader *header, Slice *bytes)
{
    const struct iphdr *four = (const void *)bytes->data;
    const struct ip6_hdr *six = (const void *)bytes->data;
    size_t size;

    if (bytes->size >= sizeof *four && four->version == 4) {
        *header = (IpHeader){ip_load(&four->saddr, 4),
                             ip_load(&four->daddr, 4),
                             header->interface,
                             four->id,
                             four->protocol,
                             four->ttl,
                             four->tos};
        size = (size_t)four->ihl * 4;
    } else if (bytes->size >= sizeof *six && four->version == 6) {
        *header = (IpHeader){ip_load(&six->ip6_src, 16),
                             ip_load(&six->ip6_dst, 16),
                             header->interface,
                             0,
                             six->ip6_nxt,
                             six->ip6_hlim,
                             (uint8_t)(__builtin_bswap32(six->ip6_flow) >> 20)};
        size = sizeof *six;
    } else {
        return false;
    }
    if (size < sizeof *four || size > bytes->size) {
        return false;
    }
    *bytes = slice_of(bytes->data + size, bytes->size - size);
    return ip_is_v4(header->from) == ip_is_v4(header->to);
}

void
ip_send(const IpHeader *header, uint8_t *payload, size_t size, bool loops)
{
    bool is_multicast = ip_is_multicast(header->to);
    bool stays = header->interface == INTERFACE_LO ||
                 interface_holding(header->to) != NULL;
    uint8_t head[IP_HEADER_MAX];
    Fifo packet = {0};

    network_counters.udp_out +=
        header->protocol == IPPROTO_UDP && ip_is_v4(header->to);
    if (stays) {
        interface_count(INTERFACE_LO, INTERFACE_SENT, size);
    } else if ((header->hops > 0 || !is_multicast) &&
               !network_send_datagram(header, slice_of(payload, size))) {
        if (header->protocol == IPPROTO_UDP && size >= sizeof(struct udphdr)) {
            ip_put_checksum(header, payload, size,
                            offsetof(struct udphdr, check));
        }
        fifo_push(&packet, head, ip_put_header(header, size, head));
        fifo_push(&packet, payload, size);
        ethernet_send_packet(header->to,
                             slice_of(fifo_bytes(&packet), packet.size));
        fifo_clear(&packet);
    }
    if (stays || (is_multicast ? loops : interface_is_broadcast(header->to))) {
        deliver(header, slice_of(payload, size), 0);
    }
}

void
ip_input(NodeId sender, Slice bytes)
{
    IpHeader header = {.interface = INTERFACE_ETH};

    if (ip_take_header(&header, &bytes)) {
        if (header.protocol == IPPROTO_ICMPV6) {
            ethernet_on_discovery(sender, &header, bytes);
        }
        deliver(&header, bytes, sender);
    }
}

/* Answers @request with the message of ICMP that is @head and @rest. */
static void
answer(const IpHeader *request, Slice head, Slice rest)
{
    IpHeader header = {.from = request->to,
                       .to = request->from,
                       .interface = request->interface,
                       .protocol = icmps[ip_is_v4(request->to)].protocol,
                       .hops = IP_HOPS};
    size_t size = head.size + rest.size;
    uint8_t *message = memcpy(base_alloc(size), head.data, head.size);

    memcpy(message + head.size, rest.data, rest.size);
    ip_put_checksum(&header, message, size, offsetof(struct icmphdr, checksum));
    ip_send(&header, message, size, false);
    base_free(message);
}

/* Returns false if @bytes is too short. Otherwise leaves the data in it. */
static bool
take_ports(Slice *bytes, uint16_t ports[2])
{
    uint16_t length, sum;

    return ports_take_header(bytes, &ports[0], &ports[1]) &&
           ports_take_header(bytes, &length, &sum);
}

static void
on_icmp(const Icmp *icmp, const IpHeader *header, Slice bytes)
{
    Slice quoted = slice_of(bytes.data + ICMP_MINLEN, bytes.size - ICMP_MINLEN);
    IpHeader sent = *header;
    uint16_t ports[2];

    if (bytes.data[0] == icmp->echo) {
        answer(header, slice_of(&icmp->reply, 1),
               slice_of(bytes.data + 1, bytes.size - 1));
    } else if (bytes.data[0] == icmp->unreachable &&
               bytes.data[1] == icmp->no_port &&
               ip_take_header(&sent, &quoted) && sent.protocol == IPPROTO_UDP &&
               take_ports(&quoted, ports)) {
        sock_udp_refused(&sent, ports[0], ports[1], quoted);
    }
}

/* Passes a datagram that no socket has taken to the other hosts of this network
 * namespace. Returns false if there are none. */
static bool
pass_on(IpHeader header, Slice payload, NodeId sender)
{
    NodeId self = BORDER_MAILBOX->self, owner = host_table_namespace(self);
    bool is_local = interface_holding(header.to)->interface == INTERFACE_LO;
    /* Only the owner passes on those of other hosts, which prevents loops. */
    bool passes =
        sender == 0 || (self == owner && host_table_namespace(sender) != owner);

    for (NodeId host = owner; passes && host != 0;
         host = host_table_next_guest(host)) {
        uint8_t head[ETH_HLEN + IP_HEADER_MAX] = {0};

        if (host != self && sizeof head + payload.size <= DATAGRAM_MAX) {
            header.to = is_local || !ip_is_v4(header.to)
                            ? header.to
                            : interface_address_of(host);
            ip_store(ip_is_v4(header.to) ? ETH_P_IP : ETH_P_IPV6,
                     head + offsetof(struct ethhdr, h_proto), 2);
            network_emit(
                host, CHANNEL_ETHERNET,
                slice_of(head, ETH_HLEN + ip_put_header(&header, payload.size,
                                                        head + ETH_HLEN)),
                payload);
        }
    }
    return host_table_shares(self);
}

/* @sender is 0 for a packet of this host. */
static void
deliver(const IpHeader *header, Slice payload, NodeId sender)
{
    const Icmp *icmp = &icmps[ip_is_v4(header->to)];
    bool is_own = interface_holding(header->to) != NULL;
    Slice data = payload;
    uint16_t ports[2];

    if (!is_own && !interface_is_broadcast(header->to) &&
        !sock_multicast_is_joined(header)) {
        return;
    }
    sock_raw_arrive(header, payload);
    if (header->protocol == IPPROTO_UDP && take_ports(&data, ports) &&
        !sock_udp_arrive(header, ports[0], ports[1], data) && is_own &&
        !resolver_answer(header, ports, data) &&
        !pass_on(*header, payload, sender)) {
        uint8_t head[ICMP_MINLEN + IP_HEADER_MAX] = {icmp->unreachable,
                                                     icmp->no_port};
        size_t size = ip_put_header(header, payload.size, head + ICMP_MINLEN);

        answer(header, slice_of(head, ICMP_MINLEN + size),
               slice_of(payload.data, MIN(payload.size, QUOTED_MAX)));
    } else if (header->protocol == icmp->protocol && is_own &&
               payload.size >= ICMP_MINLEN) {
        on_icmp(icmp, header, payload);
    }
}
