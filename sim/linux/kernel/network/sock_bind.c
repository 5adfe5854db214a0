/* SPDX-License-Identifier: Apache-2.0 */
/* Gives sockets of IP their addresses and ports, and finds the socket for a
 * packet. No search passes the accepted connections of a port. */
#include "sim/linux/kernel/network/sock.h"

/* What decides whether two sockets may share a port. It has no padding. */
typedef struct Claim {
    Ip ip;
    int device;
    unsigned user, port;
    uint8_t type;
    bool v6_only, reuses_address, reuses_port;
} Claim;

/* Stands for all accepted or closed TCP connections with the same claim. */
typedef struct SockHold {
    Claim claim;
    unsigned count; /* of those that are open */
    SimTime until;  /* the end of TIME-WAIT */
    struct SockHold *next;
} SockHold;

static SockList bound[SOCK_BUCKETS];
static SockHold *holds[SOCK_BUCKETS];

SockList *
sock_at_port(uint16_t port)
{
    return &bound[port % SOCK_BUCKETS];
}

static void
set_port(Sock *sock, uint16_t port)
{
    sock->local.port = port;
    sock_enlist(sock, port != 0 ? sock_at_port(port) : NULL);
}

static bool
is_group(Ip ip)
{
    return ip_is_multicast(ip) || interface_is_broadcast(ip);
}

/* Returns true if @option is set for IPv4 or for IPv6. */
static bool
has_either(const Sock *sock, SockOption option)
{
    return sock->options[option] || sock->options[option + 1];
}

long
sock_bind(Sock *sock, const SockAddress *address)
{
    Ip ip = address->ip;

    if ((address->family ?: AF_INET) != sock->family ||
        (ip_is_v4(ip) && sock->options[SOCK_V6_ONLY]) ||
        (ip_is_link_local(ip) && address->interface == 0 &&
         sock->options[SOCK_DEVICE] == 0)) {
        return -EINVAL;
    }
    if (!ip_is_any(ip) && interface_holding(ip) == NULL && !is_group(ip) &&
        !has_either(sock, SOCK_FREE_BIND) &&
        !has_either(sock, SOCK_TRANSPARENT) &&
        !network_settings.binds_anywhere[ip_is_v4(ip)]) {
        return -EADDRNOTAVAIL;
    }
    if (sock->type != SOCK_RAW) {
        if (sock->local.port != 0 || sock->state != SOCK_IDLE) {
            return -EINVAL;
        }
        if (address->port != 0 &&
            address->port < network_settings.first_unprivileged_port &&
            !credentials_capable(CAP_NET_BIND_SERVICE)) {
            return -EACCES;
        }
        if (address->port != 0 && sock_is_taken(sock, address)) {
            return -EADDRINUSE;
        }
        set_port(sock, address->port);
        sock->keeps_port = address->port != 0;
    }
    sock->local.ip = ip;
    sock->keeps_ip = ip != sock_any(sock);
    sock->options[SOCK_V6_ONLY] |= ip != 0 && !ip_is_v4(ip);
    sock->options[SOCK_DEVICE] =
        address->interface ?: sock->options[SOCK_DEVICE];
    return !sock->options[SOCK_BIND_NO_PORT] && sock_bind_any(sock) < 0
               ? -EADDRINUSE
               : 0;
}

void
sock_unbind(Sock *sock)
{
    sock->local.ip = sock->keeps_ip ? sock->local.ip : sock_any(sock);
    if (!sock->keeps_port) {
        set_port(sock, 0);
    }
}

static Claim
claim_of(const Sock *sock)
{
    return (Claim){sock->local.ip,
                   sock->options[SOCK_DEVICE],
                   sock->file.user,
                   sock->local.port,
                   (uint8_t)sock->type,
                   sock->options[SOCK_V6_ONLY],
                   sock->options[SOCK_REUSE_ADDRESS] &&
                       sock->state != SOCK_LISTENING,
                   sock->options[SOCK_REUSE_PORT]};
}

/* Returns true if packets for @ip belong to @claim. */
static bool
covers(Claim claim, Ip ip)
{
    return claim.ip == ip || (claim.ip == IP_V4(INADDR_ANY) && ip_is_v4(ip)) ||
           (claim.ip == 0 && !(claim.v6_only && ip_is_v4(ip)));
}

static bool
collide(Claim one, Claim other)
{
    return one.port == other.port && one.type == other.type &&
           (covers(one, other.ip) || covers(other, one.ip)) &&
           (one.device == other.device || one.device == 0 ||
            other.device == 0) &&
           !(one.reuses_port && other.reuses_port && one.user == other.user) &&
           !(one.reuses_address && other.reuses_address);
}

static bool
is_active(const SockHold *hold)
{
    return hold->count > 0 || hold->until > border_now;
}

static bool
is_claimed(const Sock *sock, Claim claim)
{
    const SockHold *hold = holds[claim.port % SOCK_BUCKETS];
    const Sock *other;

    assert(claim.port != 0);
    LIST_FOREACH (other, sock_at_port((uint16_t)claim.port), same_name) {
        if (other != sock && collide(claim_of(other), claim)) {
            return true;
        }
    }
    while (hold != NULL && !(is_active(hold) && collide(hold->claim, claim))) {
        hold = hold->next;
    }
    return hold != NULL ||
           forwarding_occupies(claim.type, claim.ip, (uint16_t)claim.port);
}

bool
sock_is_taken(const Sock *sock, const SockAddress *address)
{
    Claim claim = claim_of(sock);

    claim.ip = address->ip;
    claim.port = address->port;
    return is_claimed(sock, claim);
}

/* Takes the next port in turn that no socket of the same type has. The first is
 * random, so that a node uses other ones after a restart. */
long
sock_bind_any(Sock *sock)
{
    static uint64_t turn;
    const int *range = network_settings.ports;
    unsigned count = (uint16_t)(range[1] - range[0]) + 1u;

    for (unsigned tries = 0; sock->local.port == 0 && tries < count; tries++) {
        uint16_t port;

        turn = (turn ?: border_random() >> 1) + 1;
        port = (uint16_t)((unsigned)range[0] + turn % count);
        if (port != 0 &&
            !is_claimed(sock,
                        (Claim){.port = port, .type = (uint8_t)sock->type})) {
            set_port(sock, port);
        }
    }
    return sock->local.port != 0 ? 0 : -EADDRNOTAVAIL;
}

static SockHold *
hold_for(const Sock *sock)
{
    Claim claim = claim_of(sock);
    SockHold **at = &holds[claim.port % SOCK_BUCKETS];

    while (*at != NULL && is_active(*at) &&
           memcmp(&(*at)->claim, &claim, sizeof claim) != 0) {
        at = &(*at)->next;
    }
    *at = *at ?: base_new(SockHold);
    (*at)->claim = claim;
    return *at;
}

void
sock_hold_port(Sock *sock)
{
    assert(sock->hold == NULL);
    sock->hold = hold_for(sock);
    sock->hold->count++;
}

void
sock_release_port(Sock *sock)
{
    if (sock->hold != NULL) {
        sock->hold->count--;
        sock->hold = NULL;
    }
}

/* The ports that connect() chooses are left out, because each serves only one
 * connection here, and they would run out. */
void
sock_keep_port(const Sock *sock)
{
    assert(sock->operations == &sock_tcp);
    if (sock->state == SOCK_CONNECTED && !sock->peer_ended &&
        (sock->hold != NULL || sock->keeps_port)) {
        hold_for(sock)->until = border_now + PORTS_TIME_WAIT;
    }
}

void
sock_end_time_wait(void)
{
    for (unsigned i = 0; i < SOCK_BUCKETS; i++) {
        for (SockHold *hold = holds[i]; hold != NULL; hold = hold->next) {
            hold->until = 0;
        }
    }
}

unsigned
sock_fitness(const Sock *sock, const IpHeader *header, uint16_t source,
             uint16_t target)
{
    bool connected = sock->state == SOCK_CONNECTED;
    Claim claim = claim_of(sock);

    if (claim.port != target || !covers(claim, header->to) ||
        (claim.device != 0 && claim.device != header->interface) ||
        (sock->type == SOCK_STREAM && sock->state != SOCK_LISTENING) ||
        (connected &&
         (sock->remote.ip != header->from || sock->remote.port != source)) ||
        !sock_multicast_allows(sock, header)) {
        return 0;
    }
    return 1u + (claim.ip != 0) + 2u * (claim.device != 0) +
           4u * !ip_is_any(claim.ip) + 8u * connected;
}

Sock *
sock_find(int type, const IpHeader *header, uint16_t source, uint16_t target)
{
    Sock *sock, *best = NULL;
    unsigned best_fitness = 1, equals = 0;

    LIST_FOREACH (sock, sock_at_port(target), same_name) {
        unsigned own = sock_fitness(sock, header, source, target);

        if (sock->type != type || own < best_fitness) {
            continue;
        }
        /* With SO_REUSEPORT the sender's port chooses among equals. Without it,
         * the newest socket wins. */
        equals = own == best_fitness ? equals + 1 : 1;
        best_fitness = own;
        if (equals == 1 ||
            (sock->options[SOCK_REUSE_PORT] && source % equals == 0)) {
            best = sock;
        }
    }
    return best;
}

long
sock_route(const Sock *sock, const SockAddress *to, IpHeader *header)
{
    Ip from = !ip_is_any(header->from)                      ? header->from
              : sock->keeps_ip && !is_group(sock->local.ip) ? sock->local.ip
                                                            : 0;
    int index = to->interface ?: sock->options[SOCK_DEVICE];
    bool is_v4 = ip_is_v4(to->ip);
    const InterfaceAddress *own;
    InterfaceRoute route;

    from = ip_is_any(from) ? 0 : from;
    index = header->interface ?: index;
    header->to = to->ip ?: IP_V6(0, 1);
    if (to->ip == IP_V4(INADDR_ANY)) {
        header->to = from ?: IP_V4(INADDR_LOOPBACK);
    }
    if (ip_is_multicast(to->ip)) {
        index = index ?: sock_ip_option(sock, SOCK_GROUP_DEVICE, to->ip);
        from = from ?: is_v4 ? sock->group_source : 0;
    }
    own = from != 0 ? interface_holding(from) : NULL;
    if (index == 0 && own != NULL && is_group(to->ip)) {
        index = own->interface;
    }
    route = interface_route(header->to, index);
    if (route.type == RTN_UNREACHABLE ||
        (route.by_gateway && is_v4 && sock->options[SOCK_NO_GATEWAY]) ||
        (is_v4 && sock->options[SOCK_V6_ONLY]) ||
        (from != 0 && ip_is_v4(from) != is_v4) ||
        (from != 0 && own == NULL && !has_either(sock, SOCK_TRANSPARENT)) ||
        (sock->type == SOCK_STREAM && is_group(to->ip))) {
        return -ENETUNREACH;
    }
    if (route.type == RTN_BROADCAST && !sock->options[SOCK_BROADCAST]) {
        return -EACCES;
    }
    if (own != NULL && own->scope == RT_SCOPE_HOST && route.type != RTN_LOCAL &&
        route.interface != INTERFACE_LO) {
        return -EINVAL;
    }
    header->from = from ?: route.source;
    header->interface = route.interface;
    return route.by_gateway;
}
