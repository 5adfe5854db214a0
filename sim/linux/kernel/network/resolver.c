/* SPDX-License-Identifier: Apache-2.0 */
/* The messages are those of RFC 1035, 4.1. Each setting "dns" is an address as
 * for interface_parse(), a space and a name in lower case. */
#include "sim/linux/kernel/network/resolver.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/network/sock.h"

#define PORT        53
#define HEAD_SIZE   12u
#define NAME_SIZE   256u
#define MESSAGE_MAX 512u /* further addresses are left out */
#define TYPE_A      1
#define TYPE_PTR    12
#define TYPE_AAAA   28
#define FAILURE     2
#define NO_NAME     3
/* Docker allows caching for 600 s. That is longer than Seedbed waits for a
 * service to recover from a move. */
#define TTL        600u
#define TTL_MOVING 30u

/* Docker asks other servers before it gives up. The time also lets observers
 * see which test has asked. */
#define FAILURE_TIME SIM_MS

typedef struct Reply {
    ThreadAlarm alarm;
    IpHeader header;
    uint16_t port;
    size_t size;
    uint8_t bytes[MESSAGE_MAX];
} Reply;

static bool restarted;

void
resolver_restart(void)
{
    restarted = true;
}

/* Some servers end if a name is missing at their start. Compose would start
 * them after their dependencies, but a fault starts them at any time. */
static bool
is_spared(void)
{
    return (restarted || !border_first_boot || settings_replaced()) &&
           !settings_client() &&
           (settings_restart() == 0 ||
            settings_restart_limit() != UINT64_MAX) &&
           sock_tcp_served() == 0;
}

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
 * fit. Returns their number, or -NO_NAME. Stores the last host with the name in
 * *@host, even if that is down. */
static int
find(const char *name, size_t size, Ip *ips, unsigned room, NodeId *host)
{
    unsigned count = 0;
    bool known = false;

    for (const char *at = NULL; (at = settings_dns(at)) != NULL;) {
        uint64_t place;
        Ip ip;

        if (strcmp(at + INTERFACE_DIGITS + 1, name) != 0) {
            continue;
        }
        ip = interface_parse(at);
        *host = interface_first_host(ip);
        if (host_table_has(*host, MAILBOX_HOST_DOWN) &&
            *host != BORDER_MAILBOX->self && !is_spared()) {
            continue;
        }
        known = true;
        if (ip_size(ip) != size) {
            continue;
        }
        place = dice_below(border_random(), ++count);
        if (place < room) {
            ips[MIN(count - 1, room)] = ips[place];
            ips[place] =
                host_table_is_stale(ip) ? host_table_address(*host) : ip;
        }
    }
    return known ? (int)MIN(count, room) : -NO_NAME;
}

/* Like find(), but may also return -FAILURE. Tells the observers. */
static int
look_up(const char *name, size_t size, Ip *ips, unsigned room)
{
    NodeId host = 0;
    int count = find(name, size, ips, room, &host);

    if (host == 0 && count == -NO_NAME && size == 4) {
        refusal_note(MAILBOX_REFUSAL_OUTSIDE, "%s", name);
    }
    if (host == 0 || !host_table_is_live()) {
        return count;
    }
    if (host_table_has(BORDER_MAILBOX->self, MAILBOX_HOST_NO_DNS) &&
        !is_spared()) {
        count = -FAILURE;
    }
    if (count < 0) {
        refusal_note(MAILBOX_REFUSAL_HOST, "%s; %s", name,
                     count == -FAILURE ? "the fault dns broke the look-up"
                                       : "no host of this name was running");
    }
    if (size == 4) {
        MailboxLookup result =
            count < 0 ? MAILBOX_LOOKUP_FAILED : MAILBOX_LOOKUP_FOUND;

        BORDER_PROBE(MAILBOX_PROBE_LOOKUP, lookup, NULL, 0, .host = host,
                     .result = result);
    }
    return count;
}

/* Stores in @out the first name of the running host that @question asks for, as
 * labels. Returns their size, or 0. */
static size_t
find_reverse(const char *question, uint8_t out[NAME_SIZE])
{
    for (const char *at = NULL; (at = settings_dns(at)) != NULL;) {
        Ip ip = interface_parse(at);
        NodeId host = interface_first_host(ip);
        uint32_t now =
            (uint32_t)(host_table_is_stale(ip) ? host_table_address(host) : ip);
        size_t size;

        base_format((char *)out, NAME_SIZE, "%u.%u.%u.%u.in-addr.arpa",
                    now & 255, now >> 8 & 255, now >> 16 & 255, now >> 24);
        if (!ip_is_v4(ip) || strcmp((char *)out, question) != 0 ||
            host_table_has(host, MAILBOX_HOST_DOWN)) {
            continue;
        }
        size = base_format((char *)out, NAME_SIZE, ".%s",
                           at + INTERFACE_DIGITS + 1);
        for (size_t i = size, end = size; i-- > 0;) {
            if (out[i] == '.') {
                out[i] = (uint8_t)(end - i - 1);
                end = i;
            }
        }
        return size + 1;
    }
    return 0;
}

/* Sends and frees the Reply of @alarm. */
static void
send_reply(ThreadAlarm *alarm)
{
    Reply *reply = alarm->owner;

    sock_udp_arrive(&reply->header, PORT, reply->port,
                    slice_of(reply->bytes, reply->size));
    base_free(reply);
}

bool
resolver_answer(const IpHeader *header, const uint16_t ports[2], Slice query)
{
    IpHeader back = {header->to, header->from, INTERFACE_LO,
                     .protocol = IPPROTO_UDP, .hops = IP_HOPS};
    uint8_t reply[MESSAGE_MAX], data[NAME_SIZE];
    Ip ips[MESSAGE_MAX / 16] = {0};
    char name[NAME_SIZE];
    size_t size, width;
    unsigned type, ttl = host_table_is_live() ? TTL_MOVING : TTL;
    int count;

    if (ports[1] != PORT || header->to >> 24 != IP_V4(INADDR_LOOPBACK) >> 24 ||
        settings_dns(NULL) == NULL ||
        (size = read_question(query, name)) == 0) {
        return false;
    }
    type = (unsigned)query.data[size - 4] << 8 | query.data[size - 3];
    width = type == TYPE_A ? 4 : type == TYPE_AAAA ? 16 : 0;
    count = look_up(name, width, ips,
                    (unsigned)((MESSAGE_MAX - size) / (12 + MAX(width, 4))));
    if (type == TYPE_PTR && settings_namespaces() &&
        (width = find_reverse(name, data)) > 0) {
        count = 1;
    }
    memcpy(reply, query.data, size);
    /* An authoritative answer of a server that offers recursion. */
    memcpy(reply + 2,
           (uint8_t[10]){0x84 | (query.data[2] & 1),
                         (uint8_t)(0x80 | MAX(-count, 0)), 0, 1, 0,
                         (uint8_t)MAX(count, 0)},
           10);
    for (int i = 0; i < count; i++) {
        /* The name of the question, the class IN, and the time to live. */
        memcpy(reply + size,
               (uint8_t[]){0xc0, HEAD_SIZE, 0, (uint8_t)type, 0, 1, 0, 0,
                           (uint8_t)(ttl >> 8), (uint8_t)ttl, 0,
                           (uint8_t)width},
               12);
        if (type != TYPE_PTR) {
            ip_store(ips[i], data, width);
        }
        memcpy(reply + size + 12, data, width);
        size += 12 + width;
    }
    if (count < 0 && host_table_is_live()) {
        Reply *late = base_new(Reply);

        *late = (Reply){
            {.ring = send_reply, .owner = late}, back, ports[0], .size = size};
        memcpy(late->bytes, reply, size);
        thread_alarm(&late->alarm, border_now + FAILURE_TIME);
    } else {
        sock_udp_arrive(&back, PORT, ports[0], slice_of(reply, size));
    }
    return true;
}
