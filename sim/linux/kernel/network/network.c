/* SPDX-License-Identifier: Apache-2.0 */
/* Connects sockets with other hosts: makes the effects of TCP connections, and
 * hands inputs to sockets. nodes/ports.h has the rules of the border.
 *
 * A connection to the port of a step program's channel is an ordinary stream of
 * that channel. It has no half-close. */
#include "sim/linux/kernel/network/network.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/network/resolver.h"
#include "sim/linux/kernel/network/sock.h"

/* Linux fills a large segment even if SO_SNDBUF is smaller. */
#define SEND_BUFFER_MIN (40u << 10)
#define UDP_HEADER_SIZE 8u
#define FIRST_SETTINGS                                                         \
    SOMAXCONN, SOCK_BUFFER, SOCK_BUFFER, .ports = {32768, 60999}

/* The addresses of a stream that is accepted, until it has a socket. */
typedef struct Request {
    PortsOpening opening;
    const Sock *listener;
    struct Request *next;
} Request;

static void on_datagram(NodeId host, Slice bytes);
static void on_request(LinkId link, const PortsOpening *opening);
static PortsOpening take_request(LinkId link);
static void on_status(Channel channel, Slice bytes);
static Sock *find_or_admit(LinkId link);
static void on_link(Sock *sock, LinkState state);
static void attach(Sock *sock, LinkId link);
static void close_link(LinkId link, bool abort);
static Sock *find(LinkId link);
static Effect *control(EffectKind kind, LinkId link);
static PortsSocket *tell(Channel channel, LinkId link);
static PortsSocket *describe(Sock *sock, LinkId link);

NetworkSettings network_settings = {FIRST_SETTINGS};
bool network_stopped;
NetworkCounters network_counters;
static SockList buckets[SOCK_BUCKETS];
static Request *requests[SOCK_BUCKETS];

/* Returns true if the network namespace ends with the command. */
static bool
owns_namespace(void)
{
    NodeId self = BORDER_MAILBOX->self;

    return !host_table_is_outside(self) && host_table_namespace(self) == self;
}

/* A stopped container has no interface that @peer could reach. */
static bool
ignores(NodeId peer)
{
    return network_stopped && owns_namespace() &&
           host_table_namespace(peer) != BORDER_MAILBOX->self;
}

void
network_input(const Input *input)
{
    Sock *sock;
    LinkId link;

    if (ports_is_request(input, &link)) {
        on_request(link, input->kind == INPUT_LOCAL
                             ? (const void *)input->local.bytes.data
                             : NULL);
        return;
    }
    switch (input->kind) {
    case INPUT_MESSAGE:
        interface_count(INTERFACE_ETH, INTERFACE_RECEIVED,
                        input->message.bytes.size);
        if (!link_is_stream(input->message.link)) {
            if (ignores(link_peer(input->message.link))) {
                break;
            }
            if (input->message.channel == CHANNEL_UDP) {
                on_datagram(link_peer(input->message.link),
                            input->message.bytes);
            } else if (input->message.channel == CHANNEL_ETHERNET) {
                ethernet_input(link_peer(input->message.link),
                               input->message.bytes);
            }
        } else if ((sock = find_or_admit(input->message.link)) != NULL) {
            sock_stream_arrive(sock, input->message.bytes.data,
                               input->message.bytes.size,
                               input->message.channel == CHANNEL_URGENT);
        }
        break;
    case INPUT_LINK:
        sock = input->link.state == LINK_DOWN ? find_or_admit(input->link.link)
                                              : find(input->link.link);
        if (sock != NULL) {
            on_link(sock, input->link.state);
        } else {
            take_request(input->link.link);
        }
        break;
    default:
        assert(input->kind == INPUT_LOCAL);
        on_status(input->local.from, input->local.bytes);
        break;
    }
}

void
network_restart(void)
{
    resolver_restart();
    if (interface_follow_move()) {
        filesystem_write_names();
    }
}

void
network_renew(void)
{
    if (owns_namespace()) {
        network_settings = (NetworkSettings){FIRST_SETTINGS};
        sock_end_time_wait();
        interface_renew();
    }
}

bool
network_has_kernel(NodeId host)
{
    static const char *kernels;

    assert(host >= 1 && host <= BORDER_MAILBOX->host_count);
    kernels = kernels ?: settings_kernels();
    return kernels[host - 1] == '1';
}

/* Returns the header that a datagram on CHANNEL_UDP stands for. */
static IpHeader
plain_header(NodeId from, NodeId to)
{
    return (IpHeader){host_table_address(from), host_table_address(to),
                      INTERFACE_ETH, .protocol = IPPROTO_UDP, .hops = IP_HOPS};
}

/* Returns true if these are the first addresses of this host and of @host. */
static bool
is_plain(Ip from, Ip to, NodeId host)
{
    return from == host_table_address(BORDER_MAILBOX->self) &&
           to == host_table_address(host);
}

void
network_emit(NodeId host, Channel channel, Slice head, Slice rest)
{
    Effect *effect = border_effect(EFFECT_SEND, NULL, head.size + rest.size);
    uint8_t *bytes = memcpy(border_payload(effect), head.data, head.size);

    memcpy(bytes + head.size, rest.data, rest.size);
    effect->send.link = link_datagram(host);
    effect->send.channel = channel;
}

bool
network_send_datagram(const IpHeader *header, Slice payload)
{
    NodeId host = interface_first_host(header->to);

    if (header->protocol != IPPROTO_UDP || payload.size < UDP_HEADER_SIZE ||
        host == 0 || !host_table_reaches(host) || host_table_shares(host) ||
        !is_plain(header->from, header->to, host) ||
        ((header->hops != IP_HOPS || header->class != 0) &&
         network_has_kernel(host))) {
        return false;
    }
    interface_count(INTERFACE_ETH, INTERFACE_SENT, payload.size);
    network_emit(host, CHANNEL_UDP, slice_of(payload.data, PORTS_HEADER_SIZE),
                 slice_of(payload.data + UDP_HEADER_SIZE,
                          payload.size - UDP_HEADER_SIZE));
    return true;
}

static void
on_datagram(NodeId host, Slice bytes)
{
    IpHeader header = plain_header(host, BORDER_MAILBOX->self);
    uint16_t from, to;

    if (interface_holding(header.to) != NULL &&
        ports_take_header(&bytes, &from, &to) &&
        !sock_udp_arrive(&header, from, to, bytes) &&
        network_has_kernel(host)) {
        tell(CHANNEL_UDP, ports_stream(host, to, from));
    }
}

static PortsOpening
opening_of(LinkId link, Ip from, Ip to)
{
    PortsOpening opening = {.link = link};

    ip_store(from, opening.source, sizeof opening.source);
    ip_store(to, opening.target, sizeof opening.target);
    return opening;
}

/* Returns the addresses of an accepted stream, and forgets them. */
static PortsOpening
take_request(LinkId link)
{
    Request **at = &requests[link % SOCK_BUCKETS], *request;
    PortsOpening opening;

    while ((request = *at) != NULL && request->opening.link != link) {
        at = &request->next;
    }
    if (request == NULL) {
        return opening_of(link, host_table_address(link_peer(link)),
                          host_table_address(BORDER_MAILBOX->self));
    }
    opening = request->opening;
    *at = request->next;
    base_free(request);
    return opening;
}

/* Returns the listener for a stream of another host, and stores its addresses.
 * If there is none, refuses the stream and returns NULL. */
static Sock *
listener_of(PortsOpening opening, SockAddress *to, SockAddress *from)
{
    LinkId link = opening.link;
    Sock *listener;

    assert((link & LINK_ACCEPTED) != 0);
    *to = sock_address_ip(ip_load(opening.target, 16), ports_target(link));
    *from = sock_address_ip(ip_load(opening.source, 16), ports_source(link));
    if (!ports_is_tcp(link)) {
        to->port = (uint16_t)(PORTS_CHANNELS + link_channel(link));
        from->port = (uint16_t)(link | 0x8000);
    }
    listener = sock_tcp_listener(to, from, INTERFACE_ETH);
    if (listener == NULL) {
        close_link(link, true);
    }
    return listener;
}

/* Answers a SYN, unless it is for an address that this host has given up. As
 * with SYN cookies, no socket exists yet. @opening may be NULL. */
static void
on_request(LinkId link, const PortsOpening *opening)
{
    Request **first = &requests[link % SOCK_BUCKETS];
    Request request = {.opening = opening ? *opening : take_request(link)};
    SockAddress to, from;
    IpHeader header = {ip_load(request.opening.source, 16),
                       ip_load(request.opening.target, 16),
                       .interface = INTERFACE_ETH};
    bool published = header.from == INTERFACE_GATEWAY;
    Sock *listener;

    if (interface_holding(header.to) == NULL ||
        (!published && ports_is_tcp(link) && ignores(link_peer(link)))) {
        return;
    }
    /* Docker's proxy accepts before it connects. find_or_admit() resets. */
    if (published && !network_stopped &&
        !host_table_shares(BORDER_MAILBOX->self) &&
        !sock_find(SOCK_STREAM, &header, ports_source(link),
                   ports_target(link))) {
        control(EFFECT_OPEN, link);
        return;
    }
    listener = listener_of(request.opening, &to, &from);
    if (listener != NULL && ports_is_tcp(link) &&
        listener->waiting_count <= listener->backlog) {
        describe(listener, link);
        control(EFFECT_OPEN, link);
        request.listener = listener;
        request.next = *first;
        *first = memcpy(base_new(Request), &request, sizeof request);
    }
}

void
network_dismiss(const Sock *listener)
{
    assert(listener->state == SOCK_LISTENING);
    for (unsigned i = 0; i < SOCK_BUCKETS; i++) {
        for (Request *request = requests[i], *next; request; request = next) {
            next = request->next;
            if (request->listener == listener) {
                close_link(take_request(request->opening.link).link, true);
            }
        }
    }
}

/* Returns the socket of @link, whose handshake is complete. Returns NULL if
 * nothing listens for it. */
static Sock *
find_or_admit(LinkId link)
{
    Sock *sock = find(link), *listener;
    SockAddress to, from;

    if (sock == NULL &&
        (listener = listener_of(take_request(link), &to, &from)) != NULL) {
        sock = sock_tcp_admit(listener, &to, &from);
        attach(sock, link);
    }
    return sock;
}

static void
on_status(Channel channel, Slice bytes)
{
    const PortsStatus *status = (const void *)bytes.data;
    LinkId link = status->link;
    Sock *sock;

    assert(bytes.size == sizeof *status);
    if (channel == CHANNEL_UDP) {
        IpHeader header = plain_header(BORDER_MAILBOX->self, link_peer(link));

        sock_udp_refused(&header, ports_source(link), ports_target(link),
                         (Slice){0});
    } else if ((sock = find_or_admit(link)) != NULL) {
        unsigned before = sock_stream_poll(sock);

        assert(status->acked <= sock->sent_count);
        sock->status = *status;
        sock->status_expires = border_now + BORDER_STEP;
        thread_wake(&sock->status);
        if (sock_stream_poll(sock) != before) {
            descriptor_changed(&sock->file, POLLOUT | POLLWRNORM);
        }
    }
}

static void
on_link(Sock *sock, LinkState state)
{
    if (state == LINK_UP) {
        assert(sock->state == SOCK_CONNECTING);
        sock->state = SOCK_CONNECTED;
        sock_changed(sock);
    } else if (state == LINK_DOWN) {
        if (!ports_is_tcp(sock->link)) {
            network_close(sock, false);
        }
        sock_on_end(sock);
    } else if (state == PORTS_TIMED_OUT) {
        sock_finish(sock, ETIMEDOUT);
    } else if (!sock_tcp_try_next(sock)) {
        sock_on_reset(sock);
    }
}

static void
note_old_address(const SockAddress *to)
{
    NodeId host = host_table_owner(to->ip);
    Fifo text = {0};

    if (host_table_is_stale(to->ip)) {
        BORDER_PROBE(MAILBOX_PROBE_LOOKUP, lookup, NULL, 0,
                     .result = MAILBOX_LOOKUP_STALE, .host = host,
                     .port = to->port);
        sock_address_print(&text, to);
        refusal_note(MAILBOX_REFUSAL_HOST,
                     "%.*s; n%u has moved to another address", (int)text.size,
                     fifo_bytes(&text), host);
        fifo_clear(&text);
    }
}

long
network_open(Sock *sock)
{
    Forwarding way = sock_tcp_way(sock);
    NodeId host = way.host ?: ethernet_resolve(way.to);
    Channel channel = host == 0 || network_has_kernel(host)
                          ? CHANNEL_TCP
                          : ports_channel(way.port);
    LinkId link = channel == CHANNEL_TCP
                      ? ports_stream(host, way.port, sock->local.port)
                      : link_stream(host, channel, sock->local.port);

    if (host == 0) {
        note_old_address(&sock->remote);
        return 0; /* network_on_neighbour() goes on */
    }
    if (find(link) != NULL) {
        sock->state = SOCK_IDLE;
        return -EADDRNOTAVAIL;
    }
    if (is_plain(way.from, way.to, host) || !network_has_kernel(host)) {
        control(EFFECT_OPEN, link);
    } else {
        PortsOpening opening = opening_of(link, way.from, way.to);

        border_effect(EFFECT_LOCAL, &opening, sizeof opening)->local.to =
            CHANNEL_TCP;
    }
    attach(sock, link);
    return 0;
}

/* A SYN follows its address. A connection is reset at once, where on Linux its
 * next segment would cause that. */
void
network_on_neighbour(Ip ip, NodeId host)
{
    Sock *sock;

    if (interface_holding(ip) != NULL) {
        return;
    }
    TAILQ_FOREACH (sock, &sock_all, next) {
        bool has_moved = sock->remote.ip == ip && sock->forwarding.host == 0 &&
                         (host == 0 || link_peer(sock->link) != host);

        if (has_moved && sock->state == SOCK_CONNECTING && !sock->retry.set) {
            if (sock->link != 0) {
                network_close(sock, true);
            }
            if (host == 0 || network_open(sock) < 0) {
                sock_finish(sock, EHOSTUNREACH);
            }
        } else if (sock->link != 0 &&
                   (sock->local.ip == ip || (has_moved && host != 0))) {
            network_close(sock, true);
            sock_finish(sock, ECONNRESET);
        }
    }
}

void
network_send(Sock *sock, const uint8_t *bytes, size_t size, bool urgent)
{
    size_t burst = sock->status.congestion_window >= PORTS_BULK_WINDOW &&
                           network_has_kernel(link_peer(sock->link))
                       ? PORTS_BULK_BURST
                       : PORTS_BURST;

    assert(sock->link != 0 && size > 0 &&
           size < BORDER_CALL_BYTES_MAX + PORTS_MSS);
    urgent = urgent && network_has_kernel(link_peer(sock->link));
    while (size > 0) {
        size_t part = MIN(size - (urgent && size > 1), burst);
        Effect *effect = border_effect(EFFECT_SEND, bytes, part);

        effect->send.link = sock->link;
        effect->send.channel =
            urgent && size == 1 ? CHANNEL_URGENT : link_channel(sock->link);
        interface_count(INTERFACE_ETH, INTERFACE_SENT, part);
        network_counters.segments_out += howmany(part, PORTS_MSS);
        sock->sent_count += part;
        bytes += part;
        size -= part;
    }
}

void
network_shutdown(Sock *sock)
{
    if (ports_is_tcp(sock->link)) {
        Effect *effect = border_effect(EFFECT_SEND, NULL, 0);

        effect->send.link = sock->link;
        effect->send.channel = CHANNEL_TCP;
    }
}

void
network_close(Sock *sock, bool abort)
{
    assert(sock->link != 0);
    close_link(sock->link, abort);
    LIST_REMOVE(sock, same_hash);
    sock->link = 0;
    sock->sent_count = 0;
    sock->status = (PortsStatus){0};
    thread_wake(&sock->status);
}

static void
close_link(LinkId link, bool abort)
{
    if (abort && ports_is_tcp(link)) {
        control(EFFECT_PAUSE, link)->stream.paused = true;
    }
    control(EFFECT_CLOSE, link);
}

void
network_window(Sock *sock)
{
    size_t buffer = (size_t)sock->options[SOCK_RECEIVE_BUFFER];

    if (sock->read_count - sock->read_told >= MIN(buffer / 4, PORTS_BURST)) {
        describe(sock, sock->link);
    }
}

void
network_configure(Sock *sock)
{
    if (sock->link != 0) {
        describe(sock, sock->link);
    }
}

void
network_quick_ack(Sock *sock, bool quick)
{
    describe(sock, sock->link)->quick_ack = quick ? 1 : -1;
}

size_t
network_send_buffer(const Sock *sock)
{
    size_t size = (size_t)sock->options[SOCK_SEND_BUFFER];

    return size == SOCK_BUFFER_TUNED ? sock->status.send_buffer
                                     : MAX(size, SEND_BUFFER_MIN);
}

void
network_refresh(Sock *sock)
{
    if (sock->link != 0 && border_now >= sock->status_expires) {
        describe(sock, sock->link)->asks = true;
        thread_wait_firmly(&sock->status);
    }
}

void
network_refresh_all(void)
{
    Sock *sock, *last = NULL;

    TAILQ_FOREACH (sock, &sock_all, next) {
        if (sock->link != 0 && border_now >= sock->status_expires) {
            describe(sock, sock->link)->asks = true;
            last = sock;
        }
    }
    if (last != NULL) {
        thread_wait_firmly(&last->status);
    }
}

void
network_linger(Sock *sock)
{
    SimTime deadline = thread_after((unsigned)sock->linger.l_linger * SIM_S);

    assert(sock->link != 0 && sock->state == SOCK_CONNECTED);
    sock_keep_port(sock);
    network_shutdown(sock);
    sock->status.drained = false;
    describe(sock, sock->link)->lingers = true;
    while (sock->link != 0 && !sock->status.drained &&
           thread_wait(&sock->status, deadline) == THREAD_WOKEN) {
    }
}

/* Adds a LOCAL effect about @link, for the caller to fill in. */
static PortsSocket *
tell(Channel channel, LinkId link)
{
    Effect *effect = border_effect(EFFECT_LOCAL, &(PortsSocket){.link = link},
                                   sizeof(PortsSocket));

    effect->local.to = channel;
    return border_payload(effect);
}

/* Tells the engine that @link has the options and the window of @sock. */
static PortsSocket *
describe(Sock *sock, LinkId link)
{
    const unsigned *options = (const unsigned *)sock->options;
    PortsSocket *out = tell(CHANNEL_TCP, link);

    out->read = sock->read_told = sock->read_count;
    out->user_timeout = options[SOCK_USER_TIMEOUT] * SIM_MS;
    out->keep_idle =
        options[SOCK_KEEP_ALIVE] ? options[SOCK_KEEP_IDLE] * SIM_S : 0;
    out->keep_interval = options[SOCK_KEEP_INTERVAL] * SIM_S;
    out->keep_count = (uint16_t)options[SOCK_KEEP_COUNT];
    out->syn_retries = (uint16_t)options[SOCK_SYN_RETRIES];
    out->no_delay = (uint16_t)options[SOCK_NO_DELAY];
    out->unsent_low = options[SOCK_UNSENT_LOW];
    out->window_clamp = options[SOCK_WINDOW_CLAMP];
    out->segment_max = (uint16_t)options[SOCK_SEGMENT_MAX];
    out->fin_wait_s = (int16_t)sock->options[SOCK_FIN_WAIT];
    out->thin_linear = (uint16_t)options[SOCK_THIN_LINEAR];
    if (options[SOCK_SEND_BUFFER] != SOCK_BUFFER_TUNED) {
        out->send_buffer = (uint32_t)network_send_buffer(sock);
    }
    if (options[SOCK_RECEIVE_BUFFER] != SOCK_BUFFER_TUNED) {
        out->receive_buffer = options[SOCK_RECEIVE_BUFFER];
    }
    return out;
}

static void
attach(Sock *sock, LinkId link)
{
    assert(sock->link == 0 && find(link) == NULL);
    sock->link = link;
    LIST_INSERT_HEAD(&buckets[link % SOCK_BUCKETS], sock, same_hash);
    sock->status = ports_first_status(link);
    describe(sock, link);
}

static Sock *
find(LinkId link)
{
    Sock *sock = LIST_FIRST(&buckets[link % SOCK_BUCKETS]);

    while (sock != NULL && sock->link != link) {
        sock = LIST_NEXT(sock, same_hash);
    }
    return sock;
}

static Effect *
control(EffectKind kind, LinkId link)
{
    Effect *effect = border_effect(kind, NULL, 0);

    effect->stream.link = link;
    return effect;
}
