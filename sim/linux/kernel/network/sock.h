/* SPDX-License-Identifier: Apache-2.0 */
/* A socket, and what the files of this folder share.
 *
 * A function that returns `long` returns a result or a negative errno value.
 * With -EAGAIN it asks the caller to wait for the socket and to try again. */
#ifndef SEEDBED_SOCK_H
#define SEEDBED_SOCK_H

#include <sys/socket.h>

#include "sim/linux/kernel/base/descriptor.h"
#include "sim/linux/kernel/network/ethernet.h"
#include "sim/linux/kernel/network/forwarding.h"
#include "sim/linux/kernel/network/host_table.h"
#include "sim/linux/kernel/network/netlink.h"
#include "sim/linux/kernel/network/network.h"
#include "sim/util/delayed_ack.h"

#define SOCK_PATH_SIZE  108
#define SOCK_RIGHTS_MAX 253
#define SOCK_BUCKETS    8191u /* of each hash table */
#define SOCK_BUFFER     212992
/* The size of a TCP buffer that the program has not set. Between hosts, such a
 * buffer begins small and grows. */
#define SOCK_BUFFER_TUNED (1 << 20)
/* Makes one number for `switch` of a level and a name in it. */
#define SOCK_KEY(level, name) ((uint64_t)(level) << 32 | (uint32_t)(name))

/* Bits of Sock.shut. They are the argument of shutdown() plus one. */
enum { SOCK_SHUT_READ = 1, SOCK_SHUT_WRITE = 2, SOCK_SHUT_BOTH = 3 };

typedef struct SockAddress {
    sa_family_t family;
    uint16_t port; /* AF_PACKET: the type of frames */
    int interface;
    Ip ip;
    uint64_t groups; /* of AF_NETLINK */
    uint32_t id;     /* of a socket of AF_NETLINK. AF_PACKET: PACKET_HOST... */
    uint8_t path_size; /* AF_UNIX; without a final NUL. 0: no name */
    char path[SOCK_PATH_SIZE + 1]; /* AF_PACKET: the MAC address */
} SockAddress;

/* The files of SCM_RIGHTS, with a reference to each. */
typedef struct SockRights {
    unsigned count;
    File *files[SOCK_RIGHTS_MAX];
} SockRights;

/* What travels with bytes: an address, and the facts of control messages. */
typedef struct SockEnvelope {
    SockAddress address; /* to or from; its family is 0 if there is none */
    IpHeader header;
    struct ucred sender; /* its pid is 0 if there is none */
    SockRights *rights;  /* may be NULL; a send copies them and stores NULL */
    SimTime arrival;     /* on the wall clock */
    int error;           /* in the queue of errors */
} SockEnvelope;

/* The arguments and results of one send or receive. */
typedef struct SockTransfer {
    UserBytes *bytes;
    int flags;                /* MSG_PEEK... */
    bool truncated;           /* the received datagram did not fit */
    bool has_hops, has_class; /* a control message has set them */
    SockEnvelope envelope;
} SockTransfer;

/* A datagram, or bytes of a Unix stream with the same envelope. */
typedef struct SockRecord {
    size_t size;
    SockEnvelope envelope;
    struct SockRecord *next;
} SockRecord;

/* The records cover all bytes, except that TCP has no records. */
typedef struct SockInbox {
    Fifo bytes;
    SockRecord *first, *last;
    unsigned record_count;
} SockInbox;

typedef enum SockState {
    SOCK_IDLE, /* also after a TCP connection has ended */
    SOCK_LISTENING,
    SOCK_CONNECTING,
    SOCK_CONNECTED,
} SockState;

/* The latest urgent byte of TCP. It stays in the inbox in both states. */
typedef enum SockUrgent {
    SOCK_URGENT_NONE,
    SOCK_URGENT_WAITS,
    SOCK_URGENT_TAKEN, /* by a call with MSG_OOB */
} SockUrgent;

/* Options whose value is a number. sock_option.c has their names. */
typedef enum SockOption {
    SOCK_REUSE_ADDRESS,
    SOCK_REUSE_PORT,
    SOCK_SEND_BUFFER,
    SOCK_RECEIVE_BUFFER,
    SOCK_KEEP_ALIVE,
    SOCK_KEEP_IDLE,
    SOCK_KEEP_INTERVAL,
    SOCK_KEEP_COUNT,
    SOCK_SYN_RETRIES,
    SOCK_UNSENT_LOW,
    SOCK_WINDOW_CLAMP,
    SOCK_FIN_WAIT,
    SOCK_THIN_LINEAR,
    SOCK_NO_DELAY,
    SOCK_USER_TIMEOUT,
    SOCK_SEGMENT_MAX,
    SOCK_NO_GATEWAY,
    SOCK_V6_MTU,
    SOCK_LOW_WATER,
    SOCK_BROADCAST,
    SOCK_DEVICE,
    SOCK_PASS_CREDENTIALS,
    SOCK_STAMP_US,
    SOCK_STAMP_NS,
    SOCK_V6_ONLY,
    SOCK_OWN_HEADER,
    SOCK_CHECKSUM,
    SOCK_CORK,
    SOCK_TCP_CORK,
    SOCK_QUICK_ACK,
    SOCK_DEFER_ACCEPT,
    SOCK_URGENT_INLINE,
    SOCK_BIND_NO_PORT,
    SOCK_NO_FRAGMENTS,
    SOCK_NO_ENOBUFS,
    SOCK_STRICT,
    SOCK_TELL_GROUP,
    /* Each of these is for IPv4, and the next number is for IPv6. */
    SOCK_HOPS,
    SOCK_CLASS = SOCK_HOPS + 2,
    SOCK_FREE_BIND = SOCK_CLASS + 2,
    SOCK_TRANSPARENT = SOCK_FREE_BIND + 2,
    SOCK_FIND_MTU = SOCK_TRANSPARENT + 2,
    SOCK_GROUP_HOPS = SOCK_FIND_MTU + 2,
    SOCK_GROUP_LOOP = SOCK_GROUP_HOPS + 2,
    SOCK_GROUP_ALL = SOCK_GROUP_LOOP + 2,
    SOCK_GROUP_DEVICE = SOCK_GROUP_ALL + 2,
    SOCK_TELL_ERRORS = SOCK_GROUP_DEVICE + 2,
    SOCK_TELL_PACKET = SOCK_TELL_ERRORS + 2,
    SOCK_TELL_HOPS = SOCK_TELL_PACKET + 2,
    SOCK_TELL_CLASS = SOCK_TELL_HOPS + 2,
    SOCK_TELL_TARGET = SOCK_TELL_CLASS + 2,
    SOCK_OPTION_COUNT = 96,
} SockOption;

typedef struct Sock Sock;
typedef LIST_HEAD(SockList, Sock) SockList;

/* What differs between protocols. A call without its function here fails with
 * EOPNOTSUPP. `open`, `poll` and `close` may also be NULL. */
typedef struct SockOperations {
    int level; /* of the protocol's own options */
    long (*open)(Sock *sock);
    long (*bind)(Sock *sock, const SockAddress *address);
    long (*listen)(Sock *sock);
    long (*connect)(Sock *sock, const SockAddress *to); /* may wait */
    long (*shutdown)(Sock *sock, unsigned how);
    /* These two make one attempt. */
    long (*send)(Sock *sock, SockTransfer *transfer);
    long (*receive)(Sock *sock, SockTransfer *transfer);
    /* Returns the events for writing. Without it, a socket is writable. */
    unsigned (*poll)(Sock *sock);
    void (*close)(Sock *sock);
} SockOperations;

extern const SockOperations sock_tcp, sock_udp, sock_raw, sock_unix_stream,
    sock_unix_datagram, sock_packet, netlink_operations;

/* A process, as SO_PEERCRED and SO_PEERGROUPS show it. */
typedef struct SockIdentity {
    struct ucred ids;
    unsigned group_count;
    const gid_t *groups;
} SockIdentity;

struct Sock {
    File file;
    const SockOperations *operations;
    int family, type, protocol;
    SockState state;
    /* connect() has begun, and has not yet returned its outcome. */
    bool owes_outcome;
    bool was_connected; /* connect() gives EISCONN */
    bool peer_ended;    /* a FIN has arrived */
    bool stalled;       /* waits for room in a socket that is not its peer */
    unsigned shut;
    int error; /* as of SO_ERROR */
    int options[SOCK_OPTION_COUNT];
    struct linger linger;
    SockIdentity peer_identity;
    bool uses_reno;          /* as of TCP_CONGESTION */
    bool drops_all;          /* its filter does */
    uint32_t icmp_filter[8]; /* a bit for each type that it drops */
    unsigned group_count;    /* that it has joined */
    Ip group_source;         /* of IP_MULTICAST_IF */

    SockAddress local, remote;
    Forwarding forwarding; /* of a TCP connection that this end has opened */
    Ip dialled; /* the address of the latest forwarded datagram, or 0 */
    bool keeps_ip, keeps_port; /* bind() has chosen them */
    bool unaccepted;           /* it waits in a listener */
    ino_t inode;               /* of a Unix socket with a path */
    struct SockHold *hold;     /* on the port of its listener */
    SockList *list;            /* in which its protocol finds it, or NULL */
    LIST_ENTRY(Sock) same_name, next_stalled, next_listener, same_peer;

    SockInbox inbox, errors;
    Fifo corked; /* an unfinished segment, or a datagram with its header */
    IpHeader corked_header;
    uint64_t read_count; /* bytes that TCP has received for the program */
    SockUrgent urgent;
    uint64_t mark; /* read_count when the urgent byte is the next one */

    Sock *peer;          /* the other end, if it is on this host */
    DelayedAck ack;      /* for the bytes of `peer` */
    SockList senders;    /* the Unix sockets whose peer it is */
    LinkId link;         /* the stream to another host, or 0 */
    uint64_t sent_count; /* bytes that have gone to `link` */
    uint64_t read_told;  /* read_count, as the engine knows it */
    PortsStatus status;  /* the latest of `link` */
    SimTime status_expires;
    Sock *deferred_by; /* the listener that hides it until bytes come */
    /* Ends that wait, sends `corked`, or connects after a full backlog. */
    ThreadAlarm retry;
    unsigned retries;
    SimTime retries_end;
    LIST_ENTRY(Sock) same_hash;

    unsigned tap; /* see tap.h; 0: none */
    bool tap_serves;
    int listening_process;

    unsigned backlog, waiting_count;
    STAILQ_HEAD(, Sock) waiting; /* connections for accept() */
    STAILQ_ENTRY(Sock) next_waiting;
    TAILQ_ENTRY(Sock) next;
};

typedef TAILQ_HEAD(Socks, Sock) Socks;
extern Socks sock_all;
/* Room for one datagram, until the thread waits. */
extern uint8_t sock_scratch[1 << 17];

static inline bool
sock_is_ip(const Sock *sock)
{
    return sock->family == AF_INET || sock->family == AF_INET6;
}

/* Returns the wildcard address for @sock. */
static inline Ip
sock_any(const Sock *sock)
{
    return sock->family == AF_INET ? IP_V4(INADDR_ANY) : 0;
}

/* Returns the value of @option for the version of @ip. */
static inline int
sock_ip_option(const Sock *sock, SockOption option, Ip ip)
{
    return sock->options[option + !ip_is_v4(ip)];
}

static inline bool
sock_blocks(const Sock *sock, const SockTransfer *transfer)
{
    return (sock->file.flags & O_NONBLOCK) == 0 &&
           (transfer->flags & MSG_DONTWAIT) == 0;
}

/* sock.c */
Sock *sock_new(const SockOperations *operations, int family, int type,
               int protocol);
/* Returns the socket of @fd. Fails with EBADF or ENOTSOCK. */
Sock *sock_get(int fd);
/* Returns the negative pending error or 0, and clears it. */
long sock_take_error(Sock *sock);
/* Tells all who wait for @sock that its state has changed. */
void sock_changed(Sock *sock);
/* Makes @sock wait for sock_unstall(). */
void sock_stall(Sock *sock);
/* A queue has room again: wakes the sockets that are stalled. */
void sock_unstall(void);
/* Moves @sock into @list, or into none if that is NULL. */
void sock_enlist(Sock *sock, SockList *list);
/* Returns TCP_ESTABLISHED, TCP_LISTEN... for any socket. */
uint8_t sock_state(const Sock *sock);
/* Makes one attempt, and raises SIGPIPE. */
long sock_send(Sock *sock, SockTransfer *transfer);
/* Returns a connected socket that waits in @listener for accept(). */
Sock *sock_admit(Sock *listener, const SockAddress *local,
                 const SockAddress *remote);
/* Returns the connection that accept() gives next, or NULL. */
Sock *sock_acceptable(const Sock *listener);
/* Closes the connections that wait in @listener. */
void sock_dismiss(Sock *listener);

/* sock_address.c */
SockAddress sock_address_ip(Ip ip, uint16_t port);
/* Reads an address for @sock from the program. Its family may be AF_UNSPEC.
 * Fails with EINVAL or EAFNOSUPPORT. */
SockAddress sock_address_read(const Sock *sock, const void *from, int size);
/* Stores @address in the form of @family, and returns its size. */
size_t sock_address_encode(int family, const SockAddress *address,
                           struct sockaddr_storage *out);
/* Writes an address to the program as getsockname() does. */
void sock_address_write(const Sock *sock, const SockAddress *address, void *to,
                        int *size);
/* Appends "10.0.0.1:80" or "[::1]:80". */
void sock_address_print(Fifo *out, const SockAddress *address);

/* sock_bind.c: the addresses and ports of IP */
long sock_bind(Sock *sock, const SockAddress *address);
/* Gives a TCP or UDP socket a port unless it has one. */
long sock_bind_any(Sock *sock);
/* Gives up the address and the port, unless bind() has chosen them. */
void sock_unbind(Sock *sock);
/* An accepted connection keeps its port taken between these two calls. */
void sock_hold_port(Sock *sock);
void sock_release_port(Sock *sock);
/* @sock sends a FIN. If it is the first to do so, its port stays taken for the
 * time of TIME-WAIT. */
void sock_keep_port(const Sock *sock);
/* Frees all ports that sock_keep_port() has kept. */
void sock_end_time_wait(void);
/* Returns true if another socket keeps @sock from having @address. */
bool sock_is_taken(const Sock *sock, const SockAddress *address);
/* Returns a list with all sockets that are bound to @port, and some others. */
SockList *sock_at_port(uint16_t port);
/* Returns how exactly the addresses of @sock fit a packet; 0: not at all. */
unsigned sock_fitness(const Sock *sock, const IpHeader *header, uint16_t source,
                      uint16_t target);
/* Returns the listener or UDP socket that gets a packet, or NULL. */
Sock *sock_find(int type, const IpHeader *header, uint16_t source,
                uint16_t target);
/* Completes the addresses and the interface in @header for a packet to @to.
 * Returns 1 if the way leads to the gateway, else 0 or an error. */
long sock_route(const Sock *sock, const SockAddress *to, IpHeader *header);

/* sock_inbox.c */
/* Gives the last @size bytes of @inbox their envelope. Takes its rights. */
void sock_inbox_mark(SockInbox *inbox, size_t size,
                     const SockEnvelope *envelope);
/* Adds the datagram that is @head and @rest. */
void sock_inbox_put(Sock *sock, const SockEnvelope *envelope, Slice head,
                    Slice rest);
/* Returns the memory that Linux would charge for datagrams. */
size_t sock_inbox_charge(const SockInbox *inbox);
bool sock_inbox_has_room(const Sock *sock);
bool sock_inbox_is_empty(const Sock *sock);
/* Removes @size bytes of the first record, and the record if none is left. */
void sock_inbox_drop(SockInbox *inbox, size_t size);
/* Receives the first datagram of @inbox. */
long sock_inbox_take(SockInbox *inbox, SockTransfer *transfer);
/* SockOperations.receive for datagrams. */
long sock_inbox_receive(Sock *sock, SockTransfer *transfer);
void sock_inbox_clear(SockInbox *inbox);
/* @rights may be NULL. */
SockRights *sock_rights_copy(const SockRights *rights);
void sock_rights_free(SockRights *rights);

/* sock_control.c */
/* Reads the control messages of @message into @transfer. */
void sock_control_read(const Sock *sock, const struct msghdr *message,
                       SockTransfer *transfer);
/* Writes those for @transfer, and updates the length and the flags of @message.
 * Takes the rights. */
void sock_control_write(const Sock *sock, SockTransfer *transfer,
                        struct msghdr *message);

/* sock_tcp.c */
/* Returns the number of listeners that other hosts can find: their program has
 * chosen the port, and their address is not that of loopback. */
unsigned sock_tcp_served(void);
/* Returns the listener for a SYN. If there is none, notes the refusal and
 * returns NULL. */
Sock *sock_tcp_listener(const SockAddress *to, const SockAddress *from,
                        int interface);
/* Like sock_admit(). The socket inherits the options. */
Sock *sock_tcp_admit(Sock *listener, const SockAddress *local,
                     const SockAddress *remote);
/* Returns the addresses of a connecting socket as its listener sees them. */
Forwarding sock_tcp_way(const Sock *sock);
/* Call it after a reset. Returns true if @sock now connects to another host
 * that may have its listener. */
bool sock_tcp_try_next(Sock *sock);
/* These handle a FIN and a reset. */
void sock_on_end(Sock *sock);
void sock_on_reset(Sock *sock);
/* Resets both ends. */
void sock_tcp_abort(Sock *sock);
/* Ends the wait of TCP_DEFER_ACCEPT, if there is one. */
void sock_tcp_offer(Sock *sock);
/* Ends the connection of @sock, with the pending @error or 0. */
void sock_finish(Sock *sock, int error);
struct tcp_info;
/* Fills the zeroed @info from the latest status of @sock. */
void sock_tcp_info(const Sock *sock, struct tcp_info *info);

/* sock_stream.c: the bytes of TCP */
long sock_stream_send(Sock *sock, SockTransfer *transfer);
/* Sends all bytes that are held back. That may end the connection. */
void sock_stream_uncork(Sock *sock);
/* Like sock_stream_uncork(), but obeys TCP_CORK and Nagle's algorithm. */
void sock_stream_resume(Sock *sock);
/* The other end on this host has acknowledged all bytes of @sock. */
void sock_stream_on_ack(Sock *sock);
/* Carries out TCP_QUICKACK. */
void sock_stream_quick_ack(Sock *sock, bool quick);
/* With @urgent, the last byte is urgent. */
void sock_stream_arrive(Sock *sock, const uint8_t *bytes, size_t size,
                        bool urgent);
long sock_stream_receive(Sock *sock, SockTransfer *transfer);
unsigned sock_stream_poll(Sock *sock);
/* Returns the number of bytes that @sock has sent and that still take room. */
size_t sock_stream_queued(const Sock *sock);
/* Returns the number of bytes that SIOCOUTQ and monitors show. */
size_t sock_stream_unacked(const Sock *sock);
/* Returns the number of bytes that have not left yet. */
size_t sock_stream_unsent(const Sock *sock);
/* Returns the most bytes in a segment, as of the latest status. */
unsigned sock_stream_segment(const Sock *sock);

/* sock_urgent.c: the urgent byte of TCP */
/* Makes the last byte of the inbox the urgent one. */
void sock_urgent_arrive(Sock *sock);
/* Receives with MSG_OOB. */
long sock_urgent_receive(Sock *sock, SockTransfer *transfer);
bool sock_urgent_is_at_mark(const Sock *sock);
/* Returns 1 if the next read skips the urgent byte, else 0. */
size_t sock_urgent_hole(const Sock *sock);
/* Returns how many bytes the next read can get. It stops at the mark. */
size_t sock_urgent_readable(const Sock *sock);
/* Removes @size bytes from the inbox, and the mark if it is among them. */
void sock_urgent_consume(Sock *sock, size_t size);

/* sock_unix.c */
/* Connects the two sockets of socketpair(). */
void sock_unix_pair(Sock *one, Sock *other);

/* sock_datagram.c */
/* Hands a datagram to its sockets. Returns false if there is none. */
bool sock_udp_arrive(const IpHeader *header, uint16_t source, uint16_t target,
                     Slice bytes);
/* A datagram of this host has found no socket. */
void sock_udp_refused(const IpHeader *header, uint16_t source, uint16_t target,
                      Slice bytes);
/* Sends the unfinished datagram, if there is one. */
void sock_udp_uncork(Sock *sock);
void sock_raw_arrive(const IpHeader *header, Slice payload);

/* sock_packet.c */
void sock_packet_arrive(Slice frame);

/* sock_multicast.c */
/* Joins or leaves the group which->to. Its source and interface may be 0. */
long sock_multicast_change(Sock *sock, const IpHeader *which, bool joins);
void sock_multicast_leave_all(Sock *sock);
/* These return true if this host, or @sock, takes a packet for a group. */
bool sock_multicast_is_joined(const IpHeader *header);
bool sock_multicast_allows(const Sock *sock, const IpHeader *header);

/* sock_option.c: the options whose value is a number */
void sock_option_defaults(Sock *sock);
bool sock_option_has_level(const Sock *sock, int level);
/* Returns the index in Sock.options, or -1. */
int sock_option_find(int level, int name);
long sock_option_set(Sock *sock, int index, int value);
int sock_option_get(const Sock *sock, int index);
/* These get and set the value for new sockets. */
int sock_option_initial(int index);
long sock_option_set_initial(int index, uint64_t value);

/* network.c: other hosts */
/* Returns false if @host runs a step program. */
bool network_has_kernel(NodeId host);
/* Sends the datagram that is @head and @rest. */
void network_emit(NodeId host, Channel channel, Slice head, Slice rest);
/* Sends a packet on CHANNEL_UDP. Returns false if it needs a frame. */
bool network_send_datagram(const IpHeader *header, Slice payload);
/* The address @ip has moved to @host, or no host is known to have it (0). */
void network_on_neighbour(Ip ip, NodeId host);
/* Begins to connect @sock to its remote address. */
long network_open(Sock *sock);
/* With @urgent, the last byte is urgent, unless a step program gets it. */
void network_send(Sock *sock, const uint8_t *bytes, size_t size, bool urgent);
void network_shutdown(Sock *sock);
void network_close(Sock *sock, bool abort);
/* Ends the handshakes that @listener has begun with other hosts. */
void network_dismiss(const Sock *listener);
/* Opens the window, after the program has read from @sock. */
void network_window(Sock *sock);
/* Call it when the options of @sock have changed. */
void network_configure(Sock *sock);
/* Tells the engine of TCP_QUICKACK. @sock must have a link. */
void network_quick_ack(Sock *sock, bool quick);
/* Returns how many bytes may wait for their acknowledgement. */
size_t network_send_buffer(const Sock *sock);
/* Waits until Sock.status is up to date, if @sock has a link. */
void network_refresh(Sock *sock);
void network_refresh_all(void);
/* Sends a FIN, and waits until all is acknowledged or SO_LINGER has passed. */
void network_linger(Sock *sock);

#endif
