/* SPDX-License-Identifier: Apache-2.0 */
/* The CPU time of events.query while a million events are stored: from the
 * request's JSON to that of an answer with 100 events, without Raft. */
#include <stdio.h>
#include <sys/resource.h>
#include <time.h>

#include "tests/bench/bench.h"
#include "tests/nodes/platform/replica.h"

#define STORED  bench_size(1000000)
#define QUERIES bench_size(1000)
#define PAGE    100u
#define GROUPS  (STORED / PAGE) /* a group's events are spread over all times */
#define GOAL_US 1000

/* A batch comes each 100 ms. */
static void
fill(Replica *replica)
{
    g_autoptr(GString) batch = g_string_new(NULL);

    for (unsigned first = 0; first < STORED; first += PAGE) {
        g_string_assign(batch, "{'events':[");
        for (unsigned i = first; i < first + PAGE; i++) {
            g_string_append_printf(
                batch,
                "%s{'type':'type%u','correlation_id':'request%u','metadata':"
                "{'order':'%u'},'data':{'instrument':'AAPL','volume':%u}}",
                i > first ? "," : "", i % 10, i % GROUPS, i % GROUPS, i);
        }
        replica->now += 100 * SIM_MS;
        replica_call(replica, "events.store_batch",
                     g_string_append(batch, "]}")->str);
    }
    g_assert(strstr(replica_call(replica, "events.stats", "{}"),
                    "'evicted':0") != NULL);
}

/* Returns microseconds for each query. Its JSON is @prefix, a random one of
 * @count numbers that begin at @first and are @step apart, and @suffix. */
static double
measure(Replica *replica, const char *prefix, uint64_t first, uint64_t step,
        unsigned count, const char *suffix)
{
    BenchSamples samples = {0};
    Stream dice = {.key = 1};
    char query[100];

    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        clock_t start = clock();

        for (unsigned i = 0; i < QUERIES; i++) {
            snprintf(query, sizeof(query), "%s%" G_GUINT64_FORMAT "%s", prefix,
                     first + step * stream_below(&dice, count), suffix);
            replica_call(replica, "events.query", query);
        }
        bench_samples_add(&samples, (double)(clock() - start) * 1e6 /
                                        CLOCKS_PER_SEC / QUERIES);
    }
    g_assert_cmpstr(replica_call(replica, "events.count", query), ==,
                    "{'count':100}");
    return bench_samples_median(&samples);
}

int
main(void)
{
    static const char *const names[] = {"by_type_us", "by_time_us",
                                        "by_correlation_us", "by_metadata_us"};
    Replica *replica = replica_new((const Declared *[]){&events_service, NULL},
                                   "events_memory = 1 GiB");
    double times[G_N_ELEMENTS(names)];
    BenchReport report;
    struct rusage usage;
    bool slow = false;

    fill(replica);
    times[0] = measure(replica, "{'type':'type", 0, 1, 10, "'}");
    times[1] = measure(replica, "{'created_before':", WALL + SIM_S,
                       100 * SIM_MS, GROUPS, "}");
    times[2] =
        measure(replica, "{'correlation_id':'request", 0, 1, GROUPS, "'}");
    times[3] = measure(replica, "{'metadata':{'order':'", 0, 1, GROUPS, "'}}");
    bench_report_init(&report, "events");
    for (unsigned i = 0; i < G_N_ELEMENTS(names); i++) {
        bench_report_metric(&report, names[i], times[i]);
        slow |= times[i] >= GOAL_US && !bench_tiny();
    }
    getrusage(RUSAGE_SELF, &usage);
    bench_report_metric(&report, "memory_mib", (double)usage.ru_maxrss / 1024);
    bench_report_print(&report);
    replica_free(replica);
    if (slow) {
        fprintf(stderr, "bench_events: a query takes %d us or more\n", GOAL_US);
    }
    return slow;
}
