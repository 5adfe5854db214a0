/* SPDX-License-Identifier: Apache-2.0 */
/* A socket as an open file. It passes each operation to the code for
 * connections or for datagrams. */
#include "sim/linux/network/sock.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>

static long on_read(File *file, UserBytes *to, off_t offset);
static long on_write(File *file, UserBytes *from, off_t offset);
static unsigned on_poll(File *file);
static long on_ioctl(File *file, unsigned request, void *argument);
static void on_linger(File *file);
static void on_free(File *file);

static const FileKind kind = {.name = "socket",
                              .type = S_IFSOCK,
                              .read = on_read,
                              .write = on_write,
                              .poll = on_poll,
                              .ioctl = on_ioctl,
                              .linger = on_linger,
                              .free = on_free};

Socks sock_all = TAILQ_HEAD_INITIALIZER(sock_all);
static bool any_stalled;

Sock *
sock_new(int family, int type, int flags)
{
    Sock *sock = descriptor_file(&kind, sizeof(Sock), O_RDWR | flags);

    assert(family == AF_INET || family == AF_UNIX || family == AF_NETLINK);
    sock->family = family;
    sock->type = type;
    sock->local.family = sock->remote.family = (sa_family_t)family;
    sock->process = thread_current != NULL ? thread_current->process->id : 0;
    sys_sockopt_defaults(sock);
    STAILQ_INIT(&sock->records);
    STAILQ_INIT(&sock->waiting);
    TAILQ_INSERT_TAIL(&sock_all, sock, next);
    return sock;
}

Sock *
sock_get(int fd)
{
    File *file = descriptor_get(fd);

    if (file->kind != &kind) {
        user_fail(ENOTSOCK);
    }
    return (Sock *)file;
}

long
sock_take_error(Sock *sock)
{
    int error = sock->error;

    sock->error = 0;
    return -error;
}

void
sock_changed(Sock *sock)
{
    descriptor_changed(&sock->file, POLLIN | POLLRDNORM | POLLOUT | POLLWRNORM |
                                        POLLRDHUP | POLLHUP | POLLERR);
}

void
sock_stall(Sock *sock)
{
    sock->stalled = any_stalled = true;
}

void
sock_unstall(void)
{
    Sock *sock;

    if (!any_stalled) {
        return;
    }
    any_stalled = false;
    TAILQ_FOREACH (sock, &sock_all, next) {
        if (sock->stalled) {
            sock->stalled = false;
            descriptor_changed(&sock->file, POLLOUT | POLLWRNORM);
        }
    }
}

long
sock_send(Sock *sock, SockTransfer *transfer)
{
    Process *process = thread_current->process;
    long result;

    if (sock->family == AF_NETLINK) {
        return sock_interfaces_ask(sock, transfer);
    }
    if (!sock_has_connections(sock)) {
        return sock_datagram_send(sock, transfer);
    }
    result = sock_stream_send(sock, transfer);
    if (result == -EPIPE && sock->type == SOCK_STREAM &&
        (transfer->flags & MSG_NOSIGNAL) == 0) {
        thread_signal(process, thread_current, SIGPIPE, SI_USER, process->id,
                      0);
    }
    return result;
}

long
sock_receive(Sock *sock, SockTransfer *transfer)
{
    return sock_has_connections(sock) ? sock_stream_receive(sock, transfer)
                                      : sock_datagram_receive(sock, transfer);
}

static long
on_read(File *file, UserBytes *to, off_t offset)
{
    SockTransfer transfer = {.bytes = to};
    long result = to->left > 0 ? sock_receive((Sock *)file, &transfer) : 0;

    assert(offset == -1);
    sock_rights_free(transfer.rights);
    return result;
}

static long
on_write(File *file, UserBytes *from, off_t offset)
{
    assert(offset == -1);
    return sock_send((Sock *)file, &(SockTransfer){.bytes = from});
}

static unsigned
on_poll(File *file)
{
    Sock *sock = (Sock *)file;
    unsigned events = sock_has_connections(sock) ? sock_stream_poll(sock)
                                                 : sock_datagram_poll(sock);

    events |= sock->error != 0 ? POLLERR : 0;
    events |= sock->shut == SOCK_SHUT_BOTH ? POLLHUP : 0;
    events |= (sock->shut & SOCK_SHUT_READ) != 0 ? POLLIN | POLLRDHUP : 0;
    events |=
        !sock_inbox_is_empty(sock) || sock->waiting_count > 0 ? POLLIN : 0;
    events |= (events & POLLIN) != 0 ? POLLRDNORM : 0;
    if ((events & POLLOUT) != 0) {
        bool is_tcp = sock->family == AF_INET && sock->type == SOCK_STREAM;

        events |= is_tcp ? POLLWRNORM : POLLWRNORM | POLLWRBAND;
    }
    return events;
}

static long
on_ioctl(File *file, unsigned request, void *argument)
{
    Sock *sock = (Sock *)file;
    const SockRecord *first = STAILQ_FIRST(&sock->records);
    size_t count = 0;

    if (request != FIONREAD && request != SIOCOUTQ && request != SIOCOUTQNSD &&
        request != SIOCATMARK) {
        return sock_interfaces_ioctl(request, argument);
    }
    if (sock->state == SOCK_LISTENING) {
        return -EINVAL;
    }
    if ((request == SIOCOUTQ || request == SIOCOUTQNSD) &&
        sock_has_connections(sock)) {
        network_refresh(sock);
        count = sock_stream_queued(sock);
        if (sock->link == 0) {
            /* Within a host, a small rest counts as acknowledged. */
            count -= count % PORTS_ROOM;
        } else if (request == SIOCOUTQNSD) {
            count -= sock->status.in_flight;
        }
    } else if (request == FIONREAD) {
        count = sock_has_connections(sock) || first == NULL ? sock->inbox.size
                                                            : first->size;
    }
    USER_PUT((int *)argument, (int)count);
    return 0;
}

static void
on_linger(File *file)
{
    Sock *sock = (Sock *)file;

    if (sock->linger.l_onoff != 0 && sock->linger.l_linger != 0 &&
        sock->link != 0 && sock->state == SOCK_CONNECTED &&
        sock_inbox_is_empty(sock)) {
        network_linger(sock);
    }
}

static void
on_free(File *file)
{
    Sock *sock = (Sock *)file;
    bool aborts = sock->linger.l_onoff != 0 && sock->linger.l_linger == 0;

    TAILQ_REMOVE(&sock_all, sock, next);
    if (sock_has_connections(sock)) {
        sock_disconnect(sock, aborts || !sock_inbox_is_empty(sock));
    } else if (sock->family == AF_UNIX) {
        Sock *other;

        TAILQ_FOREACH (other, &sock_all, next) {
            other->peer = other->peer != sock ? other->peer : NULL;
        }
    }
    assert(sock->link == 0 && !sock->retry.set);
    sock_inbox_clear(sock);
    sock_unstall();
    base_free(sock);
}
