/* SPDX-License-Identifier: Apache-2.0 */
/* 100 clients send 100 durable requests each as JSON over HTTP: to three nodes
 * of the platform, and to three of etcd. results.md has the method. */
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/bench/bench.h"
#include "tests/bench/server.h"

#define NODE_COUNT   3u
#define CLIENT_COUNT 100u
#define PATIENCE_MS  30000
#define RATE_MIN     1000.0 /* requests a second */
#define P99_MAX_MS   100.0

enum { RATE, P50, P95, P99, ERRORS, SERVERS_CPU, FIGURE_COUNT };

static const char *const figure_names[FIGURE_COUNT] = {
    "requests_per_s", "p50_ms", "p95_ms", "p99_ms", "errors", "servers_cpu_s"};

/* One of the systems that are compared. */
typedef struct Side {
    const char *name, *path;
    char *(*command)(unsigned node, const unsigned *peers, unsigned port);
    char *(*body)(const char *name);
    const char *success; /* a part of each good answer */
    char *skipped;       /* NULL, or why */
    Server servers[NODE_COUNT];
    unsigned ports[NODE_COUNT];
    BenchSamples figures[FIGURE_COUNT];
} Side;

typedef struct Client {
    unsigned sent;
    double since;
    size_t size;
    char answer[4096];
} Client;

static char *node_program; /* quoted */

static char *
our_command(unsigned node, const unsigned *peers, unsigned port)
{
    g_autofree char *file = g_strdup_printf("%u.conf", node);
    g_autofree char *text = g_strdup_printf(
        "founding = auto\n"
        "self = %u\nprogram = platform\ndata = data/%u\n"
        "peer.1 = tcp:127.0.0.1:%u\npeer.2 = tcp:127.0.0.1:%u\n"
        "peer.3 = tcp:127.0.0.1:%u\nlisten.http = tcp:127.0.0.1:%u\n",
        node, node, peers[0], peers[1], peers[2], port);

    if (!g_file_set_contents(file, text, -1, NULL)) {
        errx(1, "cannot write the file %s", file);
    }
    return g_strdup_printf("%s --config %s", node_program, file);
}

static char *
our_body(const char *name)
{
    return g_strdup_printf("{\"name\":\"%s\",\"nodes\":[\"node1\"]}", name);
}

static char *
etcd_command(unsigned node, const unsigned *peers, unsigned port)
{
    return g_strdup_printf(
        "etcd --name %u --data-dir data/%u --initial-cluster "
        "1=http://127.0.0.1:%u,2=http://127.0.0.1:%u,3=http://127.0.0.1:%u "
        "--listen-peer-urls http://127.0.0.1:%u "
        "--initial-advertise-peer-urls http://127.0.0.1:%u "
        "--listen-client-urls http://127.0.0.1:%u "
        "--advertise-client-urls http://127.0.0.1:%u",
        node, node, peers[0], peers[1], peers[2], peers[node - 1],
        peers[node - 1], port, port);
}

/* The value is our request. */
static char *
etcd_body(const char *name)
{
    g_autofree char *ours = our_body(name);
    g_autofree char *key = g_base64_encode((const guchar *)name, strlen(name));
    g_autofree char *value = g_base64_encode((guchar *)ours, strlen(ours));

    return g_strdup_printf("{\"key\":\"%s\",\"value\":\"%s\"}", key, value);
}

static int
connect_to(unsigned port)
{
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port = htons((uint16_t)port),
                                  .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

    if (fd < 0 || connect(fd, (struct sockaddr *)&address, sizeof address)) {
        err(1, "cannot connect to the port %u", port);
    }
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    return fd;
}

static void
send_request(const Side *side, Client *client, int fd)
{
    static unsigned count;
    g_autofree char *name = g_strdup_printf("load-test-%u", ++count);
    g_autofree char *body = side->body(name);
    g_autofree char *text = g_strdup_printf(
        "POST %s HTTP/1.1\r\nHost: 127.0.0.1\r\n"
        "Content-Type: application/json\r\nContent-Length: %zu\r\n\r\n%s",
        side->path, strlen(body), body);

    client->sent++;
    client->size = 0;
    client->since = bench_seconds();
    if (send(fd, text, strlen(text), MSG_NOSIGNAL) != (ssize_t)strlen(text)) {
        err(1, "cannot send to %s", side->name);
    }
}

/* Returns true if the answer is complete. */
static bool
receive_answer(const Side *side, Client *client, int fd)
{
    ssize_t size = read(fd, client->answer + client->size,
                        sizeof client->answer - 1 - client->size);
    const char *body, *length;

    if (size <= 0) {
        errx(1, "%s closed a connection, or its answer is long", side->name);
    }
    client->answer[client->size += (size_t)size] = '\0';
    body = strstr(client->answer, "\r\n\r\n");
    length = strcasestr(client->answer, "\r\nContent-Length:");
    return body != NULL &&
           (length != NULL ? strlen(body + 4) >= strtoul(length + 17, NULL, 10)
                           : g_str_has_suffix(body, "\r\n0\r\n\r\n"));
}

/* Each client sends @requests, one after the other, to one of the nodes. Fills
 * @latencies, and returns the number of errors. */
static unsigned
run_load(const Side *side, unsigned requests, double *latencies)
{
    g_autofree Client *clients = g_new0(Client, CLIENT_COUNT);
    struct pollfd polls[CLIENT_COUNT];
    unsigned answered = 0, errors = 0;

    for (unsigned i = 0; i < CLIENT_COUNT; i++) {
        polls[i].fd = connect_to(side->ports[i % NODE_COUNT]);
        polls[i].events = POLLIN;
        send_request(side, &clients[i], polls[i].fd);
    }
    while (answered < CLIENT_COUNT * requests) {
        if (poll(polls, CLIENT_COUNT, PATIENCE_MS) <= 0) {
            errx(1, "%s does not answer", side->name);
        }
        for (unsigned i = 0; i < CLIENT_COUNT; i++) {
            Client *client = &clients[i];

            if (!polls[i].revents ||
                !receive_answer(side, client, polls[i].fd)) {
                continue;
            }
            latencies[answered++] = bench_seconds() - client->since;
            errors += !g_str_has_prefix(client->answer, "HTTP/1.1 200 ") ||
                      strstr(client->answer, side->success) == NULL;
            if (client->sent < requests) {
                send_request(side, client, polls[i].fd);
            } else {
                close(polls[i].fd);
                polls[i].fd = -1;
            }
        }
    }
    return errors;
}

/* Returns false if a server did not start. */
static bool
start(Side *side)
{
    unsigned peers[NODE_COUNT];
    double latencies[CLIENT_COUNT];

    for (unsigned i = 0; i < NODE_COUNT; i++) {
        peers[i] = server_free_port();
        side->ports[i] = server_free_port();
    }
    for (unsigned i = 0; i < NODE_COUNT && side->skipped == NULL; i++) {
        g_autofree char *name = g_strdup_printf("%s%u", side->name, i + 1);
        g_autofree char *command = side->command(i + 1, peers, side->ports[i]);

        side->skipped = server_start(&side->servers[i], name, "%s", command);
    }
    for (unsigned i = 0; i < NODE_COUNT && side->skipped == NULL; i++) {
        g_autofree char *port = g_strdup_printf("%u", side->ports[i]);

        side->skipped = server_await(&side->servers[i], port);
    }
    for (int tries = 0; !side->skipped && run_load(side, 1, latencies) > 0;) {
        g_usleep(200000);
        side->skipped = ++tries < 100 ? NULL : g_strdup("it refuses requests");
    }
    return side->skipped == NULL;
}

static double
servers_cpu_seconds(const Side *side)
{
    double sum = 0;

    for (unsigned i = 0; i < NODE_COUNT; i++) {
        sum += server_cpu_seconds(&side->servers[i]);
    }
    return sum;
}

static int
compare_doubles(const void *a, const void *b)
{
    return (*(const double *)a > *(const double *)b) -
           (*(const double *)a < *(const double *)b);
}

static void
measure(Side *side)
{
    unsigned requests = bench_size(100), count = CLIENT_COUNT * requests;
    g_autofree double *latencies = g_new(double, count);
    double cpu = servers_cpu_seconds(side), began = bench_seconds();
    BenchSamples *figures = side->figures;

    bench_samples_add(&figures[ERRORS], run_load(side, requests, latencies));
    bench_samples_add(&figures[RATE], count / (bench_seconds() - began));
    bench_samples_add(&figures[SERVERS_CPU], servers_cpu_seconds(side) - cpu);
    qsort(latencies, count, sizeof *latencies, compare_doubles);
    bench_samples_add(&figures[P50], 1000 * latencies[count * 50 / 100]);
    bench_samples_add(&figures[P95], 1000 * latencies[count * 95 / 100]);
    bench_samples_add(&figures[P99], 1000 * latencies[count * 99 / 100]);
}

static void
run_round(Side *side)
{
    if (side->skipped == NULL && start(side)) {
        measure(side);
    }
    for (unsigned i = 0; i < NODE_COUNT; i++) {
        server_stop(&side->servers[i]);
    }
    g_spawn_command_line_sync("rm -rf data", NULL, NULL, NULL, NULL);
}

/* Returns true if our median of @figure is better than @limit. If etcd misses
 * a limit of speed on this machine, its figure is the limit. */
static bool
meets(const Side *ours, const Side *etcd, unsigned figure, double limit)
{
    double value = bench_samples_median(&ours->figures[figure]);
    double peer = bench_samples_median(&etcd->figures[figure]);

    g_assert(ours->figures[figure].count > 0);
    if (etcd->skipped == NULL && figure != ERRORS) {
        limit = figure == RATE ? MIN(limit, peer) : MAX(limit, peer);
    }
    if (figure == RATE ? value > limit : value < limit) {
        return true;
    }
    warnx("%s is %.1f, expected %s %.1f", figure_names[figure], value,
          figure == RATE ? "over" : "under", limit);
    return false;
}

int
main(void)
{
    static Side ours = {.name = "platform",
                        .path = "/api/experiments/create",
                        .command = our_command,
                        .body = our_body,
                        .success = "\"pending\""};
    static Side etcd = {.name = "etcd",
                        .path = "/v3/kv/put",
                        .command = etcd_command,
                        .body = etcd_body,
                        .success = "\"revision\""};
    g_autofree char *program = g_canonicalize_filename("seedbed-node", NULL);
    BenchReport report;
    bool good;

    node_program = g_shell_quote(program);
    etcd.skipped = bench_tiny() ? g_strdup("SEEDBED_BENCH_TINY is set") : NULL;
    server_enter_folder();
    for (unsigned i = 0; i < MIN(BENCH_ROUNDS, 3); i++) {
        run_round(&ours);
        if (ours.skipped != NULL) {
            errx(1, "%s", ours.skipped);
        }
        run_round(&etcd);
    }
    bench_report_init(&report, "gateway");
    for (unsigned i = 0; i < FIGURE_COUNT; i++) {
        bench_report_metric(&report, figure_names[i],
                            bench_samples_median(&ours.figures[i]));
        if (etcd.skipped == NULL) {
            bench_report_peer_metric(&report, figure_names[i],
                                     bench_samples_median(&etcd.figures[i]));
        }
    }
    if (etcd.skipped != NULL) {
        bench_report_skipped(&report, etcd.name, etcd.skipped);
    } else {
        bench_report_peer(&report, etcd.name);
        bench_report_ratio(&report, "requests_to_etcd",
                           bench_samples_median(&ours.figures[RATE]),
                           bench_samples_median(&etcd.figures[RATE]));
        bench_report_ratio(&report, "p99_to_etcd",
                           bench_samples_median(&ours.figures[P99]),
                           bench_samples_median(&etcd.figures[P99]));
    }
    bench_report_print(&report);
    good = meets(&ours, &etcd, ERRORS, CLIENT_COUNT * bench_size(100) / 100.0);
    if (!bench_tiny()) {
        good &= meets(&ours, &etcd, RATE, RATE_MIN);
        good &= meets(&ours, &etcd, P99, P99_MAX_MS);
    }
    return good ? 0 : 1;
}
