/* SPDX-License-Identifier: Apache-2.0 */
/* The options of sockets whose value is a number. */
#include <netinet/tcp.h>
#include <netinet/udp.h>

#include "sim/linux/kernel/network/sock.h"

#define BUFFER_MAX ((int)(BORDER_CALL_BYTES_MAX / 2))
#define FLAG       (-1) /* as `most`: the value is 0 or 1 */
/* Makes the rows of an option for IPv4 and for IPv6. */
#define BOTH(four, six, ...)                                                   \
    {SOL_IP, four, __VA_ARGS__},                                               \
    {                                                                          \
        SOL_IPV6, six, __VA_ARGS__                                             \
    }

typedef struct Option {
    int level, name, initial;
    int least, most; /* if `least` is -1, that value means the initial one */
} Option;

/* An option has the same index here and in Sock.options. */
static Option options[] = {
    [SOCK_REUSE_ADDRESS] = {SOL_SOCKET, SO_REUSEADDR, 0, 0, FLAG},
    [SOCK_REUSE_PORT] = {SOL_SOCKET, SO_REUSEPORT, 0, 0, FLAG},
    [SOCK_SEND_BUFFER] = {SOL_SOCKET, SO_SNDBUF, SOCK_BUFFER, 4608, BUFFER_MAX},
    [SOCK_RECEIVE_BUFFER] = {SOL_SOCKET, SO_RCVBUF, SOCK_BUFFER, 2304,
                             BUFFER_MAX},
    [SOCK_KEEP_ALIVE] = {SOL_SOCKET, SO_KEEPALIVE, 0, 0, FLAG},
    [SOCK_KEEP_IDLE] = {SOL_TCP, TCP_KEEPIDLE, 7200, 1, 32767},
    [SOCK_KEEP_INTERVAL] = {SOL_TCP, TCP_KEEPINTVL, 75, 1, 32767},
    [SOCK_KEEP_COUNT] = {SOL_TCP, TCP_KEEPCNT, 9, 1, 127},
    [SOCK_SYN_RETRIES] = {SOL_TCP, TCP_SYNCNT, 6, 1, 127},
    [SOCK_UNSENT_LOW] = {SOL_TCP, TCP_NOTSENT_LOWAT, 0, INT32_MIN, INT32_MAX},
    [SOCK_WINDOW_CLAMP] = {SOL_TCP, TCP_WINDOW_CLAMP, 0, 1152, INT32_MAX},
    [SOCK_FIN_WAIT] = {SOL_TCP, TCP_LINGER2, 60, 0, 120},
    [SOCK_THIN_LINEAR] = {SOL_TCP, TCP_THIN_LINEAR_TIMEOUTS, 0, 0, 1},
    [SOCK_SEGMENT_MAX] = {SOL_TCP, TCP_MAXSEG, 0, 0, 32767},
    [SOCK_NO_GATEWAY] = {SOL_SOCKET, SO_DONTROUTE, 0, 0, FLAG},
    [SOCK_V6_MTU] = {SOL_IPV6, IPV6_MTU, 0, 0, INT32_MAX},
    [SOCK_USER_TIMEOUT] = {SOL_TCP, TCP_USER_TIMEOUT, 0, 0, INT32_MAX},
    [SOCK_LOW_WATER] = {SOL_SOCKET, SO_RCVLOWAT, 1, 0, 0},
    [SOCK_BROADCAST] = {SOL_SOCKET, SO_BROADCAST, 0, 0, FLAG},
    [SOCK_DEVICE] = {SOL_SOCKET, SO_BINDTOIFINDEX, 0, 0, INTERFACE_COUNT},
    [SOCK_PASS_CREDENTIALS] = {SOL_SOCKET, SO_PASSCRED, 0, 0, FLAG},
    [SOCK_STAMP_US] = {SOL_SOCKET, SO_TIMESTAMP, 0, 0, FLAG},
    [SOCK_STAMP_NS] = {SOL_SOCKET, SO_TIMESTAMPNS, 0, 0, FLAG},
    [SOCK_V6_ONLY] = {SOL_IPV6, IPV6_V6ONLY, 0, 0, FLAG},
    [SOCK_OWN_HEADER] = {SOL_IP, IP_HDRINCL, 0, 0, FLAG},
    [SOCK_CHECKSUM] = {SOL_IPV6, IPV6_CHECKSUM, -1, -1, UINT16_MAX},
    [SOCK_CORK] = {SOL_UDP, UDP_CORK, 0, 0, FLAG},
    [SOCK_TCP_CORK] = {SOL_TCP, TCP_CORK, 0, 0, FLAG},
    [SOCK_NO_DELAY] = {SOL_TCP, TCP_NODELAY, 0, 0, FLAG},
    [SOCK_QUICK_ACK] = {SOL_TCP, TCP_QUICKACK, 1, 0, FLAG},
    [SOCK_DEFER_ACCEPT] = {SOL_TCP, TCP_DEFER_ACCEPT, 0, 0, INT32_MAX},
    [SOCK_URGENT_INLINE] = {SOL_SOCKET, SO_OOBINLINE, 0, 0, FLAG},
    [SOCK_BIND_NO_PORT] = {SOL_IP, IP_BIND_ADDRESS_NO_PORT, 0, 0, FLAG},
    [SOCK_NO_FRAGMENTS] = {SOL_IPV6, IPV6_DONTFRAG, 0, 0, FLAG},
    [SOCK_NO_ENOBUFS] = {SOL_NETLINK, NETLINK_NO_ENOBUFS, 0, 0, FLAG},
    [SOCK_STRICT] = {SOL_NETLINK, NETLINK_GET_STRICT_CHK, 0, 0, FLAG},
    [SOCK_TELL_GROUP] = {SOL_NETLINK, NETLINK_PKTINFO, 0, 0, FLAG},
    [SOCK_HOPS] = BOTH(IP_TTL, IPV6_UNICAST_HOPS, IP_HOPS, -1, 255),
    [SOCK_CLASS] = BOTH(IP_TOS, IPV6_TCLASS, 0, -1, 255),
    [SOCK_FREE_BIND] = BOTH(IP_FREEBIND, IPV6_FREEBIND, 0, 0, FLAG),
    [SOCK_TRANSPARENT] = BOTH(IP_TRANSPARENT, IPV6_TRANSPARENT, 0, 0, FLAG),
    [SOCK_FIND_MTU] = BOTH(IP_MTU_DISCOVER, IPV6_MTU_DISCOVER, 1, 0, 5),
    [SOCK_GROUP_HOPS] = BOTH(IP_MULTICAST_TTL, IPV6_MULTICAST_HOPS, 1, -1, 255),
    [SOCK_GROUP_LOOP] =
        BOTH(IP_MULTICAST_LOOP, IPV6_MULTICAST_LOOP, 1, 0, FLAG),
    [SOCK_GROUP_ALL] = BOTH(IP_MULTICAST_ALL, IPV6_MULTICAST_ALL, 1, 0, FLAG),
    [SOCK_GROUP_DEVICE] =
        BOTH(IP_MULTICAST_IF, IPV6_MULTICAST_IF, 0, 0, INTERFACE_COUNT),
    [SOCK_TELL_ERRORS] = BOTH(IP_RECVERR, IPV6_RECVERR, 0, 0, FLAG),
    [SOCK_TELL_PACKET] = BOTH(IP_PKTINFO, IPV6_RECVPKTINFO, 0, 0, FLAG),
    [SOCK_TELL_HOPS] = BOTH(IP_RECVTTL, IPV6_RECVHOPLIMIT, 0, 0, FLAG),
    [SOCK_TELL_CLASS] = BOTH(IP_RECVTOS, IPV6_RECVTCLASS, 0, 0, FLAG),
    [SOCK_TELL_TARGET] =
        BOTH(IP_RECVORIGDSTADDR, IPV6_RECVORIGDSTADDR, 0, 0, FLAG),
    /* The rest is only stored. It is about something that does not exist here,
     * such as queues of packets and the cookies of Fast Open, or sys_sockopt.c
     * refuses to change it. */
    BOTH(IP_RECVOPTS, IPV6_RECVHOPOPTS, 0, 0, FLAG),
    BOTH(IP_RETOPTS, IPV6_RECVDSTOPTS, 0, 0, FLAG),
    {SOL_IPV6, IPV6_RECVRTHDR, 0, 0, FLAG},
    {SOL_IPV6, IPV6_RECVPATHMTU, 0, 0, FLAG},
    {SOL_IPV6, IPV6_ADDR_PREFERENCES, 0x500, 0, INT32_MAX},
    {SOL_SOCKET, SO_DEBUG, 0, 0, FLAG},
    {SOL_SOCKET, SO_NO_CHECK, 0, 0, FLAG},
    {SOL_SOCKET, SO_PASSSEC, 0, 0, FLAG},
    {SOL_SOCKET, SO_BSDCOMPAT, 0, 0, FLAG},
    {SOL_SOCKET, SO_PRIORITY, 0, INT32_MIN, INT32_MAX},
    {SOL_SOCKET, SO_MARK, 0, INT32_MIN, INT32_MAX},
    {SOL_SOCKET, SO_BUSY_POLL, 0, 0, INT32_MAX},
    {SOL_SOCKET, SO_INCOMING_CPU, -1, -1, INT32_MAX},
    {SOL_SOCKET, SO_MAX_PACING_RATE, -1, INT32_MIN, INT32_MAX},
    {SOL_TCP, TCP_FASTOPEN, 0, 0, INT32_MAX},
    {SOL_TCP, TCP_FASTOPEN_CONNECT, 0, 0, 1},
    {SOL_UDP, UDP_GRO, 0, 0, FLAG},
    {SOL_NETLINK, NETLINK_CAP_ACK, 0, 0, FLAG},
    {SOL_NETLINK, NETLINK_EXT_ACK, 0, 0, FLAG},
    {SOL_NETLINK, NETLINK_BROADCAST_ERROR, 0, 0, FLAG},
};
_Static_assert(COUNT_OF(options) <= SOCK_OPTION_COUNT, "Sock.options is short");

int
sock_option_initial(int index)
{
    return options[index].initial;
}

long
sock_option_set_initial(int index, uint64_t value)
{
    Option *option = &options[index];

    if (value < (unsigned)option->least ||
        value > (unsigned)MAX(option->most, 1)) {
        return -EINVAL;
    }
    option->initial = (int)value;
    return 0;
}

void
sock_option_defaults(Sock *sock)
{
    for (size_t i = 0; i < COUNT_OF(options); i++) {
        sock->options[i] = options[i].initial;
    }
    sock->options[SOCK_V6_ONLY] &= sock->family == AF_INET6;
}

bool
sock_option_has_level(const Sock *sock, int level)
{
    return level == SOL_SOCKET || level == sock->operations->level ||
           (sock_is_ip(sock) && (level == SOL_IP || level == sock->protocol)) ||
           (sock->family == AF_INET6 && level == SOL_IPV6);
}

int
sock_option_find(int level, int name)
{
    for (int i = 0; i < (int)COUNT_OF(options); i++) {
        if (options[i].level == level && options[i].name == name) {
            return i;
        }
    }
    return level == SOL_RAW && name == IPV6_CHECKSUM ? SOCK_CHECKSUM : -1;
}

/* Returns the error for a value that is in the range of @option, or 0. */
static long
check(const Sock *sock, const Option *option, int value)
{
    long privileged = credentials_capable(CAP_NET_ADMIN) ? 0 : -EPERM;

    switch (SOCK_KEY(option->level, option->name)) {
    case SOCK_KEY(SOL_SOCKET, SO_MARK):
        return privileged;
    case SOCK_KEY(SOL_SOCKET, SO_PRIORITY):
        return value < 0 || value > 6 ? privileged : 0;
    case SOCK_KEY(SOL_SOCKET, SO_DEBUG):
        return value != 0 && privileged < 0 ? -EACCES : 0;
    case SOCK_KEY(SOL_IP, IP_TRANSPARENT):
    case SOCK_KEY(SOL_IPV6, IPV6_TRANSPARENT):
        return value != 0 ? privileged : 0;
    case SOCK_KEY(SOL_SOCKET, SO_RCVLOWAT):
        return value > 1 && sock->operations == &sock_unix_stream
                   ? refusal_error(ENOPROTOOPT, "SO_RCVLOWAT on a Unix socket")
                   : 0;
    case SOCK_KEY(SOL_TCP, TCP_MAXSEG):
        return value != 0 && value < 88 ? -EINVAL : 0;
    case SOCK_KEY(SOL_IPV6, IPV6_MTU):
        return value != 0 && value < 1280 ? -EINVAL : 0;
    case SOCK_KEY(SOL_TCP, TCP_WINDOW_CLAMP):
        return value == 0 && sock->state != SOCK_IDLE ? -EINVAL : 0;
    case SOCK_KEY(SOL_IP, IP_TTL):
        return value == 0 ? -EINVAL : 0;
    case SOCK_KEY(SOL_IP, IP_HDRINCL):
    case SOCK_KEY(SOL_IPV6, IPV6_CHECKSUM):
        return sock->type != SOCK_RAW ? -ENOPROTOOPT : 0;
    case SOCK_KEY(SOL_IPV6, IPV6_V6ONLY):
        return sock->local.port != 0 ? -EINVAL : 0;
    default:
        return 0;
    }
}

long
sock_option_set(Sock *sock, int index, int value)
{
    const Option *option = &options[index];
    long result = check(sock, option, value);

    if (result < 0) {
        return result;
    }
    if (index == SOCK_SEND_BUFFER || index == SOCK_RECEIVE_BUFFER) {
        value = MAX(2 * MIN(MAX(value, 0), BUFFER_MAX), option->least);
    } else if (index == SOCK_LOW_WATER) {
        /* More might never fit into the window. */
        value = (int)MIN(
            (unsigned)value ?: 1,
            MIN((unsigned)sock->options[SOCK_RECEIVE_BUFFER] / 2, PORTS_ROOM));
    } else if (index == SOCK_WINDOW_CLAMP) {
        value = value != 0 ? MAX(value, option->least) : 0;
    } else if (index == SOCK_FIN_WAIT) {
        value = MAX(MIN(value, option->most), -1) ?: option->initial;
    } else if (index == SOCK_CLASS) {
        value &= sock->type == SOCK_STREAM ? 0xfc : 0xff;
    } else if (option->most == FLAG) {
        value = value != 0;
    } else if (value < option->least || value > option->most) {
        return -EINVAL;
    }
    if (index == SOCK_SEGMENT_MAX && sock->state >= SOCK_CONNECTING) {
        return 0; /* as on Linux, only the handshake uses it */
    }
    sock->options[index] =
        value == -1 && option->least == -1 ? option->initial : value;
    if (index >= SOCK_SEND_BUFFER && index <= SOCK_USER_TIMEOUT) {
        network_configure(sock);
    }
    if (index == SOCK_SEND_BUFFER || index == SOCK_UNSENT_LOW ||
        index == SOCK_LOW_WATER) {
        descriptor_changed(&sock->file,
                           index == SOCK_LOW_WATER ? POLLIN : POLLOUT);
    } else if (index == SOCK_CORK && value == 0) {
        sock_udp_uncork(sock);
    } else if (index == SOCK_NO_DELAY && value != 0) {
        sock_stream_uncork(sock);
    } else if (index == SOCK_TCP_CORK && value == 0) {
        sock_stream_resume(sock);
    } else if (index == SOCK_QUICK_ACK) {
        sock_stream_quick_ack(sock, value != 0);
    }
    return 0;
}

int
sock_option_get(const Sock *sock, int index)
{
    bool tuned = sock->link != 0 && sock->options[index] == SOCK_BUFFER_TUNED;

    return tuned && index == SOCK_SEND_BUFFER ? (int)sock->status.send_buffer
           : tuned && index == SOCK_RECEIVE_BUFFER
               ? (int)sock->status.receive_buffer
               : sock->options[index];
}
