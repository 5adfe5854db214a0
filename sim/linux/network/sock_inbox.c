/* SPDX-License-Identifier: Apache-2.0 */
/* The received bytes of a socket, with the bounds of datagrams and the files
 * that came with them. */
#include "sim/linux/network/sock.h"

static void drop_record(Sock *sock);

void
sock_inbox_mark(Sock *sock, size_t size, const SockAddress *from,
                SockRights *rights)
{
    SockRecord *record = base_new(SockRecord);

    assert(size <= sock->inbox.size);
    record->start = sock->read_count + sock->inbox.size - size;
    record->size = size;
    record->from = *from;
    record->rights = rights;
    STAILQ_INSERT_TAIL(&sock->records, record, link);
    sock->record_count++;
}

void
sock_inbox_put(Sock *sock, const Sock *sender, SockTransfer *transfer,
               size_t size)
{
    fifo_push_user(&sock->inbox, transfer->bytes, size);
    if (sock->type != SOCK_STREAM || transfer->rights != NULL) {
        sock_inbox_mark(sock, size,
                        sender->local.path_size > 0 ? &sender->local
                                                    : &(SockAddress){0},
                        transfer->rights);
        transfer->rights = NULL;
    }
    descriptor_changed(&sock->file, POLLIN | POLLRDNORM);
}

bool
sock_inbox_is_empty(const Sock *sock)
{
    return sock->inbox.size == 0 && sock->record_count == 0;
}

long
sock_inbox_take(Sock *sock, SockTransfer *transfer)
{
    SockRecord *record = STAILQ_FIRST(&sock->records);
    bool is_stream = sock->type == SOCK_STREAM;
    bool counts_all = (transfer->flags & MSG_TRUNC) != 0;
    size_t size = record != NULL
                      ? record->start + record->size - sock->read_count
                      : sock->inbox.size;
    size_t given = MIN(size, transfer->bytes->left);
    size_t used = is_stream ? given : size;

    assert(!sock_inbox_is_empty(sock) && size <= sock->inbox.size);
    assert(transfer->rights == NULL);
    /* With MSG_TRUNC, TCP discards the bytes. */
    if (!(is_stream && counts_all && sock->family == AF_INET)) {
        user_give(transfer->bytes, fifo_bytes(&sock->inbox), given);
    }
    if (is_stream && record != NULL &&
        sock->read_count + used <= record->start) {
        record = NULL;
    }
    if (record != NULL) {
        transfer->address = record->from;
        transfer->truncated = given < used;
        transfer->rights = sock_rights_copy(record->rights);
    }
    if ((transfer->flags & MSG_PEEK) == 0) {
        fifo_drop(&sock->inbox, used);
        sock->read_count += used;
        if (record != NULL) {
            drop_record(sock);
        }
    }
    return (long)(counts_all ? used : given);
}

void
sock_inbox_clear(Sock *sock)
{
    while (sock->record_count > 0) {
        drop_record(sock);
    }
    fifo_clear(&sock->inbox);
    sock->read_count = 0;
}

static void
drop_record(Sock *sock)
{
    SockRecord *record = STAILQ_FIRST(&sock->records);

    STAILQ_REMOVE_HEAD(&sock->records, link);
    sock->record_count--;
    sock_rights_free(record->rights);
    base_free(record);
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
