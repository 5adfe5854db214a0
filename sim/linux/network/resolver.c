/* SPDX-License-Identifier: Apache-2.0 */
/* The messages are those of RFC 1035, 4.1. Each setting "dns" is an address as
 * for interface_parse(), a space and a name in lower case. */
#include "sim/linux/network/resolver.h"

#include "sim/linux/base/setting_readers.h"
#include "sim/linux/network/sock.h"

#define PORT        53
#define HEAD_SIZE   12u
#define NAME_SIZE   256u
#define MESSAGE_MAX 512u /* further addresses are left out */
#define TYPE_A      1
#define TYPE_AAAA   28
#define NO_NAME     3

/* Returns the size of @query up to the end of its question, or 0. */
static size_t
read_question(Slice query, char name[NAME_SIZE])
{
    size_t at = HEAD_SIZE, size = 0;

    while (at < query.size && query.data[at] != 0) {
        size_t end = at + 1 + query.data[at];

        if (query.data[at++] > 63 || end > MIN(query.size, NAME_SIZE)) {
            return 0;
        }
        for (; at < end; at++) {
            uint8_t c = query.data[at];

            name[size++] = (char)(c >= 'A' && c <= 'Z' ? c | ' ' : c);
        }
        name[size++] = '.';
    }
    name[size - (size > 0)] = '\0';
    return at + 5 <= query.size ? at + 5 : 0;
}

/* Shuffles the addresses of @name that have @size bytes into @ips, as many as
 * fit. Returns their number, or -1 if the name is unknown. */
static int
find(const char *name, size_t size, Ip *ips, unsigned room)
{
    unsigned count = 0;
    bool known = false;

    for (const char *at = NULL; (at = settings_dns(at)) != NULL;) {
        uint64_t place;

        if (strcmp(at + INTERFACE_DIGITS + 1, name) != 0) {
            continue;
        }
        known = true;
        if (ip_size(interface_parse(at)) != size) {
            continue;
        }
        place = dice_below(border_random(), ++count);
        if (place < room) {
            ips[MIN(count - 1, room)] = ips[place];
            ips[place] = interface_parse(at);
        }
    }
    return known ? (int)MIN(count, room) : -1;
}

bool
resolver_answer(const IpHeader *header, const uint16_t ports[2], Slice query)
{
    IpHeader back = {header->to, header->from, INTERFACE_LO,
                     .protocol = IPPROTO_UDP, .hops = IP_HOPS};
    uint8_t reply[MESSAGE_MAX];
    Ip ips[MESSAGE_MAX / 16] = {0};
    char name[NAME_SIZE];
    size_t size, width;
    unsigned type;
    int count;

    if (ports[1] != PORT || header->to >> 24 != IP_V4(INADDR_LOOPBACK) >> 24 ||
        settings_dns(NULL) == NULL ||
        (size = read_question(query, name)) == 0) {
        return false;
    }
    type = (unsigned)query.data[size - 4] << 8 | query.data[size - 3];
    width = type == TYPE_A ? 4 : type == TYPE_AAAA ? 16 : 0;
    count = find(name, width, ips,
                 (unsigned)((MESSAGE_MAX - size) / (12 + MAX(width, 4))));
    memcpy(reply, query.data, size);
    /* An authoritative answer of a server that offers recursion. */
    memcpy(reply + 2,
           (uint8_t[10]){0x84 | (query.data[2] & 1),
                         count < 0 ? 0x80 | NO_NAME : 0x80, 0, 1, 0,
                         (uint8_t)MAX(count, 0)},
           10);
    for (int i = 0; i < count; i++) {
        /* The name of the question, the class IN, and 600 s to live. */
        memcpy(reply + size,
               (uint8_t[]){0xc0, HEAD_SIZE, 0, (uint8_t)type, 0, 1, 0, 0, 2, 88,
                           0, (uint8_t)width},
               12);
        ip_store(ips[i], reply + size + 12, width);
        size += 12 + width;
    }
    sock_udp_arrive(&back, PORT, ports[0], slice_of(reply, size));
    return true;
}
