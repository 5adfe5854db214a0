/* SPDX-License-Identifier: Apache-2.0 */
/* The sockets of packet(7), with which programs send and receive ARP on eth0.
 * They receive only frames, so they see neither TCP nor plain UDP. */
#include <netpacket/packet.h>

#include "sim/linux/kernel/network/sock.h"

static SockList all;

static long
bind_packet(Sock *sock, const SockAddress *address)
{
    const Interface *interface = interface_get(address->interface);
    uint16_t type = address->port ?: sock->local.port;

    if (interface == NULL && address->interface != 0) {
        return -ENODEV;
    }
    if (type == ETH_P_ALL || type == ETH_P_IP) {
        refusal_note(MAILBOX_REFUSAL_GAP, "TCP and UDP on a packet socket");
    }
    sock->local =
        (SockAddress){AF_PACKET, type, .interface = address->interface};
    if (interface != NULL) {
        memcpy(sock->local.path, interface->mac, ETH_ALEN);
    }
    return 0;
}

static long
open_packet(Sock *sock)
{
    sock_enlist(sock, &all);
    return credentials_capable(CAP_NET_RAW)
               ? bind_packet(sock,
                             &(SockAddress){.port = IP_SWAP16(sock->protocol)})
               : -EPERM;
}

static long
send_packet(Sock *sock, SockTransfer *transfer)
{
    const SockAddress *given = &transfer->envelope.address;
    const SockAddress *to = given->family != 0 ? given : &sock->local;
    size_t size = transfer->bytes->left;
    size_t head_size = sock->type == SOCK_RAW ? ETH_HLEN : 0;
    struct ethhdr head = {.h_proto = IP_SWAP16(to->port)};

    if (to->interface != INTERFACE_ETH) {
        return to->interface == INTERFACE_LO
                   ? refusal_error(ENXIO, "a frame on lo")
                   : -ENXIO;
    }
    if (size < head_size || size > head_size + ETH_DATA_LEN) {
        return size < head_size ? -EINVAL : -EMSGSIZE;
    }
    memcpy(head.h_dest, to->path, ETH_ALEN);
    ethernet_mac(BORDER_MAILBOX->self, head.h_source);
    user_take(transfer->bytes, &head, head_size);
    user_take(transfer->bytes, sock_scratch, size - head_size);
    ethernet_send(&head, slice_of(sock_scratch, size - head_size));
    return (long)size;
}

void
sock_packet_arrive(Slice frame)
{
    const struct ethhdr *head = (const void *)frame.data;
    SockAddress from = {AF_PACKET, IP_SWAP16(head->h_proto),
                        .interface = INTERFACE_ETH};
    Sock *sock;

    from.id = head->h_dest[0] == 0xff ? PACKET_BROADCAST
              : head->h_dest[0] & 1   ? PACKET_MULTICAST
                                      : PACKET_HOST;
    memcpy(from.path, head->h_source, ETH_ALEN);
    LIST_FOREACH (sock, &all, same_name) {
        if ((sock->local.port == from.port || sock->local.port == ETH_P_ALL) &&
            sock->local.interface != INTERFACE_LO &&
            sock_inbox_has_room(sock)) {
            sock_inbox_put(
                sock, &(SockEnvelope){.address = from},
                slice_of(head, sock->type == SOCK_RAW ? ETH_HLEN : 0),
                slice_of(head + 1, frame.size - ETH_HLEN));
        }
    }
}

const SockOperations sock_packet = {
    .level = SOL_PACKET,
    .open = open_packet,
    .bind = bind_packet,
    .send = send_packet,
    .receive = sock_inbox_receive,
};
