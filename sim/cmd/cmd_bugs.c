/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed bugs`: prints the planted bugs, one in each line. With --measure,
 * measures how soon each is found. */
#include <inttypes.h>
#include <json-glib/json-glib.h>
#include <stdio.h>
#include <unistd.h>

#include "nodes/bugs.h"
#include "nodes/tables/json_tokens.h"
#include "sim/cmd/command.h"
#include "sim/search/bugs_measure.h"
#include "sim/search/bugs_report.h"
#include "sim/util/json_text.h"
#include "sim/util/terminal.h"

#define VERB "bugs"

/* The options, as they were given. */
typedef struct Given {
    gboolean json, measure, quiet;
    char **bugs;
    char *tries, *cap, *seeds, *jobs, *shrink, *out;
} Given;

static bool judge(const Given *given, BugsMeasureOptions *options);
static int *chosen(char **names, unsigned *count);
static int measure(const Given *given);
static int conclude(const Given *given, const BugsMeasureOptions *options,
                    const GArray *tries);
static void show(void *user, const BugsMeasureProgress *progress);
static void print_table(void);
static void print_json(void);
static void given_clear(Given *given);

int
cmd_bugs(int argc, char **argv)
{
    Given given = {0};
    const GOptionEntry entries[] = {
        COMMAND_JSON(&given.json),
        {"measure", 0, 0, G_OPTION_ARG_NONE, &given.measure,
         "measure how many seeds and CPU-seconds it takes to find each bug "
         "(the build needs --enable-bugs)",
         NULL},
        {"bug", 0, 0, G_OPTION_ARG_STRING_ARRAY, &given.bugs,
         "measure only this bug; may be repeated", "NAME"},
        {"tries", 0, 0, G_OPTION_ARG_STRING, &given.tries,
         "number of independent tries per bug (default 20)", "N"},
        {"cap", 0, 0, G_OPTION_ARG_STRING, &given.cap,
         "CPU time after which a try gives up (default 300s)", "TIME"},
        {"seeds", 0, 0, G_OPTION_ARG_STRING, &given.seeds,
         "seeds after which a try gives up (default 1000000)", "N"},
        {"shrink", 0, 0, G_OPTION_ARG_STRING, &given.shrink,
         "shrink the failures that the first N tries find (default 3)", "N"},
        {"jobs", 'j', 0, G_OPTION_ARG_STRING, &given.jobs,
         "number of parallel tries (default: one per core)", "N"},
        {"out", 'o', 0, G_OPTION_ARG_FILENAME, &given.out,
         "the folder for README.md, bugs.csv and finished tries; tries found "
         "there are not repeated (default out/bugs)",
         "DIR"},
        COMMAND_QUIET(&given.quiet),
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    int status;

    if (command_parse(&argc, &argv, "",
                      "seedbed bugs\n  seedbed bugs --measure --bug "
                      "raft-double-vote --tries 5",
                      entries, NULL, 0, 0, NULL, &status)) {
        status = RUN_PASS;
        if (given.measure) {
            status = measure(&given);
        } else if (given.bugs != NULL || given.tries != NULL ||
                   given.cap != NULL || given.seeds != NULL ||
                   given.jobs != NULL || given.shrink != NULL ||
                   given.out != NULL) {
            command_complain(
                VERB,
                "found an option of --measure, expected --measure with it");
            status = RUN_BAD_ARGUMENTS;
        } else if (given.json) {
            print_json();
        } else {
            print_table();
        }
    }
    given_clear(&given);
    return status;
}

static int
measure(const Given *given)
{
    BugsMeasureOptions options = {.tries = 20,
                                  .shrink = 3,
                                  .cap_ns = 300 * SIM_S,
                                  .seeds_most = BUGS_MEASURE_SEEDS,
                                  .out = given->out != NULL ? given->out
                                                            : "out/bugs"};
    g_autofree int *bugs = NULL;
    g_autoptr(GArray) tries = NULL;
    g_autoptr(GError) error = NULL;

    if (!SEEDBED_BUGS) {
        command_complain(VERB, "--measure: this build has no planted bugs; "
                               "configure with --enable-bugs");
        return RUN_BAD_ARGUMENTS;
    }
    bugs = chosen(given->bugs, &options.bug_count);
    options.bugs = bugs;
    if (bugs == NULL || !judge(given, &options)) {
        return RUN_BAD_ARGUMENTS;
    }
    if (!given->quiet && !given->json) {
        options.progress = show;
    }
    options.stop = command_catch_stop();
    tries = bugs_measure(&options, &error);
    if (options.progress != NULL && isatty(STDERR_FILENO)) {
        terminal_redraw("%s", "");
    }
    if (tries == NULL) {
        command_complain(VERB, "%s", error->message);
        return RUN_BAD_ARGUMENTS;
    }
    return conclude(given, &options, tries);
}

static int
conclude(const Given *given, const BugsMeasureOptions *options,
         const GArray *tries)
{
    g_autoptr(GArray) rows = bugs_report_rows(tries);
    unsigned missed = bugs_report_missed(rows);
    g_autoptr(GError) error = NULL;

    if (rows->len == 0) {
        command_complain(VERB, "stopped before a try had ended; run the same "
                               "command again to continue");
        return RUN_UNKNOWN;
    }
    if (!bugs_report_write(options, rows, &error)) {
        command_complain(VERB, "%s", error->message);
        return RUN_INTERNAL;
    }
    if (given->json) {
        g_autoptr(GString) out = g_string_new(NULL);

        json_tokens_quote(out, slice_text(options->out));
        printf("{\"out\":%s,\"tries\":%u,\"bugs\":%u,\"missed\":%u}\n",
               out->str, tries->len, rows->len, missed);
    } else if (!given->quiet) {
        bugs_report_print(stdout, rows);
        printf("\n%u tries of %u planted bugs. For %u of them, at least half "
               "of the tries found nothing. Details: %s/README.md\n",
               tries->len, rows->len, missed, options->out);
    }
    if (tries->len < options->bug_count * options->tries) {
        command_complain(VERB,
                         "stopped; run the same command again to continue");
        return RUN_UNKNOWN;
    }
    return missed > 0 ? RUN_VIOLATED : RUN_PASS;
}

static bool
judge(const Given *given, BugsMeasureOptions *options)
{
    uint64_t tries = options->tries, jobs = 0, shrink = options->shrink;

    if (!command_option_number(VERB, "--tries", given->tries, 1, 1000,
                               &tries) ||
        !command_option_number(VERB, "--jobs", given->jobs, 1, 1024, &jobs) ||
        !command_option_number(VERB, "--seeds", given->seeds, 1,
                               BUGS_MEASURE_SEEDS, &options->seeds_most)) {
        return false;
    }
    if (!command_option_number(VERB, "--shrink", given->shrink, 0, 1000,
                               &shrink) ||
        !command_option_time(VERB, "--cap", given->cap, "\"300 s\"",
                             &options->cap_ns)) {
        return false;
    }
    options->tries = (unsigned)tries;
    options->jobs = (unsigned)jobs;
    options->shrink = (unsigned)shrink;
    return true;
}

/* Returns the numbers of the bugs in @names, or of all bugs if it is NULL.
 * Returns NULL after one line about an unknown name. */
static int *
chosen(char **names, unsigned *count)
{
    unsigned named = names != NULL ? g_strv_length(names) : BUG_COUNT;
    int *bugs = g_new(int, named);

    *count = 0;
    for (unsigned i = 0; i < named; i++) {
        int bug = names != NULL ? bugs_find(names[i]) : (int)i;
        bool known = false;

        if (bug < 0) {
            command_complain(
                VERB,
                "--bug: found '%s', expected a name listed by `seedbed bugs`",
                names[i]);
            g_free(bugs);
            return NULL;
        }
        for (unsigned k = 0; k < *count; k++) {
            known = known || bugs[k] == bug;
        }
        if (!known) {
            bugs[(*count)++] = bug;
        }
    }
    return bugs;
}

/* Prints the last try. On a terminal, it replaces the line before. */
static void
show(void *user, const BugsMeasureProgress *progress)
{
    const BugsTry *last = progress->last;
    g_autofree char *text = NULL;

    (void)user;
    if (last == NULL) {
        if (progress->there > 0) {
            fprintf(stderr, "%u of %u tries were done earlier\n",
                    progress->there, progress->total);
        }
        return;
    }
    text = g_strdup_printf("%u/%u  %s try %u: %s after %" PRIu64
                           " seeds, %.2f CPU-s",
                           progress->done + progress->there, progress->total,
                           bugs_row(last->bug)->name, last->number,
                           last->found ? last->check : "not found", last->seeds,
                           (double)last->cpu_ns / 1e9);
    if (isatty(STDERR_FILENO)) {
        terminal_redraw("%s", text);
    } else {
        fprintf(stderr, "%s\n", text);
    }
}

static void
print_table(void)
{
    for (int i = 0; i < BUG_COUNT; i++) {
        const BugRow *row = bugs_row(i);

        printf("%-26s %-4s  %-67s  %s\n", row->name, row->protocol, row->broken,
               row->source);
    }
    puts(SEEDBED_BUGS ? "\nCompiled in: switch one on with seedbed run "
                        "SCENARIO --bug NAME."
                      : "\nNot in this build: configure with --enable-bugs to "
                        "compile them in.");
}

static void
print_json(void)
{
    JsonBuilder *json = json_builder_new();

    json_builder_begin_object(json);
    MEMBER("compiled_in", boolean, SEEDBED_BUGS);
    json_text_array(json, "bugs");
    for (int i = 0; i < BUG_COUNT; i++) {
        const BugRow *row = bugs_row(i);

        json_builder_begin_object(json);
        MEMBER("name", string, row->name);
        MEMBER("protocol", string, row->protocol);
        MEMBER("scenario", string, row->scenario);
        MEMBER("broken", string, row->broken);
        MEMBER("source", string, row->source);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
    json_builder_end_object(json);
    json_text_print(json);
}

static void
given_clear(Given *given)
{
    g_strfreev(given->bugs);
    g_free(given->tries);
    g_free(given->cap);
    g_free(given->seeds);
    g_free(given->jobs);
    g_free(given->shrink);
    g_free(given->out);
}
