/* SPDX-License-Identifier: Apache-2.0 */
/* Effects only change the lists of timers and streams. Inputs come from
 * live_client_turn(), so no step begins inside another. */
#include "nodes/live/live_client.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <unistd.h>

#include "nodes/frame.h"
#include "nodes/service/service.h"

/* A stream with more unsent bytes is reset. */
#define UNSENT_MAX (256u << 20)

typedef struct ClientTimer {
    TimerId id;
    SimTime at;
} ClientTimer;

typedef struct ClientStream {
    LinkId link;
    int fd;
    int error; /* an errno that ends the stream, or 0 */
    bool connected;
    bool closed; /* the program gets no more inputs from it */
    GString *out;
    size_t sent; /* bytes at the start of `out` */
} ClientStream;

typedef struct Attempt {
    const char *address;
    int error;
} Attempt;

struct LiveClient {
    LiveClientSetup setup;
    gint64 began_us;
    GArray *timers;     /* ClientTimer */
    GPtrArray *streams; /* ClientStream */
    Attempt *attempts;  /* the last one to connect, by node - 1 */
    Effects fx;
};

SimTime
live_client_now(const LiveClient *client)
{
    return (SimTime)(g_get_monotonic_time() - client->began_us) * SIM_US;
}

int
live_client_refusal(const LiveClient *client, NodeId node, const char **address)
{
    g_assert(node >= 1 && node <= client->setup.node_count);
    *address = client->attempts[node - 1].address;
    return client->attempts[node - 1].error;
}

static const LiveAddress *
address_of(const LiveClient *client, LinkId link)
{
    bool http =
        link_channel(link) == CHANNEL_HTTP && client->setup.http != NULL;

    return (http ? client->setup.http : client->setup.addresses) +
           link_peer(link) - 1;
}

static void
set_timer(LiveClient *client, ClientTimer timer)
{
    for (unsigned i = 0; i < client->timers->len; i++) {
        if (g_array_index(client->timers, ClientTimer, i).id == timer.id) {
            g_array_index(client->timers, ClientTimer, i) = timer;
            return;
        }
    }
    g_array_append_val(client->timers, timer);
}

static void
open_stream(LiveClient *client, LinkId link)
{
    ClientStream *stream = g_new(ClientStream, 1);
    const LiveAddress *address;

    *stream = (ClientStream){.link = link, .fd = -1, .out = g_string_new(NULL)};
    g_ptr_array_add(client->streams, stream);
    if (link_peer(link) - 1 >= client->setup.node_count) {
        stream->error = EHOSTUNREACH;
        return;
    }
    address = address_of(client, link);
    stream->fd = socket(address->socket.ss_family,
                        SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (stream->fd < 0 ||
        (connect(stream->fd, (const struct sockaddr *)&address->socket,
                 address->size) != 0 &&
         errno != EINPROGRESS)) {
        stream->error = errno;
    } else if (address->socket.ss_family != AF_UNIX) {
        setsockopt(stream->fd, IPPROTO_TCP, TCP_NODELAY, &(int){1},
                   sizeof(int));
    }
    /* This stays if the program gives up before the node answers. */
    client->attempts[link_peer(link) - 1] =
        (Attempt){address->text, stream->error ?: ETIMEDOUT};
}

static void
free_stream(void *self)
{
    ClientStream *stream = self;

    if (stream->fd >= 0) {
        close(stream->fd);
    }
    g_string_free(stream->out, TRUE);
    g_free(stream);
}

/* Returns NULL if the stream has ended. */
static ClientStream *
find_stream(const LiveClient *client, LinkId link)
{
    for (unsigned i = 0; i < client->streams->len; i++) {
        ClientStream *stream = client->streams->pdata[i];

        if (stream->link == link && !stream->closed) {
            return stream;
        }
    }
    return NULL;
}

static void
flush(ClientStream *stream)
{
    ssize_t size;

    if (!stream->connected || stream->sent == stream->out->len) {
        return;
    }
    size = send(stream->fd, stream->out->str + stream->sent,
                stream->out->len - stream->sent, MSG_NOSIGNAL);
    if (size < 0 && errno != EAGAIN && errno != EINTR) {
        stream->error = errno;
    }
    stream->sent += (size_t)MAX(size, 0);
    if (stream->sent >= stream->out->len / 2) {
        g_string_erase(stream->out, 0, (gssize)stream->sent);
        stream->sent = 0;
    }
}

/* A live node cannot see the channel of a stream. So each request to one of the
 * cluster's services gets an address (SERVICE_ADDRESS). */
static void
send_bytes(ClientStream *stream, const Effect *effect)
{
    size_t size = effects_parts_size(effect), at = 0;
    g_autofree uint8_t *bytes = g_malloc(size + 1);
    Channel channel = link_channel(stream->link);
    uint8_t head[] = {[FRAME_HEADER] = SERVICE_ADDRESS,
                      channel == CHANNEL_CLUSTER ? SERVICE_CLUSTER
                                                 : SERVICE_SCHEDULER};

    effects_parts_gather(effect, bytes);
    while ((channel == CHANNEL_CLUSTER || channel == CHANNEL_SCHEDULER) &&
           size - at >= FRAME_HEADER) {
        uint32_t length;

        memcpy(&length, bytes + at, FRAME_HEADER);
        length = GUINT32_FROM_BE(length);
        if (length > size - at - FRAME_HEADER) {
            break;
        }
        frame_header(head, length + sizeof(head) - FRAME_HEADER);
        g_string_append_len(stream->out, (char *)head, sizeof(head));
        g_string_append_len(stream->out, (char *)bytes + at + FRAME_HEADER,
                            length);
        at += FRAME_HEADER + length;
    }
    g_string_append_len(stream->out, (char *)bytes + at, (gssize)(size - at));
    flush(stream);
    if (stream->out->len - stream->sent > UNSENT_MAX) {
        stream->error = ENOBUFS;
    }
}

static void
deliver(LiveClient *client, Input input)
{
    input.now = live_client_now(client);
    input.wall = (SimTime)g_get_real_time() * SIM_US;
    input.dice.key = (uint64_t)g_random_int() << 32;
    input.dice.key |= g_random_int();
    effects_reset(&client->fx);
    client->setup.program->step(client->setup.node, &input, &client->fx);
    for (unsigned i = 0; i < client->fx.count; i++) {
        const Effect *effect = &client->fx.items[i];
        ClientStream *stream;

        if (effect->kind == EFFECT_TIMER) {
            set_timer(client,
                      (ClientTimer){effect->timer.id, effect->timer.at});
        } else if (effect->kind == EFFECT_OPEN) {
            open_stream(client, effect->stream.link);
        } else if (effect->kind == EFFECT_CLOSE &&
                   (stream = find_stream(client, effect->stream.link))) {
            stream->closed = true;
        } else if (effect->kind == EFFECT_SEND &&
                   (stream = find_stream(client, effect->send.link))) {
            send_bytes(stream, effect);
        }
    }
    client->setup.observe(client->setup.observer, &input, &client->fx);
}

static void
tell_link(LiveClient *client, ClientStream *stream, LinkState state)
{
    stream->closed = state != LINK_UP;
    deliver(client, (Input){.kind = INPUT_LINK, .link = {stream->link, state}});
}

static void
receive(LiveClient *client, ClientStream *stream)
{
    uint8_t bytes[65536];
    ssize_t size = read(stream->fd, bytes, sizeof(bytes));

    if (size > 0) {
        deliver(client,
                (Input){.kind = INPUT_MESSAGE,
                        .message = {stream->link, link_channel(stream->link),
                                    slice_of(bytes, (size_t)size)}});
    } else if (size == 0) {
        tell_link(client, stream, LINK_DOWN);
    } else if (errno != EAGAIN && errno != EINTR) {
        stream->error = errno;
    }
}

/* @events are those that poll() has found. */
static void
serve(LiveClient *client, ClientStream *stream, int events)
{
    bool live = !stream->closed && stream->error == 0 && events != 0;

    if (live && !stream->connected) {
        getsockopt(stream->fd, SOL_SOCKET, SO_ERROR, &stream->error,
                   &(socklen_t){sizeof(int)});
        client->attempts[link_peer(stream->link) - 1] =
            (Attempt){address_of(client, stream->link)->text, stream->error};
        stream->connected = stream->error == 0;
        if (stream->connected) {
            tell_link(client, stream, LINK_UP);
        }
    } else if (live && events != POLLOUT) {
        receive(client, stream);
    }
    flush(stream);
    if (!stream->closed && stream->error != 0) {
        tell_link(client, stream, LINK_RESET);
    }
}

void
live_client_turn(LiveClient *client, SimTime limit)
{
    GPtrArray *streams = client->streams;
    g_autofree struct pollfd *polled = g_new0(struct pollfd, streams->len + 1);
    SimTime now = live_client_now(client);
    unsigned count = 0;

    while (count < streams->len) {
        const ClientStream *stream = streams->pdata[count];
        bool unsent = stream->sent < stream->out->len;

        /* A closed stream stays until its bytes are sent. */
        if (stream->closed &&
            (!unsent || !stream->connected || stream->error != 0)) {
            g_ptr_array_remove_index(streams, count);
            continue;
        }
        limit = stream->error != 0 ? 0 : limit;
        polled[count].fd = stream->fd;
        polled[count++].events =
            (short)((stream->closed ? 0 : POLLIN) |
                    (unsent || !stream->connected ? POLLOUT : 0));
    }
    for (unsigned i = 0; i < client->timers->len; i++) {
        SimTime at = g_array_index(client->timers, ClientTimer, i).at;

        limit = MIN(limit, MAX(at, now) - now);
    }
    (void)ppoll(
        polled, count,
        &(struct timespec){(time_t)(limit / SIM_S), (long)(limit % SIM_S)},
        NULL);
    for (unsigned i = 0; i < count; i++) {
        serve(client, streams->pdata[i], polled[i].revents);
    }
    for (unsigned i = 0; i < client->timers->len; i++) {
        ClientTimer *timer = &g_array_index(client->timers, ClientTimer, i);

        if (timer->at <= live_client_now(client)) {
            timer->at = SIM_NEVER;
            deliver(client, (Input){.kind = INPUT_TIMER, .timer = {timer->id}});
        }
    }
}

LiveClient *
live_client_new(const LiveClientSetup *setup)
{
    LiveClient *client = g_new(LiveClient, 1);

    *client =
        (LiveClient){.setup = *setup,
                     .began_us = g_get_monotonic_time(),
                     .timers = g_array_new(FALSE, FALSE, sizeof(ClientTimer)),
                     .streams = g_ptr_array_new_with_free_func(free_stream),
                     .attempts = g_new0(Attempt, setup->node_count)};
    effects_init(&client->fx);
    deliver(client, (Input){.kind = INPUT_START, .start.incarnation = 1});
    return client;
}

void
live_client_free(LiveClient *client)
{
    g_array_unref(client->timers);
    g_ptr_array_unref(client->streams);
    g_free(client->attempts);
    effects_clear(&client->fx);
    g_free(client);
}
