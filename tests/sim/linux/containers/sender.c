/* SPDX-License-Identifier: Apache-2.0 */
/* sender SCENARIO WORD...
 *
 * Runs for 5 s, holds the clients, and obeys the words: "shift", "wait", "go"
 * (the clients go on), or a file to send like the run's first request. Prints
 * the output of the hosts, and then the new requests. */
#include <err.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "sim/linux/containers/world_sender.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/run/run.h"

static int output;

static void
go_on(World *world)
{
    g_autoptr(WorldVisit) visit = world_visit_watch(world);
    SimTime until = world_visit_now(world) + 20 * SIM_S;
    const Record *record;

    while ((record = world_visit_next(visit, until)) != NULL) {
        for (unsigned i = 0; record->input && i < record->fx->count; i++) {
            const Effect *effect = &record->fx->items[i];

            if (effect->kind == EFFECT_PROBE &&
                effect->probe.id == PROBE_PRINTED) {
                Slice line = record_payload(effect);

                printf("%.*s\n", (int)line.size, line.data);
            }
        }
    }
}

static void
visit(const RunOptions *options, World *world,
      G_GNUC_UNUSED const RunResult *result)
{
    static const char *const ends[] = {"waits", "answered", "broken",
                                       "refused"};
    const GPtrArray *all = world_requests_all(world);
    unsigned first = all->len;

    g_assert(first > 0);
    /* The run has captured the standard output. */
    stdout = fdopen(output, "w");
    world_visit_hold_clients(world, true);
    for (char **word = options->visit_user; *word != NULL; word++) {
        g_autofree char *text = NULL;

        if (strcmp(*word, "shift") == 0) {
            world_visit_shift(world);
        } else if (strcmp(*word, "go") == 0) {
            world_visit_hold_clients(world, false);
        } else if (g_file_get_contents(*word, &text, NULL, NULL)) {
            world_sender_send(world, all->pdata[0], slice_text(text));
        } else {
            go_on(world);
        }
    }
    for (unsigned i = first; i < all->len; i++) {
        const Exchange *one = all->pdata[i];

        printf("%s: %s %s%s\n",
               one->resent   ? "resent"
               : one->parent ? one->parent->name
                             : "test",
               one->name, ends[one->end], one->answer);
    }
    (void)fflush(stdout);
}

int
main(G_GNUC_UNUSED int count, char **words)
{
    static RunResult result;
    RunOptions options;
    GError *error = NULL;

    output = dup(STDOUT_FILENO);
    run_options_init(&options);
    options.scenario = words[1];
    options.no_folder = options.reads_requests = true;
    options.stops.end = 5 * SIM_S;
    options.plan_given = &(Plan){0};
    options.visit = visit;
    options.visit_user = words + 2;
    if (run_scenario(&options, &result, &error) >= RUN_BAD_ARGUMENTS) {
        errx(1, "%s", error->message);
    }
    return 0;
}
