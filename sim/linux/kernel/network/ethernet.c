/* SPDX-License-Identifier: Apache-2.0 */
/* Sends and receives frames. The first addresses of all hosts are known. ARP
 * (RFC 826) and neighbour discovery (RFC 4861) find the added ones. */
#include "sim/linux/kernel/network/ethernet.h"

#include <netinet/icmp6.h>
#include <netinet/if_ether.h>

#include "sim/linux/kernel/network/sock.h"

#define MAC_BASE    ((Ip)0x025b << 32)
#define REACHABLE   (30 * SIM_S) /* how long an answer is trusted */
#define TRIES       3u           /* one in each second */
#define WAITING_MAX 212992u      /* bytes for one neighbour */

typedef struct Neighbour {
    Ip ip;
    NodeId host; /* 0: unknown */
    SimTime trusted_until;
    unsigned tries;
    ThreadAlarm retry;
    Fifo waiting; /* packets, each behind its size */
    struct Neighbour *next;
} Neighbour;

static Neighbour *neighbours;

void
ethernet_mac(NodeId host, uint8_t mac[ETH_ALEN])
{
    ip_store(MAC_BASE + host, mac, ETH_ALEN);
}

void
ethernet_send(const struct ethhdr *head, Slice payload)
{
    bool is_arp = head->h_proto == IP_SWAP16(ETH_P_ARP); /* scripts use it */

    assert(ETH_HLEN + payload.size <= DATAGRAM_MAX);
    interface_count(INTERFACE_ETH, INTERFACE_SENT, ETH_HLEN + payload.size);
    for (NodeId host = 1; host <= BORDER_MAILBOX->host_count; host++) {
        uint8_t mac[ETH_ALEN];

        ethernet_mac(host, mac);
        if (host != BORDER_MAILBOX->self && host_table_reaches(host) &&
            ((head->h_dest[0] & 1) != 0
                 ? is_arp || network_has_kernel(host)
                 : memcmp(mac, head->h_dest, ETH_ALEN) == 0)) {
            network_emit(host, CHANNEL_ETHERNET, slice_of(head, ETH_HLEN),
                         payload);
        }
    }
}

/* Sends a frame to @host. If that is 0, sends it to the multicast group @to, or
 * else to all. */
static void
send_to(NodeId host, Ip to, uint16_t type, Slice payload)
{
    struct ethhdr head = {.h_proto = IP_SWAP16(type)};

    ip_store(host != 0              ? MAC_BASE + host
             : !ip_is_multicast(to) ? ~(Ip)0
             : ip_is_v4(to)         ? 0x01005e000000 | (to & 0x7fffff)
                                    : 0x333300000000 | (to & 0xffffffff),
             head.h_dest, ETH_ALEN);
    ethernet_mac(BORDER_MAILBOX->self, head.h_source);
    ethernet_send(&head, payload);
}

static Neighbour *
find(Ip ip)
{
    Neighbour *neighbour = neighbours;

    while (neighbour != NULL && neighbour->ip != ip) {
        neighbour = neighbour->next;
    }
    return neighbour;
}

void
ethernet_send_packet(Ip to, Slice packet)
{
    bool is_group = ip_is_multicast(to) || interface_is_broadcast(to);
    NodeId host = is_group ? 0 : ethernet_resolve(to);

    if (is_group || host != 0) {
        send_to(host, to, ip_is_v4(to) ? ETH_P_IP : ETH_P_IPV6, packet);
    } else if (find(to)->waiting.size < WAITING_MAX) {
        fifo_push(&find(to)->waiting, &packet.size, sizeof packet.size);
        fifo_push(&find(to)->waiting, packet.data, packet.size);
    }
}

/* Tells @asker, which has @other, that this host has @own. If @asker is 0, asks
 * all hosts for @other. */
static void
send_arp(NodeId asker, Ip own, Ip other)
{
    struct ether_arp arp = {
        .ea_hdr = {IP_SWAP16(ARPHRD_ETHER), IP_SWAP16(ETH_P_IP), ETH_ALEN, 4,
                   IP_SWAP16(asker != 0 ? ARPOP_REPLY : ARPOP_REQUEST)}};

    ethernet_mac(BORDER_MAILBOX->self, arp.arp_sha);
    ip_store(own, arp.arp_spa, 4);
    ip_store(asker != 0 ? MAC_BASE + asker : 0, arp.arp_tha, ETH_ALEN);
    ip_store(other, arp.arp_tpa, 4);
    send_to(asker, 0, ETH_P_ARP, slice_of(&arp, sizeof arp));
}

/* Does for IPv6 what send_arp() does. */
static void
send_discovery(NodeId asker, Ip own, Ip other)
{
    Ip group = IP_V6(0xff02, 0x1ff000000 | (other & 0xffffff));
    IpHeader header = {own, asker != 0 ? other : group,
                       .protocol = IPPROTO_ICMPV6, .hops = 255};
    struct {
        uint8_t head[IP_HEADER_MAX];
        struct nd_neighbor_advert body;
    } packet = {.body.nd_na_type = ND_NEIGHBOR_SOLICIT};

    if (asker != 0) {
        packet.body.nd_na_type = ND_NEIGHBOR_ADVERT;
        packet.body.nd_na_flags_reserved = ND_NA_FLAG_SOLICITED;
    }
    ip_store(asker != 0 ? own : other, &packet.body.nd_na_target, 16);
    ip_put_header(&header, sizeof packet.body, packet.head);
    ip_put_checksum(&header, (uint8_t *)&packet.body, sizeof packet.body,
                    offsetof(struct icmp6_hdr, icmp6_cksum));
    send_to(asker, group, ETH_P_IPV6, slice_of(&packet, sizeof packet));
}

/* Notes that @host has @ip, if this host has ever asked. 0: no host has it. */
static void
learn(Ip ip, NodeId host)
{
    Neighbour *neighbour = find(ip);
    bool is_news;

    if (neighbour == NULL) {
        return;
    }
    is_news = host == 0 || host != neighbour->host;
    thread_alarm(&neighbour->retry, SIM_NEVER);
    neighbour->host = host;
    neighbour->tries = 0;
    neighbour->trusted_until = host != 0 ? border_now + REACHABLE : 0;
    while (host != 0 && neighbour->waiting.size > 0) {
        const uint8_t *bytes = fifo_bytes(&neighbour->waiting);
        size_t size;

        memcpy(&size, bytes, sizeof size);
        ethernet_send_packet(ip, slice_of(bytes + sizeof size, size));
        fifo_drop(&neighbour->waiting, sizeof size + size);
    }
    fifo_clear(&neighbour->waiting);
    if (is_news) {
        network_on_neighbour(ip, host);
    }
}

static void
ask(ThreadAlarm *retry)
{
    Neighbour *neighbour = retry->owner;
    Ip ip = neighbour->ip, own = interface_route(ip, INTERFACE_ETH).source;

    if (neighbour->tries++ == TRIES) {
        learn(ip, 0);
    } else {
        if (!host_table_is_stale(ip)) {
            (ip_is_v4(ip) ? send_arp : send_discovery)(0, own, ip);
        }
        thread_alarm(retry, border_now + SIM_S);
    }
}

NodeId
ethernet_resolve(Ip ip)
{
    NodeId host = interface_first_host(ip);
    Neighbour *neighbour;

    if (host != 0 && host != BORDER_MAILBOX->self && host_table_reaches(host) &&
        !host_table_is_stale(ip)) {
        return host;
    }
    if ((neighbour = find(ip)) == NULL) {
        neighbour = base_new(Neighbour);
        *neighbour = (Neighbour){ip, .retry = {.ring = ask, .owner = neighbour},
                                 .next = neighbours};
        neighbours = neighbour;
    }
    if (border_now >= neighbour->trusted_until && neighbour->tries == 0) {
        ask(&neighbour->retry);
    }
    return neighbour->host;
}

void
ethernet_on_discovery(NodeId sender, const IpHeader *header, Slice bytes)
{
    const struct nd_neighbor_advert *body = (const void *)bytes.data;
    Ip target;

    if (bytes.size < sizeof *body) {
        return;
    }
    target = ip_load(&body->nd_na_target, 16);
    if (body->nd_na_type == ND_NEIGHBOR_ADVERT) {
        learn(target, sender);
    } else if (body->nd_na_type == ND_NEIGHBOR_SOLICIT &&
               interface_holding(target) != NULL) {
        send_discovery(sender, target, header->from);
    }
}

void
ethernet_input(NodeId sender, Slice frame)
{
    const struct ethhdr *head = (const void *)frame.data;
    const struct ether_arp *arp = (const void *)(head + 1);
    uint16_t type;

    if (frame.size < ETH_HLEN) {
        return;
    }
    type = IP_SWAP16(head->h_proto);
    sock_packet_arrive(frame);
    if (type == ETH_P_IP || type == ETH_P_IPV6) {
        ip_input(sender, slice_of(head + 1, frame.size - ETH_HLEN));
    } else if (type == ETH_P_ARP && frame.size >= ETH_HLEN + sizeof *arp) {
        Ip from = ip_load(arp->arp_spa, 4), to = ip_load(arp->arp_tpa, 4);
        const InterfaceAddress *own = interface_holding(to);

        learn(from, sender);
        if (arp->arp_op == IP_SWAP16(ARPOP_REQUEST) && from != to &&
            own != NULL && (uint8_t)(to >> 24) != IN_LOOPBACKNET) {
            send_arp(sender, to, from);
        }
    }
}
