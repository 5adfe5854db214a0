/* SPDX-License-Identifier: Apache-2.0 */
/* The sockets, the interfaces and the settings of the network. */
#include "sim/linux/kernel/proc/proc.h"

#include <netinet/tcp.h>

#include "sim/linux/kernel/network/sock.h"

#define UNIX_LISTENS 0x10000
#define SIX          0x100 /* added to a type of sockets: those of IPv6 */

/* Returns the last 32 bits of @ip as they lie in a packet. */
static uint32_t
word_of(Ip ip)
{
    return __builtin_bswap32((uint32_t)ip);
}

static void
print_address(ProcfsFile *file, const SockAddress *address)
{
    for (int bit = (file->item & SIX) != 0 ? 96 : 0; bit >= 0; bit -= 32) {
        PROCFS_PRINT(file, "%08X", word_of(address->ip >> bit));
    }
    PROCFS_PRINT(file, ":%04X ", address->port);
}

/* The item is the type of the sockets. */
static void
print_inet(ProcfsFile *file)
{
    int family = (file->item & SIX) != 0 ? AF_INET6 : AF_INET;
    bool tcp = (file->item & ~SIX) == SOCK_STREAM;
    const Sock *sock;
    int line = 0;

    if (tcp) {
        network_refresh_all();
        fifo_clear(file->out); /* another thread may have read meanwhile */
    }
    PROCFS_PRINT(file,
                 "  sl  local_address %s   st tx_queue rx_queue tr "
                 "tm->when retrnsmt   uid  timeout inode%s\n",
                 family == AF_INET6 ? "remote_address" : "rem_address",
                 tcp ? "" : " ref pointer drops");
    TAILQ_FOREACH (sock, &sock_all, next) {
        if (sock->family != family || sock->type != (file->item & ~SIX) ||
            sock->local.port == 0 || (tcp && sock->state == SOCK_IDLE)) {
            continue;
        }
        PROCFS_PRINT(file, "%4d: ", line++);
        print_address(file, &sock->local);
        print_address(file, &sock->remote);
        PROCFS_PRINT(file,
                     "%02X %08zX:%08zX 00:00000000 00000000 %5u        0 %lu 1 "
                     "0000000000000000 %s\n",
                     sock_state(sock), tcp ? sock_stream_unacked(sock) : 0,
                     sock->waiting_count + sock->inbox.bytes.size,
                     sock->file.user, sock->file.number,
                     tcp ? "20 0 0 10 -1" : "0");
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

/* The item is the family. */
static void
print_sockstat(ProcfsFile *file)
{
    unsigned all = 0, tcp = 0, by_type[SOCK_PACKET] = {0};
    const Sock *sock;

    TAILQ_FOREACH (sock, &sock_all, next) {
        all++;
        tcp += sock->operations == &sock_tcp;
        by_type[sock->type] += sock->family == file->item;
    }
    if (file->item == AF_INET6) {
        PROCFS_PRINT(file, "TCP6: inuse %u\nUDP6: inuse %u\nRAW6: inuse %u\n",
                     by_type[SOCK_STREAM], by_type[SOCK_DGRAM],
                     by_type[SOCK_RAW]);
        return;
    }
    PROCFS_PRINT(file,
                 "sockets: used %u\nTCP: inuse %u orphan 0 tw 0 alloc %u mem "
                 "0\nUDP: inuse %u mem 0\nRAW: inuse %u\n",
                 all, by_type[SOCK_STREAM], tcp, by_type[SOCK_DGRAM],
                 by_type[SOCK_RAW]);
}

static void
print_snmp(ProcfsFile *file)
{
    const NetworkCounters *count = &network_counters;
    uint64_t in = count->segments_in + count->udp_in + count->udp_no_port +
                  count->udp_no_room;
    unsigned established = 0;
    const Sock *sock;

    TAILQ_FOREACH (sock, &sock_all, next) {
        established += sock->operations == &sock_tcp &&
                       (sock_state(sock) == TCP_ESTABLISHED ||
                        sock_state(sock) == TCP_CLOSE_WAIT);
    }
    PROCFS_PRINT(
        file,
        "Ip: Forwarding DefaultTTL InReceives InHdrErrors InAddrErrors "
        "ForwDatagrams InUnknownProtos InDiscards InDelivers OutRequests "
        "OutDiscards OutNoRoutes ReasmTimeout ReasmReqds ReasmOKs ReasmFails "
        "FragOKs FragFails FragCreates\n"
        "Ip: 2 64 %lu 0 0 0 0 0 %lu %lu 0 0 0 0 0 0 0 0 0\n",
        in, in, count->segments_out + count->udp_out);
    PROCFS_PRINT(file,
                 "Tcp: RtoAlgorithm RtoMin RtoMax MaxConn ActiveOpens "
                 "PassiveOpens AttemptFails EstabResets CurrEstab InSegs "
                 "OutSegs RetransSegs InErrs OutRsts InCsumErrors\n"
                 "Tcp: 1 200 120000 -1 %lu %lu %lu %lu %u %lu %lu 0 0 0 0\n",
                 count->active_opens, count->passive_opens, count->failed_opens,
                 count->resets, established, count->segments_in,
                 count->segments_out);
    PROCFS_PRINT(file,
                 "Udp: InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors "
                 "SndbufErrors InCsumErrors IgnoredMulti MemErrors\n"
                 "Udp: %lu %lu %lu %lu %lu 0 0 0 0\n",
                 count->udp_in, count->udp_no_port, count->udp_no_room,
                 count->udp_out, count->udp_no_room);
}

static void
print_devices(ProcfsFile *file)
{
    PROCFS_PRINT(
        file,
        "Inter-|   Receive                                                |  "
        "Transmit\n"
        " face |bytes    packets errs drop fifo frame compressed "
        "multicast|bytes    packets errs drop fifo colls carrier compressed\n");
    for (int index = 1; index <= INTERFACE_COUNT; index++) {
        const Interface *one = interface_get(index);

        PROCFS_PRINT(file, "%.*s%s: %lu %lu 0 0 0 0 0 0 %lu %lu 0 0 0 0 0 0\n",
                     6 - (int)strlen(one->name), "      ", one->name,
                     one->bytes[0], one->packets[0], one->bytes[1],
                     one->packets[1]);
    }
}

static void
print_routes(ProcfsFile *file)
{
    PROCFS_PRINT(file,
                 "Iface\tDestination\tGateway "
                 "\tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n"
                 "eth0\t00000000\t%08X\t0003\t0\t0\t0\t00000000\t0\t0\t0\n",
                 word_of(INTERFACE_GATEWAY));
    for (const InterfaceAddress *at = interface_addresses; at != NULL;
         at = at->next) {
        Ip mask = ~interface_host_mask(at);

        if (ip_is_v4(at->ip) && interface_is_route(at)) {
            PROCFS_PRINT(file,
                         "eth0\t%08X\t00000000\t0001\t0\t0\t0\t%08X\t0\t0\t0\n",
                         word_of(at->ip & mask), word_of(mask));
        }
    }
}

static void
print_routes_six(ProcfsFile *file)
{
    for (const InterfaceAddress *at = interface_addresses; at != NULL;
         at = at->next) {
        Ip to = at->ip & ~interface_host_mask(at);

        if (!ip_is_v4(at->ip) && interface_is_route(at)) {
            PROCFS_PRINT(file,
                         "%016lx%016lx %02x %032x 00 %032x 00000100 00000001 "
                         "00000000 00000001     eth0\n",
                         (uint64_t)(to >> 64), (uint64_t)to, at->prefix, 0, 0);
        }
    }
}

static void
print_addresses_six(ProcfsFile *file)
{
    for (const InterfaceAddress *at = interface_addresses; at != NULL;
         at = at->next) {
        if (!ip_is_v4(at->ip)) {
            PROCFS_PRINT(file, "%016lx%016lx %02x %02x %02x %02x %s\n",
                         (uint64_t)(at->ip >> 64), (uint64_t)at->ip,
                         at->interface, at->prefix,
                         at->scope == RT_SCOPE_HOST   ? 0x10
                         : at->scope == RT_SCOPE_LINK ? 0x20
                                                      : 0,
                         (uint8_t)at->flags, at->label);
        }
    }
}

const ProcfsRow proc_network_rows[] = {
    {"dev", .print = print_devices},
    {"if_inet6", .print = print_addresses_six},
    {"ipv6_route", .print = print_routes_six},
    {"raw", .print = print_inet, .item = SOCK_RAW},
    {"raw6", .print = print_inet, .item = SOCK_RAW | SIX},
    {"route", .print = print_routes},
    {"snmp", .print = print_snmp},
    {"sockstat", .print = print_sockstat, .item = AF_INET},
    {"sockstat6", .print = print_sockstat, .item = AF_INET6},
    {"tcp", .print = print_inet, .item = SOCK_STREAM},
    {"tcp6", .print = print_inet, .item = SOCK_STREAM | SIX},
    {"udp", .print = print_inet, .item = SOCK_DGRAM},
    {"udp6", .print = print_inet, .item = SOCK_DGRAM | SIX},
    {"unix", .print = print_unix},
    {0},
};

static void
print_index(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%d\n", file->item);
}

static void
print_mac(ProcfsFile *file)
{
    for (int i = 0; i < ETH_ALEN; i++) {
        PROCFS_PRINT(file, "%02x%c", interface_get(file->item)->mac[i],
                     i + 1 < ETH_ALEN ? ':' : '\n');
    }
}

/* Defines a function that prints a @member of an interface. */
#define PRINTER(name, format, member)                                          \
    static void name(ProcfsFile *file)                                         \
    {                                                                          \
        PROCFS_PRINT(file, format "\n", interface_get(file->item)->member);    \
    }
PRINTER(print_flags, "0x%x", flags)
PRINTER(print_mtu, "%u", mtu)
PRINTER(print_type, "%u", hardware)
PRINTER(print_bytes_in, "%lu", bytes[INTERFACE_RECEIVED])
PRINTER(print_bytes_out, "%lu", bytes[INTERFACE_SENT])
PRINTER(print_packets_in, "%lu", packets[INTERFACE_RECEIVED])
PRINTER(print_packets_out, "%lu", packets[INTERFACE_SENT])

static const ProcfsRow one_interface[] = {
    {"address", .print = print_mac},
    {"flags", .print = print_flags},
    {"mtu", .print = print_mtu},
    {"statistics/rx_bytes", .print = print_bytes_in},
    {"statistics/rx_packets", .print = print_packets_in},
    {"statistics/tx_bytes", .print = print_bytes_out},
    {"statistics/tx_packets", .print = print_packets_out},
    {"type", .print = print_type},
    {"addr_len", .text = "6"},
    {"carrier", .text = "1"},
    {"ifindex", .print = print_index},
    {"iflink", .print = print_index},
    {"operstate", .text = "up"},
    {"duplex", .text = "unknown"},
    {"speed", .text = "-1"},
    {"statistics/collisions", .text = "0"},
    {"statistics/rx_dropped", .text = "0"},
    {"statistics/rx_errors", .text = "0"},
    {"statistics/tx_dropped", .text = "0"},
    {"statistics/tx_errors", .text = "0"},
    {0},
};

const ProcfsRow proc_network_interfaces[] = {
    {"lo", .rows = one_interface, .item = 1},
    {"eth0", .rows = one_interface, .item = 2},
    {0},
};

static void
print_option(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%d\n", sock_option_initial(file->item));
}

static long
write_option(ProcfsFile *file, const char *text)
{
    return sock_option_set_initial(file->item, base_number(text));
}

static void
print_ports(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%d\t%d\n", network_settings.ports[0],
                 network_settings.ports[1]);
}

static long
write_ports(ProcfsFile *file, const char *text)
{
    const char *gap = strrchr(text, ' ') ?: strrchr(text, '\t');
    uint64_t first = base_number(text),
             last = gap != NULL ? base_number(gap + 1) : 0;

    (void)file;
    if (first == 0 || first > last || last > UINT16_MAX) {
        return -EINVAL;
    }
    network_settings.ports[0] = (int)first;
    network_settings.ports[1] = (int)last;
    return 0;
}

/* The members of a row for the value that an option has in new sockets. */
#define OPTION(index)                                                          \
    .print = print_option, .mode = 0644, .item = (index), .write = write_option

const ProcfsRow proc_network_settings[] = {
    PROC_INERT("core/netdev_max_backlog", "1000"),
    {"core/rmem_default", OPTION(SOCK_RECEIVE_BUFFER)},
    PROC_VARIABLE("core/rmem_max", network_settings.receive_buffer_max),
    PROC_VARIABLE("core/somaxconn", network_settings.backlog_max),
    {"core/wmem_default", OPTION(SOCK_SEND_BUFFER)},
    PROC_VARIABLE("core/wmem_max", network_settings.send_buffer_max),
    PROC_FIXED("ipv4/ip_forward", "0"),
    {"ipv4/ip_local_port_range", .print = print_ports, .mode = 0644,
     .write = write_ports},
    PROC_VARIABLE("ipv4/ip_nonlocal_bind", network_settings.binds_anywhere[1]),
    PROC_VARIABLE("ipv4/ip_unprivileged_port_start",
                  network_settings.first_unprivileged_port),
    PROC_FIXED("ipv4/tcp_fastopen", "1"),
    PROC_FIXED("ipv4/tcp_fin_timeout", "60"),
    {"ipv4/tcp_keepalive_intvl", OPTION(SOCK_KEEP_INTERVAL)},
    {"ipv4/tcp_keepalive_probes", OPTION(SOCK_KEEP_COUNT)},
    {"ipv4/tcp_keepalive_time", OPTION(SOCK_KEEP_IDLE)},
    PROC_INERT("ipv4/tcp_max_syn_backlog", "4096"),
    PROC_FIXED("ipv4/tcp_retries2", "15"),
    PROC_FIXED("ipv4/tcp_rmem", "4096\t131072\t6291456"),
    {"ipv4/tcp_syn_retries", OPTION(SOCK_SYN_RETRIES)},
    PROC_INERT("ipv4/tcp_syncookies", "1"),
    PROC_FIXED("ipv4/tcp_wmem", "4096\t16384\t4194304"),
    {"ipv6/bindv6only", OPTION(SOCK_V6_ONLY)},
    PROC_FIXED("ipv6/conf/all/disable_ipv6", "0"),
    PROC_VARIABLE("ipv6/ip_nonlocal_bind", network_settings.binds_anywhere[0]),
    {0},
};
