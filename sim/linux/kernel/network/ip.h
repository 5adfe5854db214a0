/* SPDX-License-Identifier: Apache-2.0 */
/* Addresses and packets of IPv4 and IPv6. TCP has no packets here: network.c
 * hands its bytes to the engine. */
#ifndef SEEDBED_IP_H
#define SEEDBED_IP_H

#include <netinet/in.h>

#include "nodes/ports.h"
#include "sim/linux/kernel/base/base.h"

/* An address in the host's byte order. IPv4 is mapped to ::ffff:0:0/96. */
typedef unsigned __int128 Ip;

#define IP_V4(number)      ((Ip)0xffff << 32 | (uint32_t)(number))
#define IP_V6(first, last) ((Ip)(first) << 112 | (last))
#define IP_HOPS            64
#define IP_HEADER_MAX      40u
#define IP_SWAP16(number)  __builtin_bswap16((uint16_t)(number))

typedef struct IpHeader {
    Ip from, to;
    int interface;
    uint16_t id;
    uint8_t protocol, hops, class;
} IpHeader;

static inline bool
ip_is_v4(Ip ip)
{
    return ip >> 32 == 0xffff;
}

static inline int
ip_family(Ip ip)
{
    return ip_is_v4(ip) ? AF_INET : AF_INET6;
}

/* Returns the size of the address in a packet. */
static inline size_t
ip_size(Ip ip)
{
    return ip_is_v4(ip) ? 4 : 16;
}

static inline size_t
ip_header_size(Ip ip)
{
    return ip_is_v4(ip) ? 20 : 40;
}

static inline bool
ip_is_any(Ip ip)
{
    return ip == 0 || ip == IP_V4(INADDR_ANY);
}

static inline bool
ip_is_multicast(Ip ip)
{
    return ip_is_v4(ip) ? IN_MULTICAST(ip) : ip >> 120 == 0xff;
}

/* Returns true if @ip means something only together with an interface. */
static inline bool
ip_is_link_local(Ip ip)
{
    return ip >> 118 == 0xfe80 >> 6 || (ip >> 112 & 0xff0f) == 0xff02;
}

/* These convert from and to 4 or 16 bytes in network order. */
Ip ip_load(const void *bytes, size_t size);
void ip_store(Ip ip, void *bytes, size_t size);

/* Writes the header for @size bytes of payload, and returns its size. */
size_t ip_put_header(const IpHeader *header, size_t size, uint8_t *out);
/* Leaves the payload in *@bytes. Returns false if the header is invalid. */
bool ip_take_header(IpHeader *header, Slice *bytes);
/* Stores the checksum of @payload in it, at the offset @at. */
void ip_put_checksum(const IpHeader *header, uint8_t *payload, size_t size,
                     size_t at);
/* Sends a packet that has a route, and fills in the checksum of UDP. With
 * @loops, this host also receives its own multicast. */
void ip_send(const IpHeader *header, uint8_t *payload, size_t size, bool loops);
/* Handles a packet that the host @sender has sent. */
void ip_input(NodeId sender, Slice bytes);

#endif
