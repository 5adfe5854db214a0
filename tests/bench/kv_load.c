/* SPDX-License-Identifier: Apache-2.0 */
/* All clients run in one thread. The id of a request is its number, times the
 * number of clients, plus that of its client. */
#include "tests/bench/kv_load.h"

#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/un.h>
#include <unistd.h>

#include "nodes/frame.h"
#include "nodes/services/kv/kv_wire.h"
#include "nodes/service/service_wire.h"
#include "tests/bench/bench.h"

#define KEY_BYTES   11u /* "k00063-1023" */
#define READS_BACK  16u /* of each client */
#define PATIENCE_MS 10000
#define LATENCY_US  1000000u /* longer ones count as this long */

typedef struct Connection {
    int fd;
    Frame frame;
    GByteArray *out;
} Connection;

typedef struct Client {
    Connection *connection;
    uint64_t id; /* of the request that waits; 0: none */
    uint64_t write_count, read_count;
    uint64_t index; /* in the log, of its last write */
    double sent_at;
} Client;

typedef struct Load {
    Client *clients;
    unsigned client_count, waiting;
    double now, from, until;
    uint64_t run;        /* differs from run to run, and so do the values */
    uint64_t measured;   /* writes */
    uint64_t *latencies; /* how many writes took each number of µs */
} Load;

static void
open_connection(Connection *connection, const char *address)
{
    bool is_port = g_ascii_isdigit(address[0]);
    struct sockaddr_un local = {.sun_family = AF_UNIX};
    struct sockaddr_in inet = {.sin_family = AF_INET,
                               .sin_port =
                                   htons((uint16_t)strtoul(address, NULL, 10)),
                               .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int fd = socket(is_port ? AF_INET : AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

    g_strlcpy(local.sun_path, address, sizeof local.sun_path);
    if (fd < 0 ||
        (is_port ? connect(fd, (struct sockaddr *)&inet, sizeof inet)
                 : connect(fd, (struct sockaddr *)&local, sizeof local)) != 0) {
        err(1, "cannot connect to %s", address);
    }
    if (is_port) {
        setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    }
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO,
               &(struct timeval){.tv_sec = PATIENCE_MS / 1000},
               sizeof(struct timeval));
    connection->fd = fd;
    connection->out = g_byte_array_new();
    frame_init(&connection->frame, KV_REQUEST_MAX);
}

static void
close_connection(Connection *connection)
{
    close(connection->fd);
    frame_clear(&connection->frame);
    g_byte_array_unref(connection->out);
}

static void
put_request(Connection *connection, const KvRequest *request)
{
    guint at = connection->out->len;

    g_byte_array_set_size(connection->out,
                          at + (guint)kv_wire_request_size(request));
    kv_wire_put_request(request, connection->out->data + at);
}

static void
flush(Connection *connection)
{
    GByteArray *out = connection->out;

    if (out->len > 0 && send(connection->fd, out->data, out->len,
                             MSG_NOSIGNAL) != (ssize_t)out->len) {
        err(1, "cannot send a request");
    }
    g_byte_array_set_size(out, 0);
}

/* Waits for bytes. Take all answers before the next call. */
static void
receive(Connection *connection)
{
    static uint8_t bytes[64 * 1024];
    ssize_t size = recv(connection->fd, bytes, sizeof bytes, 0);

    if (size <= 0) {
        errx(1, "the node does not answer any more");
    }
    frame_feed(&connection->frame, slice_of(bytes, (size_t)size));
}

static bool
take_answer(Connection *connection, ServiceReply *reply)
{
    Slice message;
    FrameStatus status = frame_next(&connection->frame, &message);

    if (status == FRAME_BAD ||
        (status == FRAME_READY && !service_wire_decode(message, reply))) {
        errx(1, "the node sent something that is no answer");
    }
    return status == FRAME_READY;
}

bool
kv_load_leads(const char *address)
{
    Connection connection;
    ServiceReply reply;

    open_connection(&connection, address);
    put_request(&connection, &(KvRequest){.id = 1, .key = slice_text("k")});
    flush(&connection);
    do {
        receive(&connection);
    } while (!take_answer(&connection, &reply));
    close_connection(&connection);
    return reply.status == SERVICE_OK;
}

static void
put_digits(char *out, unsigned count, uint64_t number)
{
    for (; count > 0; number /= 10) {
        out[--count] = (char)('0' + number % 10);
    }
}

/* Makes the value of write @number of client @owner. No other write has it. */
static Slice
make_value(const Load *load, uint64_t owner, uint64_t number,
           uint64_t words[KV_LOAD_VALUE_BYTES / 8])
{
    for (unsigned i = 0; i < KV_LOAD_VALUE_BYTES / 8; i++) {
        words[i] = load->run + (owner << 48) + (number << 8) + i;
    }
    return slice_of(words, KV_LOAD_VALUE_BYTES);
}

/* Sends the client's latest request. */
static void
send_request(const Load *load, const Client *client)
{
    uint64_t owner = (uint64_t)(client - load->clients);
    uint64_t number = client->write_count - MAX(client->read_count, 1);
    uint64_t words[KV_LOAD_VALUE_BYTES / 8];
    char key[KEY_BYTES + 1] = "k00000-0000";
    KvRequest request = {.id = client->id, .key = slice_of(key, KEY_BYTES)};

    if (client->read_count == 0) {
        request.verb = KV_VERB_WRITE;
        request.value = make_value(load, owner, number, words);
    }
    put_digits(key + 1, 5, owner);
    put_digits(key + 7, 4, number % KV_LOAD_KEYS);
    put_request(client->connection, &request);
}

/* Sends the next write, or after the end of the time the next read. */
static void
ask(Load *load, Client *client)
{
    uint64_t owner = (uint64_t)(client - load->clients);

    if (load->now < load->until) {
        client->write_count++;
    } else if (client->read_count < MIN(READS_BACK, client->write_count)) {
        client->read_count++;
    } else {
        client->id = 0;
        load->waiting--;
        return;
    }
    client->id =
        (client->write_count + client->read_count) * load->client_count + owner;
    client->sent_at = load->now;
    send_request(load, client);
}

static void
on_answer(Load *load, const ServiceReply *reply)
{
    uint64_t owner = reply->id % load->client_count;
    uint64_t words[KV_LOAD_VALUE_BYTES / 8];
    Client *client = &load->clients[owner];

    if (reply->id == 0 || reply->id != client->id) {
        errx(1, "the node answered a request that does not wait");
    }
    /* A pause of the machine is enough for this. The latency includes it. */
    if (reply->status == SERVICE_BUSY) {
        send_request(load, client);
        return;
    }
    if (reply->status != SERVICE_OK) {
        errx(1, "the node answered: %s", service_wire_statuses[reply->status]);
    }
    if (client->read_count > 0) {
        make_value(load, owner, client->write_count - client->read_count,
                   words);
        if (reply->value.size != sizeof words ||
            memcmp(reply->value.data, words, sizeof words) != 0) {
            errx(1, "a read did not return the last write");
        }
    } else if (reply->index <= client->index) {
        errx(1, "a write took effect before an earlier one");
    } else if (client->sent_at >= load->from) {
        double us = (load->now - client->sent_at) * 1e6;

        load->latencies[(unsigned)MIN(us, LATENCY_US)]++;
        load->measured++;
    }
    client->index = reply->index;
    ask(load, client);
}

static double
percentile(const Load *load, unsigned percent)
{
    uint64_t count = 0;
    unsigned us = 0;

    while (us < LATENCY_US &&
           (count += load->latencies[us]) * 100 < load->measured * percent) {
        us++;
    }
    return us;
}

static void
serve(Load *load, Connection *connection)
{
    ServiceReply reply;

    receive(connection);
    load->now = bench_seconds();
    while (take_answer(connection, &reply)) {
        on_answer(load, &reply);
    }
    flush(connection);
}

KvLoadResult
kv_load_run(const char *address, unsigned client_count,
            unsigned connection_count, double seconds)
{
    g_autofree Connection *connections = g_new0(Connection, connection_count);
    g_autofree Client *clients = g_new0(Client, client_count);
    g_autofree uint64_t *latencies = g_new0(uint64_t, LATENCY_US + 1);
    Load load = {.clients = clients,
                 .client_count = client_count,
                 .waiting = client_count,
                 .latencies = latencies,
                 .run = (uint64_t)g_get_real_time()};
    int poller = epoll_create1(EPOLL_CLOEXEC);

    for (unsigned i = 0; i < connection_count; i++) {
        open_connection(&connections[i], address);
        epoll_ctl(poller, EPOLL_CTL_ADD, connections[i].fd,
                  &(struct epoll_event){EPOLLIN, {.u32 = i}});
    }
    load.now = bench_seconds();
    load.from = load.now + KV_LOAD_WARM_SECONDS;
    load.until = load.from + seconds;
    for (unsigned i = 0; i < client_count; i++) {
        clients[i].connection = &connections[i % connection_count];
        ask(&load, &clients[i]);
        flush(clients[i].connection);
    }
    while (load.waiting > 0) {
        struct epoll_event events[256];
        int count =
            epoll_wait(poller, events, G_N_ELEMENTS(events), PATIENCE_MS);

        if (count == 0) {
            errx(1, "%u clients got no answer", load.waiting);
        }
        for (int i = 0; i < count; i++) {
            serve(&load, &connections[events[i].data.u32]);
        }
    }
    for (unsigned i = 0; i < connection_count; i++) {
        close_connection(&connections[i]);
    }
    close(poller);
    return (KvLoadResult){(double)load.measured / seconds,
                          percentile(&load, 50), percentile(&load, 99)};
}
