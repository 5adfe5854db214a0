/* SPDX-License-Identifier: Apache-2.0 */
/* The requests of netdevice(7), which ifconfig and older programs use. */
#include <linux/ethtool.h>
#include <linux/sockios.h>

#include "sim/linux/kernel/network/sock.h"

static long
put_ip(struct ifreq *out, Ip ip)
{
    struct sockaddr_in address = {.sin_family = AF_INET};

    ip_store(ip, &address.sin_addr, 4);
    memcpy(&out->ifr_addr, &address, sizeof address);
    return 0;
}

static long
list_addresses(struct ifconf *given)
{
    struct ifconf list = USER_GET(given);
    int size = 0;

    for (const InterfaceAddress *at = interface_addresses; at != NULL;
         at = at->next) {
        struct ifreq one = {0};

        if (!ip_is_v4(at->ip) ||
            (list.ifc_buf != NULL && size + (int)sizeof one > list.ifc_len)) {
            continue;
        }
        memcpy(one.ifr_name, at->label, IFNAMSIZ);
        put_ip(&one, at->ip);
        if (list.ifc_buf != NULL) {
            user_write(list.ifc_buf + size, &one, sizeof one);
        }
        size += (int)sizeof one;
    }
    USER_PUT(&given->ifc_len, size);
    return 0;
}

static Ip
ip_of(const struct ifreq *given)
{
    return ip_load(&((const struct sockaddr_in *)&given->ifr_addr)->sin_addr,
                   4);
}

/* Returns the address with the label of @given, or NULL. If several have that
 * label, @given may name one. */
static const InterfaceAddress *
labelled(const struct ifreq *given)
{
    const InterfaceAddress *found = NULL;

    for (const InterfaceAddress *at = interface_addresses; at != NULL;
         at = at->next) {
        if (ip_is_v4(at->ip) && strcmp(at->label, given->ifr_name) == 0 &&
            (found == NULL || at->ip == ip_of(given))) {
            found = at;
        }
    }
    return found;
}

static long
set_address(unsigned request, int index, const struct ifreq *given)
{
    const InterfaceAddress *old = labelled(given);
    InterfaceAddress address =
        old != NULL ? *old : (InterfaceAddress){.interface = index};
    Ip ip = ip_of(given);

    if (old == NULL && request != SIOCSIFADDR) {
        return -EADDRNOTAVAIL;
    }
    if (request == SIOCSIFADDR) {
        address.ip = ip;
        address.prefix = IN_CLASSA(ip) ? 8 : IN_CLASSB(ip) ? 16 : 24;
    } else if (request == SIOCSIFNETMASK) {
        address.prefix = (uint8_t)(32 - __builtin_ctzl((uint64_t)ip));
    }
    address.broadcast = request == SIOCSIFBRDADDR
                            ? ip
                            : address.ip | interface_host_mask(&address);
    memcpy(address.label, given->ifr_name, IFNAMSIZ);
    if (old != NULL) {
        interface_remove(index, old->ip);
    }
    return request == SIOCSIFFLAGS || ip_is_any(address.ip)
               ? 0
               : interface_add(address);
}

/* Answers a request that needs CAP_NET_ADMIN. */
static long
change(unsigned request, int index, const struct ifreq *given)
{
    const Interface *interface = interface_get(index);
    bool ends_alias = request == SIOCSIFFLAGS &&
                      (given->ifr_flags & IFF_UP) == 0 &&
                      strchr(given->ifr_name, ':') != NULL;

    if (request == SIOCSIFADDR || request == SIOCSIFNETMASK ||
        request == SIOCSIFBRDADDR || ends_alias) {
        return set_address(request, index, given);
    }
    if ((request == SIOCSIFFLAGS &&
         given->ifr_flags == (short)interface->flags) ||
        (request == SIOCSIFMTU && given->ifr_mtu == (int)interface->mtu)) {
        return 0;
    }
    return refusal_error(EOPNOTSUPP, "the ioctl 0x%x of an interface", request);
}

static long
answer(unsigned request, int index, struct ifreq *out)
{
    const Interface *interface = interface_get(index);
    const InterfaceAddress *address = labelled(out);
    struct ethtool_value *value = (void *)out->ifr_data;

    switch (request) {
    case SIOCGIFNAME:
        base_format(out->ifr_name, IFNAMSIZ, "%s", interface->name);
        return 0;
    case SIOCGIFINDEX:
        out->ifr_ifindex = index;
        return 0;
    case SIOCGIFFLAGS:
        out->ifr_flags = (short)interface->flags;
        return 0;
    case SIOCGIFMTU:
        out->ifr_mtu = (int)interface->mtu;
        return 0;
    case SIOCGIFTXQLEN:
        out->ifr_qlen = INTERFACE_QUEUE;
        return 0;
    case SIOCGIFMETRIC:
    case SIOCGIFMAP:
        memset(&out->ifr_map, 0, sizeof out->ifr_map);
        return 0;
    case SIOCGIFADDR:
    case SIOCGIFDSTADDR:
        return address != NULL ? put_ip(out, address->ip) : -EADDRNOTAVAIL;
    case SIOCGIFBRDADDR:
        return address != NULL ? put_ip(out, address->broadcast)
                               : -EADDRNOTAVAIL;
    case SIOCGIFNETMASK:
        return address != NULL ? put_ip(out, ~interface_host_mask(address))
                               : -EADDRNOTAVAIL;
    case SIOCGIFHWADDR:
        out->ifr_hwaddr = (struct sockaddr){.sa_family = interface->hardware};
        memcpy(out->ifr_hwaddr.sa_data, interface->mac, ETH_ALEN);
        return 0;
    case SIOCETHTOOL: /* as a driver that knows only its link */
        if (USER_GET(&value->cmd) != ETHTOOL_GLINK) {
            return -EOPNOTSUPP;
        }
        USER_PUT(&value->data, 1);
        return 0;
    default:
        return credentials_capable(CAP_NET_ADMIN) ? change(request, index, out)
                                                  : -EPERM;
    }
}

long
interface_ioctl(unsigned request, void *argument)
{
    struct ifreq given;
    long result;
    int index;

    if (request == SIOCGIFCONF) {
        return list_addresses(argument);
    }
    if (request == SIOCADDRT || request == SIOCDELRT ||
        (request >= SIOCDARP && request <= SIOCSARP)) {
        return refusal_error(EOPNOTSUPP, "the ioctls for routes and ARP");
    }
    if (request < SIOCGIFNAME || request > SIOCDEVPRIVATE) {
        return -ENOTTY;
    }
    user_read(&given, argument, sizeof given);
    given.ifr_name[IFNAMSIZ - 1] = '\0';
    index = request == SIOCGIFNAME ? given.ifr_ifindex
                                   : interface_named(given.ifr_name);
    if (interface_get(index) == NULL) {
        return -ENODEV;
    }
    result = answer(request, index, &given);
    user_write(argument, &given, sizeof given);
    return result;
}
