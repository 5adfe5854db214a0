/* SPDX-License-Identifier: Apache-2.0 */
/* The system calls that make, name and connect sockets. */
#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/network/sock.h"

#define ANY (-1) /* as a protocol: SockOperations.open checks it */

/* The rows of AF_INET are also those of AF_INET6. */
static const struct {
    int family, type, protocol;
    const SockOperations *operations;
} protocols[] = {
    {AF_INET, SOCK_STREAM, IPPROTO_TCP, &sock_tcp},
    {AF_INET, SOCK_DGRAM, IPPROTO_UDP, &sock_udp},
    {AF_INET, SOCK_RAW, ANY, &sock_raw},
    {AF_UNIX, SOCK_STREAM, 0, &sock_unix_stream},
    {AF_UNIX, SOCK_SEQPACKET, 0, &sock_unix_stream},
    {AF_UNIX, SOCK_DGRAM, 0, &sock_unix_datagram},
    {AF_NETLINK, SOCK_RAW, ANY, &netlink_operations},
    {AF_NETLINK, SOCK_DGRAM, ANY, &netlink_operations},
    {AF_PACKET, SOCK_RAW, ANY, &sock_packet},
    {AF_PACKET, SOCK_DGRAM, ANY, &sock_packet},
};

/* Returns a socket that is not yet opened, or fails. */
static Sock *
create(int family, int type, int protocol)
{
    int error = EAFNOSUPPORT;

    if (family == AF_UNIX) {
        type = type == SOCK_RAW ? SOCK_DGRAM : type;
        protocol = protocol == PF_UNIX ? 0 : protocol;
    }
    for (size_t i = 0; i < COUNT_OF(protocols); i++) {
        int own =
            protocols[i].protocol == ANY ? protocol : protocols[i].protocol;

        if (protocols[i].family != (family == AF_INET6 ? AF_INET : family)) {
            continue;
        }
        if (protocols[i].type != type) {
            error = error == EAFNOSUPPORT ? ESOCKTNOSUPPORT : error;
        } else if (protocol == 0 || protocol == own) {
            return sock_new(protocols[i].operations, family, type, own);
        } else if (own == IPPROTO_UDP &&
                   (protocol == IPPROTO_ICMP || protocol == IPPROTO_ICMPV6)) {
            user_fail(EACCES); /* no group may use ping sockets */
        } else {
            error = EPROTONOSUPPORT;
        }
    }
    /* Go tries MPTCP at each listen, and Linux refuses most other mixtures. */
    if (protocol == IPPROTO_SCTP || protocol == IPPROTO_UDPLITE ||
        (error == EAFNOSUPPORT && family > 0 && family < AF_MAX)) {
        user_fail((int)-refusal_error(error, "socket(%d, %d, %d)", family, type,
                                      protocol));
    }
    refusal_note(MAILBOX_REFUSAL_OPTIONAL, "socket(%d, %d, %d)", family, type,
                 protocol);
    user_fail(error);
}

long
sys_socket(int family, int flags, int protocol)
{
    int type = flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC);
    Sock *sock;
    long result;

    if (type < 0 || type > SOCK_PACKET) {
        return -EINVAL;
    }
    sock = create(family, type, protocol);
    sock->file.flags |= flags & SOCK_NONBLOCK;
    if (sock->operations->open != NULL &&
        (result = sock->operations->open(sock)) < 0) {
        descriptor_unref(&sock->file);
        return result;
    }
    return descriptor_add(&sock->file, flags & SOCK_CLOEXEC);
}

long
sys_socketpair(int family, int flags, int protocol, int *out)
{
    int fds[2] = {-1, -1};

    user_write(out, fds, sizeof fds);
    if ((fds[0] = (int)sys_socket(family, flags, protocol)) < 0) {
        return fds[0];
    }
    fds[1] = family == AF_UNIX ? (int)sys_socket(family, flags, protocol)
                               : -EOPNOTSUPP;
    if (fds[1] < 0) {
        sys_close(fds[0]);
        return fds[1];
    }
    sock_unix_pair(sock_get(fds[0]), sock_get(fds[1]));
    user_write(out, fds, sizeof fds);
    return 0;
}

long
sys_bind(int fd, const struct sockaddr *address, int size)
{
    Sock *sock = sock_get(fd);
    SockAddress own = sock_address_read(sock, address, size);

    return sock->operations->bind(sock, &own);
}

long
sys_listen(int fd, int backlog)
{
    Sock *sock = sock_get(fd);
    long result;

    if (sock->operations->listen == NULL) {
        return -EOPNOTSUPP;
    }
    if (sock->was_connected || sock->owes_outcome) {
        return -EINVAL;
    }
    if ((result = sock->operations->listen(sock)) == 0) {
        sock->state = SOCK_LISTENING;
        sock->backlog =
            MIN((unsigned)backlog, (unsigned)network_settings.backlog_max);
        sock_unstall();
    }
    return result;
}

long
sys_accept(int fd, struct sockaddr *out, int *size)
{
    return sys_accept4(fd, out, size, 0);
}

long
sys_accept4(int fd, struct sockaddr *out, int *size, int flags)
{
    Sock *listener = sock_get(fd), *sock;
    SimTime deadline = descriptor_deadline(listener->file.read_limit);
    long result;

    if ((flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) != 0) {
        return -EINVAL;
    }
    if (listener->operations->listen == NULL) {
        return -EOPNOTSUPP;
    }
    while ((sock = sock_acceptable(listener)) == NULL) {
        if (listener->state != SOCK_LISTENING ||
            (listener->shut & SOCK_SHUT_READ) != 0) {
            return -EINVAL;
        }
        if ((result = descriptor_wait(&listener->file, deadline)) < 0) {
            return result;
        }
    }
    if (out != NULL) {
        sock_address_write(sock, &sock->remote, out, size);
    }
    /* Without a free descriptor, the connection stays in the queue. */
    result = descriptor_add(descriptor_ref(&sock->file), flags & SOCK_CLOEXEC);
    if (result >= 0) {
        sock->file.flags |= flags & SOCK_NONBLOCK;
        STAILQ_REMOVE(&listener->waiting, sock, Sock, next_waiting);
        listener->waiting_count--;
        sock->unaccepted = false;
        descriptor_unref(&sock->file);
        sock_unstall();
    }
    return result;
}

long
sys_connect(int fd, const struct sockaddr *address, int size)
{
    Sock *sock = sock_get(fd);
    SockAddress to = sock_address_read(sock, address, size);

    return sock->operations->connect != NULL
               ? sock->operations->connect(sock, &to)
               : -EOPNOTSUPP;
}

long
sys_shutdown(int fd, int how)
{
    Sock *sock = sock_get(fd);

    if (sock->operations->shutdown == NULL) {
        return -EOPNOTSUPP;
    }
    return how >= SHUT_RD && how <= SHUT_RDWR
               ? sock->operations->shutdown(sock, (unsigned)how + 1)
               : -EINVAL;
}

long
sys_getsockname(int fd, struct sockaddr *out, int *size)
{
    const Sock *sock = sock_get(fd);

    sock_address_write(sock, &sock->local, out, size);
    return 0;
}

long
sys_getpeername(int fd, struct sockaddr *out, int *size)
{
    const Sock *sock = sock_get(fd);

    if (sock->state != SOCK_CONNECTED) {
        return -ENOTCONN;
    }
    sock_address_write(sock, &sock->remote, out, size);
    return 0;
}
