/* SPDX-License-Identifier: Apache-2.0 */
/* bench_broker [CASE...]: the live broker beside NATS, Redis and a bare relay.
 * Each round measures all of them once. Exits with 1 if a ratio misses its
 * requirement. */
#include <err.h>
#include <stdio.h>

#include "tests/bench/bench.h"
#include "tests/bench/broker_load.h"
#include "tests/bench/server.h"

typedef enum Who { OURS, NATS, REDIS, RELAY, WHO_COUNT } Who;

typedef struct Contender {
    const char *name;
    Server server;
    char address[256];
    char *why; /* it is skipped */
} Contender;

typedef struct Case {
    const char *name;
    BrokerLoad load;
    bool compared;
    /* The messages that a peer's producer may be ahead of its consumers. NATS
     * and Redis drop consumers that are too far behind. */
    unsigned window;
} Case;

#define PAIR    .producers = 1, .consumers = 1, .size = 1024, .count = 1000000
#define FANOUT  .producers = 1, .consumers = 50, .size = 1024, .count = 40000
#define LATENCY .producers = 1, .consumers = 1, .size = 1024, .count = 20000
#define SYNCED  .producers = 64, .unconfirmed = 64, .size = 256, .count = 16000

/* Neither NATS nor Redis acknowledges anything in these cases. So our consumers
 * do not either, except in the cases that say so. */
static const Case cases[] = {
    {"pair", {"pair", PAIR}, true, 4096},
    {"pair_acks", {"pair", PAIR, .acks = true}, false, 0},
    {"fanout", {"fanout", FANOUT}, true, 1024},
    {"fanout_acks", {"fanout", FANOUT, .acks = true}, false, 0},
    {"latency", {"latency", LATENCY, .rate = 10000}, true, 0},
    {"latency_acks",
     {"latency", LATENCY, .rate = 10000, .acks = true},
     false,
     0},
    {"synced", {"synced", SYNCED, .synced = true}, false, 0},
};

/* CPU seconds are for a million deliveries, or confirmations if there is no
 * consumer. The relay's count as its clients'. */
typedef enum Figure {
    RATE,
    P50,
    P99,
    SERVER_CPU,
    ALL_CPU,
    FIGURE_COUNT
} Figure;

static const char *const figure_names[] = {"per_s", "p50_us", "p99_us",
                                           "server_cpu_s_per_million",
                                           "all_cpu_s_per_million"};

/* Our rate divided by a peer's must be at least `rate_min`, and our median
 * latency divided by a peer's at most LATENCY_MAX. The relay only copies bytes.
 */
static const double rate_min[WHO_COUNT] = {
    [NATS] = 1, [REDIS] = 1, [RELAY] = 0.33};
#define LATENCY_MAX 2.5

static Contender contenders[WHO_COUNT] = {{.name = "seedbed"},
                                          {.name = "nats"},
                                          {.name = "redis"},
                                          {.name = "relay"}};
static BenchPeers peers;
static BenchSamples samples[G_N_ELEMENTS(cases)][WHO_COUNT][FIGURE_COUNT];

static void
start_ours(const char *program)
{
    Contender *ours = &contenders[OURS];

    if (!g_file_set_contents("broker.conf",
                             "self = 1\nprogram = broker\ndata = data\n"
                             "listen.clients = unix:broker.sock\n"
                             "config.topic.synced.durable = yes\n",
                             -1, NULL)) {
        errx(1, "cannot write broker.conf");
    }
    g_strlcpy(ours->address, "unix:broker.sock", sizeof ours->address);
    ours->why = server_start(&ours->server, "broker", "%s --config broker.conf",
                             program)
                    ?: server_await(&ours->server, "broker.sock");
    if (ours->why != NULL) {
        errx(1, "%s", ours->why);
    }
}

/* NATS has no Unix sockets. */
static void
start_peers(void)
{
    Contender *nats = &contenders[NATS], *redis = &contenders[REDIS];
    g_autofree char *why = bench_peers_make(&peers, "brokers", "bin/mqbench");

    contenders[RELAY].why = bench_peers_make(&peers, "brokers", "bin/relay");
    if (why != NULL) {
        nats->why = g_strdup(why);
        redis->why = g_strdup(why);
        return;
    }
    g_snprintf(nats->address, sizeof nats->address, "%u", server_free_port());
    nats->why = server_start(&nats->server, "nats",
                             "nats-server -a 127.0.0.1 -p %s", nats->address)
                    ?: server_await(&nats->server, nats->address);
    g_snprintf(redis->address, sizeof redis->address, "%s/redis.sock",
               peers.folder);
    redis->why = server_start(&redis->server, "redis",
                              "redis-server --port 0 --save '' "
                              "--unixsocket '%s'",
                              redis->address)
                     ?: server_await(&redis->server, redis->address);
}

static void
run_ours(const BrokerLoad *load, double messages, double *figures)
{
    BrokerLoadResult result = broker_load_run(contenders[OURS].address, load);

    figures[RATE] = load->rate == 0 ? messages / result.seconds : 0;
    figures[P50] = result.p50_us;
    figures[P99] = result.p99_us;
}

/* Returns the words that make a peer's program run @load. */
static char *
peer_command(Who who, const BrokerLoad *load, unsigned window)
{
    g_autofree char *program =
        who == RELAY
            ? g_strdup("bin/relay")
            : g_strdup_printf("bin/mqbench %s '%s'", contenders[who].name,
                              contenders[who].address);

    if (load->rate > 0) {
        return g_strdup_printf("%s %s %u %u %u", program,
                               who == RELAY ? "unixlat" : "lat", load->rate,
                               load->count / load->rate, load->size);
    }
    return g_strdup_printf("%s %s %u %u %u %u", program,
                           who == RELAY ? "unix 262144" : "tput",
                           load->consumers, load->count, load->size, window);
}

static void
run_peer(Who who, const Case *chosen, double *figures)
{
    g_autofree char *command = peer_command(who, &chosen->load, chosen->window);
    char **why = &contenders[who].why;
    g_autofree char *output = NULL;
    g_auto(GStrv) words = NULL;

    g_shell_parse_argv(command, NULL, &words, NULL);
    output = bench_peers_output(&peers, (const char *const *)words, why);
    if (output != NULL &&
        !(chosen->load.rate > 0
              ? bench_find(output, "p50=([0-9.]+)", &figures[P50]) &&
                    bench_find(output, "p99=([0-9.]+)", &figures[P99])
              : bench_find(output, "deliveries(?:/s)?=([0-9]+)",
                           &figures[RATE]))) {
        *why = g_strdup_printf("%s printed no figure", words[0]);
    }
}

static void
measure(const Case *chosen, Who who)
{
    BrokerLoad load = chosen->load;
    const Server *server = &contenders[who].server;
    double messages;
    double server_cpu = server_cpu_seconds(server);
    double clients_cpu = server_children_cpu_seconds();
    double figures[FIGURE_COUNT] = {0};

    load.count = bench_size(load.count);
    messages = (double)load.count * load.producers * MAX(load.consumers, 1);
    if (who == OURS) {
        run_ours(&load, messages, figures);
    } else {
        run_peer(who, chosen, figures);
    }
    server_cpu = server_cpu_seconds(server) - server_cpu;
    clients_cpu = server_children_cpu_seconds() - clients_cpu;
    figures[SERVER_CPU] = server_cpu * 1e6 / messages;
    figures[ALL_CPU] = (server_cpu + clients_cpu) * 1e6 / messages;
    for (unsigned i = 0; i < FIGURE_COUNT && contenders[who].why == NULL; i++) {
        bench_samples_add(&samples[chosen - cases][who][i], figures[i]);
    }
}

static void
report_contender(BenchReport *report, Who who)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(cases) * FIGURE_COUNT; i++) {
        unsigned row = i / FIGURE_COUNT, figure = i % FIGURE_COUNT;
        double value = bench_samples_median(&samples[row][who][figure]);
        g_autofree char *name =
            g_strdup_printf("%s_%s", cases[row].name, figure_names[figure]);
        g_autofree char *ratio =
            g_strdup_printf("%s_%s", name, contenders[who].name);

        if (value > 0 && who == OURS) {
            bench_report_metric(report, name, value);
        } else if (value > 0) {
            bench_report_peer_metric(report, name, value);
            bench_report_ratio(
                report, ratio,
                bench_samples_median(&samples[row][OURS][figure]), value);
        }
    }
}

/* Synced rates mean little without the speed of the disk. */
static void
report_disk(BenchReport *report)
{
    g_autofree char *file = g_canonicalize_filename("probe", NULL);
    g_autofree char *why = bench_peers_make(&peers, "floor", "bin/fsyncb");
    const char *arguments[] = {"bin/fsyncb", file, "1", "4096", "1", NULL};
    double us;

    if (why == NULL &&
        bench_peers_run(&peers, arguments, "p50=([0-9.]+)", &us, &why)) {
        bench_report_peer_metric(report, "fdatasync_4_kib_p50_us", us);
        bench_report_peer(report, "disk");
    } else {
        bench_report_skipped(report, "disk", why);
    }
}

static void
report_all(void)
{
    BenchReport report;

    bench_report_init(&report, "broker");
    report_contender(&report, OURS);
    for (Who who = NATS; who < WHO_COUNT; who++) {
        if (contenders[who].why != NULL) {
            bench_report_skipped(&report, contenders[who].name,
                                 contenders[who].why);
        } else {
            report_contender(&report, who);
            bench_report_peer(&report, contenders[who].name);
        }
    }
    report_disk(&report);
    bench_report_print(&report);
}

/* Says whether the ratio to @who in the case @chosen is good enough. Returns
 * false if it is not. */
static bool
judge(const Case *chosen, Who who)
{
    Figure figure = chosen->load.rate > 0 ? P50 : RATE;
    double ours = bench_samples_median(&samples[chosen - cases][OURS][figure]);
    double theirs = bench_samples_median(&samples[chosen - cases][who][figure]);
    bool met;

    if (!chosen->compared || ours == 0) {
        return true;
    }
    if (contenders[who].why != NULL || theirs == 0) {
        warnx("%s: not judged against %s: %s", chosen->name,
              contenders[who].name, contenders[who].why ?: "it measured 0");
        return true;
    }
    met = figure == RATE ? ours >= rate_min[who] * theirs
                         : ours <= LATENCY_MAX * theirs;
    warnx("%s: %.2f times the %s of %s, required %s %.2f: %s", chosen->name,
          ours / theirs, figure == RATE ? "rate" : "median latency",
          contenders[who].name, figure == RATE ? "at least" : "at most",
          figure == RATE ? rate_min[who] : LATENCY_MAX,
          met ? "met" : "NOT MET");
    return met;
}

static bool
judge_all(void)
{
    bool met = true;

    for (const Case *at = cases; at < cases + G_N_ELEMENTS(cases); at++) {
        for (Who who = NATS; who < WHO_COUNT; who++) {
            met &= judge(at, who);
        }
    }
    return met;
}

static void
check_names(char **names)
{
    g_autoptr(GString) known = g_string_new(" ");

    for (unsigned i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_string_append_printf(known, "%s ", cases[i].name);
    }
    for (; *names != NULL; names++) {
        g_autofree char *word = g_strdup_printf(" %s ", *names);

        if (strstr(known->str, word) == NULL) {
            errx(254, "found '%s', expected some of:%s", *names,
                 g_strchomp(known->str));
        }
    }
}

int
main(int argc, char **argv)
{
    g_autofree char *folder = g_path_get_dirname(argv[0]);
    g_autofree char *relative =
        g_build_filename(folder, "..", "..", "seedbed-node", NULL);
    g_autofree char *path = g_canonicalize_filename(relative, NULL);
    g_autofree char *program = g_shell_quote(path);

    check_names(argv + 1);
    bench_peers_init(&peers);
    server_remove_later(peers.folder);
    server_enter_folder();
    start_ours(program);
    start_peers();
    for (const Case *at = cases; at < cases + G_N_ELEMENTS(cases); at++) {
        if (argc > 1 &&
            !g_strv_contains((const char *const *)argv + 1, at->name)) {
            continue;
        }
        warnx("measuring %s", at->name);
        for (unsigned i = 0; i < BENCH_ROUNDS * WHO_COUNT; i++) {
            Who who = i % WHO_COUNT;

            if (who == OURS || (at->compared && contenders[who].why == NULL)) {
                measure(at, who);
            }
        }
    }
    for (Who who = OURS; who < WHO_COUNT; who++) {
        server_stop(&contenders[who].server);
    }
    report_all();
    fflush(stdout);
    return bench_tiny() || judge_all() ? 0 : 1;
}
