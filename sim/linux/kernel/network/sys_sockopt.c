/* SPDX-License-Identifier: Apache-2.0 */
/* setsockopt() and getsockopt(), with the options that are no plain number. An
 * unknown option fails as on a Linux that is too old for it. */
#include <linux/filter.h>
#include <netinet/icmp6.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/network/sock.h"

#define ICMP_FILTER 1

/* The value of any option. */
typedef union Value {
    struct group_source_req group; /* the largest */
    int number;
    char name[IFNAMSIZ];
    struct linger linger;
    struct timeval time;
    struct tcp_info tcp;
    struct ip_mreqn four;
    struct ip_mreq_source source;
    struct ipv6_mreq six;
    struct sock_fprog filter;
} Value;

/* Options that Seedbed lacks. Those in sock_option.c keep their first value. */
#define LACKS(level, name)                                                     \
    {                                                                          \
        level, name, #name                                                     \
    }
static const struct {
    int level, name;
    const char *text;
} lacking[] = {
    LACKS(SOL_SOCKET, SO_INCOMING_CPU),
    LACKS(SOL_SOCKET, SO_LOCK_FILTER),
    LACKS(SOL_SOCKET, SO_MAX_PACING_RATE),
    LACKS(SOL_SOCKET, SO_PEEK_OFF),
    LACKS(SOL_SOCKET, SO_RXQ_OVFL),
    LACKS(SOL_SOCKET, SO_TIMESTAMPING),
    LACKS(SOL_SOCKET, SO_ZEROCOPY),
    LACKS(SOL_IP, IP_MINTTL),
    LACKS(SOL_IP, IP_OPTIONS),
    LACKS(SOL_TCP, TCP_MD5SIG),
    LACKS(SOL_TCP, TCP_ULP),
    LACKS(SOL_UDP, UDP_SEGMENT),
};

static long
set_limit(SimTime *limit, const struct timeval *time)
{
    if (time->tv_usec < 0 || time->tv_usec >= 1000000) {
        return -EDOM;
    }
    if (time->tv_sec < 0 || time->tv_sec > INT32_MAX) {
        *limit = time->tv_sec < 0; /* the shortest limit, or none */
    } else {
        *limit =
            (SimTime)time->tv_sec * SIM_S + (SimTime)time->tv_usec * SIM_US;
    }
    return 0;
}

/* Takes only a filter that drops all datagrams. */
static long
set_filter(Sock *sock, const struct sock_fprog *filter)
{
    struct sock_filter first = USER_GET(filter->filter);

    if (first.code != (BPF_RET | BPF_K) || first.k != 0 ||
        sock->operations->receive != sock_inbox_receive) {
        return refusal_error(ENOPROTOOPT, "a filter of BPF on a socket");
    }
    sock->drops_all = true;
    return 0;
}

static long
set_number(Sock *sock, int level, int name, int number)
{
    int index = sock_option_find(level, name);

    if (index == SOCK_SEND_BUFFER || index == SOCK_RECEIVE_BUFFER) {
        int most = index == SOCK_SEND_BUFFER
                       ? network_settings.send_buffer_max
                       : network_settings.receive_buffer_max;

        number = number < 0 ? most : MIN(number, most);
    }
    for (size_t i = 0; i < COUNT_OF(lacking); i++) {
        if (lacking[i].level == level && lacking[i].name == name &&
            (index < 0 || number != sock_option_initial(index))) {
            return refusal_error(ENOPROTOOPT, "%s", lacking[i].text);
        }
    }
    return index >= 0
               ? sock_option_set(sock, index, number)
               : refusal_error(ENOPROTOOPT, "the socket option %d of level %d",
                               name, level);
}

static long
set_general(Sock *sock, int name, Value *value, size_t size)
{
    switch (name) {
    case SO_LINGER:
        if (size < sizeof value->linger) {
            return -EINVAL;
        }
        sock->linger = value->linger;
        sock->linger.l_onoff = value->linger.l_onoff != 0;
        return 0;
    case SO_RCVTIMEO:
    case SO_SNDTIMEO:
        return size < sizeof value->time
                   ? -EINVAL
                   : set_limit(name == SO_RCVTIMEO ? &sock->file.read_limit
                                                   : &sock->file.write_limit,
                               &value->time);
    case SO_RCVBUFFORCE:
    case SO_SNDBUFFORCE:
        return !credentials_capable(CAP_NET_ADMIN)
                   ? -EPERM
                   : sock_option_set(sock,
                                     name == SO_RCVBUFFORCE
                                         ? SOCK_RECEIVE_BUFFER
                                         : SOCK_SEND_BUFFER,
                                     value->number);
    case SO_BINDTODEVICE:
        return value->name[0] != '\0' && interface_named(value->name) == 0
                   ? -ENODEV
                   : sock_option_set(sock, SOCK_DEVICE,
                                     interface_named(value->name));
    case SO_ATTACH_FILTER:
        return set_filter(sock, &value->filter);
    case SO_DETACH_FILTER:
        if (!sock->drops_all) {
            return -ENOENT;
        }
        sock->drops_all = false;
        return 0;
    case SO_SNDLOWAT:
        return -ENOPROTOOPT;
    default:
        return set_number(sock, SOL_SOCKET, name, value->number);
    }
}

/* Returns the interface that has @address, 0 for the wildcard, or -1. */
static int
interface_at(struct in_addr address)
{
    const InterfaceAddress *own = interface_holding(ip_load(&address, 4));

    return own != NULL ? own->interface : address.s_addr == 0 ? 0 : -1;
}

static long
set_group_device(Sock *sock, const struct ip_mreqn *given, size_t size)
{
    struct in_addr own = size < sizeof(struct ip_mreq) ? given->imr_multiaddr
                                                       : given->imr_address;

    if (sock_option_set(sock, SOCK_GROUP_DEVICE,
                        given->imr_ifindex ?: interface_at(own)) < 0) {
        return -EADDRNOTAVAIL;
    }
    sock->group_source = own.s_addr != 0 ? ip_load(&own, 4) : 0;
    return 0;
}

static Ip
ip_of(const struct sockaddr_storage *address)
{
    return address->ss_family == AF_INET
               ? ip_load(&((const struct sockaddr_in *)address)->sin_addr, 4)
               : ip_load(&((const struct sockaddr_in6 *)address)->sin6_addr,
                         16);
}

static long
set_for_ip(Sock *sock, int level, int name, const Value *value, size_t size)
{
    IpHeader which = {.to = ip_load(&value->four.imr_multiaddr, 4)};

    if (name == MCAST_JOIN_GROUP || name == MCAST_JOIN_SOURCE_GROUP ||
        name == MCAST_LEAVE_GROUP || name == MCAST_LEAVE_SOURCE_GROUP) {
        which = (IpHeader){ip_of(&value->group.gsr_source),
                           ip_of(&value->group.gsr_group),
                           .interface = (int)value->group.gsr_interface};
        return sock_multicast_change(sock, &which,
                                     name == MCAST_JOIN_GROUP ||
                                         name == MCAST_JOIN_SOURCE_GROUP);
    }
    switch (SOCK_KEY(level, name)) {
    case SOCK_KEY(SOL_IP, IP_ADD_MEMBERSHIP):
    case SOCK_KEY(SOL_IP, IP_DROP_MEMBERSHIP):
        which.interface =
            value->four.imr_ifindex ?: interface_at(value->four.imr_address);
        return sock_multicast_change(sock, &which, name == IP_ADD_MEMBERSHIP);
    case SOCK_KEY(SOL_IP, IP_ADD_SOURCE_MEMBERSHIP):
    case SOCK_KEY(SOL_IP, IP_DROP_SOURCE_MEMBERSHIP):
        which.from = ip_load(&value->source.imr_sourceaddr, 4);
        which.interface = interface_at(value->source.imr_interface);
        return sock_multicast_change(sock, &which,
                                     name == IP_ADD_SOURCE_MEMBERSHIP);
    case SOCK_KEY(SOL_IPV6, IPV6_JOIN_GROUP):
    case SOCK_KEY(SOL_IPV6, IPV6_LEAVE_GROUP):
        which.to = ip_load(&value->six.ipv6mr_multiaddr, 16);
        which.interface = (int)value->six.ipv6mr_interface;
        return sock_multicast_change(sock, &which, name == IPV6_JOIN_GROUP);
    case SOCK_KEY(SOL_IP, IP_MULTICAST_IF):
        return set_group_device(sock, &value->four, size);
    default:
        return set_number(sock, level, name, value->number);
    }
}

long
sys_setsockopt(int fd, int level, int name, const void *bytes, int size)
{
    Sock *sock = sock_get(fd);
    uint64_t key = SOCK_KEY(level, name), group;
    Value value;

    if (!sock_option_has_level(sock, level)) {
        return sock->family == AF_UNIX ? -EOPNOTSUPP : -ENOPROTOOPT;
    }
    if (key == SOCK_KEY(SOL_IP, IP_OPTIONS) && size == 0) {
        return 0; /* removes all options of packets, and there are none */
    }
    if (size < (key == SOCK_KEY(SOL_SOCKET, SO_BINDTODEVICE) ? 0
                : level == SOL_IP                            ? 1
                                  : (int)sizeof(int))) {
        return -EINVAL;
    }
    user_read(memset(&value, 0, sizeof value), bytes,
              MIN((size_t)size, sizeof value));
    switch (key) {
    case SOCK_KEY(SOL_TCP, TCP_CONGESTION):
        if (strcmp(value.name, "reno") != 0 &&
            strcmp(value.name, "cubic") != 0) {
            return -ENOENT;
        }
        sock->uses_reno = value.name[0] == 'r';
        return 0;
    case SOCK_KEY(SOL_RAW, ICMP_FILTER):
    case SOCK_KEY(SOL_ICMPV6, ICMP6_FILTER):
        memcpy(sock->icmp_filter, &value, sizeof sock->icmp_filter);
        return 0;
    case SOCK_KEY(SOL_NETLINK, NETLINK_ADD_MEMBERSHIP):
    case SOCK_KEY(SOL_NETLINK, NETLINK_DROP_MEMBERSHIP):
        if (value.number < 1 || value.number > 64) {
            return -EINVAL;
        }
        group = (uint64_t)1 << (value.number - 1);
        sock->local.groups &= ~group;
        sock->local.groups |= name == NETLINK_ADD_MEMBERSHIP ? group : 0;
        return 0;
    default:
        return level == SOL_SOCKET
                   ? set_general(sock, name, &value, (size_t)size)
               : level == SOL_IP || level == SOL_IPV6
                   ? set_for_ip(sock, level, name, &value, (size_t)size)
                   : set_number(sock, level, name, value.number);
    }
}

static int
get_number(Sock *sock, int level, int name)
{
    int index = sock_option_find(level, name);

    switch (SOCK_KEY(level, name)) {
    case SOCK_KEY(SOL_SOCKET, SO_ERROR):
        return (int)-sock_take_error(sock);
    case SOCK_KEY(SOL_SOCKET, SO_TYPE):
        return sock->type;
    case SOCK_KEY(SOL_SOCKET, SO_DOMAIN):
        return sock->family;
    case SOCK_KEY(SOL_SOCKET, SO_PROTOCOL):
        return sock->protocol;
    case SOCK_KEY(SOL_SOCKET, SO_ACCEPTCONN):
        return sock->state == SOCK_LISTENING;
    case SOCK_KEY(SOL_SOCKET, SO_SNDLOWAT):
        return 1;
    case SOCK_KEY(SOL_TCP, TCP_MAXSEG):
        network_refresh(sock);
        return sock->state == SOCK_CONNECTED ? (int)sock_stream_segment(sock)
                                             : sock->options[index] ?: 536;
    case SOCK_KEY(SOL_IP, IP_MULTICAST_IF):
        return (int)__builtin_bswap32((uint32_t)sock->group_source);
    case SOCK_KEY(SOL_IP, IP_MTU):
    case SOCK_KEY(SOL_IPV6, IPV6_MTU):
        if (sock->state != SOCK_CONNECTED) {
            user_fail(ENOTCONN);
        }
        return interface_holding(sock->remote.ip) == NULL
                   ? ETH_DATA_LEN
                   : UINT16_MAX + !ip_is_v4(sock->remote.ip);
    default:
        if (index < 0) {
            refusal_note(MAILBOX_REFUSAL_OPTIONAL, "getsockopt(%d, %d)", level,
                         name);
            user_fail(ENOPROTOOPT);
        }
        return sock_option_get(sock, index);
    }
}

/* Returns the value of an option, which may be in @room. */
static Slice
get(Sock *sock, int level, int name, Value *room)
{
    const SockIdentity *peer = &sock->peer_identity;
    const Interface *device = interface_get(sock->options[SOCK_DEVICE]);

    switch (SOCK_KEY(level, name)) {
    case SOCK_KEY(SOL_SOCKET, SO_LINGER):
        return slice_of(&sock->linger, sizeof sock->linger);
    case SOCK_KEY(SOL_SOCKET, SO_RCVTIMEO):
    case SOCK_KEY(SOL_SOCKET, SO_SNDTIMEO):
        room->time =
            user_as_timeval(name == SO_RCVTIMEO ? sock->file.read_limit
                                                : sock->file.write_limit);
        return slice_of(room, sizeof room->time);
    case SOCK_KEY(SOL_SOCKET, SO_PEERCRED):
        return slice_of(&peer->ids, sizeof peer->ids);
    case SOCK_KEY(SOL_SOCKET, SO_PEERGROUPS):
        if (peer->ids.pid == 0) {
            user_fail(ENODATA);
        }
        return slice_of(peer->groups, peer->group_count * sizeof(gid_t));
    case SOCK_KEY(SOL_SOCKET, SO_COOKIE):
        return slice_of(&sock->file.number, sizeof(uint64_t));
    case SOCK_KEY(SOL_SOCKET, SO_BINDTODEVICE):
        return device != NULL ? slice_of(device->name, strlen(device->name) + 1)
                              : (Slice){0};
    case SOCK_KEY(SOL_IP, IP_OPTIONS):
        return (Slice){0};
    case SOCK_KEY(SOL_TCP, TCP_INFO):
        network_refresh(sock);
        sock_tcp_info(sock, &room->tcp);
        return slice_of(room, sizeof room->tcp);
    case SOCK_KEY(SOL_TCP, TCP_CONGESTION):
        memcpy(room->name, sock->uses_reno ? "reno" : "cubic", 5);
        return slice_of(room, sizeof room->name);
    case SOCK_KEY(SOL_NETLINK, NETLINK_LIST_MEMBERSHIPS):
        return slice_of(&sock->local.groups, sizeof sock->local.groups);
    default:
        room->number = get_number(sock, level, name);
        return slice_of(room, sizeof room->number);
    }
}

long
sys_getsockopt(int fd, int level, int name, void *out, int *size)
{
    Sock *sock = sock_get(fd);
    int room = USER_GET(size);
    Value value;
    Slice bytes;

    if (!sock_option_has_level(sock, level)) {
        return sock->family == AF_INET6 ? -ENOPROTOOPT : -EOPNOTSUPP;
    }
    if (room < 0) {
        return -EINVAL;
    }
    bytes = get(sock, level, name, memset(&value, 0, sizeof value));
    if (level == SOL_SOCKET && name == SO_PEERGROUPS &&
        room < (int)bytes.size) {
        USER_PUT(size, (int)bytes.size);
        return -ERANGE;
    }
    user_write(out, bytes.data, MIN(bytes.size, (size_t)room));
    USER_PUT(size, MIN((int)bytes.size, room));
    return 0;
}
