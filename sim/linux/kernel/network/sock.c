/* SPDX-License-Identifier: Apache-2.0 */
/* A socket as an open file. It passes each operation to its protocol. */
#include "sim/linux/kernel/network/sock.h"

#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>

#include "sim/linux/kernel/network/tap.h"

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
_Alignas(8) uint8_t sock_scratch[];
static SockList stalled;

Sock *
sock_new(const SockOperations *operations, int family, int type, int protocol)
{
    Sock *sock = descriptor_file(&kind, sizeof(Sock), O_RDWR);

    sock->operations = operations;
    sock->protocol = protocol;
    sock->family = family;
    sock->type = type;
    sock->local.family = sock->remote.family = (sa_family_t)family;
    sock->local.ip = sock->remote.ip = sock_any(sock);
    sock->peer_identity.ids = (struct ucred){0, (uid_t)-1, (gid_t)-1};
    sock_option_defaults(sock);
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
    if (!sock->stalled) {
        sock->stalled = true;
        LIST_INSERT_HEAD(&stalled, sock, next_stalled);
    }
}

void
sock_unstall(void)
{
    Sock *sock = LIST_FIRST(&stalled), *next;

    /* A socket that is polled meanwhile may enter the list again. */
    LIST_INIT(&stalled);
    for (; sock != NULL; sock = next) {
        next = LIST_NEXT(sock, next_stalled);
        sock->stalled = false;
        descriptor_changed(&sock->file, POLLOUT | POLLWRNORM);
    }
}

void
sock_enlist(Sock *sock, SockList *list)
{
    if (sock->list != NULL) {
        LIST_REMOVE(sock, same_name);
    }
    sock->list = list;
    if (list != NULL) {
        LIST_INSERT_HEAD(list, sock, same_name);
    }
}

uint8_t
sock_state(const Sock *sock)
{
    static const uint8_t states[] = {TCP_CLOSE, TCP_LISTEN, TCP_SYN_SENT,
                                     TCP_ESTABLISHED};

    if (sock->state != SOCK_CONNECTED || sock->operations != &sock_tcp) {
        return states[sock->state];
    }
    if ((sock->shut & SOCK_SHUT_WRITE) != 0) {
        return sock->link == 0 || sock->status.drained ? TCP_FIN_WAIT2
                                                       : TCP_FIN_WAIT1;
    }
    return sock->peer_ended ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
}

Sock *
sock_admit(Sock *listener, const SockAddress *local, const SockAddress *remote)
{
    Sock *sock = sock_new(listener->operations, listener->family,
                          listener->type, listener->protocol);

    assert(listener->state == SOCK_LISTENING);
    sock->file.user = listener->file.user;
    sock->local = *local;
    sock->remote = *remote;
    sock->state = SOCK_CONNECTED;
    sock->unaccepted = sock->was_connected = true;
    STAILQ_INSERT_TAIL(&listener->waiting, sock, next_waiting);
    listener->waiting_count++;
    descriptor_changed(&listener->file, POLLIN | POLLRDNORM);
    return sock;
}

Sock *
sock_acceptable(const Sock *listener)
{
    Sock *sock = STAILQ_FIRST(&listener->waiting);

    while (sock != NULL && sock->deferred_by != NULL) {
        sock = STAILQ_NEXT(sock, next_waiting);
    }
    return sock;
}

void
sock_dismiss(Sock *listener)
{
    for (; listener->waiting_count > 0; listener->waiting_count--) {
        Sock *sock = STAILQ_FIRST(&listener->waiting);

        STAILQ_REMOVE_HEAD(&listener->waiting, next_waiting);
        descriptor_unref(&sock->file);
    }
}

long
sock_send(Sock *sock, SockTransfer *transfer)
{
    Process *process = thread_current->process;
    long result = sock->operations->send(sock, transfer);

    if (result == -EPIPE && sock->type == SOCK_STREAM &&
        (transfer->flags & MSG_NOSIGNAL) == 0) {
        thread_signal(process, thread_current, SIGPIPE, SI_USER, process->id,
                      0);
    }
    return result;
}

static long
on_read(File *file, UserBytes *to, off_t offset)
{
    Sock *sock = (Sock *)file;
    SockTransfer transfer = {.bytes = to};
    long result = to->left > 0 ? sock->operations->receive(sock, &transfer) : 0;

    assert(offset == -1);
    sock_rights_free(transfer.envelope.rights);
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
    unsigned events = sock->operations->poll != NULL
                          ? sock->operations->poll(sock)
                          : POLLOUT | POLLWRBAND;

    events |= sock->error != 0 || sock->errors.first != NULL ? POLLERR : 0;
    events |= sock->shut == SOCK_SHUT_BOTH ? POLLHUP : 0;
    events |= (sock->shut & SOCK_SHUT_READ) != 0 ? POLLIN | POLLRDHUP : 0;
    if (sock->inbox.first != NULL || sock_acceptable(sock) != NULL ||
        sock->inbox.bytes.size >=
            (size_t)sock->options[SOCK_LOW_WATER] + sock_urgent_hole(sock)) {
        events |= POLLIN;
    }
    events |= sock->urgent == SOCK_URGENT_WAITS ? POLLPRI : 0;
    events &= tap_holds(sock) ? POLLOUT : ~0u;
    events |= (events & POLLIN) != 0 ? POLLRDNORM : 0;
    return events | ((events & POLLOUT) != 0 ? POLLWRNORM : 0);
}

static long
on_ioctl(File *file, unsigned request, void *argument)
{
    Sock *sock = (Sock *)file;
    const SockRecord *first = sock->inbox.first;
    bool has_connections = sock->operations->listen != NULL;
    size_t count = 0;

    if (request != FIONREAD && request != SIOCOUTQ && request != SIOCOUTQNSD &&
        request != SIOCATMARK) {
        return interface_ioctl(request, argument);
    }
    if (sock->state == SOCK_LISTENING) {
        return -EINVAL;
    }
    if ((request == SIOCOUTQ || request == SIOCOUTQNSD) && has_connections) {
        network_refresh(sock);
        count = request == SIOCOUTQ ? sock_stream_unacked(sock)
                                    : sock_stream_unsent(sock);
    } else if (request == SIOCATMARK) {
        count = sock_urgent_is_at_mark(sock);
    } else if (request == FIONREAD && sock->urgent != SOCK_URGENT_NONE &&
               !sock->options[SOCK_URGENT_INLINE]) {
        count = sock->mark - sock->read_count;
    } else if (request == FIONREAD) {
        count = has_connections || first == NULL ? sock->inbox.bytes.size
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
        sock_stream_uncork(sock);
        network_linger(sock);
    }
}

static void
on_free(File *file)
{
    Sock *sock = (Sock *)file;

    TAILQ_REMOVE(&sock_all, sock, next);
    sock_enlist(sock, NULL);
    if (sock->stalled) {
        LIST_REMOVE(sock, next_stalled);
    }
    if (sock->operations->close != NULL) {
        sock->operations->close(sock);
    }
    assert(sock->link == 0 && !sock->retry.set && sock->peer == NULL);
    sock_inbox_clear(&sock->inbox);
    sock_inbox_clear(&sock->errors);
    fifo_clear(&sock->corked);
    base_free(sock);
}
