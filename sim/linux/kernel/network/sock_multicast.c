/* SPDX-License-Identifier: Apache-2.0 */
/* The multicast groups that sockets have joined. Each kernel gets all packets
 * for groups and drops the unwanted ones, so there is no IGMP. */
#include "sim/linux/kernel/network/sock.h"

typedef struct Membership {
    const Sock *sock;
    Ip group, source; /* source 0: any */
    int interface;
    struct Membership *next;
} Membership;

static Membership *memberships;

long
sock_multicast_change(Sock *sock, const IpHeader *which, bool joins)
{
    int interface = which->interface ?: INTERFACE_ETH;
    Membership **at = &memberships, *found;

    if (sock->type == SOCK_STREAM) {
        return -EPROTO;
    }
    while ((found = *at) != NULL &&
           (found->sock != sock || found->group != which->to ||
            found->source != which->from || found->interface != interface)) {
        at = &found->next;
    }
    if (joins == (found != NULL)) {
        return joins ? -EADDRINUSE : -EADDRNOTAVAIL;
    }
    if (!ip_is_multicast(which->to) || interface_get(interface) == NULL) {
        return ip_is_multicast(which->to) ? -ENODEV : -EINVAL;
    }
    if (joins) {
        *at = base_new(Membership);
        **at = (Membership){sock, which->to, which->from, interface, NULL};
        sock->group_count++;
    } else {
        *at = found->next;
        base_free(found);
        sock->group_count--;
    }
    return 0;
}

void
sock_multicast_leave_all(Sock *sock)
{
    for (Membership **at = &memberships; sock->group_count > 0;) {
        const Membership *one = *at;

        if (one->sock == sock) {
            sock_multicast_change(sock,
                                  &(IpHeader){one->source, one->group,
                                              .interface = one->interface},
                                  false);
        } else {
            at = &(*at)->next;
        }
    }
}

/* Returns true if @sock, or any socket if that is NULL, has joined the group
 * and source of @header. Returns @otherwise if it is no member of the group. */
static bool
has_joined(const Sock *sock, const IpHeader *header, bool otherwise)
{
    for (const Membership *at = memberships; at != NULL; at = at->next) {
        if ((sock == NULL || at->sock == sock) && at->group == header->to &&
            at->interface == header->interface) {
            if (at->source == 0 || at->source == header->from) {
                return true;
            }
            otherwise = false;
        }
    }
    return otherwise;
}

bool
sock_multicast_is_joined(const IpHeader *header)
{
    return header->to == IP_V4(INADDR_ALLHOSTS_GROUP) ||
           header->to == IP_V6(0xff02, 1) || has_joined(NULL, header, false);
}

bool
sock_multicast_allows(const Sock *sock, const IpHeader *header)
{
    return !ip_is_multicast(header->to) ||
           has_joined(sock, header,
                      sock_ip_option(sock, SOCK_GROUP_ALL, header->to));
}
