/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed test`: a sweep that first tries a fault at each request. */
#include <inttypes.h>

#include "sim/cmd/cmd_sweep.h"
#include "sim/linux/util/suite_progress.h"
#include "sim/seedbed_test/tries/tries.h"

#define VERB "test"

static char *record;

/* Names parallel tests once. Returns the progress, which the caller owns. */
static char *
follow_baseline(Sweep *sweep, uint64_t wall_ns)
{
    static bool told;
    unsigned tests = suite_progress->tests;
    unsigned count = tests ?: suite_progress->requests;
    g_autofree char *so_far =
        g_strdup_printf(": %u %s%s so far", count,
                        tests > 0 ? "test" : "request", count == 1 ? "" : "s");

    if (suite_progress->parallel && !told) {
        g_autofree char *news =
            g_strconcat("requests that overlap are not judged; if tests run "
                        "in parallel, run them one by one: ",
                        suite_progress_serial_option(), NULL);

        sweep_tell(sweep, news);
        told = true;
    }
    return g_strdup_printf("running the tests without faults for %" PRIu64
                           "s%s",
                           wall_ns / SIM_S, count > 0 ? so_far : "");
}

static bool
go_on(void *sweep, const TriesProgress *progress)
{
    g_autofree char *routes =
        g_strdup_printf("%" PRIu64 " of %" PRIu64 " writing routes  ",
                        progress->routes[0], progress->routes[1]);
    g_autofree char *text =
        progress->baseline_ns > 0
            ? follow_baseline(sweep, progress->baseline_ns)
        : progress->done == progress->total
            ? g_strdup("saving the results")
            : g_strdup_printf("%s%" PRIu64 "/%" PRIu64
                              " tries  bugs: %u  suspects: %u",
                              progress->thorough        ? "second pass: "
                              : progress->routes[1] > 0 ? routes
                                                        : "",
                              progress->done, progress->total, progress->bugs,
                              progress->suspects);

    if (progress->news != NULL) {
        sweep_tell(sweep, progress->news);
    }
    return sweep_goes_on(sweep, text);
}

static int
try_requests(Sweep *sweep, const SweepWork *work, Results *results,
             uint64_t deadline, GError **error)
{
    suite_progress_share();
    return tries_run(work, results, record, deadline, go_on, sweep, error);
}

static int
cmd_test(int argc, char **argv)
{
    SweepGiven given = {.shared.verb = VERB, .output.verb = VERB};
    gboolean strict = FALSE; /* findings_read() finds it in the command */
    const GOptionEntry entries[] = {
        {"for", 0, 0, G_OPTION_ARG_STRING, &given.duration,
         "start no more runs after this time (default 10m)", "TIME"},
        {"repeat", 0, 0, G_OPTION_ARG_STRING, &given.repeat,
         "the most seeds with random faults in the spare time; 0: none", "N"},
        {"strict", 0, 0, G_OPTION_ARG_NONE, &strict,
         "let suspects fail the test, too", NULL},
        {"jobs", 'j', 0, G_OPTION_ARG_STRING, &given.jobs,
         "number of worker processes (default: one per core)", "N"},
        {"shard", 0, 0, G_OPTION_ARG_STRING, &given.shard,
         "do the K-th of N parts of the work", "K/N"},
        {"resume", 0, 0, G_OPTION_ARG_NONE, &given.resume,
         "continue the test in the folder, if there is one", NULL},
        {"restart", 0, 0, G_OPTION_ARG_NONE, &given.restart,
         "replace the folder even if its test is not finished", NULL},
        {"seed", 's', 0, G_OPTION_ARG_STRING, &given.shared.seed,
         "the seed of the tries, and the first random one (default 1)", "N"},
        {"set", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &given.shared.sets,
         "set any key of the scenario; may be repeated", "path.to.key=VALUE"},
        {"known", 0, 0, G_OPTION_ARG_FILENAME, &given.shared.known_path,
         "accept these findings (default: " KNOWN_FAILURES_FILE ")", "FILE"},
        {"record", 0, 0, G_OPTION_ARG_FILENAME, &record,
         "what earlier tests have tried (default: in the cache)", "FILE"},
        {"out", 'o', 0, G_OPTION_ARG_FILENAME, &given.shared.out,
         "the folder (default out/<scenario>/test)", "DIR"},
        {"junit", 0, 0, G_OPTION_ARG_FILENAME, &given.output.junit,
         "also write the results as JUnit's XML", "FILE"},
        {"json", 0, 0, G_OPTION_ARG_NONE, &given.shared.json,
         "print one JSON object and nothing else", NULL},
        {"quiet", 'q', 0, G_OPTION_ARG_NONE, &given.shared.quiet,
         "print nothing but errors", NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    g_autofree char *command = command_typed(argv);
    SweepOptions options = {
        .command = command, .for_ns = 600 * SIM_S, .test = try_requests};
    char *scenario;
    int status;

    sweep_output_discard_junit(argv);
    if (command_parse(&argc, &argv, "[SCENARIO]",
                      "seedbed test --run api -- pytest\n"
                      "  seedbed test --for 1h --junit faults.xml -- npm test",
                      entries, NULL, 0, 1, &scenario, &status)) {
        if (scenario != NULL) {
            status = cmd_sweep_run(&given, scenario, options);
        } else {
            command_complain(VERB, "found no Compose file, expected one in "
                                   "this folder, -f FILE or a scenario");
        }
    }
    g_clear_pointer(&record, g_free);
    cmd_sweep_clear(&given);
    return status;
}

COMMAND_PROVIDE("test", cmd_test)
