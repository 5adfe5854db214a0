/* SPDX-License-Identifier: Apache-2.0 */
/* Durable writes to three live nodes of raft-kv, beside three of etcd and a
 * replicated log without Raft. results.md describes the method. */
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "tests/bench/bench.h"
#include "tests/bench/kv_load.h"
#include "tests/bench/server.h"

#define NODE_COUNT 3u
#define LEADER_MS  20000u

typedef struct Case {
    const char *name;
    unsigned client_count, connection_count;
} Case;

static const Case cases[] = {
    {"1_client", 1, 1},
    {"64_clients", 64, 1},
    {"256_clients", 256, 1},
    {"64_connections", 64, 64},
    {"256_connections", 256, 256},
};

enum { RATE, P50, P99, SERVERS_CPU, LOAD_CPU, FIGURE_COUNT };

static const char *const figure_names[FIGURE_COUNT] = {
    "writes_per_s", "p50_us", "p99_us", "servers_cpu_s_per_million",
    "load_cpu_s_per_million"};

/* One of the systems that are compared. */
typedef struct Side {
    const char *name;
    char *skipped; /* NULL, or why */
    Server servers[NODE_COUNT];
    char clients[NODE_COUNT][32]; /* addresses, as server_await() takes them */
    BenchSamples figures[G_N_ELEMENTS(cases)][FIGURE_COUNT];
} Side;

static char *node_program;
static char *only_case;
static int round_count = 3;
static double seconds = 2;
static gboolean over_tcp;
static BenchPeers peers;

/* etcd wants a colon and a number even in the name of a Unix socket. */
static void
make_address(char address[32])
{
    static unsigned count;

    if (over_tcp) {
        g_snprintf(address, 32, "%u", server_free_port());
    } else {
        g_snprintf(address, 32, "socket:%u", ++count);
    }
}

static void
require(char *failure)
{
    if (failure != NULL) {
        errx(1, "%s", failure);
    }
}

static void
start_ours(Side *side)
{
    const char *scheme = over_tcp ? "tcp:127.0.0.1:" : "unix:";
    g_autofree char *program = g_shell_quote(node_program);
    g_autoptr(GString) members = g_string_new(NULL);

    for (unsigned i = 0; i < NODE_COUNT; i++) {
        char address[32];

        make_address(address);
        g_string_append_printf(members, "peer.%u = %s%s\n", i + 1, scheme,
                               address);
    }
    for (unsigned i = 0; i < NODE_COUNT; i++) {
        g_autofree char *name = g_strdup_printf("node%u", i + 1);
        g_autofree char *text = NULL;

        make_address(side->clients[i]);
        text = g_strdup_printf("founding = auto\n"
                               "self = %u\nprogram = raft-kv\n"
                               "data = data/%s\n%slisten.clients = %s%s\n",
                               i + 1, name, members->str, scheme,
                               side->clients[i]);
        if (!g_file_set_contents(name, text, -1, NULL)) {
            errx(1, "cannot write the file %s", name);
        }
        require(server_start(&side->servers[i], name, "%s --config %s", program,
                             name));
    }
    for (unsigned i = 0; i < NODE_COUNT; i++) {
        require(server_await(&side->servers[i], side->clients[i]));
    }
}

static const char *
etcd_scheme(void)
{
    return over_tcp ? "http://127.0.0.1:" : "unix://";
}

static void
start_etcd(Side *side)
{
    g_autoptr(GString) members = g_string_new(NULL);
    const char *scheme = etcd_scheme();
    char addresses[NODE_COUNT][32];

    for (unsigned i = 0; i < NODE_COUNT; i++) {
        make_address(addresses[i]);
        g_string_append_printf(members, "%setcd%u=%s%s", i > 0 ? "," : "",
                               i + 1, scheme, addresses[i]);
    }
    for (unsigned i = 0; i < NODE_COUNT && side->skipped == NULL; i++) {
        g_autofree char *name = g_strdup_printf("etcd%u", i + 1);

        make_address(side->clients[i]);
        side->skipped = server_start(
            &side->servers[i], name,
            "etcd --name %s --data-dir data/%s --initial-cluster %s "
            "--listen-peer-urls %s%s --initial-advertise-peer-urls %s%s "
            "--listen-client-urls %s%s --advertise-client-urls %s%s",
            name, name, members->str, scheme, addresses[i], scheme,
            addresses[i], scheme, side->clients[i], scheme, side->clients[i]);
    }
    for (unsigned i = 0; i < NODE_COUNT && side->skipped == NULL; i++) {
        side->skipped = server_await(&side->servers[i], side->clients[i]);
    }
}

/* Stops the servers and removes their data. */
static void
stop(Side *ours, Side *etcd)
{
    for (unsigned i = 0; i < NODE_COUNT; i++) {
        server_stop(&ours->servers[i]);
        server_stop(&etcd->servers[i]);
    }
    g_spawn_command_line_sync("rm -rf data", NULL, NULL, NULL, NULL);
}

static bool
ours_leads(const Side *side, unsigned node)
{
    return kv_load_leads(side->clients[node]);
}

/* The log of etcd has a line for each change of its role. */
static bool
etcd_leads(const Side *side, unsigned node)
{
    g_autofree char *log = NULL;
    const char *last;

    if (!g_file_get_contents(side->servers[node].log, &log, NULL, NULL)) {
        return false;
    }
    last = g_strrstr(log, " became ");
    return last != NULL && g_str_has_prefix(last, " became leader");
}

/* Returns the address of the leader, or NULL if none is elected. */
static const char *
await_leader(const Side *side, bool (*leads)(const Side *, unsigned))
{
    for (unsigned i = 0; i < LEADER_MS / 10; i++) {
        if (leads(side, i % NODE_COUNT)) {
            return side->clients[i % NODE_COUNT];
        }
        g_usleep(10000);
    }
    return NULL;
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

static void
add_result(BenchSamples *figures, KvLoadResult result)
{
    bench_samples_add(&figures[RATE], result.per_second);
    bench_samples_add(&figures[P50], result.p50_us);
    bench_samples_add(&figures[P99], result.p99_us);
}

/* The CPU times include the warm-up, whose writes etcdbench does not count. So
 * the measured rate is assumed for it, on both sides. */
static void
add_cpu(BenchSamples *figures, double per_second, double servers, double load)
{
    double millions = per_second * (KV_LOAD_WARM_SECONDS + seconds) / 1e6;

    bench_samples_add(&figures[SERVERS_CPU], servers / millions);
    bench_samples_add(&figures[LOAD_CPU], load / millions);
}

static void
measure_ours(Side *side, unsigned number)
{
    const char *leader = await_leader(side, ours_leads);
    double servers = servers_cpu_seconds(side);
    clock_t load = clock();
    KvLoadResult result;

    if (leader == NULL) {
        errx(1, "the nodes elect no leader");
    }
    result = kv_load_run(leader, cases[number].client_count,
                         cases[number].connection_count, seconds);
    add_result(side->figures[number], result);
    add_cpu(side->figures[number], result.per_second,
            servers_cpu_seconds(side) - servers,
            (double)(clock() - load) / CLOCKS_PER_SEC);
}

/* Runs a program of the peers in the current folder, where the sockets are. On
 * a failure, returns false and skips @side from now on. */
G_GNUC_PRINTF(4, 5)
static bool
run_peer(Side *side, KvLoadResult *result, const char *program,
         const char *format, ...)
{
    g_autofree char *folder = g_shell_quote(peers.folder);
    g_autofree char *words = NULL, *command = NULL, *output = NULL;
    double errors = 0;
    va_list arguments;

    va_start(arguments, format);
    words = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    command = g_strdup_printf("%s/bin/%s %s", folder, program, words);
    if (!g_spawn_command_line_sync(command, &output, NULL, NULL, NULL) ||
        !bench_find(output, "ops/s=([0-9.]+)", &result->per_second) ||
        !bench_find(output, "p50=([0-9.]+)ms", &result->p50_us) ||
        !bench_find(output, "p99=([0-9.]+)ms", &result->p99_us)) {
        side->skipped = g_strdup_printf("%s printed no figure", program);
    } else if (bench_find(output, "errs=([0-9]+)", &errors) && errors > 0) {
        side->skipped = g_strdup_printf("%.0f writes failed", errors);
    }
    result->p50_us *= 1000;
    result->p99_us *= 1000;
    return side->skipped == NULL;
}

static void
measure_etcd(Side *side, unsigned number)
{
    const char *leader = await_leader(side, etcd_leads);
    double servers = servers_cpu_seconds(side);
    double load = server_children_cpu_seconds();
    KvLoadResult result = {0};

    if (leader == NULL) {
        side->skipped = g_strdup("the nodes elect no leader");
    } else if (run_peer(side, &result, "etcdbench", "%s%s %u %u %g %u",
                        etcd_scheme(), leader, cases[number].client_count,
                        cases[number].connection_count, seconds,
                        KV_LOAD_VALUE_BYTES)) {
        add_result(side->figures[number], result);
        add_cpu(side->figures[number], result.per_second,
                servers_cpu_seconds(side) - servers,
                server_children_cpu_seconds() - load);
    }
}

static void
measure_floor(Side *side, unsigned number)
{
    KvLoadResult result = {0};

    if (run_peer(side, &result, "logfloor", ". %u %u %g 1", NODE_COUNT - 1,
                 cases[number].client_count, seconds / 2)) {
        add_result(side->figures[number], result);
    }
}

static void
run_round(Side *ours, Side *etcd, Side *bare)
{
    if (etcd->skipped == NULL) {
        start_etcd(etcd);
    }
    start_ours(ours);
    for (unsigned i = 0; i < G_N_ELEMENTS(cases); i++) {
        if (only_case != NULL && strcmp(only_case, cases[i].name) != 0) {
            continue;
        }
        measure_ours(ours, i);
        if (etcd->skipped == NULL) {
            measure_etcd(etcd, i);
        }
        if (bare->skipped == NULL && cases[i].connection_count == 1) {
            measure_floor(bare, i);
        }
    }
    stop(ours, etcd);
}

static void
report_figures(BenchReport *report, const Side *side,
               void (*add)(BenchReport *, const char *, double))
{
    for (unsigned i = 0; i < G_N_ELEMENTS(cases); i++) {
        for (unsigned k = 0; k < FIGURE_COUNT; k++) {
            g_autofree char *name =
                g_strdup_printf("%s_%s", cases[i].name, figure_names[k]);

            if (side->figures[i][k].count > 0) {
                add(report, name, bench_samples_median(&side->figures[i][k]));
            }
        }
    }
}

static void
report_peer(BenchReport *report, const Side *ours, const Side *peer)
{
    if (peer->skipped != NULL) {
        bench_report_skipped(report, peer->name, peer->skipped);
        return;
    }
    report_figures(report, peer, bench_report_peer_metric);
    bench_report_peer(report, peer->name);
    for (unsigned i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autofree char *name =
            g_strdup_printf("%s_to_%s", cases[i].name, peer->name);

        bench_report_ratio(report, name,
                           bench_samples_median(&ours->figures[i][RATE]),
                           bench_samples_median(&peer->figures[i][RATE]));
    }
}

static void
parse_options(int argc, char **argv)
{
    const GOptionEntry entries[] = {
        {"node", 0, 0, G_OPTION_ARG_FILENAME, &node_program,
         "Measure this program instead of ./seedbed-node", "PATH"},
        {"case", 0, 0, G_OPTION_ARG_STRING, &only_case,
         "Measure only this case, such as 64_clients", "NAME"},
        {"rounds", 0, 0, G_OPTION_ARG_INT, &round_count,
         "Measure each case so often (3)", "N"},
        {"seconds", 0, 0, G_OPTION_ARG_DOUBLE, &seconds,
         "The length of a measurement after its warm-up (2)", "S"},
        {"tcp", 0, 0, G_OPTION_ARG_NONE, &over_tcp,
         "Use TCP on 127.0.0.1 instead of Unix sockets", NULL},
        {0}};
    g_autoptr(GOptionContext) context = g_option_context_new(NULL);
    g_autoptr(GError) error = NULL;
    bool known = false;

    if (bench_tiny()) {
        round_count = 1;
        seconds = 0.1;
    }
    g_option_context_add_main_entries(context, entries, NULL);
    if (!g_option_context_parse(context, &argc, &argv, &error)) {
        errx(254, "%s", error->message);
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(cases); i++) {
        known |= only_case == NULL || strcmp(only_case, cases[i].name) == 0;
    }
    if (!known) {
        errx(254,
             "found the case %s, expected 1_client, or 64 or 256 with _clients "
             "or _connections",
             only_case);
    }
    if (argc > 1 || round_count < 1 || round_count > 64 || !(seconds > 0)) {
        errx(254, "expected only options, 1 to 64 rounds and a positive time");
    }
    node_program =
        g_canonicalize_filename(node_program ?: "seedbed-node", NULL);
}

int
main(int argc, char **argv)
{
    static Side ours, etcd = {.name = "etcd"}, bare = {.name = "logfloor"};
    BenchReport report;

    parse_options(argc, argv);
    bench_peers_init(&peers);
    server_remove_later(peers.folder);
    etcd.skipped = bench_peers_make(&peers, "etcd", "bin/etcdbench");
    bare.skipped = bench_peers_make(&peers, "floor", "bin/logfloor");
    server_enter_folder();
    for (int i = 0; i < round_count; i++) {
        warnx("round %d of %d", i + 1, round_count);
        run_round(&ours, &etcd, &bare);
    }
    bench_report_init(&report, over_tcp ? "kv-tcp" : "kv");
    report_figures(&report, &ours, bench_report_metric);
    report_peer(&report, &ours, &etcd);
    report_peer(&report, &ours, &bare);
    bench_report_print(&report);
    return 0;
}
