/* SPDX-License-Identifier: Apache-2.0 */
/* Messages of netlink(7) between the kernel and its programs. */
#ifndef SEEDBED_NETLINK_H
#define SEEDBED_NETLINK_H

#include <linux/rtnetlink.h>

#include "sim/linux/kernel/base/fifo.h"
#include "sim/linux/kernel/network/interface.h"

typedef struct NetlinkRequest {
    struct Sock *sock;
    struct nlmsghdr head;
    Slice body; /* NETLINK_PADDING bytes behind it can be read */
    bool is_dump;
} NetlinkRequest;

#define NETLINK_PADDING 32u

/* Appends an attribute. */
void netlink_put(Fifo *out, uint16_t type, const void *bytes, size_t size);
/* These send one message, and empty @body. */
void netlink_reply(const NetlinkRequest *request, uint16_t type, Fifo *body);
void netlink_notify(unsigned group, uint16_t type, Fifo *body);

/* Answers a request of rtnetlink(7). Returns 0 or a negative errno value. */
long netlink_route_answer(const NetlinkRequest *request);
/* Sends the events for @address, which is still or already in the list. */
void netlink_route_announce(const InterfaceAddress *address, bool is_new);
/* Answers a request of sock_diag(7), and sets its `is_dump`. Returns false
 * unless it asks for a list of TCP sockets without a filter program. */
bool netlink_diag_answer(NetlinkRequest *request);

#endif
