/* SPDX-License-Identifier: Apache-2.0 */
/* Each setting "published" has an address as for interface_parse(), and the
 * other members of Published in five digits each, with spaces between them. */
#include "sim/linux/kernel/network/forwarding.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/network/sock.h"

typedef struct Published {
    Ip ip;
    unsigned is_udp, first, count, target, host;
} Published;

/* Returns all published ranges, and then one with the host 0. */
static const Published *
all_published(void)
{
    static Fifo all;

    if (all.size == 0) {
        for (const char *at = NULL; (at = settings_published(at)) != NULL;) {
            Published one = {.ip = interface_parse(at)};
            unsigned *members[] = {&one.is_udp, &one.first, &one.count,
                                   &one.target, &one.host};

            for (size_t i = 0; i < COUNT_OF(members); i++) {
                *members[i] =
                    (unsigned)base_number(at + INTERFACE_DIGITS + 1 + 6 * i);
            }
            assert(one.host != 0 && one.count > 0);
            fifo_push(&all, &one, sizeof one);
        }
        fifo_push(&all, &(Published){0}, sizeof(Published));
    }
    return (const void *)fifo_bytes(&all);
}

static bool
is_of_machine(Ip ip)
{
    return ip == INTERFACE_GATEWAY ||
           (host_table_is_outside(BORDER_MAILBOX->self) &&
            interface_holding(ip) != NULL);
}

static bool
has_port(const Published *range, int type, uint16_t port)
{
    return type == (range->is_udp ? SOCK_DGRAM : SOCK_STREAM) &&
           port - range->first < range->count;
}

static bool
has_address(const Published *range, Ip ip)
{
    return ip_is_any(range->ip)
               ? is_of_machine(ip) && (range->ip == 0 || ip_is_v4(ip))
               : ip == range->ip &&
                     (is_of_machine(ip) || interface_holding(ip) == NULL);
}

static Forwarding
way_to(NodeId host, unsigned port)
{
    Ip to = host != 0 ? interface_address_of(host) : 0;

    return (Forwarding){interface_route(to, 0).source, to, host,
                        (uint16_t)port};
}

/* Returns the host behind @refuser that may listen at @to, or 0. */
static NodeId
next_candidate(Ip to, bool is_own, NodeId refuser)
{
    NodeId self = BORDER_MAILBOX->self;
    NodeId host = is_own ? self : interface_first_host(to);

    if (is_of_machine(to)) {
        for (host = refuser + 1; host <= BORDER_MAILBOX->host_count; host++) {
            if (host_table_is_outside(host) && (host != self || !is_own)) {
                return host;
            }
        }
    } else if (host != 0 && host_table_shares(host) &&
               host_table_reaches(host) && !host_table_is_stale(to)) {
        return refuser != 0 ? host_table_next_guest(refuser)
                            : host_table_namespace(host);
    }
    return 0;
}

Forwarding
forwarding_find(int type, Ip to, uint16_t port, NodeId refuser)
{
    const InterfaceAddress *own = interface_holding(to);
    NodeId host;

    for (const Published *at = all_published(); at->host != 0; at++) {
        if (has_port(at, type, port) && has_address(at, to)) {
            Forwarding way =
                way_to(refuser != 0 ? host_table_next_guest(refuser) : at->host,
                       at->target + port - at->first);

            if (type == SOCK_STREAM && settings_namespaces()) {
                way.from = INTERFACE_GATEWAY;
            }
            return way;
        }
    }
    if (type != SOCK_STREAM ||
        (own != NULL &&
         sock_find(type, &(IpHeader){to, to, .interface = own->interface}, 0,
                   port) != NULL)) {
        return (Forwarding){0};
    }
    host = next_candidate(to, own != NULL, refuser);
    return own != NULL && own->interface == INTERFACE_LO
               ? (Forwarding){to, to, host, port}
               : way_to(host, port);
}

uint16_t
forwarding_reverse(Ip dialled, Ip from, uint16_t port)
{
    for (const Published *at = all_published(); at->host != 0; at++) {
        if (at->is_udp && port - at->target < at->count &&
            has_address(at, dialled) &&
            interface_first_host(from) == at->host) {
            return (uint16_t)(at->first + port - at->target);
        }
    }
    return 0;
}

bool
forwarding_occupies(int type, Ip ip, uint16_t port)
{
    for (const Published *at = all_published(); at->host != 0; at++) {
        if (has_port(at, type, port) &&
            (ip_is_any(ip) || has_address(at, ip))) {
            return host_table_is_outside(BORDER_MAILBOX->self);
        }
    }
    return false;
}
