/* SPDX-License-Identifier: Apache-2.0 */
/* The messages of rtnetlink(7) about links, addresses and routes. */
#include "sim/linux/kernel/network/sock.h"

#include <linux/if.h>

void
netlink_put(Fifo *out, uint16_t type, const void *bytes, size_t size)
{
    fifo_push(out, &(struct rtattr){(uint16_t)RTA_LENGTH(size), type},
              sizeof(struct rtattr));
    fifo_push(out, bytes, size);
    fifo_push(out, "\0\0\0", RTA_ALIGN(size) - size);
}

static void
put_number(Fifo *out, uint16_t type, uint32_t number)
{
    netlink_put(out, type, &number, sizeof number);
}

/* Leaves out an address that is all zero. */
static void
put_ip(Fifo *out, uint16_t type, Ip ip)
{
    uint8_t bytes[sizeof ip];

    if (!ip_is_any(ip)) {
        ip_store(ip, bytes, ip_size(ip));
        netlink_put(out, type, bytes, ip_size(ip));
    }
}

/* Copies at most @size bytes of an attribute, and returns their number. The
 * attributes of @request begin at the offset @at. */
static size_t
get(const NetlinkRequest *request, size_t at, uint16_t type, void *out,
    size_t size)
{
    while (at < request->body.size) {
        const struct rtattr *one = (const void *)(request->body.data + at);

        if (one->rta_len < sizeof *one ||
            one->rta_len > request->body.size - at) {
            break;
        }
        if (one->rta_type == type) {
            size = MIN(size, one->rta_len - sizeof *one);
            memcpy(out, one + 1, size);
            return size;
        }
        at += RTA_ALIGN(one->rta_len);
    }
    return 0;
}

/* Returns 0 if the attribute is missing. */
static Ip
get_ip(const NetlinkRequest *request, size_t at, uint16_t type)
{
    size_t size = request->body.data[0] == AF_INET6 ? 16 : 4;
    uint8_t bytes[sizeof(Ip)];

    return get(request, at, type, bytes, size) == size ? ip_load(bytes, size)
                                                       : 0;
}

static void
reply_link(const NetlinkRequest *request, int index)
{
    const Interface *link = interface_get(index);
    struct ifinfomsg head = {.ifi_type = link->hardware,
                             .ifi_index = index,
                             .ifi_flags = link->flags | IFF_LOWER_UP};
    struct rtnl_link_stats64 wide = {link->packets[0], link->packets[1],
                                     link->bytes[0],
                                     .tx_bytes = link->bytes[1]};
    struct rtnl_link_stats narrow = {
        (uint32_t)wide.rx_packets, (uint32_t)wide.tx_packets,
        (uint32_t)wide.rx_bytes, .tx_bytes = (uint32_t)wide.tx_bytes};
    uint8_t state = index == INTERFACE_LO ? IF_OPER_UNKNOWN : IF_OPER_UP;
    Fifo out = {0};

    fifo_push(&out, &head, sizeof head);
    netlink_put(&out, IFLA_IFNAME, link->name, strlen(link->name) + 1);
    put_number(&out, IFLA_TXQLEN, INTERFACE_QUEUE);
    netlink_put(&out, IFLA_OPERSTATE, &state, 1);
    netlink_put(&out, IFLA_LINKMODE, &(uint8_t){IF_LINK_MODE_DEFAULT}, 1);
    put_number(&out, IFLA_MTU, link->mtu);
    put_number(&out, IFLA_GROUP, 0);
    netlink_put(&out, IFLA_QDISC, "noqueue", sizeof "noqueue");
    netlink_put(&out, IFLA_CARRIER, &(uint8_t){1}, 1);
    netlink_put(&out, IFLA_ADDRESS, link->mac, ETH_ALEN);
    netlink_put(&out, IFLA_BROADCAST, link->broadcast, ETH_ALEN);
    netlink_put(&out, IFLA_STATS64, &wide, sizeof wide);
    netlink_put(&out, IFLA_STATS, &narrow, sizeof narrow);
    netlink_reply(request, RTM_NEWLINK, &out);
}

static Fifo *
put_address(Fifo *out, const InterfaceAddress *address)
{
    struct ifaddrmsg head = {(uint8_t)ip_family(address->ip), address->prefix,
                             (uint8_t)address->flags, address->scope,
                             (unsigned)address->interface};
    struct ifa_cacheinfo forever = {UINT32_MAX, UINT32_MAX, 0, 0};

    fifo_push(out, &head, sizeof head);
    put_ip(out, IFA_ADDRESS, address->ip);
    if (ip_is_v4(address->ip)) {
        put_ip(out, IFA_LOCAL, address->ip);
        put_ip(out, IFA_BROADCAST, address->broadcast);
        netlink_put(out, IFA_LABEL, address->label, strlen(address->label) + 1);
    }
    put_number(out, IFA_FLAGS, address->flags);
    netlink_put(out, IFA_CACHEINFO, &forever, sizeof forever);
    return out;
}

static Fifo *
put_route(Fifo *out, Ip to, size_t prefix, InterfaceRoute route)
{
    struct rtmsg head = {
        .rtm_family = (uint8_t)ip_family(to),
        .rtm_dst_len = (uint8_t)prefix,
        .rtm_table = RT_TABLE_MAIN,
        .rtm_type = route.type,
        .rtm_protocol = route.by_gateway ? RTPROT_BOOT : RTPROT_KERNEL,
        .rtm_scope = route.by_gateway || !ip_is_v4(to) ? RT_SCOPE_UNIVERSE
                                                       : RT_SCOPE_LINK};

    fifo_push(out, &head, sizeof head);
    put_number(out, RTA_TABLE, RT_TABLE_MAIN);
    put_ip(out, RTA_DST, to);
    put_ip(out, RTA_PREFSRC, route.source);
    put_ip(out, RTA_GATEWAY, route.by_gateway ? INTERFACE_GATEWAY : 0);
    put_number(out, RTA_OIF,
               route.type == RTN_LOCAL ? INTERFACE_LO
                                       : (uint32_t)route.interface);
    return out;
}

static Fifo *
put_network(Fifo *out, const InterfaceAddress *address)
{
    return put_route(out, address->ip & ~interface_host_mask(address),
                     address->prefix,
                     (InterfaceRoute){RTN_UNICAST, false, address->interface,
                                      ip_is_v4(address->ip) ? address->ip : 0});
}

void
netlink_route_announce(const InterfaceAddress *address, bool is_new)
{
    bool is_v4 = ip_is_v4(address->ip);
    Fifo out = {0};

    netlink_notify(is_v4 ? RTNLGRP_IPV4_IFADDR : RTNLGRP_IPV6_IFADDR,
                   is_new ? RTM_NEWADDR : RTM_DELADDR,
                   put_address(&out, address));
    if (interface_is_route(address)) {
        netlink_notify(is_v4 ? RTNLGRP_IPV4_ROUTE : RTNLGRP_IPV6_ROUTE,
                       is_new ? RTM_NEWROUTE : RTM_DELROUTE,
                       put_network(&out, address));
    }
}

/* All other lists, such as those of rules and neighbours, are empty. */
static void
dump(const NetlinkRequest *request)
{
    const struct ifaddrmsg *head = (const void *)request->body.data;
    unsigned only = request->sock->options[SOCK_STRICT] ? head->ifa_index : 0;
    uint16_t type = request->head.nlmsg_type;
    Fifo out = {0};

    for (int i = 1; type == RTM_GETLINK && i <= INTERFACE_COUNT; i++) {
        reply_link(request, i);
    }
    if (type == RTM_GETROUTE && head->ifa_family != AF_INET6) {
        put_route(&out, IP_V4(INADDR_ANY), 0,
                  (InterfaceRoute){RTN_UNICAST, true, INTERFACE_ETH, 0});
        netlink_reply(request, RTM_NEWROUTE, &out);
    }
    for (const InterfaceAddress *at = interface_addresses; at != NULL;
         at = at->next) {
        if (head->ifa_family == (ip_is_v4(at->ip) ? AF_INET6 : AF_INET)) {
            continue;
        }
        if (type == RTM_GETADDR && (only == 0 || (int)only == at->interface)) {
            netlink_reply(request, RTM_NEWADDR, put_address(&out, at));
        } else if (type == RTM_GETROUTE && interface_is_route(at)) {
            netlink_reply(request, RTM_NEWROUTE, put_network(&out, at));
        }
    }
}

static long
on_link(const NetlinkRequest *request)
{
    const struct ifinfomsg *head = (const void *)request->body.data;
    char name[IFNAMSIZ] = "";
    const Interface *link;
    int index;

    get(request, sizeof *head, IFLA_IFNAME, name, sizeof name - 1);
    index = head->ifi_index ?: interface_named(name);
    link = interface_get(index);
    if (link == NULL) {
        return (request->head.nlmsg_flags & NLM_F_CREATE) != 0
                   ? refusal_error(EOPNOTSUPP, "adding an interface")
                   : -ENODEV;
    }
    if (request->head.nlmsg_type == RTM_GETLINK) {
        reply_link(request, index);
    } else if (request->body.size > sizeof *head ||
               ((head->ifi_flags ^ link->flags) & head->ifi_change) != 0) {
        return refusal_error(EOPNOTSUPP, "changing the interface %s",
                             link->name);
    }
    return 0;
}

static long
change_address(const NetlinkRequest *request)
{
    const struct ifaddrmsg *head = (const void *)request->body.data;
    InterfaceAddress address = {
        get_ip(request, sizeof *head, IFA_LOCAL)
            ?: get_ip(request, sizeof *head, IFA_ADDRESS),
        get_ip(request, sizeof *head, IFA_BROADCAST),
        (int)head->ifa_index,
        head->ifa_prefixlen,
        head->ifa_scope,
        .flags = head->ifa_flags};
    struct ifa_cacheinfo life = {.ifa_valid = UINT32_MAX};
    long result;

    if (interface_get(address.interface) == NULL) {
        return -ENODEV;
    }
    if (request->head.nlmsg_type == RTM_DELADDR) {
        return interface_remove(address.interface, address.ip);
    }
    get(request, sizeof *head, IFA_LABEL, address.label, IFNAMSIZ - 1);
    get(request, sizeof *head, IFA_FLAGS, &address.flags, sizeof address.flags);
    get(request, sizeof *head, IFA_CACHEINFO, &life, sizeof life);
    if (life.ifa_valid != UINT32_MAX) {
        return refusal_error(EOPNOTSUPP, "an address that expires");
    }
    result = interface_add(address);
    return result == -EEXIST && (request->head.nlmsg_flags & NLM_F_REPLACE) != 0
               ? 0
               : result;
}

static long
find_route(const NetlinkRequest *request)
{
    Ip to = get_ip(request, sizeof(struct rtmsg), RTA_DST);
    InterfaceRoute route;
    int index = 0;
    Fifo out = {0};

    get(request, sizeof(struct rtmsg), RTA_OIF, &index, sizeof index);
    route = interface_route(to, index);
    if (route.type == RTN_UNREACHABLE) {
        return -ENETUNREACH;
    }
    put_route(&out, to, 8 * ip_size(to), route);
    ((struct rtmsg *)fifo_bytes(&out))->rtm_flags = RTM_F_CLONED;
    netlink_reply(request, RTM_NEWROUTE, &out);
    return 0;
}

long
netlink_route_answer(const NetlinkRequest *request)
{
    uint16_t type = request->head.nlmsg_type;

    if (request->is_dump) {
        dump(request);
        return 0;
    }
    if (type % 4 != RTM_GETLINK % 4 && !credentials_capable(CAP_NET_ADMIN)) {
        refusal_note(MAILBOX_REFUSAL_PERMISSION, "changing the network");
        return -EPERM;
    }
    switch (type) {
    case RTM_GETLINK:
    case RTM_NEWLINK:
    case RTM_SETLINK:
        return on_link(request);
    case RTM_NEWADDR:
    case RTM_DELADDR:
        return change_address(request);
    case RTM_GETROUTE:
        return find_route(request);
    case RTM_NEWROUTE:
    case RTM_DELROUTE:
        return refusal_error(EOPNOTSUPP, "changing a route");
    default:
        return refusal_error(EOPNOTSUPP, "the request %u of rtnetlink", type);
    }
}
