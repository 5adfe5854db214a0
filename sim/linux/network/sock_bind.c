/* SPDX-License-Identifier: Apache-2.0 */
/* Gives sockets their ports and names, and finds the socket that has one. */
#include "sim/linux/network/sock.h"

#include "sim/linux/files/filesystem.h"

#define EPHEMERAL_FIRST 32768u
#define EPHEMERAL_COUNT 28232u

/* What decides whether two sockets may have the same port. */
typedef struct Claim {
    uint32_t ip;
    uint16_t port;
    bool reuses_address, reuses_port;
} Claim;

/* Stands for all closed TCP connections with the same claim. */
typedef struct TimeWait {
    Claim claim;
    SimTime until;
    SLIST_ENTRY(TimeWait) next;
} TimeWait;

static SLIST_HEAD(, TimeWait) time_waits;

static long bind_inet(Sock *sock, const SockAddress *address);
static long bind_unix(Sock *sock, SockAddress address);
static uint16_t free_port(const Sock *sock);
static unsigned fitness(const Sock *sock, int type, const SockAddress *to,
                        const SockAddress *from);
static Sock *find_name(int type, const SockAddress *address, ino_t inode);

long
sock_bind(Sock *sock, const SockAddress *address)
{
    if (sock->family == AF_INET) {
        return bind_inet(sock, address);
    }
    if (address->family != sock->family) {
        return -EINVAL;
    }
    if (sock->family == AF_UNIX) {
        return bind_unix(sock, *address);
    }
    sock->local.ip = address->ip != 0 ? address->ip : sock->local.ip;
    return sock_bind_any(sock);
}

static long
bind_inet(Sock *sock, const SockAddress *address)
{
    if (address->ip != INADDR_ANY && !sock_is_own_ip(address->ip) &&
        !(sock->type == SOCK_DGRAM && IN_MULTICAST(address->ip))) {
        return -EADDRNOTAVAIL;
    }
    if (sock->local.port != 0 || sock->state != SOCK_IDLE) {
        return -EINVAL;
    }
    if (address->port != 0 && sock_is_taken(sock, address)) {
        return -EADDRINUSE;
    }
    sock->local = sock_address_inet(address->ip, address->port);
    sock->keeps_ip = address->ip != INADDR_ANY;
    sock->keeps_port = address->port != 0;
    return sock_bind_any(sock) < 0 ? -EADDRINUSE : 0;
}

static long
bind_unix(Sock *sock, SockAddress address)
{
    if (sock->local.path_size > 0) {
        return address.path_size > 0 ? -EINVAL : 0;
    }
    if (address.path_size == 0) {
        address.path_size =
            (uint8_t)(1 + base_format(address.path + 1, SOCK_PATH_SIZE, "%05x",
                                      (unsigned)sock->file.number & 0xfffff));
    }
    if (address.path[0] != '\0') {
        long result = filesystem_make_socket(address.path);

        if (result < 0) {
            return result == -EEXIST ? -EADDRINUSE : result;
        }
        sock->inode = (ino_t)result;
    } else if (find_name(sock->type, &address, 0) != NULL) {
        return -EADDRINUSE;
    }
    sock->local = address;
    return 0;
}

long
sock_bind_any(Sock *sock)
{
    assert(sock->family != AF_UNIX);
    if (sock->family == AF_NETLINK) {
        sock->local.ip =
            sock->local.ip != 0 ? sock->local.ip : (uint32_t)sock->process;
        return 0;
    }
    if (sock->local.port == 0) {
        sock->local.port = free_port(sock);
    }
    return sock->local.port != 0 ? 0 : -EADDRNOTAVAIL;
}

/* Returns the next port in turn that no socket of the same type has, or 0. The
 * first is random, so that a node uses other ones after a restart. */
static uint16_t
free_port(const Sock *sock)
{
    static uint64_t turn;

    turn = turn != 0 ? turn : border_random() >> 1;
    for (unsigned tries = 0; tries < EPHEMERAL_COUNT; tries++) {
        uint16_t port = (uint16_t)(EPHEMERAL_FIRST + ++turn % EPHEMERAL_COUNT);
        const Sock *other = TAILQ_FIRST(&sock_all);

        while (other != NULL &&
               (other->type != sock->type || other->local.port != port)) {
            other = TAILQ_NEXT(other, next);
        }
        if (other == NULL &&
            !sock_is_taken(sock, &(SockAddress){.port = port})) {
            return port;
        }
    }
    return 0;
}

static Claim
claim_of(const Sock *sock)
{
    return (Claim){sock->local.ip, sock->local.port,
                   sock->options[SOCK_REUSE_ADDRESS] &&
                       sock->state != SOCK_LISTENING,
                   sock->options[SOCK_REUSE_PORT]};
}

static bool
excludes(Claim claim, const Sock *sock, const SockAddress *address)
{
    return claim.port == address->port &&
           (claim.ip == address->ip || address->ip == INADDR_ANY ||
            claim.ip == INADDR_ANY) &&
           !(claim.reuses_port && sock->options[SOCK_REUSE_PORT]) &&
           !(claim.reuses_address && sock->options[SOCK_REUSE_ADDRESS]);
}

/* The ports that connect() chooses are left out, so that the list is short. */
void
sock_keep_port(const Sock *sock)
{
    Claim claim = claim_of(sock);
    TimeWait *wait = SLIST_FIRST(&time_waits);

    assert(sock->family == AF_INET && sock->type == SOCK_STREAM);
    if (sock->state != SOCK_CONNECTED || sock->peer_ended ||
        !(sock->accepted || sock->keeps_port)) {
        return;
    }
    while (wait != NULL && wait->until > border_now &&
           memcmp(&wait->claim, &claim, sizeof claim) != 0) {
        wait = SLIST_NEXT(wait, next);
    }
    if (wait == NULL) {
        wait = base_new(TimeWait);
        SLIST_INSERT_HEAD(&time_waits, wait, next);
    }
    wait->claim = claim;
    wait->until = border_now + PORTS_TIME_WAIT;
}

bool
sock_is_taken(const Sock *sock, const SockAddress *address)
{
    const Sock *other;
    const TimeWait *wait;

    assert(address->port != 0);
    TAILQ_FOREACH (other, &sock_all, next) {
        if (other != sock && other->type == sock->type &&
            excludes(claim_of(other), sock, address)) {
            return true;
        }
    }
    for (wait = SLIST_FIRST(&time_waits); wait != NULL;
         wait = SLIST_NEXT(wait, next)) {
        if (sock->type == SOCK_STREAM && wait->until > border_now &&
            excludes(wait->claim, sock, address)) {
            return true;
        }
    }
    return false;
}

Sock *
sock_find_inet(int type, const SockAddress *to, const SockAddress *from)
{
    Sock *sock, *best = NULL;
    unsigned best_fitness = 1, equals = 0;

    TAILQ_FOREACH (sock, &sock_all, next) {
        unsigned own = fitness(sock, type, to, from);

        if (own < best_fitness) {
            continue;
        }
        /* With SO_REUSEPORT the sender's port chooses among equals. Without it,
         * the newest socket wins. */
        equals = own == best_fitness ? equals + 1 : 1;
        best_fitness = own;
        if (!sock->options[SOCK_REUSE_PORT] || from->port % equals == 0) {
            best = sock;
        }
    }
    return best;
}

/* Returns how exactly the addresses of @sock fit a packet; 0: not at all. */
static unsigned
fitness(const Sock *sock, int type, const SockAddress *to,
        const SockAddress *from)
{
    bool connected = sock->state == SOCK_CONNECTED;

    if (sock->local.port != to->port || to->port == 0 || sock->type != type ||
        (type == SOCK_STREAM && sock->state != SOCK_LISTENING) ||
        (sock->local.ip != INADDR_ANY && sock->local.ip != to->ip) ||
        (connected &&
         (sock->remote.ip != from->ip || sock->remote.port != from->port))) {
        return 0;
    }
    return 1u + (sock->local.ip != INADDR_ANY) + 2u * connected;
}

long
sock_find_unix(int type, const SockAddress *address, Sock **found)
{
    ino_t inode = 0;

    if (address->family != AF_UNIX || address->path_size == 0) {
        return -EINVAL;
    }
    if (address->path[0] != '\0') {
        long result = filesystem_find_socket(address->path);

        if (result < 0) {
            return result;
        }
        inode = (ino_t)result;
    }
    *found = find_name(type, address, inode);
    if (*found == NULL) {
        return -ECONNREFUSED;
    }
    return (*found)->type == type ? 0 : -EPROTOTYPE;
}

/* Returns the socket that is bound to @inode or, if that is 0, to an abstract
 * name. Each type of socket has abstract names of its own. */
static Sock *
find_name(int type, const SockAddress *address, ino_t inode)
{
    Sock *sock;

    TAILQ_FOREACH (sock, &sock_all, next) {
        if (inode != 0 ? sock->inode == inode
                       : sock->type == type && !sock->accepted &&
                             sock->local.path_size == address->path_size &&
                             memcmp(sock->local.path, address->path,
                                    address->path_size) == 0) {
            return sock;
        }
    }
    return NULL;
}
