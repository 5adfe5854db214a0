/* SPDX-License-Identifier: Apache-2.0 */
/* The interfaces lo and eth0, their addresses, and the routes that follow from
 * the addresses. Host N begins with 10.0.0.N/16, fd00::N/64 and fe80::N/64,
 * and with the fixed addresses that the scenario gives it. */
#ifndef SEEDBED_INTERFACE_H
#define SEEDBED_INTERFACE_H

#include <net/ethernet.h>
#include <net/if.h>

#include "sim/linux/kernel/network/ip.h"

enum { INTERFACE_LO = 1, INTERFACE_ETH, INTERFACE_COUNT = INTERFACE_ETH };
typedef enum { INTERFACE_RECEIVED, INTERFACE_SENT } InterfaceDirection;

#define INTERFACE_NETWORK IP_V4(0x0a000000)
/* The default route of IPv4 leads here. Nothing is reachable through it. */
#define INTERFACE_GATEWAY (INTERFACE_NETWORK + 0xfffe)
#define INTERFACE_QUEUE   1000
#define INTERFACE_DIGITS  32

typedef struct Interface {
    const char *name;
    unsigned flags, mtu;
    uint16_t hardware;
    uint8_t mac[ETH_ALEN], broadcast[ETH_ALEN];
    uint64_t packets[2], bytes[2]; /* by InterfaceDirection */
} Interface;

typedef struct InterfaceAddress {
    Ip ip, broadcast; /* broadcast: 0 if none was given */
    int interface;
    uint8_t prefix, scope;
    uint32_t flags; /* IFA_F_PERMANENT... */
    char label[IFNAMSIZ];
    struct InterfaceAddress *next;
} InterfaceAddress;

/* The oldest comes first. */
extern InterfaceAddress *interface_addresses;

typedef struct InterfaceRoute {
    uint8_t type; /* RTN_LOCAL, RTN_UNREACHABLE... */
    bool by_gateway;
    int interface;
    Ip source;
} InterfaceRoute;

void interface_start(void);
/* Undoes the changes that programs have made to the addresses. */
void interface_renew(void);
/* Takes the address that the fault move has given this host. Returns false if
 * it has that one already. */
bool interface_follow_move(void);
/* Reads an address of a setting: INTERFACE_DIGITS hexadecimal digits. */
Ip interface_parse(const char *text);
/* Returns NULL if there is no such interface. */
const Interface *interface_get(int index);
/* Returns the index of "eth0" or "eth0:1", or 0. */
int interface_named(const char *name);
/* Counts @size bytes of payload. All that lo sends, it also receives. */
void interface_count(int index, InterfaceDirection direction, size_t size);
/* Returns the host that has begun with the address @ip, or 0. */
NodeId interface_first_host(Ip ip);
/* Returns the address of IPv4 to which the names of @host resolve. */
Ip interface_address_of(NodeId host);

/* These return 0 or a negative errno value, and send events of netlink. */
long interface_add(InterfaceAddress address);
long interface_remove(int index, Ip ip);
/* Returns the bits that lie behind the prefix of @address. */
Ip interface_host_mask(const InterfaceAddress *address);
/* Returns true if @address adds a route to the main table. */
bool interface_is_route(const InterfaceAddress *address);
/* Returns the entry that makes @ip an address of this host, or NULL. */
const InterfaceAddress *interface_holding(Ip ip);
bool interface_is_broadcast(Ip ip);
/* Finds the way to @to through the interface @index, or through any if 0. */
InterfaceRoute interface_route(Ip to, int index);

/* Answers the requests of netdevice(7). */
long interface_ioctl(unsigned request, void *argument);

#endif
