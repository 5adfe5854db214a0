/* SPDX-License-Identifier: Apache-2.0 */
/* The sockets of unix(7). A sender waits while its receiver is full. */
#include "sim/linux/kernel/base/refusal.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/pipe_end.h"
#include "sim/linux/kernel/network/sock.h"

#define WRITABLE (POLLOUT | POLLWRBAND)

static SockList named[SOCK_BUCKETS];

/* Returns the list for @inode or, if that is 0, for an abstract name. */
static SockList *
list_of(const SockAddress *address, ino_t inode)
{
    uint64_t hash = inode;

    for (unsigned i = 0; inode == 0 && i < address->path_size; i++) {
        hash = hash * 31 + (uint8_t)address->path[i];
    }
    return &named[hash % SOCK_BUCKETS];
}

/* Each type of socket has abstract names of its own. */
static Sock *
find_name(int type, const SockAddress *address, ino_t inode)
{
    Sock *sock;

    LIST_FOREACH (sock, list_of(address, inode), same_name) {
        if (inode != 0 ? sock->inode == inode
                       : sock->type == type &&
                             sock->local.path_size == address->path_size &&
                             memcmp(sock->local.path, address->path,
                                    address->path_size) == 0) {
            return sock;
        }
    }
    return NULL;
}

static long
bind_unix(Sock *sock, const SockAddress *given)
{
    SockAddress address = *given;

    if (address.family != AF_UNIX) {
        return -EINVAL;
    }
    if (sock->local.path_size > 0) {
        return address.path_size > 0 ? -EINVAL : 0;
    }
    if (address.path_size == 0) {
        address.path_size =
            (uint8_t)(1 + base_format(address.path + 1, SOCK_PATH_SIZE, "%05x",
                                      (unsigned)sock->file.number & 0xfffff));
    }
    if (address.path[0] != '\0') {
        long result = filesystem_make_socket(address.path);

        if (result < 0) {
            return result == -EEXIST ? -EADDRINUSE : result;
        }
        sock->inode = (ino_t)result;
    } else if (find_name(sock->type, &address, 0) != NULL) {
        return -EADDRINUSE;
    }
    sock->local = address;
    sock_enlist(sock, list_of(&address, sock->inode));
    return 0;
}

/* Stores the socket that @sock reaches at @address in *@found. */
static long
find(Sock *sock, const SockAddress *address, Sock **found)
{
    long inode =
        address->path[0] != '\0' ? filesystem_find_socket(address->path) : 0;

    if (address->path_size == 0 || inode < 0) {
        (void)refusal_engine(address->path);
        return inode < 0 ? inode : -EINVAL;
    }
    if (sock->options[SOCK_PASS_CREDENTIALS]) {
        bind_unix(sock, &(SockAddress){.family = AF_UNIX});
    }
    *found = find_name(sock->type, address, (ino_t)inode);
    if (*found == NULL) {
        (void)refusal_engine(address->path);
        return -ECONNREFUSED;
    }
    return (*found)->type == sock->type ? 0 : -EPROTOTYPE;
}

static SockIdentity
caller(void)
{
    const Credentials *own = credentials_current();

    return (SockIdentity){{thread_current->process->id, own->user.effective,
                           own->group.effective},
                          own->group_count,
                          own->groups};
}

/* @peer may be NULL. Then the state of @sock stays. */
static void
set_peer(Sock *sock, Sock *peer)
{
    if (sock->peer != NULL) {
        LIST_REMOVE(sock, same_peer);
    }
    sock->peer = peer;
    if (peer != NULL) {
        LIST_INSERT_HEAD(&peer->senders, sock, same_peer);
        sock->remote = peer->local;
        sock->state = SOCK_CONNECTED;
        sock->was_connected = true;
    }
}

void
sock_unix_pair(Sock *one, Sock *other)
{
    set_peer(one, other);
    set_peer(other, one);
    one->peer_identity = other->peer_identity = caller();
}

static long
listen_unix(Sock *sock)
{
    if (sock->local.path_size == 0) {
        return -EINVAL;
    }
    sock->peer_identity = caller(); /* for its clients */
    return 0;
}

static long
connect_stream(Sock *sock, const SockAddress *to)
{
    SimTime deadline = descriptor_deadline(sock->file.write_limit);
    Sock *listener = NULL;
    long result;

    while ((result = find(sock, to, &listener)) == 0) {
        if (listener->state != SOCK_LISTENING ||
            (listener->shut & SOCK_SHUT_READ) != 0) {
            return -ECONNREFUSED;
        }
        if (listener->waiting_count <= listener->backlog) {
            break;
        }
        sock_stall(sock);
        if ((result = descriptor_wait(&sock->file, deadline)) < 0) {
            break;
        }
    }
    if (result != 0 || sock->state != SOCK_IDLE) {
        return result ?: sock->state == SOCK_CONNECTED ? -EISCONN : -EINVAL;
    }
    sock_unix_pair(sock, sock_admit(listener, &listener->local, &sock->local));
    sock->peer_identity = listener->peer_identity;
    sock->peer->options[SOCK_PASS_CREDENTIALS] =
        listener->options[SOCK_PASS_CREDENTIALS];
    sock_changed(sock);
    return 0;
}

static long
connect_datagram(Sock *sock, const SockAddress *to)
{
    Sock *peer = NULL;
    long result = to->family != AF_UNSPEC ? find(sock, to, &peer) : 0;

    if (result < 0 ||
        (peer != NULL && peer->peer != NULL && peer->peer != sock)) {
        return result ?: -EPERM;
    }
    sock->state = SOCK_IDLE;
    set_peer(sock, peer);
    return 0;
}

static long
shutdown_unix(Sock *sock, unsigned how)
{
    sock->shut |= how;
    sock_changed(sock);
    if (sock->peer != NULL && sock->type != SOCK_DGRAM) {
        sock->peer->shut |= (how << 1 | how >> 1) & SOCK_SHUT_BOTH;
        sock_changed(sock->peer);
    }
    return 0;
}

static void
close_unix(Sock *sock)
{
    Sock *sender;

    sock_dismiss(sock);
    set_peer(sock, NULL);
    while ((sender = LIST_FIRST(&sock->senders)) != NULL) {
        set_peer(sender, NULL);
        if (sock->type != SOCK_DGRAM) {
            sender->shut = SOCK_SHUT_BOTH;
            if (sock->unaccepted || !sock_inbox_is_empty(sock)) {
                sender->error = ECONNRESET;
            }
            sock_changed(sender);
        }
    }
    sock_unstall();
}

static bool
same_sender(const SockEnvelope *one, const SockEnvelope *other)
{
    return memcmp(&one->sender, &other->sender, sizeof one->sender) == 0;
}

/* Moves @size bytes of @transfer from @sock to @receiver. */
static long
put(const Sock *sock, Sock *receiver, SockTransfer *transfer, size_t size)
{
    SockInbox *inbox = &receiver->inbox;
    SockEnvelope envelope = transfer->envelope;

    envelope.address =
        sock->local.path_size > 0 ? sock->local : (SockAddress){0};
    if (envelope.sender.pid == 0 &&
        (sock->options[SOCK_PASS_CREDENTIALS] ||
         receiver->options[SOCK_PASS_CREDENTIALS] || receiver->unaccepted)) {
        envelope.sender = (struct ucred){thread_current->process->id,
                                         credentials_current()->user.real,
                                         credentials_current()->group.real};
    }
    fifo_push_user(&inbox->bytes, transfer->bytes, size);
    if (sock->type == SOCK_STREAM && inbox->first != NULL &&
        envelope.rights == NULL && inbox->last->envelope.rights == NULL &&
        same_sender(&inbox->last->envelope, &envelope)) {
        inbox->last->size += size;
    } else {
        envelope.rights = sock_rights_copy(envelope.rights);
        sock_inbox_mark(inbox, size, &envelope);
    }
    transfer->envelope.rights = NULL;
    descriptor_changed(&receiver->file, POLLIN | POLLRDNORM);
    return (long)size;
}

static long
send_stream(Sock *sock, SockTransfer *transfer)
{
    size_t size = transfer->bytes->left, queued = sock_stream_queued(sock);
    size_t most = (size_t)sock->options[SOCK_SEND_BUFFER];
    bool is_stream = sock->type == SOCK_STREAM;

    if (transfer->envelope.address.family != 0 && is_stream) {
        return sock->state == SOCK_CONNECTED ? -EISCONN : -EOPNOTSUPP;
    }
    if (sock->state != SOCK_CONNECTED) {
        return -ENOTCONN;
    }
    if (!is_stream && size > most) {
        return -EMSGSIZE;
    }
    if ((sock->shut & SOCK_SHUT_WRITE) != 0) {
        return -EPIPE;
    }
    if (is_stream && size == 0) {
        return 0;
    }
    most += pipe_end_spare;
    return queued >= most ? -EAGAIN
                          : put(sock, sock->peer, transfer,
                                is_stream ? MIN(size, most - queued) : size);
}

/* Receives bytes up to the end of those that came with files. With SO_PASSCRED,
 * all are from one sender. */
static long
take_bytes(Sock *sock, SockTransfer *transfer)
{
    const SockRecord *record = sock->inbox.first;
    size_t size = record->size, part;

    while (size < transfer->bytes->left && record->envelope.rights == NULL &&
           record->next != NULL &&
           (!sock->options[SOCK_PASS_CREDENTIALS] ||
            same_sender(&record->envelope, &record->next->envelope))) {
        record = record->next;
        size += record->size;
    }
    size = MIN(size, transfer->bytes->left);
    user_give(transfer->bytes, fifo_bytes(&sock->inbox.bytes), size);
    transfer->envelope = record->envelope;
    transfer->envelope.rights = sock_rights_copy(record->envelope.rights);
    if ((transfer->flags & MSG_PEEK) == 0) {
        size_t left = size;

        do {
            part = MIN(left, sock->inbox.first->size);
            sock_inbox_drop(&sock->inbox, part);
        } while ((left -= part) > 0);
    }
    return (long)size;
}

/* A socket takes bytes as long as it has room, but it counts as writable only
 * if most of its buffer is free. */
static unsigned
poll_stream(Sock *sock)
{
    if (sock->state != SOCK_CONNECTED) {
        return sock->state == SOCK_IDLE ? WRITABLE | POLLHUP : 0;
    }
    return sock_stream_queued(sock) <=
                   (size_t)sock->options[SOCK_SEND_BUFFER] / 4 + pipe_end_spare
               ? WRITABLE
               : 0;
}

static long
receive_stream(Sock *sock, SockTransfer *transfer)
{
    bool peer_waits = sock->peer != NULL && poll_stream(sock->peer) == 0;
    long result;

    if (sock->state != SOCK_CONNECTED) {
        return sock->type == SOCK_STREAM ? -EINVAL : -ENOTCONN;
    }
    if (sock_inbox_is_empty(sock)) {
        return sock->error != 0 || (sock->shut & SOCK_SHUT_READ) != 0
                   ? sock_take_error(sock)
                   : -EAGAIN;
    }
    result = sock->type == SOCK_STREAM
                 ? take_bytes(sock, transfer)
                 : sock_inbox_take(&sock->inbox, transfer);
    if (peer_waits && sock->peer != NULL && poll_stream(sock->peer) != 0) {
        descriptor_changed(&sock->peer->file, POLLOUT | POLLWRNORM);
    }
    return result;
}

/* Returns true if @receiver is full. Then @sock is woken when that may end. */
static bool
stalls(Sock *sock, const Sock *receiver)
{
    if (sock_inbox_charge(&receiver->inbox) <
        (size_t)sock->options[SOCK_SEND_BUFFER]) {
        return false;
    }
    sock_stall(sock);
    return true;
}

static long
send_datagram(Sock *sock, SockTransfer *transfer)
{
    const SockAddress *to = &transfer->envelope.address;
    size_t size = transfer->bytes->left;
    Sock *receiver = sock->peer;
    long result;

    if (to->family == 0 && sock->state != SOCK_CONNECTED) {
        return -ENOTCONN;
    }
    if (size > (size_t)sock->options[SOCK_SEND_BUFFER] - 32) {
        return -EMSGSIZE;
    }
    if (to->family != 0 && (result = find(sock, to, &receiver)) < 0) {
        return result;
    }
    if (receiver == NULL) {
        sock->state = SOCK_IDLE;
        return -ECONNREFUSED;
    }
    if ((sock->shut & SOCK_SHUT_WRITE) != 0 ||
        (receiver->shut & SOCK_SHUT_READ) != 0) {
        return -EPIPE;
    }
    if (receiver->peer != NULL && receiver->peer != sock) {
        return -EPERM;
    }
    return stalls(sock, receiver) ? -EAGAIN
                                  : put(sock, receiver, transfer, size);
}

static long
receive_datagram(Sock *sock, SockTransfer *transfer)
{
    long result = sock_inbox_receive(sock, transfer);

    if (result >= 0) {
        sock_unstall();
    }
    return result;
}

static unsigned
poll_datagram(Sock *sock)
{
    return sock->peer != NULL && stalls(sock, sock->peer) ? 0 : WRITABLE;
}

/* SOCK_SEQPACKET has these operations, too. */
const SockOperations sock_unix_stream = {
    .level = SOL_SOCKET,
    .bind = bind_unix,
    .listen = listen_unix,
    .connect = connect_stream,
    .shutdown = shutdown_unix,
    .send = send_stream,
    .receive = receive_stream,
    .poll = poll_stream,
    .close = close_unix,
};

const SockOperations sock_unix_datagram = {
    .level = SOL_SOCKET,
    .bind = bind_unix,
    .connect = connect_datagram,
    .shutdown = shutdown_unix,
    .send = send_datagram,
    .receive = receive_datagram,
    .poll = poll_datagram,
    .close = close_unix,
};
