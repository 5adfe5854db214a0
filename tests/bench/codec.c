/* SPDX-License-Identifier: Apache-2.0 */
/* TLV messages that are built and parsed per second, in memory. The peer is a
 * minimal codec for messages with the same value, with zlib's CRC-32 and
 * with one from tables. */
#include <string.h>

#include "nodes/tlv/tlv_instrument.h"
#include "tests/bench/bench.h"

#define COUNT 2000000
#define SLOTS 4096u
#define VALUE 24
#define SIZE  (TLV_HEADER_SIZE + 2 + VALUE)

static uint8_t messages[SLOTS][160], values[SLOTS][VALUE];

static void
build(unsigned i)
{
    TlvBuilder builder = tlv_begin(messages[i % SLOTS], SIZE);

    tlv_add(&builder, TLV_TYPE_ORDER_STATUS, values[i % SLOTS], VALUE);
    TlvError error = tlv_finish(&builder, &(TlvHeader){.sequence = i});

    g_assert(error == TLV_OK);
}

static void
parse(unsigned i)
{
    TlvMessage message;
    TlvItem item;
    bool good = tlv_parse(messages[i % SLOTS], SIZE, &message) == TLV_OK &&
                tlv_find(&message, TLV_TYPE_ORDER_STATUS, &item);

    g_assert(good && item.value[0] == (uint8_t)i);
}

static void
route(unsigned i)
{
    const char *topic = tlv_topic(messages[i % SLOTS], SIZE);

    g_assert(topic != NULL);
}

static void
instrument(unsigned i)
{
    TlvInstrument id = tlv_instrument_unpack(messages[i % SLOTS] + 8);
    uint64_t number = tlv_instrument_to_u64(id);

    g_assert(tlv_instrument_from_u64(number).asset_id % SLOTS == i % SLOTS);
}

/* Runs the peer too, if there is a @pattern for its output and @why is not
 * set. */
static void
measure(BenchReport *report, const char *name, void (*operation)(unsigned),
        BenchPeers *peers, const char *pattern, char **why)
{
    static const char *const checksums[] = {"zlib", "slice"};
    BenchSamples ours = {0}, theirs[2] = {0};
    const unsigned count = bench_size(COUNT);

    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        double start = bench_seconds(), millions;

        for (unsigned i = 0; i < count; i++) {
            operation(i);
        }
        bench_samples_add(&ours, count / (bench_seconds() - start));
        for (unsigned i = 0; i < 2 && pattern != NULL && *why == NULL; i++) {
            const char *arguments[] = {"bin/tlv", G_STRINGIFY(COUNT),
                                       G_STRINGIFY(VALUE), checksums[i], NULL};

            if (bench_peers_run(peers, arguments, pattern, &millions, why)) {
                bench_samples_add(&theirs[i], millions * 1e6);
            }
        }
    }
    bench_report_metric(report, name, bench_samples_median(&ours));
    for (unsigned i = 0; i < 2 && theirs[i].count > 0; i++) {
        g_autofree char *both = g_strdup_printf("%s_%s", name, checksums[i]);
        double rate = bench_samples_median(&theirs[i]);

        bench_report_peer_metric(report, both, rate);
        bench_report_ratio(report, both, bench_samples_median(&ours), rate);
    }
}

int
main(void)
{
    BenchReport report;
    BenchPeers peers;

    for (unsigned i = 0; i < SLOTS; i++) {
        memset(values[i], (uint8_t)i, VALUE);
    }
    bench_report_init(&report, "codec");
    bench_peers_init(&peers);
    g_autofree char *why = bench_peers_make(&peers, "floor", "bin/tlv");

    measure(&report, "built_per_s", build, &peers, "build=([0-9.]+)", &why);
    measure(&report, "parsed_per_s", parse, &peers, "parse=([0-9.]+)", &why);
    measure(&report, "routed_per_s", route, &peers, NULL, &why);
    measure(&report, "instruments_per_s", instrument, &peers, NULL, &why);
    if (why == NULL) {
        bench_report_peer(&report, "tlv");
    } else {
        bench_report_skipped(&report, "tlv", why);
    }
    bench_report_print(&report);
    bench_peers_clear(&peers);
    return 0;
}
