/* SPDX-License-Identifier: Apache-2.0 */
/* Addresses in the program's form and in the kernel's. */
#include "sim/linux/kernel/network/sock.h"

#include <netpacket/packet.h>
#include <sys/un.h>

#define PATH_OFFSET offsetof(struct sockaddr_un, sun_path)

typedef union AnyAddress {
    struct sockaddr_storage any;
    struct sockaddr_in four;
    struct sockaddr_in6 six;
    struct sockaddr_un local;
    struct sockaddr_nl netlink;
    struct sockaddr_ll packet;
} AnyAddress;

static const size_t least_sizes[] = {
    [AF_UNIX] = PATH_OFFSET,
    [AF_INET] = sizeof(struct sockaddr_in),
    [AF_INET6] = offsetof(struct sockaddr_in6, sin6_scope_id),
    [AF_NETLINK] = sizeof(struct sockaddr_nl),
    [AF_PACKET] = sizeof(struct sockaddr_ll),
};

SockAddress
sock_address_ip(Ip ip, uint16_t port)
{
    return (SockAddress){(sa_family_t)ip_family(ip), port,
                         ip_is_link_local(ip) ? INTERFACE_ETH : 0, .ip = ip};
}

static SockAddress
decode(const AnyAddress *given, size_t size)
{
    SockAddress address = {.family = given->any.ss_family};

    switch (address.family) {
    case AF_INET:
        return sock_address_ip(ip_load(&given->four.sin_addr, 4),
                               IP_SWAP16(given->four.sin_port));
    case AF_INET6:
        address.ip = ip_load(&given->six.sin6_addr, 16);
        address.port = IP_SWAP16(given->six.sin6_port);
        address.interface =
            ip_is_link_local(address.ip) ? (int)given->six.sin6_scope_id : 0;
        break;
    case AF_NETLINK:
        address.id = given->netlink.nl_pid;
        address.groups = given->netlink.nl_groups;
        break;
    case AF_PACKET:
        address.port = IP_SWAP16(given->packet.sll_protocol);
        address.interface = given->packet.sll_ifindex;
        memcpy(address.path, given->packet.sll_addr, ETH_ALEN);
        break;
    default:
        if (size > sizeof given->local) {
            user_fail(EINVAL);
        }
        memcpy(address.path, given->local.sun_path, size - PATH_OFFSET);
        address.path_size =
            (uint8_t)(address.path[0] != '\0' ? strlen(address.path)
                                              : size - PATH_OFFSET);
        break;
    }
    return address;
}

SockAddress
sock_address_read(const Sock *sock, const void *from, int size)
{
    AnyAddress given = {0};
    int family = sock->family;

    if (size < (int)sizeof(sa_family_t) || size > (int)sizeof given) {
        user_fail(EINVAL);
    }
    user_read(&given, from, (size_t)size);
    if (family == AF_PACKET) {
        given.any.ss_family = AF_PACKET; /* Linux does not look at it */
    } else if (given.any.ss_family == AF_UNSPEC) {
        return (SockAddress){.port = IP_SWAP16(given.four.sin_port),
                             .ip = sock_any(sock)};
    } else if (given.any.ss_family == AF_INET &&
               sock->operations == &sock_udp) {
        family = AF_INET;
    }
    if ((size_t)size < least_sizes[family]) {
        user_fail(EINVAL);
    }
    if (given.any.ss_family != family) {
        user_fail(sock_is_ip(sock) ? EAFNOSUPPORT : EINVAL);
    }
    return decode(&given, (size_t)size);
}

size_t
sock_address_encode(int family, const SockAddress *address,
                    struct sockaddr_storage *out)
{
    AnyAddress *to = memset(out, 0, sizeof *out);

    out->ss_family = (sa_family_t)family;
    switch (family) {
    case AF_INET:
        ip_store(address->ip, &to->four.sin_addr, 4);
        to->four.sin_port = IP_SWAP16(address->port);
        return sizeof to->four;
    case AF_INET6:
        ip_store(address->ip, &to->six.sin6_addr, 16);
        to->six.sin6_port = IP_SWAP16(address->port);
        to->six.sin6_scope_id =
            ip_is_link_local(address->ip) ? INTERFACE_ETH : 0;
        return sizeof to->six;
    case AF_NETLINK:
        to->netlink.nl_pid = address->id;
        to->netlink.nl_groups = (uint32_t)address->groups;
        return sizeof to->netlink;
    case AF_PACKET:
        to->packet.sll_protocol = IP_SWAP16(address->port);
        to->packet.sll_ifindex = address->interface;
        to->packet.sll_pkttype = (uint8_t)address->id;
        if (address->interface != 0) {
            to->packet.sll_hatype = interface_get(address->interface)->hardware;
            to->packet.sll_halen = ETH_ALEN;
            memcpy(to->packet.sll_addr, address->path, ETH_ALEN);
        }
        return sizeof to->packet;
    default:
        memcpy(to->local.sun_path, address->path, address->path_size);
        return PATH_OFFSET + address->path_size + (address->path[0] != '\0');
    }
}

void
sock_address_write(const Sock *sock, const SockAddress *address, void *to,
                   int *size)
{
    struct sockaddr_storage out;
    int room = USER_GET(size);
    size_t length = address->family != 0
                        ? sock_address_encode(sock->family, address, &out)
                        : 0;

    if (room < 0) {
        user_fail(EINVAL);
    }
    user_write(to, &out, MIN((size_t)room, length));
    USER_PUT(size, (int)length);
}

void
sock_address_print(Fifo *out, const SockAddress *address)
{
    Ip ip = address->ip;
    const char *colon = "";
    bool has_gap = false;

    if (ip_is_v4(ip)) {
        fifo_print(out, "%u.%u.%u.%u:%u", (uint8_t)(ip >> 24),
                   (uint8_t)(ip >> 16), (uint8_t)(ip >> 8), (uint8_t)ip,
                   address->port);
        return;
    }
    fifo_print(out, "[");
    for (int bit = 112; bit >= 0; bit -= 16) {
        uint16_t word = (uint16_t)(ip >> bit);

        if (word != 0 || (has_gap && *colon != '\0')) {
            fifo_print(out, "%s%x", colon, word);
            colon = ":";
        } else if (!has_gap) {
            fifo_print(out, "::");
            colon = "";
            has_gap = true;
        }
    }
    fifo_print(out, "]:%u", address->port);
}
