/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the addresses of this host, and finds routes. */
#include "sim/linux/kernel/network/interface.h"

#include <linux/rtnetlink.h>
#include <net/if_arp.h>

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/network/sock.h"

#define UP (IFF_UP | IFF_RUNNING)

static Interface interfaces[] = {
    [INTERFACE_LO] = {"lo", UP | IFF_LOOPBACK, 65536,
                      .hardware = ARPHRD_LOOPBACK},
    [INTERFACE_ETH] = {"eth0", UP | IFF_BROADCAST | IFF_MULTICAST, ETH_DATA_LEN,
                       ARPHRD_ETHER,
                       .broadcast = {255, 255, 255, 255, 255, 255}},
};

/* On eth0, a host adds its number. */
static const InterfaceAddress initial[] = {
    {IP_V4(INADDR_LOOPBACK), 0, INTERFACE_LO, 8, .scope = RT_SCOPE_HOST},
    {INTERFACE_NETWORK, INTERFACE_NETWORK + 0xffff, INTERFACE_ETH,
     .prefix = 16},
    {IP_V6(0, 1), 0, INTERFACE_LO, 128, .scope = RT_SCOPE_HOST},
    {IP_V6(0xfd00, 0), 0, INTERFACE_ETH, .prefix = 64},
    {IP_V6(0xfe80, 0), 0, INTERFACE_ETH, .prefix = 64},
};

InterfaceAddress *interface_addresses;

/* The fixed addresses of all hosts. */
static struct Fixed {
    Ip ip;
    NodeId host;
} * fixed;
static size_t fixed_count;

Ip
interface_parse(const char *text)
{
    Ip ip = 0;

    for (int i = 0; i < INTERFACE_DIGITS; i++) {
        ip = ip << 4 | (unsigned)(text[i] - (text[i] > '9' ? 'a' - 10 : '0'));
    }
    return ip;
}

/* Each setting has an address, a prefix of three digits and a host, with spaces
 * between them. */
static void
add_fixed(void)
{
    for (const char *at = NULL; (at = settings_address(at)) != NULL;) {
        struct Fixed one = {interface_parse(at),
                            (NodeId)base_number(at + INTERFACE_DIGITS + 5)};

        fixed = base_resize(fixed, ++fixed_count * sizeof one);
        fixed[fixed_count - 1] = one;
        if (one.host == BORDER_MAILBOX->self) {
            interface_add((InterfaceAddress){
                one.ip, 0, INTERFACE_ETH,
                .prefix = (uint8_t)base_number(at + INTERFACE_DIGITS + 1)});
        }
    }
}

static NodeId
fixed_host(Ip ip)
{
    for (size_t i = 0; i < fixed_count; i++) {
        if (fixed[i].ip == ip) {
            return fixed[i].host;
        }
    }
    return 0;
}

void
interface_start(void)
{
    assert(interface_addresses == NULL);
    ethernet_mac(BORDER_MAILBOX->self, interfaces[INTERFACE_ETH].mac);
    for (size_t i = 0; i < COUNT_OF(initial); i++) {
        InterfaceAddress address = initial[i];

        address.ip +=
            address.interface == INTERFACE_ETH ? BORDER_MAILBOX->self : 0;
        if (address.interface == INTERFACE_LO || ip_is_v4(address.ip) ||
            !settings_no_ipv6()) {
            interface_add(address);
        }
    }
    add_fixed();
    interface_follow_move();
}

void
interface_renew(void)
{
    for (InterfaceAddress *at; (at = interface_addresses); base_free(at)) {
        interface_addresses = at->next;
    }
    fixed_count = 0;
    interface_start();
}

bool
interface_follow_move(void)
{
    for (InterfaceAddress *at = interface_addresses; at; at = at->next) {
        if (host_table_is_stale(at->ip)) {
            at->ip = host_table_address(BORDER_MAILBOX->self);
            return true;
        }
    }
    return false;
}

const Interface *
interface_get(int index)
{
    return index >= 1 && index <= INTERFACE_COUNT ? &interfaces[index] : NULL;
}

int
interface_named(const char *name)
{
    for (int index = 1; index <= INTERFACE_COUNT; index++) {
        size_t size = strlen(interfaces[index].name);

        if (strncmp(name, interfaces[index].name, size) == 0 &&
            (name[size] == '\0' || name[size] == ':')) {
            return index;
        }
    }
    return 0;
}

void
interface_count(int index, InterfaceDirection direction, size_t size)
{
    Interface *interface = &interfaces[index];

    interface->packets[direction] += 1 + size / interface->mtu;
    interface->bytes[direction] += size;
    if (index == INTERFACE_LO) {
        interface->packets[!direction] = interface->packets[direction];
        interface->bytes[!direction] = interface->bytes[direction];
    }
}

NodeId
interface_first_host(Ip ip)
{
    for (size_t i = 0; i < COUNT_OF(initial); i++) {
        if (initial[i].interface == INTERFACE_ETH &&
            ip - initial[i].ip <= BORDER_MAILBOX->host_count) {
            return (NodeId)(ip - initial[i].ip);
        }
    }
    return fixed_host(ip) ?: host_table_owner(ip);
}

Ip
interface_address_of(NodeId host)
{
    for (size_t i = 0; i < fixed_count; i++) {
        if (fixed[i].host == host && ip_is_v4(fixed[i].ip)) {
            return fixed[i].ip;
        }
    }
    return host_table_address(host);
}

Ip
interface_host_mask(const InterfaceAddress *address)
{
    size_t bits = 8 * ip_size(address->ip) - address->prefix;

    return bits < 128 ? ((Ip)1 << bits) - 1 : ~(Ip)0;
}

static bool
contains(const InterfaceAddress *address, Ip ip)
{
    return ip_is_v4(ip) == ip_is_v4(address->ip) &&
           (address->ip ^ ip) <= interface_host_mask(address);
}

/* Returns true if an older address has the network of @address. */
static bool
is_secondary(const InterfaceAddress *address)
{
    for (const InterfaceAddress *older = interface_addresses; older != address;
         older = older->next) {
        if (older->interface == address->interface &&
            older->prefix == address->prefix && contains(older, address->ip)) {
            return true;
        }
    }
    return false;
}

bool
interface_is_route(const InterfaceAddress *address)
{
    return address->interface != INTERFACE_LO && !is_secondary(address) &&
           (address->flags & IFA_F_NOPREFIXROUTE) == 0 &&
           !(ip_is_v4(address->ip) && address->prefix == 32);
}

/* Returns the pointer to the entry, or to the NULL at the end of the list. */
static InterfaceAddress **
place_of(int index, Ip ip)
{
    InterfaceAddress **at = &interface_addresses;

    while (*at != NULL && ((*at)->interface != index || (*at)->ip != ip)) {
        at = &(*at)->next;
    }
    return at;
}

/* If the first address of a network is removed, the next takes its place. */
static void
mark_secondaries(void)
{
    for (InterfaceAddress *at = interface_addresses; at != NULL;
         at = at->next) {
        at->flags &= ~(unsigned)IFA_F_SECONDARY;
        at->flags |= ip_is_v4(at->ip) && is_secondary(at) ? IFA_F_SECONDARY : 0;
    }
}

long
interface_add(InterfaceAddress address)
{
    InterfaceAddress **at = place_of(address.interface, address.ip);
    NodeId first = interface_first_host(address.ip);

    assert(interface_get(address.interface) != NULL);
    if (address.prefix > 8 * ip_size(address.ip) || ip_is_any(address.ip) ||
        ip_is_multicast(address.ip)) {
        return -EINVAL;
    }
    if (*at != NULL) {
        return -EEXIST;
    }
    if (first != 0 && first != BORDER_MAILBOX->self) {
        return refusal_error(EADDRNOTAVAIL, "adding the address of host %u",
                             first);
    }
    if (address.label[0] == '\0') {
        base_format(address.label, IFNAMSIZ, "%s",
                    interfaces[address.interface].name);
    }
    address.scope =
        ip_is_link_local(address.ip) ? RT_SCOPE_LINK : address.scope;
    address.flags |= IFA_F_PERMANENT;
    address.next = NULL;
    *at = memcpy(base_new(InterfaceAddress), &address, sizeof address);
    mark_secondaries();
    netlink_route_announce(*at, true);
    return 0;
}

long
interface_remove(int index, Ip ip)
{
    InterfaceAddress **at = place_of(index, ip), *address = *at;

    if (address == NULL) {
        return -EADDRNOTAVAIL;
    }
    netlink_route_announce(address, false);
    *at = address->next;
    base_free(address);
    mark_secondaries();
    network_on_neighbour(ip, 0);
    return 0;
}

const InterfaceAddress *
interface_holding(Ip ip)
{
    const InterfaceAddress *at = interface_addresses;

    while (at != NULL && at->ip != ip &&
           !(at->interface == INTERFACE_LO && ip_is_v4(ip) &&
             contains(at, ip) && !interface_is_broadcast(ip))) {
        at = at->next;
    }
    return at;
}

bool
interface_is_broadcast(Ip ip)
{
    const InterfaceAddress *at = ip_is_v4(ip) ? interface_addresses : NULL;

    while (at != NULL && ip != at->broadcast &&
           (at->prefix > 30 || ip != (at->ip | interface_host_mask(at)))) {
        at = at->next;
    }
    return at != NULL || ip == IP_V4(INADDR_BROADCAST);
}

InterfaceRoute
interface_route(Ip to, int index)
{
    const InterfaceAddress *best = interface_holding(to);
    uint8_t type = ip_is_multicast(to)          ? RTN_MULTICAST
                   : interface_is_broadcast(to) ? RTN_BROADCAST
                                                : RTN_UNICAST;
    unsigned best_rank = 0;
    bool is_far;

    if (best != NULL) {
        return (InterfaceRoute){RTN_LOCAL, false, best->interface, best->ip};
    }
    /* The longest prefix wins, or else the first address of the right scope. */
    for (const InterfaceAddress *at = interface_addresses; at != NULL;
         at = at->next) {
        unsigned rank =
            contains(at, to)
                ? 3u + at->prefix
                : 1u + (ip_is_link_local(to) == ip_is_link_local(at->ip));

        if (rank > best_rank && ip_is_v4(to) == ip_is_v4(at->ip) &&
            (at->interface == (index ?: INTERFACE_ETH) ||
             (index == 0 && contains(at, to)))) {
            best = at;
            best_rank = rank;
        }
    }
    is_far = best != NULL && type == RTN_UNICAST && !contains(best, to) &&
             fixed_host(to) == 0;
    if (best == NULL || (is_far && !ip_is_v4(to))) {
        return (InterfaceRoute){.type = RTN_UNREACHABLE};
    }
    return (InterfaceRoute){type, is_far, best->interface, best->ip};
}
