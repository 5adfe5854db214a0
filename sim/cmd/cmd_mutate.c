/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed mutate`: plants bugs at the border of the node programs, and prints
 * which of them the scenario notices. */
#include <inttypes.h>
#include <stdio.h>

#include "sim/cmd/command.h"
#include "sim/run/stored_code.h"
#include "sim/scenario/catalogue.h"
#include "sim/scenario/plan_draw.h"
#include "sim/search/mutate.h"
#include "sim/util/json_text.h"
#include "sim/util/shell_word.h"

#define VERB "mutate"

static const struct {
    const char *json, *words;
} outcomes[MUTATE_OUTCOMES] = {
    {"noticed", "noticed"},
    {"got_away", "got away"},
    {"unknown", "without a verdict"},
    {"not_tried", "not tried in time"},
    {"no_effect", "never took effect"},
};

/* Returns the command for one run, which the caller owns. @mutation may be
 * NULL. */
static char *
run_command(const RunOptions *run, uint64_t seed, const char *mutation)
{
    g_autofree char *start = shell_word_command("run", run->scenario);
    GString *command = g_string_new(start);

    g_string_append_printf(command, " --seed %" PRIu64, seed);
    if (run->isolation == ENGINE_PROCESS) {
        g_string_append(command, " --isolation process");
    }
    for (char **set = run->sets; set != NULL && *set != NULL; set++) {
        shell_word(command, "--set");
        shell_word(command, *set);
    }
    if (mutation != NULL) {
        g_string_append_printf(command, " --set mutation=%s", mutation);
    }
    return g_string_free(command, FALSE);
}

/* Returns why the result is empty or incomplete, or NULL. The caller owns the
 * text. */
static char *
problem_of(const RunOptions *run, char **only, const MutateResult *result)
{
    const MutateRun *obstacle = &result->obstacle;

    if (obstacle->status != RUN_PASS) {
        g_autofree char *command = run_command(run, obstacle->seed, NULL);

        return g_strdup_printf(
            "the scenario must pass without a mutation, but "
            "%s; see `%s`",
            obstacle->status == RUN_VIOLATED ? "is violated" : "has no verdict",
            command);
    }
    if (result->seeds == 0) {
        return g_strdup("no run has ended in time (try a longer --for)");
    }
    if (result->rows->len == 0 && only == NULL) {
        return g_strdup("no mutation applies: the nodes use no messages, files "
                        "or timers, or --skip leaves none");
    }
    for (; only != NULL && *only != NULL; only++) {
        bool found = false;

        for (unsigned i = 0; i < result->rows->len; i++) {
            found |= g_pattern_match_simple(
                *only, ((MutateRow *)result->rows->pdata[i])->name);
        }
        if (!found) {
            return g_strdup_printf("--only: '%s' matches no mutation, or only "
                                   "skipped ones; a run without it lists them",
                                   *only);
        }
    }
    return result->incomplete
               ? g_strdup_printf("only the first %u mutations of each seed "
                                 "were tried",
                                 MUTANT_COUNTS_MAX)
               : NULL;
}

static void
print_row(const RunOptions *run, const MutateRow *row, bool power_loss)
{
    g_autofree char *command = run_command(run, row->run.seed, row->name);
    MutationKind kind = mutation_kind(row->name);

    printf("  %-38s ", row->name);
    if (row->outcome == MUTATE_NOTICED) {
        printf("by %s, seed %" PRIu64 "\n", row->run.check, row->run.seed);
        return;
    }
    puts(mutation_kind_text(kind));
    if (row->outcome == MUTATE_NO_EFFECT) {
        puts("      no node restarted while it had data in this file");
    } else if (row->outcome == MUTATE_UNKNOWN) {
        printf("      %s\n      %s\n", row->run.message, command);
    } else if (row->outcome == MUTATE_GOT_AWAY) {
        printf("      took effect %" PRIu64 " time%s in %" PRIu64 " seed%s",
               row->times, row->times == 1 ? "" : "s", row->passed,
               row->passed == 1 ? "" : "s");
        if (row->unknown > 0) {
            printf("; %" PRIu64 " more had no verdict", row->unknown);
        }
        if (kind <= MUTATION_NO_SYNC && !power_loss) {
            printf("; no node lost power (add a fault `crash`)");
        } else if (g_str_has_prefix(row->name, "no-sync:/folders")) {
            printf("; it matters most with disk.model `strict`");
        }
        printf("\n      %s\n", command);
    }
}

/* Returns true if the nodes write files, but no seed had a power loss. */
static bool
lacks_power_loss(const MutateResult *result)
{
    bool writes = false;

    for (unsigned i = 0; i < result->rows->len; i++) {
        const MutateRow *row = result->rows->pdata[i];

        writes |= mutation_kind(row->name) <= MUTATION_LOST_FILE;
    }
    return writes && !result->power_loss;
}

static void
print_text(const RunOptions *run, const MutateResult *result,
           const unsigned *totals)
{
    unsigned at = 0;

    for (unsigned i = 0; i < MUTATE_OUTCOMES; i++) {
        if (totals[i] > 0) {
            printf("%u %s:\n", totals[i], outcomes[i].words);
            for (unsigned k = 0; k < totals[i]; k++) {
                print_row(run, result->rows->pdata[at++], result->power_loss);
            }
            putchar('\n');
        }
    }
    printf("The scenario noticed %u of %u mutations in %" PRIu64 " seed%s.\n",
           totals[MUTATE_NOTICED], at, result->seeds,
           result->seeds == 1 ? "" : "s");
    if (lacks_power_loss(result)) {
        puts("The nodes write files, but none lost power, so a missing sync "
             "goes unnoticed.\nAdd a fault `crash`, or `nemesis: [all]`; with "
             "these, run more seeds.");
    }
    if (totals[MUTATE_GOT_AWAY] > 0) {
        puts("A mutation that got away may need another check, fault or seed "
             "(try --only NAME --guided).\nOr it is harmless: a correct system "
             "tolerates some. Leave those out with --skip.");
    }
}

static void
print_json(const RunOptions *run, const MutateResult *result,
           const unsigned *totals, const char *problem)
{
    JsonBuilder *json = json_builder_begin_object(json_builder_new());

    json_text_member(json, "problem", problem);
    json_text_number(json, "seeds", (gint64)result->seeds);
    MEMBER("lacks_power_loss", boolean, lacks_power_loss(result));
    for (unsigned i = 0; i < MUTATE_OUTCOMES; i++) {
        json_text_number(json, outcomes[i].json, (gint64)totals[i]);
    }
    json_text_array(json, "mutations");
    for (unsigned i = 0; i < result->rows->len; i++) {
        const MutateRow *row = result->rows->pdata[i];
        g_autofree char *command = run_command(run, row->run.seed, row->name);
        g_autofree char *seed = g_strdup_printf("%" PRIu64, row->run.seed);

        json_builder_begin_object(json);
        json_text_member(json, "name", row->name);
        json_text_member(json, "outcome", outcomes[row->outcome].json);
        json_text_number(json, "passed", (gint64)row->passed);
        json_text_number(json, "unknown", (gint64)row->unknown);
        json_text_number(json, "times", (gint64)row->times);
        if (row->outcome != MUTATE_NO_EFFECT) {
            json_text_member(json, "seed", seed);
            json_text_member(json, "check", row->run.check);
            json_text_member(json, "message", row->run.message);
            json_text_member(json, "command", command);
        }
        json_builder_end_object(json);
    }
    json_text_print(json_builder_end_object(json_builder_end_array(json)));
}

static int
conclude(const CommandOptions *given, const MutateOptions *options,
         const MutateResult *result)
{
    const RunOptions *run = &options->run;
    g_autofree char *problem = problem_of(run, options->only, result);
    unsigned totals[MUTATE_OUTCOMES] = {0};

    if (result->obstacle.status >= RUN_BAD_ARGUMENTS) {
        command_complain(VERB, "%s", result->obstacle.message);
        return result->obstacle.status;
    }
    for (unsigned i = 0; i < result->rows->len; i++) {
        totals[((const MutateRow *)result->rows->pdata[i])->outcome]++;
    }
    if (given->json) {
        print_json(run, result, totals, problem);
    } else if (!given->quiet && result->rows->len > 0) {
        print_text(run, result, totals);
    }
    if (problem != NULL && !given->json) {
        command_complain(VERB, "%s", problem);
    }
    if (totals[MUTATE_GOT_AWAY] > 0 &&
        (problem == NULL || result->incomplete)) {
        return RUN_VIOLATED;
    }
    return problem == NULL && totals[MUTATE_NOTICED] == result->rows->len
               ? RUN_PASS
               : RUN_UNKNOWN;
}

static int
search(const CommandOptions *given, MutateOptions *options)
{
    const RunOptions *run = &options->run;
    g_autoptr(GError) error = NULL;
    Scenario *scenario = scenario_load(
        run->scenario, (const char *const *)run->sets,
        run->sets != NULL ? g_strv_length(run->sets) : 0, run->seed, &error);
    int status = RUN_BAD_ARGUMENTS;
    MutateResult result;

    if (scenario == NULL) {
        command_complain(VERB, "%s", error->message);
        return status;
    }
    if (scenario->mutation != NULL) {
        command_complain(VERB, "found the key `mutation`, expected a scenario "
                               "without it; choose mutations with --only");
    } else if (command_can_guide(given, run, run->scenario)) {
        stored_code_pin(scenario, run->isolation);
        options->stop = command_catch_stop();
        options->scenario = scenario;
        mutate_search(options, &result);
        status = conclude(given, options, &result);
        g_ptr_array_unref(result.rows);
    }
    scenario_free(scenario);
    return status;
}

int
cmd_mutate(int argc, char **argv)
{
    g_auto(CommandOptions) given = {.verb = VERB};
    g_autofree char *limit = NULL, *repeat = NULL, *jobs = NULL, *path = NULL;
    g_auto(GStrv) only = NULL, skip = NULL;
    const GOptionEntry entries[] = {
        {"for", 0, 0, G_OPTION_ARG_STRING, &limit,
         "stop after this time (default 55s)", "TIME"},
        {"repeat", 0, 0, G_OPTION_ARG_STRING, &repeat,
         "stop after this number of seeds (default 1000)", "N"},
        {"seed", 's', 0, G_OPTION_ARG_STRING, &given.seed,
         "the first seed (default 1)", "N"},
        {"guided", 0, 0, G_OPTION_ARG_NONE, &given.guided,
         "aim faults, as a sweep does with this option", NULL},
        {"only", 0, 0, G_OPTION_ARG_STRING_ARRAY, &only,
         "try only mutations such as 'no-sync:*'; may be repeated", "PATTERN"},
        {"skip", 0, 0, G_OPTION_ARG_STRING_ARRAY, &skip,
         "leave out these mutations; may be repeated", "PATTERN"},
        {"set", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &given.sets,
         "set any key of the scenario; may be repeated", "path.to.key=VALUE"},
        {"isolation", 'i', 0, G_OPTION_ARG_STRING, &given.isolation,
         "run nodes inside seedbed (inline, default) or each in a process",
         "inline|process"},
        {"jobs", 'j', 0, G_OPTION_ARG_STRING, &jobs,
         "number of parallel runs (default: one per core)", "N"},
        COMMAND_JSON(&given.json),
        COMMAND_QUIET(&given.quiet),
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    MutateOptions options = {.seed_count = 1000, .limit_ns = 55 * SIM_S};
    uint64_t job_count = 0;
    char *operands[1];
    int status;

    if (!command_parse(&argc, &argv, "SCENARIO",
                       "seedbed mutate raft-chaos --skip 'send-twice:*'",
                       entries, NULL, 1, 1, operands, &status)) {
        return status;
    }
    if (given.guided) {
        command_add_set(&given, PLAN_DRAW_GUIDED_SET);
    }
    if (!command_run_options(&given, &options.run) ||
        !command_option_number(VERB, "--repeat", repeat, 1, 1000000,
                               &options.seed_count) ||
        !command_option_number(VERB, "--jobs", jobs, 1, 1024, &job_count) ||
        !command_option_time(VERB, "--for", limit, "90s", &options.limit_ns)) {
        return RUN_BAD_ARGUMENTS;
    }
    path = catalogue_find(operands[0]);
    options.run.scenario = path;
    options.jobs = (unsigned)job_count;
    options.only = only;
    options.skip = skip;
    return command_read_known(&given, &options.run, path)
               ? search(&given, &options)
               : RUN_BAD_ARGUMENTS;
}
