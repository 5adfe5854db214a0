/* SPDX-License-Identifier: Apache-2.0 */
/* The options of sockets. An option that only tunes real packets is stored and
 * has no effect. */
#include <netinet/tcp.h>
#include <netinet/udp.h>

#include "sim/linux/base/calls.h"
#include "sim/linux/network/sock.h"

#define BUFFER_DEFAULT 212992
#define FLAG           (-1) /* as `most`: the value is 0 or 1 */

typedef struct Option {
    int level, name, initial, least, most;
} Option;

/* An option has the same index here and in Sock.options. */
static const Option options[] = {
    [SOCK_REUSE_ADDRESS] = {SOL_SOCKET, SO_REUSEADDR, 0, 0, FLAG},
    [SOCK_REUSE_PORT] = {SOL_SOCKET, SO_REUSEPORT, 0, 0, FLAG},
    [SOCK_SEND_BUFFER] = {SOL_SOCKET, SO_SNDBUF, BUFFER_DEFAULT, 4608, 0},
    [SOCK_RECEIVE_BUFFER] = {SOL_SOCKET, SO_RCVBUF, BUFFER_DEFAULT, 2304, 0},
    [SOCK_KEEP_ALIVE] = {SOL_SOCKET, SO_KEEPALIVE, 0, 0, FLAG},
    [SOCK_KEEP_IDLE] = {SOL_TCP, TCP_KEEPIDLE, 7200, 1, 32767},
    [SOCK_KEEP_INTERVAL] = {SOL_TCP, TCP_KEEPINTVL, 75, 1, 32767},
    [SOCK_KEEP_COUNT] = {SOL_TCP, TCP_KEEPCNT, 9, 1, 127},
    [SOCK_SYN_RETRIES] = {SOL_TCP, TCP_SYNCNT, 6, 1, 127},
    [SOCK_USER_TIMEOUT] = {SOL_TCP, TCP_USER_TIMEOUT, 0, 0, INT32_MAX},
    [SOCK_RECEIVE_ERRORS] = {SOL_IP, IP_RECVERR, 0, 0, FLAG},
    [SOCK_PACKET_INFO] = {SOL_IP, IP_PKTINFO, 0, 0, FLAG},
    {SOL_SOCKET, SO_BROADCAST, 0, 0, FLAG},
    {SOL_SOCKET, SO_OOBINLINE, 0, 0, FLAG},
    {SOL_SOCKET, SO_DONTROUTE, 0, 0, FLAG},
    {SOL_SOCKET, SO_PRIORITY, 0, 0, 6},
    {SOL_TCP, TCP_NODELAY, 0, 0, FLAG},
    {SOL_TCP, TCP_CORK, 0, 0, FLAG},
    {SOL_TCP, TCP_QUICKACK, 1, 0, FLAG},
    {SOL_TCP, TCP_MAXSEG, 1448, 88, 32767},
    {SOL_TCP, TCP_DEFER_ACCEPT, 0, 0, INT32_MAX},
    {SOL_TCP, TCP_FASTOPEN, 0, 0, INT32_MAX},
    {SOL_TCP, TCP_NOTSENT_LOWAT, 0, 0, INT32_MAX},
    {SOL_IP, IP_TOS, 0, 0, INT32_MAX},
    {SOL_IP, IP_TTL, 64, 1, 255},
    {SOL_IP, IP_MTU_DISCOVER, 1, 0, 5},
    {SOL_IP, IP_MULTICAST_TTL, 1, 0, 255},
    {SOL_IP, IP_MULTICAST_LOOP, 1, 0, FLAG},
    {SOL_IP, IP_MULTICAST_ALL, 1, 0, FLAG},
    {SOL_IP, IP_BIND_ADDRESS_NO_PORT, 0, 0, FLAG},
};
_Static_assert(COUNT_OF(options) <= SOCK_OPTION_COUNT, "Sock.options is short");

/* The value of any option. */
typedef union Value {
    int number;
    struct linger linger;
    struct timeval time;
    struct ucred peer;
    struct tcp_info tcp;
} Value;

static bool has_level(const Sock *sock, int level);
static const Option *find(int level, int name);
static long set_number(Sock *sock, const Option *option, int value);
static long set_limit(SimTime *limit, const struct timeval *time);
static int get_number(const Sock *sock, ptrdiff_t index);
static void get_info(Sock *sock, struct tcp_info *info);
static size_t get_fact(Sock *sock, int name, Value *value);

void
sys_sockopt_defaults(Sock *sock)
{
    for (size_t i = 0; i < COUNT_OF(options); i++) {
        sock->options[i] = options[i].initial;
    }
    if (has_level(sock, SOL_TCP)) {
        sock->options[SOCK_SEND_BUFFER] = SOCK_BUFFER_TUNED;
        sock->options[SOCK_RECEIVE_BUFFER] = SOCK_BUFFER_TUNED;
    }
}

long
sys_setsockopt(int fd, int level, int name, const void *bytes, int size)
{
    Sock *sock = sock_get(fd);
    const Option *option = find(level, name);
    Value value = {.tcp = {0}};

    if (!has_level(sock, level)) {
        return sock->family == AF_UNIX ? -EOPNOTSUPP : -ENOPROTOOPT;
    }
    if (size < (level == SOL_IP ? 1 : (int)sizeof(int))) {
        return -EINVAL;
    }
    user_read(&value, bytes, MIN((size_t)size, sizeof value));
    if (option != NULL) {
        return set_number(sock, option, value.number);
    }
    if (level == SOL_IP && name == IP_ADD_MEMBERSHIP) {
        return -ENODEV; /* no interface has multicast */
    }
    switch (level == SOL_SOCKET ? name : 0) {
    case SO_LINGER:
        if (size < (int)sizeof value.linger) {
            return -EINVAL;
        }
        sock->linger = value.linger;
        sock->linger.l_onoff = value.linger.l_onoff != 0;
        return 0;
    case SO_RCVTIMEO:
    case SO_SNDTIMEO:
        return size < (int)sizeof value.time
                   ? -EINVAL
                   : set_limit(name == SO_RCVTIMEO ? &sock->file.read_limit
                                                   : &sock->file.write_limit,
                               &value.time);
    case SO_PASSCRED:
    case SO_RCVLOWAT:
        if (value.number > (name == SO_RCVLOWAT)) {
            user_unsupported(name == SO_RCVLOWAT ? "SO_RCVLOWAT"
                                                 : "SO_PASSCRED");
        }
        return 0;
    case SO_RCVBUFFORCE:
    case SO_SNDBUFFORCE:
    case SO_MARK:
        return -EPERM;
    default:
        return -ENOPROTOOPT; /* as on a Linux that is too old for it */
    }
}

static long
set_number(Sock *sock, const Option *option, int value)
{
    ptrdiff_t index = option - options;

    if (index == SOCK_SEND_BUFFER || index == SOCK_RECEIVE_BUFFER) {
        value =
            MAX(2 * (int)MIN((unsigned)value, BUFFER_DEFAULT), option->least);
    } else if (option->most == FLAG) {
        value = value != 0;
    } else if (value < option->least || value > option->most) {
        return -EINVAL;
    }
    sock->options[index] = value;
    if (index >= SOCK_SEND_BUFFER && index <= SOCK_USER_TIMEOUT) {
        network_configure(sock);
    }
    if (index == SOCK_SEND_BUFFER) {
        descriptor_changed(&sock->file, POLLOUT);
    }
    return 0;
}

static long
set_limit(SimTime *limit, const struct timeval *time)
{
    if (time->tv_usec < 0 || time->tv_usec >= 1000000) {
        return -EDOM;
    }
    if (time->tv_sec < 0 || time->tv_sec > INT32_MAX) {
        *limit = time->tv_sec < 0; /* the shortest limit, or none */
    } else {
        *limit =
            (SimTime)time->tv_sec * SIM_S + (SimTime)time->tv_usec * SIM_US;
    }
    return 0;
}

long
sys_getsockopt(int fd, int level, int name, void *out, int *size)
{
    Sock *sock = sock_get(fd);
    const Option *option = find(level, name);
    int room = USER_GET(size);
    Value value = {.tcp = {0}};
    size_t length = 0;

    if (!has_level(sock, level)) {
        return -EOPNOTSUPP;
    }
    if (room < 0) {
        return -EINVAL;
    }
    if (option != NULL) {
        value.number = get_number(sock, option - options);
        length = sizeof value.number;
    } else if (level == SOL_SOCKET) {
        length = get_fact(sock, name, &value);
    } else if (level == SOL_TCP && name == TCP_INFO) {
        get_info(sock, &value.tcp);
        length = sizeof value.tcp;
    } else if (level == SOL_IP && name == IP_OPTIONS) {
        room = 0;
        length = 1;
    }
    if (length == 0) {
        return -ENOPROTOOPT;
    }
    user_write(out, &value, MIN(length, (size_t)room));
    USER_PUT(size, MIN((int)length, room));
    return 0;
}

static int
get_number(const Sock *sock, ptrdiff_t index)
{
    bool tuned = sock->link != 0 && sock->options[index] == SOCK_BUFFER_TUNED;

    return tuned && index == SOCK_SEND_BUFFER ? (int)sock->status.send_buffer
           : tuned && index == SOCK_RECEIVE_BUFFER
               ? (int)sock->status.receive_buffer
               : sock->options[index];
}

static void
get_info(Sock *sock, struct tcp_info *info)
{
    static const uint8_t states[] = {TCP_CLOSE, TCP_LISTEN, TCP_SYN_SENT,
                                     TCP_ESTABLISHED};
    const PortsStatus *status = &sock->status;

    network_refresh(sock);
    info->tcpi_state = states[sock->state];
    if (sock->state == SOCK_LISTENING) {
        info->tcpi_unacked = sock->waiting_count;
        info->tcpi_sacked = sock->backlog;
        return;
    }
    if (sock->state == SOCK_CONNECTED && sock->peer_ended) {
        info->tcpi_state = TCP_CLOSE_WAIT;
    } else if (sock->state == SOCK_CONNECTED &&
               (sock->shut & SOCK_SHUT_WRITE) != 0) {
        info->tcpi_state =
            sock->link == 0 || status->drained ? TCP_FIN_WAIT2 : TCP_FIN_WAIT1;
    }
    info->tcpi_retransmits = info->tcpi_backoff = (uint8_t)status->retransmits;
    info->tcpi_total_retrans = status->total_retransmits;
    info->tcpi_probes = (uint8_t)status->probes;
    info->tcpi_rto = (uint32_t)(status->time_out / SIM_US);
    info->tcpi_rtt = (uint32_t)(status->round_trip / SIM_US);
    info->tcpi_rttvar = (uint32_t)(status->variation / SIM_US);
    info->tcpi_last_ack_recv = (uint32_t)(status->silence / SIM_MS);
    info->tcpi_snd_mss = info->tcpi_rcv_mss = info->tcpi_advmss = PORTS_MSS;
    info->tcpi_unacked = howmany(status->in_flight, PORTS_MSS);
    info->tcpi_snd_cwnd = MAX(status->congestion_window / PORTS_MSS, 1);
}

/* Stores an option of SOL_SOCKET that is not in the table. Returns its size, or
 * 0 if it is unknown. */
static size_t
get_fact(Sock *sock, int name, Value *value)
{
    switch (name) {
    case SO_ERROR:
        value->number = (int)-sock_take_error(sock);
        break;
    case SO_TYPE:
        value->number = sock->type;
        break;
    case SO_DOMAIN:
        value->number = sock->family;
        break;
    case SO_PROTOCOL:
        value->number = has_level(sock, SOL_TCP)   ? IPPROTO_TCP
                        : has_level(sock, SOL_UDP) ? IPPROTO_UDP
                                                   : 0;
        break;
    case SO_ACCEPTCONN:
        value->number = sock->state == SOCK_LISTENING;
        break;
    case SO_RCVLOWAT:
    case SO_SNDLOWAT:
        value->number = 1;
        break;
    case SO_LINGER:
        value->linger = sock->linger;
        return sizeof value->linger;
    case SO_RCVTIMEO:
    case SO_SNDTIMEO:
        value->time =
            user_as_timeval(name == SO_RCVTIMEO ? sock->file.read_limit
                                                : sock->file.write_limit);
        return sizeof value->time;
    case SO_PEERCRED:
        value->peer =
            sock->family == AF_UNIX && sock->peer_process != 0
                ? (struct ucred){sock->peer_process, THREAD_USER, THREAD_USER}
                : (struct ucred){0, (uid_t)-1, (gid_t)-1};
        return sizeof value->peer;
    default:
        return 0;
    }
    return sizeof value->number;
}

static bool
has_level(const Sock *sock, int level)
{
    return level == SOL_SOCKET ||
           (sock->family == AF_INET &&
            (level == SOL_IP ||
             level == (sock->type == SOCK_STREAM ? SOL_TCP : SOL_UDP)));
}

static const Option *
find(int level, int name)
{
    for (size_t i = 0; i < COUNT_OF(options); i++) {
        if (options[i].level == level && options[i].name == name) {
            return &options[i];
        }
    }
    return NULL;
}
