/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed sbatch`: submits a sweep to Slurm. As with sbatch and a script, the
 * options before the scenario are for Slurm, and those after it for the
 * sweep. */
#include <inttypes.h>
#include <string.h>

#include "nodes/quantity.h"
#include "sim/cmd/batch.h"
#include "sim/cmd/command.h"
#include "sim/scenario/catalogue.h"
#include "sim/scenario/scenario_source.h"
#include "sim/util/arguments.h"

#define VERB "sbatch"
/* The time between the last start of a run and the time limit, in seconds: a
 * twentieth of the sweep, within these bounds. */
#define MARGIN(seconds) CLAMP((seconds) / 20, 30u, 600u)

/* The options of sbatch that have a value and are listed by --help. */
enum { ARRAY, TIME, CPUS, JOB_NAME, MAIL_TYPE, MAIL_USER };
enum { FOR_ARRAY = 1, FOR_MERGE = 2, FOR_BOTH = 3 };

static const struct {
    const char *name;
    char letter;
    unsigned jobs;
    const char *value, *does;
} known[] = {
    [ARRAY] = {"array", 'a', FOR_ARRAY, "FIRST-LAST",
               "the tasks, such as 1-20; with 1-20%5, five run at a time"},
    [TIME] = {"time", 't', FOR_BOTH, "TIME",
              "the time limit, such as 8:00:00 (default: a little more than "
              "--for)"},
    [CPUS] = {"cpus-per-task", 'c', FOR_ARRAY, "N", "the cores of each task"},
    [JOB_NAME] = {"job-name", 'J', FOR_BOTH, "NAME", "the name of both jobs"},
    [MAIL_TYPE] = {"mail-type", 0, FOR_MERGE, "TYPE",
                   "when the merge sends mail, such as END or FAIL"},
    [MAIL_USER] = {"mail-user", 0, FOR_MERGE, "USER", "who gets this mail"},
    {"partition", 'p', FOR_BOTH, "NAME", "the partition of both jobs"},
    {"account", 'A', FOR_BOTH, "NAME", "the account of both jobs"},
    {"qos", 'q', FOR_BOTH, "NAME", "the quality of service of both jobs"},
    {"constraint", 'C', FOR_BOTH, "LIST", "the features that nodes must have"},
    {"mem", 0, FOR_BOTH, "SIZE", "the memory of each task and of the merge"},
};
#define KNOWN G_N_ELEMENTS(known)

static GPtrArray *split(Batch *batch, int argc, char **argv,
                        const GOptionEntry *entries);
static const GOptionEntry *find_entry(const GOptionEntry *entries,
                                      const char *word);
static bool read_slurm(Batch *batch, char *const *values);
static bool read_sweep(Batch *batch);
static bool read_merge(Batch *batch);
static bool check_logs(const Batch *batch);
static bool is_within(const char *path, const char *folder);
static bool read_time(Batch *batch, const char *limit);
static char *move_option(GPtrArray *from, GPtrArray *to, const char *name);

int
cmd_sbatch(int argc, char **argv)
{
    g_auto(Batch)
        batch = {.command = command_typed(argv),
                 .output = {.verb = VERB, .on_slurm = true},
                 .sweep_words = g_ptr_array_new_with_free_func(g_free),
                 .merge_words = g_ptr_array_new_with_free_func(g_free),
                 .array_options = g_ptr_array_new_with_free_func(g_free),
                 .merge_options = g_ptr_array_new_with_free_func(g_free)};
    GOptionEntry entries[KNOWN + 5] = {
        [KNOWN] = {"wait", 'W', 0, G_OPTION_ARG_NONE, &batch.wait,
                   "wait for the merge, and end with its summary and exit code",
                   NULL},
        {"parsable", 0, 0, G_OPTION_ARG_NONE, &batch.parsable,
         "print only the number of the merge job", NULL},
        /* sbatch must not get it, because it would hide the job numbers. */
        {"quiet", 'Q', 0, G_OPTION_ARG_NONE, &batch.quiet,
         "don't print which jobs were submitted", NULL},
        {"test-only", 0, 0, G_OPTION_ARG_NONE, &batch.test_only,
         "check everything, but submit nothing", NULL}};
    char *values[KNOWN] = {NULL}, *scenario, **words;
    g_autoptr(GPtrArray) head = NULL;
    int count, status;

    for (unsigned i = 0; i < KNOWN; i++) {
        entries[i] = (GOptionEntry){
            known[i].name,         known[i].letter, 0,
            G_OPTION_ARG_FILENAME, &values[i],      known[i].does,
            known[i].value};
    }
    head = split(&batch, argc, argv, entries);
    count = (int)head->len;
    words = (char **)head->pdata;
    if (command_parse(
            &count, &words, "SCENARIO [SWEEP-OPTION...]",
            "seedbed sbatch --array=1-20 --cpus-per-task=16 raft-chaos --for "
            "8h\n\nOther options of sbatch can be given as --name=value. The "
            "options of `seedbed sweep`\nfollow the scenario, except --shard "
            "and --no-out.",
            entries, NULL, 1, 1, &scenario, &status)) {
        status = read_slurm(&batch, values) && read_sweep(&batch) &&
                         read_time(&batch, values[TIME])
                     ? batch_submit(&batch)
                     : RUN_BAD_ARGUMENTS;
    }
    for (unsigned i = 0; i < KNOWN; i++) {
        g_free(values[i]);
    }
    return status;
}

/* Returns the words for command_parse(), which end with the scenario. Moves
 * other long options before the scenario to the jobs, and the rest to the
 * sweep. sbatch would take --out for --output, so it is not passed on. */
static GPtrArray *
split(Batch *batch, int argc, char **argv, const GOptionEntry *entries)
{
    GPtrArray *head = g_ptr_array_new_with_free_func(g_free);
    int at = 1;

    g_ptr_array_add(head, g_strdup(argv[0]));
    for (; at < argc && argv[at][0] == '-'; at++) {
        const char *word = argv[at];
        const GOptionEntry *entry = find_entry(entries, word);
        bool is_long = word[1] == '-';
        bool has_value = entry != NULL && entry->arg != G_OPTION_ARG_NONE;

        if (at + 1 < argc &&
            g_regex_match_simple("^(-f|--file)$", word, 0, 0)) {
            /* The first Compose file is the scenario. */
            g_ptr_array_add(batch->sweep_words, g_strdup(argv[++at]));
            g_ptr_array_add(batch->sweep_words, g_strdup(word));
            break;
        }
        if (entry == NULL && is_long &&
            !g_regex_match_simple("^--(help|out(=.*)?|)$", word, 0, 0)) {
            g_ptr_array_add(batch->array_options, g_strdup(word));
            g_ptr_array_add(batch->merge_options, g_strdup(word));
        } else if (has_value && !is_long && word[2] != '\0') {
            g_ptr_array_add(head, g_strndup(word, 2));
            g_ptr_array_add(head, g_strdup(word + 2));
        } else {
            g_ptr_array_add(head, g_strdup(word));
            if (has_value && strchr(word, '=') == NULL && at + 1 < argc) {
                g_ptr_array_add(head, g_strdup(argv[++at]));
            }
        }
    }
    for (int i = at; i < argc; i++) {
        if (i == at || strcmp(argv[i], "--help") == 0 ||
            strcmp(argv[i], "-h") == 0) {
            g_ptr_array_add(head, g_strdup(argv[i]));
        }
        g_ptr_array_add(batch->sweep_words, g_strdup(argv[i]));
    }
    if (scenario_source_translator != NULL) {
        scenario_source_translator->take_command(batch->sweep_words);
    }
    return head;
}

/* Returns the entry of the option in @word, or NULL. */
static const GOptionEntry *
find_entry(const GOptionEntry *entries, const char *word)
{
    g_autofree char *name = g_strndup(word, strcspn(word, "="));

    for (; word[1] != '\0' && entries->long_name != NULL; entries++) {
        if (word[1] == '-' ? strcmp(name + 2, entries->long_name) == 0
                           : word[1] == entries->short_name) {
            return entries;
        }
    }
    return NULL;
}

/* This and the next functions return false after one line about a mistake. */
static bool
read_slurm(Batch *batch, char *const *values)
{
    g_autofree char *path = catalogue_find(batch->sweep_words->pdata[0]);

    if (!g_file_test(path, G_FILE_TEST_EXISTS)) {
        command_complain(VERB,
                         "found '%s', expected a scenario; write options of "
                         "sbatch before it as --name=value, and those of the "
                         "sweep after it",
                         path);
        return false;
    }
    if (values[ARRAY] == NULL ||
        !slurm_parse_array(values[ARRAY], &batch->array)) {
        command_complain(VERB,
                         "--array: found '%s', expected FIRST-LAST such as "
                         "--array=1-20, before the scenario",
                         values[ARRAY] != NULL ? values[ARRAY] : "");
        return false;
    }
    for (unsigned i = 0; i < KNOWN; i++) {
        GPtrArray *lists[] = {batch->array_options, batch->merge_options};

        for (unsigned j = 0; values[i] != NULL && j < 2; j++) {
            if (known[i].jobs & (j == 0 ? FOR_ARRAY : FOR_MERGE)) {
                g_ptr_array_add(
                    lists[j],
                    g_strdup_printf("--%s=%s", known[i].name, values[i]));
            }
        }
    }
    if (batch->wait) {
        g_ptr_array_add(batch->merge_options, g_strdup("--wait"));
    }
    return true;
}

/* Takes the options that are about the whole sweep away from the parts. */
static bool
read_sweep(Batch *batch)
{
    GPtrArray *words = batch->sweep_words;
    g_autofree char *file = g_path_get_basename(words->pdata[0]);
    g_autofree char *shard = arguments_take(words, "shard", 0);

    file[strcspn(file, ".")] = '\0';
    g_strcanon(file, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "_", '-');
    batch->name = g_strconcat("seedbed-", file, NULL);
    batch->out = arguments_take(words, "out", 'o');
    if (batch->out == NULL) {
        batch->out = g_build_filename("out", file, "cluster", NULL);
    }
    batch->resume = arguments_take_flag(words, "--resume");
    batch->restart = arguments_take_flag(words, "--restart");
    if (batch->resume && batch->restart) {
        command_complain(VERB, "--resume and --restart: expected one of them");
        return false;
    }
    if (shard != NULL) {
        command_complain(VERB, "--shard: expected only --array, which makes a "
                               "shard of each task");
        return false;
    }
    if (arguments_take_flag(words, "--no-out")) {
        command_complain(VERB, "--no-out: expected a folder, because the merge "
                               "reads the parts from it");
        return false;
    }
    if (arguments_take_flag(words, "--dry-run")) {
        batch->test_only = TRUE;
    }
    return read_merge(batch);
}

static bool
read_merge(Batch *batch)
{
    GPtrArray *words = batch->sweep_words;
    g_autofree char *since = move_option(words, batch->merge_words, "since");

    if (since != NULL && batch->restart && is_within(since, batch->out)) {
        command_complain(VERB,
                         "--since: found %s, which --restart renames; expected "
                         "a sweep outside %s",
                         since, batch->out);
        return false;
    }
    batch->output.junit = move_option(words, batch->merge_words, "junit");
    batch->output.csv = move_option(words, batch->merge_words, "csv");
    batch->output.json = arguments_take_flag(words, "--json");
    if (batch->output.json) {
        g_ptr_array_add(batch->merge_words, g_strdup("--json"));
    }
    return sweep_output_check(&batch->output, batch->out) && check_logs(batch);
}

/* Slurm would write the logs of the jobs into a file of the sweep. Among these
 * files, only the folder of the scripts is meant for logs. */
static bool
check_logs(const Batch *batch)
{
    g_autofree char *logs =
        g_build_filename(batch->out, SWEEP_OUTPUT_SCRIPTS, NULL);

    for (unsigned i = 0; i < batch->merge_options->len; i++) {
        g_auto(GStrv) words =
            g_strsplit(batch->merge_options->pdata[i], "=", 2);

        if ((g_str_equal(words[0], "--output") ||
             g_str_equal(words[0], "--error")) &&
            words[1] != NULL && !is_within(words[1], logs) &&
            sweep_output_is_taken(&batch->output, words[1], batch->out)) {
            command_complain(VERB,
                             "%s: found '%s', which is a file of a sweep; "
                             "expected another name",
                             words[0], words[1]);
            return false;
        }
    }
    return true;
}

static bool
is_within(const char *path, const char *folder)
{
    g_autofree char *inner = g_canonicalize_filename(path, NULL);
    g_autofree char *outer = g_canonicalize_filename(folder, NULL);
    size_t length = strlen(outer);

    return g_str_has_prefix(inner, outer) &&
           (inner[length] == '\0' || inner[length] == '/');
}

/* Computes the time limit from --for. Without --for and a number of seeds,
 * computes --for from the time limit. */
static bool
read_time(Batch *batch, const char *limit)
{
    GPtrArray *words = batch->sweep_words;
    g_autofree char *duration = move_option(words, words, "for");
    g_autofree char *seeds = move_option(words, words, "seeds");
    g_autofree char *repeat = move_option(words, words, "repeat");
    uint64_t ns = 0, seconds;

    limit = limit != NULL ? limit : g_getenv("SBATCH_TIMELIMIT");
    if (limit != NULL && !slurm_parse_time(limit, &batch->minutes)) {
        command_complain(VERB,
                         "--time: found '%s', expected minutes, H:MM:SS or "
                         "DAYS-HOURS",
                         limit);
        return false;
    }
    /* The sweep reports a wrong --for. */
    batch->timed = duration != NULL && quantity_duration(duration, &ns, NULL);
    seconds = batch->timed ? ns / SIM_S : batch->minutes * 60;
    if (batch->timed && limit == NULL) {
        batch->minutes = (seconds + MARGIN(seconds) + 59) / 60;
    } else if (batch->timed && batch->minutes != 0 &&
               seconds >= batch->minutes * 60) {
        command_complain(
            VERB, "--for: found %s, expected less than the time limit %s",
            duration, limit);
        return false;
    } else if (duration == NULL && seconds != 0 && seeds == NULL &&
               repeat == NULL) {
        batch->timed = true;
        g_ptr_array_add(
            batch->sweep_words,
            g_strdup_printf("--for=%" PRIu64 "s", seconds - MARGIN(seconds)));
    }
    return true;
}

/* Moves an option to the end of @to. Returns its value, or NULL. */
static char *
move_option(GPtrArray *from, GPtrArray *to, const char *name)
{
    char *value = arguments_take(from, name, 0);

    if (value != NULL) {
        g_ptr_array_add(to, g_strdup_printf("--%s=%s", name, value));
    }
    return value;
}
