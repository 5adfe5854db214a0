/* SPDX-License-Identifier: Apache-2.0 */
/* Measures 10 to 10,000 nodes that ping random peers. The peer is the same
 * program for madsim, ping/ping_madsim.rs in the peers' folder. */
#include <stdlib.h>

#include "tests/bench/bench.h"
#include "tests/bench/launch.h"

#define SCENARIO BENCH_SOURCE_TOP "/tests/bench/ping.yaml"
/* Nodes times virtual seconds: 1.6 million deliveries. */
#define WORK 100000u

static const char build_peer[] =
    "cd ping\n"
    "printf '%s\\n' '[package]' 'name = \"ping\"' 'version = \"0.1.0\"' "
    "'edition = \"2021\"' '[[bin]]' 'name = \"ping\"' "
    "'path = \"ping_madsim.rs\"' '[dependencies]' 'madsim = \"=0.2.34\"' "
    "'[profile.release]' 'lto = true' >Cargo.toml\n"
    "RUSTFLAGS='--cfg madsim' cargo build --quiet --release --target-dir out";

typedef struct Side {
    BenchSamples microseconds; /* of CPU time for each delivery */
    double mib;
} Side;

static void
note(Side *side, Launch launch)
{
    g_assert(launch.messages > 0);
    bench_samples_add(&side->microseconds,
                      launch.cpu_seconds * 1e6 / launch.messages);
    side->mib = launch.kib / 1024;
}

static Launch
run_ours(const char *self, unsigned nodes, unsigned seconds, const char *more)
{
    g_autofree char *here = g_path_get_dirname(self);
    g_autofree char *module = g_build_filename(here, "pinger.so", NULL);
    g_autofree char *path = g_canonicalize_filename(module, NULL);
    g_autofree char *program = g_strconcat("--set=nodes.program=", path, NULL);
    g_autofree char *count = g_strdup_printf("--set=nodes.count=%u", nodes);
    g_autofree char *time = g_strdup_printf("--set=duration=%us", seconds);
    const char *options[] = {program, count, time, more, NULL};

    return launch_run(self, SCENARIO, options, "--set=duration=1s");
}

static Launch
run_peer(const char *folder, unsigned nodes, unsigned seconds)
{
    g_autofree char *quoted = g_shell_quote(folder);
    g_autofree char *script =
        g_strdup_printf("cd %s; exec ping/out/release/ping %u %u 100000 >said",
                        quoted, nodes, seconds);
    Launch launch = launch_shell(script);

    launch.messages = bench_shell(folder, "tr ' ' '\\t' <said");
    return launch;
}

static char *
name_of(const char *what, unsigned nodes)
{
    static char name[64];

    g_snprintf(name, sizeof name, "%s_%u", what, nodes);
    return name;
}

/* @peer is NULL if it is missing. */
static void
compare(BenchReport *report, const char *self, const char *peer, unsigned nodes)
{
    Side ours = {0}, theirs = {0};
    double our_time, their_time;

    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        note(&ours, run_ours(self, nodes, WORK / nodes, NULL));
        if (peer != NULL) {
            note(&theirs, run_peer(peer, nodes, WORK / nodes));
        }
    }
    our_time = bench_samples_median(&ours.microseconds);
    their_time = bench_samples_median(&theirs.microseconds);
    bench_report_metric(report, name_of("us_per_delivery", nodes), our_time);
    bench_report_metric(report, name_of("mib", nodes), ours.mib);
    if (peer != NULL) {
        bench_report_peer_metric(report, name_of("us_per_delivery", nodes),
                                 their_time);
        bench_report_peer_metric(report, name_of("mib", nodes), theirs.mib);
        bench_report_ratio(report, name_of("speed_to_madsim", nodes),
                           their_time, our_time);
        bench_report_ratio(report, name_of("memory_to_madsim", nodes), ours.mib,
                           theirs.mib);
    }
}

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    static const char faults[] =
        "--set=faults.timed=[{at: 1 s, kind: partition, nodes: minority, for: "
        "3 s}, {at: 5 s, kind: link, nodes: all, to: all, netem: loss 1%, for: "
        "3 s}]";
    g_autofree char *cargo = g_find_program_in_path("cargo");
    const unsigned most = bench_size(10000);
    const char *peer;
    BenchReport report;
    BenchPeers peers;

    bench_peers_init(&peers);
    peer = cargo != NULL ? peers.folder : NULL;
    if (peer != NULL) {
        (void)bench_shell(peer, build_peer);
    }
    bench_report_init(&report, "ping");
    for (unsigned nodes = 10; nodes <= most; nodes *= 10) {
        compare(&report, argv[0], peer, nodes);
    }
    bench_report_metric(&report, "mib_in_100_s",
                        run_ours(argv[0], most, 100, NULL).kib / 1024);
    bench_report_metric(&report, "mib_with_faults",
                        run_ours(argv[0], most, 10, faults).kib / 1024);
    bench_report_metric(
        &report, "mib_with_streams",
        run_ours(argv[0], most, 10, "--set=nodes.config.streams=1").kib / 1024);
    if (peer != NULL) {
        bench_report_peer(&report, "madsim");
    } else {
        bench_report_skipped(&report, "madsim", peers.why ?: "no cargo");
    }
    bench_report_print(&report);
    bench_peers_clear(&peers);
    return EXIT_SUCCESS;
}
