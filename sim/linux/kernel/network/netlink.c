/* SPDX-License-Identifier: Apache-2.0 */
/* Sockets of netlink. Only NETLINK_ROUTE and NETLINK_SOCK_DIAG have answers.
 * Other requests fail as on a Linux without their modules. */
#include "sim/linux/kernel/network/netlink.h"

#include "sim/linux/kernel/network/sock.h"

static SockList all_bound;
/* The sender and number of the request that causes the current events. */
static struct nlmsghdr cause;

static bool
is_taken(const Sock *sock, uint32_t id)
{
    const Sock *other;

    LIST_FOREACH (other, &all_bound, same_name) {
        if (other->protocol == sock->protocol && other->local.id == id) {
            return true;
        }
    }
    return false;
}

static long
bind_netlink(Sock *sock, const SockAddress *address)
{
    static uint32_t spare = (uint32_t)-4096;
    uint32_t usual = sock->local.id ?: (uint32_t)thread_current->process->id;
    uint32_t id = address->id ?: usual;

    if (address->family != AF_NETLINK ||
        (sock->local.id != 0 && id != sock->local.id)) {
        return -EINVAL;
    }
    if (sock->local.id == 0) {
        for (; is_taken(sock, id); id = --spare) {
            if (address->id != 0) {
                return -EADDRINUSE;
            }
        }
        sock->local.id = id;
        sock_enlist(sock, &all_bound);
    }
    sock->local.groups = address->groups;
    return 0;
}

static long
connect_netlink(Sock *sock, const SockAddress *to)
{
    return to->id != 0
               ? refusal_error(ECONNREFUSED, "netlink between processes")
               : bind_netlink(sock, &sock->local);
}

static void
put(Sock *sock, struct nlmsghdr head, uint64_t groups, const Fifo *body)
{
    head.nlmsg_len = (uint32_t)NLMSG_LENGTH(body->size);
    sock_inbox_put(
        sock, &(SockEnvelope){.address = {AF_NETLINK, .groups = groups}},
        slice_of(&head, sizeof head), slice_of(fifo_bytes(body), body->size));
}

void
netlink_reply(const NetlinkRequest *request, uint16_t type, Fifo *body)
{
    uint16_t flags = type == NLMSG_ERROR ? NLM_F_CAPPED
                     : request->is_dump  ? NLM_F_MULTI
                                         : 0;

    put(request->sock,
        (struct nlmsghdr){0, type, flags, request->head.nlmsg_seq,
                          request->sock->local.id},
        0, body);
    fifo_clear(body);
}

void
netlink_notify(unsigned group, uint16_t type, Fifo *body)
{
    uint64_t bit = (uint64_t)1 << (group - 1);
    Sock *sock;

    cause.nlmsg_type = type;
    LIST_FOREACH (sock, &all_bound, same_name) {
        if (sock->protocol != NETLINK_ROUTE ||
            (sock->local.groups & bit) == 0) {
            continue;
        }
        if (sock_inbox_has_room(sock)) {
            put(sock, cause, bit, body);
        } else if (!sock->options[SOCK_NO_ENOBUFS]) {
            sock->error = ENOBUFS;
            sock_changed(sock);
        }
    }
    fifo_clear(body);
}

static void
handle(Sock *sock, const struct nlmsghdr *head)
{
    NetlinkRequest request = {
        sock, *head, slice_of(head + 1, head->nlmsg_len - sizeof *head),
        head->nlmsg_type % 4 == RTM_GETLINK % 4 &&
            (head->nlmsg_flags & NLM_F_DUMP) != 0};
    struct nlmsgerr outcome = {0, *head};
    Fifo body = {0};

    cause = (struct nlmsghdr){.nlmsg_seq = head->nlmsg_seq,
                              .nlmsg_pid = sock->local.id};
    if ((head->nlmsg_flags & NLM_F_REQUEST) == 0 ||
        head->nlmsg_type < NLMSG_MIN_TYPE) {
        request.is_dump = false;
    } else if (sock->protocol == NETLINK_ROUTE) {
        outcome.error = (int)netlink_route_answer(&request);
    } else if (sock->protocol != NETLINK_SOCK_DIAG ||
               !netlink_diag_answer(&request)) {
        refusal_note(MAILBOX_REFUSAL_OPTIONAL, "netlink(%d)", sock->protocol);
        outcome.error = -ENOENT;
    }
    cause = (struct nlmsghdr){0};
    if (outcome.error == 0 && request.is_dump) {
        fifo_push(&body, &outcome.error, sizeof outcome.error);
        netlink_reply(&request, NLMSG_DONE, &body);
    } else if (outcome.error != 0 || (head->nlmsg_flags & NLM_F_ACK) != 0) {
        fifo_push(&body, &outcome, sizeof outcome);
        netlink_reply(&request, NLMSG_ERROR, &body);
    }
}

static long
send_netlink(Sock *sock, SockTransfer *transfer)
{
    size_t size = transfer->bytes->left;
    long result = connect_netlink(sock, &transfer->envelope.address);
    const struct nlmsghdr *head;

    if (result < 0 || size > sizeof sock_scratch - NETLINK_PADDING) {
        return result ?: -EMSGSIZE;
    }
    if (sock->protocol == NETLINK_SOCK_DIAG) {
        network_refresh_all();
    }
    user_take(transfer->bytes, sock_scratch, size);
    memset(sock_scratch + size, 0, NETLINK_PADDING);
    for (size_t at = 0; at < size; at += NLMSG_ALIGN(head->nlmsg_len)) {
        head = (const void *)(sock_scratch + at);
        if (head->nlmsg_len < sizeof *head || head->nlmsg_len > size - at) {
            break;
        }
        handle(sock, head);
    }
    return (long)size;
}

static long
open_netlink(Sock *sock)
{
    sock->state = SOCK_CONNECTED; /* to the kernel */
    if (sock->protocol == NETLINK_ROUTE || sock->protocol == NETLINK_GENERIC ||
        sock->protocol == NETLINK_SOCK_DIAG ||
        sock->protocol == NETLINK_KOBJECT_UEVENT) {
        return 0;
    }
    refusal_note(sock->protocol == NETLINK_AUDIT ? MAILBOX_REFUSAL_OPTIONAL
                                                 : MAILBOX_REFUSAL_GAP,
                 "netlink(%d)", sock->protocol);
    return -EPROTONOSUPPORT;
}

const SockOperations netlink_operations = {
    .level = SOL_NETLINK,
    .open = open_netlink,
    .bind = bind_netlink,
    .connect = connect_netlink,
    .send = send_netlink,
    .receive = sock_inbox_receive,
};
