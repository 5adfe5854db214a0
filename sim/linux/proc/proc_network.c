/* SPDX-License-Identifier: Apache-2.0 */
/* The sockets, the interfaces and the settings of the network. */
#include "sim/linux/proc/proc.h"

#include <netinet/tcp.h>

#include "sim/linux/network/sock.h"

#define UNIX_LISTENS 0x10000

static int
state_of(const Sock *sock)
{
    bool sent_end = sock->type == SOCK_STREAM && (sock->shut & SOCK_SHUT_WRITE);

    return sock->state == SOCK_IDLE         ? TCP_CLOSE
           : sock->state == SOCK_LISTENING  ? TCP_LISTEN
           : sock->state == SOCK_CONNECTING ? TCP_SYN_SENT
           : sock->peer_ended               ? TCP_CLOSE_WAIT
           : sent_end                       ? TCP_FIN_WAIT2
                                            : TCP_ESTABLISHED;
}

static void
print_address(ProcfsFile *file, const SockAddress *address)
{
    PROCFS_PRINT(file, "%08X:%04X ", __builtin_bswap32(address->ip),
                 address->port);
}

/* The item is the type of the sockets. */
static void
print_inet(ProcfsFile *file)
{
    bool tcp = file->item == SOCK_STREAM;
    const Sock *sock;
    int line = 0;

    PROCFS_PRINT(file,
                 "  sl  local_address rem_address   st tx_queue rx_queue tr "
                 "tm->when retrnsmt   uid  timeout inode%s\n",
                 tcp ? "" : " ref pointer drops");
    TAILQ_FOREACH (sock, &sock_all, next) {
        if (sock->family != AF_INET || sock->type != file->item ||
            sock->local.port == 0 || (tcp && sock->state == SOCK_IDLE)) {
            continue;
        }
        PROCFS_PRINT(file, "%4d: ", line++);
        print_address(file, &sock->local);
        print_address(file, &sock->remote);
        PROCFS_PRINT(file,
                     "%02X %08zX:%08zX 00:00000000 00000000 %5u        0 %lu 1 "
                     "0000000000000000 %s\n",
                     state_of(sock), tcp ? sock_stream_queued(sock) : 0,
                     sock->waiting_count + sock->inbox.size, sock->file.user,
                     sock->file.number, tcp ? "20 0 0 10 -1" : "0");
    }
}

static void
print_unix(ProcfsFile *file)
{
    const Sock *sock;

    PROCFS_PRINT(file,
                 "Num       RefCount Protocol Flags    Type St Inode Path\n");
    TAILQ_FOREACH (sock, &sock_all, next) {
        if (sock->family != AF_UNIX) {
            continue;
        }
        PROCFS_PRINT(file, "%016x: 00000002 00000000 %08X %04X %02X %5lu%s", 0,
                     sock->state == SOCK_LISTENING ? UNIX_LISTENS : 0,
                     sock->type, sock->state == SOCK_CONNECTED ? 3 : 1,
                     sock->file.number, sock->local.path_size > 0 ? " " : "");
        for (unsigned i = 0; i < sock->local.path_size; i++) {
            PROCFS_PRINT(file, "%c", sock->local.path[i] ?: '@');
        }
        PROCFS_PRINT(file, "\n");
    }
}

static void
print_sockstat(ProcfsFile *file)
{
    unsigned all = 0, tcp = 0, udp = 0;
    const Sock *sock;

    TAILQ_FOREACH (sock, &sock_all, next) {
        all++;
        tcp += sock->family == AF_INET && sock->type == SOCK_STREAM;
        udp += sock->family == AF_INET && sock->type == SOCK_DGRAM;
    }
    PROCFS_PRINT(file,
                 "sockets: used %u\nTCP: inuse %u orphan 0 tw 0 alloc %u mem "
                 "0\nUDP: inuse %u mem 0\n",
                 all, tcp, tcp, udp);
}

const ProcfsRow proc_network_rows[] = {
    {"sockstat", .print = print_sockstat},
    {"tcp", .print = print_inet, .item = SOCK_STREAM},
    {"udp", .print = print_inet, .item = SOCK_DGRAM},
    {"unix", .print = print_unix},
    {0},
};

static void
print_index(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%d\n", file->item);
}

static const ProcfsRow one_interface[] = {
    {"addr_len", .text = "6"},         {"carrier", .text = "1"},
    {"ifindex", .print = print_index}, {"iflink", .print = print_index},
    {"operstate", .text = "up"},       {0},
};

const ProcfsRow proc_network_interfaces[] = {
    {"lo", .rows = one_interface, .item = 1},
    {"eth0", .rows = one_interface, .item = 2},
    {0},
};

const ProcfsRow proc_network_settings[] = {
    PROC_INERT("core/netdev_max_backlog", "1000"),
    PROC_FIXED("core/rmem_default", "212992"),
    PROC_FIXED("core/rmem_max", "212992"),
    PROC_FIXED("core/somaxconn", "4096"),
    PROC_FIXED("core/wmem_default", "212992"),
    PROC_FIXED("core/wmem_max", "212992"),
    PROC_FIXED("ipv4/ip_forward", "0"),
    PROC_FIXED("ipv4/ip_local_port_range", "32768\t60999"),
    PROC_FIXED("ipv4/tcp_fastopen", "0"),
    PROC_FIXED("ipv4/tcp_fin_timeout", "60"),
    PROC_FIXED("ipv4/tcp_keepalive_intvl", "75"),
    PROC_FIXED("ipv4/tcp_keepalive_probes", "9"),
    PROC_FIXED("ipv4/tcp_keepalive_time", "7200"),
    PROC_INERT("ipv4/tcp_max_syn_backlog", "4096"),
    PROC_FIXED("ipv4/tcp_retries2", "15"),
    PROC_FIXED("ipv4/tcp_rmem", "4096\t131072\t6291456"),
    PROC_FIXED("ipv4/tcp_syn_retries", "6"),
    PROC_INERT("ipv4/tcp_syncookies", "1"),
    PROC_FIXED("ipv4/tcp_wmem", "4096\t16384\t4194304"),
    {0},
};
