/* SPDX-License-Identifier: Apache-2.0 */
/* The received bytes of a socket, with the bounds of datagrams and the files
 * that came with them. */
#include "sim/linux/kernel/network/sock.h"

/* Linux charges a buffer about this much more for each datagram. */
#define OVERHEAD 768u

void
sock_inbox_mark(SockInbox *inbox, size_t size, const SockEnvelope *envelope)
{
    SockRecord *record = base_new(SockRecord);

    assert(size <= inbox->bytes.size);
    record->size = size;
    record->envelope = *envelope;
    record->envelope.arrival = border_wall();
    *(inbox->first != NULL ? &inbox->last->next : &inbox->first) = record;
    inbox->last = record;
    inbox->record_count++;
}

void
sock_inbox_put(Sock *sock, const SockEnvelope *envelope, Slice head, Slice rest)
{
    if (!sock->drops_all) {
        fifo_push(&sock->inbox.bytes, head.data, head.size);
        fifo_push(&sock->inbox.bytes, rest.data, rest.size);
        sock_inbox_mark(&sock->inbox, head.size + rest.size, envelope);
        descriptor_changed(&sock->file, POLLIN | POLLRDNORM);
    }
}

size_t
sock_inbox_charge(const SockInbox *inbox)
{
    return inbox->bytes.size + (size_t)inbox->record_count * OVERHEAD;
}

bool
sock_inbox_has_room(const Sock *sock)
{
    return sock_inbox_charge(&sock->inbox) + sock_inbox_charge(&sock->errors) <
           (size_t)sock->options[SOCK_RECEIVE_BUFFER];
}

bool
sock_inbox_is_empty(const Sock *sock)
{
    return sock->inbox.bytes.size == 0 && sock->inbox.first == NULL;
}

void
sock_inbox_drop(SockInbox *inbox, size_t size)
{
    SockRecord *record = inbox->first;
    SockRights *rights = record->envelope.rights;

    assert(size <= record->size);
    fifo_drop(&inbox->bytes, size);
    record->envelope.rights = NULL;
    record->size -= size;
    if (record->size == 0) {
        inbox->first = record->next;
        inbox->record_count--;
        base_free(record);
    }
    sock_rights_free(rights);
}

long
sock_inbox_take(SockInbox *inbox, SockTransfer *transfer)
{
    size_t size = inbox->first->size, given = MIN(size, transfer->bytes->left);

    user_give(transfer->bytes, fifo_bytes(&inbox->bytes), given);
    transfer->truncated = given < size;
    transfer->envelope = inbox->first->envelope;
    transfer->envelope.rights = sock_rights_copy(transfer->envelope.rights);
    if ((transfer->flags & MSG_PEEK) == 0) {
        sock_inbox_drop(inbox, size);
    }
    return (long)((transfer->flags & MSG_TRUNC) != 0 ? size : given);
}

long
sock_inbox_receive(Sock *sock, SockTransfer *transfer)
{
    if (sock->error != 0) {
        return sock_take_error(sock);
    }
    if (sock->inbox.first != NULL) {
        return sock_inbox_take(&sock->inbox, transfer);
    }
    return sock_blocks(sock, transfer) && (sock->shut & SOCK_SHUT_READ) != 0
               ? 0
               : -EAGAIN;
}

void
sock_inbox_clear(SockInbox *inbox)
{
    while (inbox->first != NULL) {
        sock_inbox_drop(inbox, inbox->first->size);
    }
    fifo_clear(&inbox->bytes);
}

SockRights *
sock_rights_copy(const SockRights *rights)
{
    SockRights *copy = rights != NULL ? base_new(SockRights) : NULL;

    for (; copy != NULL && copy->count < rights->count; copy->count++) {
        copy->files[copy->count] = descriptor_ref(rights->files[copy->count]);
    }
    return copy;
}

void
sock_rights_free(SockRights *rights)
{
    for (unsigned i = 0; rights != NULL && i < rights->count; i++) {
        descriptor_unref(rights->files[i]);
    }
    base_free(rights);
}
