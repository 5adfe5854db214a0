/* SPDX-License-Identifier: Apache-2.0 */
/* A socket, and what the files of this folder share.
 *
 * A function that returns `long` returns a result or a negative errno value.
 * With -EAGAIN it asks the caller to wait for the socket and to try again. */
#ifndef SEEDBED_SOCK_H
#define SEEDBED_SOCK_H

#include <netinet/in.h>
#include <sys/socket.h>

#include "nodes/ports.h"
#include "sim/linux/base/descriptor.h"
#include "sim/linux/base/fifo.h"

#define SOCK_PATH_SIZE  108
#define SOCK_RIGHTS_MAX 253
#define SOCK_NETWORK    0x0a000000u /* 10.0.0.0; host N adds N */
#define SOCK_NETMASK    0xffff0000u
/* The size of a TCP buffer that the program has not set. Between hosts, such a
 * buffer begins small and grows. */
#define SOCK_BUFFER_TUNED (1 << 20)

/* Bits of Sock.shut. They are the argument of shutdown() plus one. */
enum { SOCK_SHUT_READ = 1, SOCK_SHUT_WRITE = 2, SOCK_SHUT_BOTH = 3 };

typedef struct SockAddress {
    sa_family_t family;
    uint16_t port;     /* AF_INET; in the host's byte order, as is `ip` */
    uint32_t ip;       /* AF_NETLINK: the id of the socket */
    uint8_t path_size; /* AF_UNIX; without a final NUL. 0: no name */
    char path[SOCK_PATH_SIZE + 1];
} SockAddress;

/* The files of SCM_RIGHTS, with a reference to each. */
typedef struct SockRights {
    unsigned count;
    File *files[SOCK_RIGHTS_MAX];
} SockRights;

/* The arguments and results of one send or receive. */
typedef struct SockTransfer {
    UserBytes *bytes;
    int flags;           /* MSG_PEEK... */
    bool truncated;      /* the received datagram did not fit */
    SockAddress address; /* to or from; its family is 0 if there is none */
    SockRights *rights;  /* may be NULL; a send that takes them stores NULL */
} SockTransfer;

/* A part of the received bytes that has a sender or files: each datagram, and
 * the bytes of a stream that came with SCM_RIGHTS. */
typedef struct SockRecord {
    uint64_t start; /* counts all bytes that the socket has received */
    size_t size;
    SockAddress from;
    SockRights *rights;
    STAILQ_ENTRY(SockRecord) link;
} SockRecord;

typedef enum SockState {
    SOCK_IDLE, /* also after a TCP connection has ended */
    SOCK_LISTENING,
    SOCK_CONNECTING,
    SOCK_CONNECTED,
} SockState;

/* Options whose value is a number. sys_sockopt.c has their names. */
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
    SOCK_USER_TIMEOUT,
    SOCK_RECEIVE_ERRORS,
    SOCK_PACKET_INFO,
    SOCK_OPTION_COUNT = 32,
} SockOption;

typedef struct Sock {
    File file;
    int family, type;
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
    int process, peer_process; /* for SO_PEERCRED */

    SockAddress local, remote;
    bool keeps_ip, keeps_port; /* bind() has chosen them */
    bool accepted;
    ino_t inode; /* of a Unix socket with a path */

    Fifo inbox;
    uint64_t read_count; /* bytes that have left the inbox */
    STAILQ_HEAD(, SockRecord) records;
    unsigned record_count;

    struct Sock *peer;   /* the other end, if it is on this host */
    LinkId link;         /* the stream to another host, or 0 */
    uint64_t sent_count; /* bytes that have gone to `link` */
    uint64_t read_told;  /* read_count, as the engine knows it */
    PortsStatus status;  /* the latest of `link` */
    SimTime status_expires;
    ThreadAlarm retry; /* connects again, if a backlog on this host was full */
    unsigned retries;
    SimTime retries_end;
    LIST_ENTRY(Sock) same_hash;

    unsigned backlog, waiting_count;
    STAILQ_HEAD(, Sock) waiting; /* connections for accept() */
    STAILQ_ENTRY(Sock) next_waiting;
    TAILQ_ENTRY(Sock) next;
} Sock;

typedef TAILQ_HEAD(Socks, Sock) Socks;
extern Socks sock_all;

/* SOCK_SEQPACKET has both connections and datagrams. */
static inline bool
sock_has_connections(const Sock *sock)
{
    return sock->type == SOCK_STREAM || sock->type == SOCK_SEQPACKET;
}

/* Returns the end of a wait that SO_RCVTIMEO or SO_SNDTIMEO limits. */
static inline SimTime
sock_deadline(SimTime limit)
{
    return limit != 0 ? thread_after(limit) : SIM_NEVER;
}

/* sock.c */
Sock *sock_new(int family, int type, int flags);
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
/* These make one attempt. sock_send() raises SIGPIPE. */
long sock_send(Sock *sock, SockTransfer *transfer);
long sock_receive(Sock *sock, SockTransfer *transfer);

/* sock_address.c */
SockAddress sock_address_inet(uint32_t ip, uint16_t port);
/* Reads an address for @sock from the program. Its family is that of @sock or
 * AF_UNSPEC. Fails with EINVAL or EAFNOSUPPORT. */
SockAddress sock_address_read(const Sock *sock, const void *from, int size);
/* Writes an address to the program as getsockname() does. */
void sock_address_write(const SockAddress *address, void *to, int *size);
uint32_t sock_own_ip(void);
bool sock_is_own_ip(uint32_t ip);
/* Finds the way from @sock to @to. Replaces 0.0.0.0 in @to, and stores the
 * address of the sender in *@source. Returns the other host, 0 for this one, or
 * an error. */
long sock_route(const Sock *sock, SockAddress *to, uint32_t *source);

/* sock_bind.c */
long sock_bind(Sock *sock, const SockAddress *address);
/* Gives an IP or netlink socket a port unless it has one. */
long sock_bind_any(Sock *sock);
/* @sock sends a FIN. If it is the first to do so, its port stays taken for the
 * time of TIME-WAIT. */
void sock_keep_port(const Sock *sock);
/* Returns true if another socket keeps @sock from having @address. */
bool sock_is_taken(const Sock *sock, const SockAddress *address);
/* Returns the listener or UDP socket that gets packets of @from at @to, or
 * NULL. */
Sock *sock_find_inet(int type, const SockAddress *to, const SockAddress *from);
/* Stores the Unix socket with the name @address in *@found. */
long sock_find_unix(int type, const SockAddress *address, Sock **found);

/* sock_inbox.c */
/* Notes that the last @size bytes of the inbox are a record. Takes @rights. */
void sock_inbox_mark(Sock *sock, size_t size, const SockAddress *from,
                     SockRights *rights);
/* Appends @size bytes of @transfer, which @sender sends, to the inbox. */
void sock_inbox_put(Sock *sock, const Sock *sender, SockTransfer *transfer,
                    size_t size);
bool sock_inbox_is_empty(const Sock *sock);
/* Receives from an inbox that is not empty. */
long sock_inbox_take(Sock *sock, SockTransfer *transfer);
void sock_inbox_clear(Sock *sock);
/* @rights may be NULL. */
SockRights *sock_rights_copy(const SockRights *rights);
void sock_rights_free(SockRights *rights);

/* sock_connect.c: how connections begin and end */
long sock_listen(Sock *sock, int backlog);
/* Begins to connect. The outcome is in the state and the error of @sock. */
long sock_connect_tcp(Sock *sock, SockAddress to);
long sock_connect_unix(Sock *sock, const SockAddress *to);
void sock_pair(Sock *one, Sock *other);
/* Returns a connected socket that waits in @listener for accept(). */
Sock *sock_admit(Sock *listener, const SockAddress *local,
                 const SockAddress *remote);
long sock_shutdown(Sock *sock, unsigned how);
/* These handle a FIN and a reset for the TCP socket @sock. */
void sock_on_end(Sock *sock);
void sock_on_reset(Sock *sock);
/* Ends the TCP connection of @sock, with the pending @error or 0. */
void sock_finish(Sock *sock, int error);
/* Closes the connection of @sock, or those that wait in it. With @abort, the
 * other end of a TCP connection is reset. */
void sock_disconnect(Sock *sock, bool abort);
/* Makes a TCP socket as it was before connect() or listen(). */
void sock_forget(Sock *sock);

/* sock_stream.c: the bytes of connections */
long sock_stream_send(Sock *sock, SockTransfer *transfer);
long sock_stream_receive(Sock *sock, SockTransfer *transfer);
unsigned sock_stream_poll(const Sock *sock);
/* Returns the number of bytes that @sock has sent and that still take room. */
size_t sock_stream_queued(const Sock *sock);

/* sock_datagram.c */
long sock_datagram_connect(Sock *sock, SockAddress to);
long sock_datagram_send(Sock *sock, SockTransfer *transfer);
long sock_datagram_receive(Sock *sock, SockTransfer *transfer);
unsigned sock_datagram_poll(Sock *sock);
/* Hands a UDP datagram to its socket. Returns false if there is none. */
bool sock_datagram_arrive(const SockAddress *to, const SockAddress *from,
                          Slice bytes);
/* A datagram of this host has found no socket at @to. */
void sock_datagram_refused(const SockAddress *from, const SockAddress *to);

/* sock_interfaces.c */
/* Answers the netlink request of @transfer. */
long sock_interfaces_ask(Sock *sock, SockTransfer *transfer);
long sock_interfaces_ioctl(unsigned request, void *argument);

/* sys_sockopt.c */
void sys_sockopt_defaults(Sock *sock);

/* network.c: connections to other hosts */
long network_open(Sock *sock, NodeId host);
void network_send(Sock *sock, UserBytes *bytes, size_t size);
void network_shutdown(Sock *sock);
void network_close(Sock *sock, bool abort);
/* Opens the window, after the program has read from @sock. */
void network_window(Sock *sock);
/* Call it when the options of @sock have changed. */
void network_configure(Sock *sock);
/* Returns how many bytes may wait for their acknowledgement. */
size_t network_send_buffer(const Sock *sock);
/* Waits until Sock.status is up to date, if @sock has a link. */
void network_refresh(Sock *sock);
/* Sends a FIN, and waits until all is acknowledged or SO_LINGER has passed. */
void network_linger(Sock *sock);

#endif
