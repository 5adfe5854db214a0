/* SPDX-License-Identifier: Apache-2.0 */
/* Urgent data, as in tcp(7). A socket knows only its latest urgent byte. */
#include "sim/linux/kernel/network/sock.h"

void
sock_urgent_arrive(Sock *sock)
{
    /* An earlier urgent byte becomes an ordinary one, unless it is next. */
    sock_urgent_consume(sock, sock_urgent_hole(sock));
    assert(sock->inbox.bytes.size > 0);
    sock->urgent = SOCK_URGENT_WAITS;
    sock->mark = sock->read_count + sock->inbox.bytes.size - 1;
    descriptor_signal_owner(&sock->file, POLLPRI);
}

long
sock_urgent_receive(Sock *sock, SockTransfer *transfer)
{
    size_t size = MIN(transfer->bytes->left, 1);

    if (sock->urgent != SOCK_URGENT_WAITS ||
        sock->options[SOCK_URGENT_INLINE]) {
        return -EINVAL;
    }
    user_give(transfer->bytes,
              fifo_bytes(&sock->inbox.bytes) + (sock->mark - sock->read_count),
              size);
    transfer->truncated = size == 0;
    if ((transfer->flags & MSG_PEEK) == 0) {
        sock->urgent = SOCK_URGENT_TAKEN;
    }
    return (long)size;
}

bool
sock_urgent_is_at_mark(const Sock *sock)
{
    return sock->urgent != SOCK_URGENT_NONE && sock->mark == sock->read_count;
}

size_t
sock_urgent_hole(const Sock *sock)
{
    return sock_urgent_is_at_mark(sock) && !sock->options[SOCK_URGENT_INLINE];
}

size_t
sock_urgent_readable(const Sock *sock)
{
    return sock->urgent != SOCK_URGENT_NONE && sock->mark > sock->read_count
               ? sock->mark - sock->read_count
               : sock->inbox.bytes.size - sock_urgent_hole(sock);
}

void
sock_urgent_consume(Sock *sock, size_t size)
{
    fifo_drop(&sock->inbox.bytes, size);
    sock->read_count += size;
    if (sock->read_count > sock->mark) {
        sock->urgent = SOCK_URGENT_NONE;
    }
}
