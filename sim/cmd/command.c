/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the options that several verbs share. */
#include "sim/cmd/command.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#include "config.h"
#include "nodes/quantity.h"
#include "sim/cmd/option_groups.h"
#include "sim/run/run_archive.h"
#include "sim/run/run_files.h"
#include "sim/run/stored_files.h"
#include "sim/scenario/catalogue.h"
#include "sim/scenario/hook_names.h"
#include "sim/scenario/plan_draw.h"
#include "sim/scenario/scenario_keys.h"
#include "sim/scenario/scenario_source.h"
#include "sim/util/arguments.h"
#include "sim/util/own_files.h"
#include "sim/util/terminal.h"

#define COMMIT_DIGITS 40u
#define WORKERS_MOST  64u

static char *take_compose(int *argc, char ***argv, bool has_plan);
static void restore_plan(CommandOptions *options, const char *scenario);
static bool open_archive(const char *verb, char **operand);
static void split_numbers(int *argc, char ***argv);
static const char *out_text(const char *verb);
static bool parse_isolation(const char *verb, const char *text,
                            RunOptions *run);

/* Any verb may have to export images. @entries may be NULL. */
static void
heed_quiet(const GOptionEntry *entries)
{
    for (; entries != NULL && entries->long_name != NULL; entries++) {
        if (entries->arg == G_OPTION_ARG_NONE &&
            *(gboolean *)entries->arg_data &&
            (entries->short_name == 'q' ||
             g_str_equal(entries->long_name, "json"))) {
            terminal_quiet = TRUE;
            own_files_quiet |= entries->short_name == 'q';
        }
    }
}

/* GLib names an unknown option only in its message, and the known ones only in
 * its help. */
static void
refuse_option(const char *verb, GOptionContext *context, const GError *error)
{
    g_autofree char *help = g_option_context_get_help(context, TRUE, NULL);
    g_auto(GStrv) names = g_regex_split_simple("\n  (?:-., )?--", help, 0, 0);
    const char *near = NULL;
    char word[64];

    g_free(names[0]); /* the synopsis */
    names[0] = g_strdup("help");
    for (char **name = names; *name != NULL; name++) {
        (*name)[strcspn(*name, "= \n")] = '\0';
    }
    if (sscanf(error->message, "Unknown option --%63[^=]", word) == 1) {
        near = scenario_keys_nearest(word, (void *)names, g_strv_length(names));
    }
    if (near != NULL && strcmp(near, word) != 0) {
        command_complain(verb, "%s; did you mean \"--%s\"?", error->message,
                         near);
    } else {
        command_complain(verb, "%s; see `seedbed %s --help`", error->message,
                         verb);
    }
}

bool
command_parse(int *argc, char ***argv, const char *synopsis,
              const char *example, const GOptionEntry *entries,
              CommandOptions *options, unsigned operand_min,
              unsigned operand_max, char **operands, int *status)
{
    CommandOptions unused = {0};
    CommandOptions *o = options != NULL ? options : &unused;
    const char *verb = (*argv)[0];
    /* `verify` does not list --no-out, but explains why it refuses it. */
    int leaves = strcmp(verb, "verify") == 0 ? G_OPTION_FLAG_HIDDEN : 0;
    const GOptionEntry shared[] = {
        {"seed", 's', 0, G_OPTION_ARG_STRING, &o->seed,
         "a decimal number, 0x... or a commit hash (default 1)", "N"},
        {"isolation", 'i', 0, G_OPTION_ARG_STRING, &o->isolation,
         "run nodes inside seedbed (inline, default) or each in a process",
         "inline|process"},
        {"workers", 'w', 0, G_OPTION_ARG_STRING, &o->workers,
         "number of threads that run nodes and clients (default 1)", "N"},
        {"plan", 'p', 0, G_OPTION_ARG_FILENAME, &o->plan,
         "read the faults from FILE instead of drawing them", "FILE"},
        {"beyond-budget", 0, 0, G_OPTION_ARG_NONE, &o->beyond_budget,
         "allow faults that no correct system survives", NULL},
        {"guided", 0, 0, G_OPTION_ARG_NONE, &o->guided,
         "in half of the seeds, aim faults at rare steps of the nodes", NULL},
        {"explore-order", 0, 0, G_OPTION_ARG_STRING, &o->explore,
         "process events in another legal order, chosen by K", "K"},
        {"set", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &o->sets,
         "set any key of the scenario; may be repeated", "path.to.key=VALUE"},
        {"known", 0, 0, G_OPTION_ARG_FILENAME, &o->known_path,
         "accept these failures (default: " KNOWN_FAILURES_FILE
         " beside SCENARIO)",
         "FILE"},
        {"bug", 0, 0, G_OPTION_ARG_STRING_ARRAY, &o->bugs,
         "switch on a planted bug (the build needs --enable-bugs)", "NAME"},
        {"out", 'o', 0, G_OPTION_ARG_FILENAME, &o->out, out_text(verb), "DIR"},
        {"no-out", 0, leaves, G_OPTION_ARG_NONE, &o->no_out, "write no folder",
         NULL},
        COMMAND_JSON(&o->json),
        COMMAND_QUIET(&o->quiet),
        {"trace", 0, 0, G_OPTION_ARG_STRING_ARRAY, &o->traces,
         "write the trace in this form; may be repeated",
         "text|binary|perfetto|shiviz|steps"},
        {"capture", 0, 0, G_OPTION_ARG_STRING_ARRAY, &o->captures,
         "write the delivered packets; pcapng has the lost ones too",
         "pcap|pcapng"},
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    g_autoptr(GOptionContext) context = g_option_context_new(synopsis);
    g_autofree char *summary = g_strdup_printf("Example:\n  %s", example);
    g_autofree char *program = g_strdup_printf("seedbed %s", verb);
    g_autoptr(GError) error = NULL;
    char *file = NULL;
    g_autofree char *plan = NULL;
    bool has_p = false;

    g_option_context_set_summary(context, summary);
    if (options != NULL) {
        g_option_context_add_main_entries(context, shared, NULL);
    }
    if (entries != NULL) {
        g_option_context_add_main_entries(context, entries, NULL);
    }
    if (scenario_source_translator != NULL && command_takes_compose(verb)) {
        scenario_source_translator->describe_options(context);
        has_p = g_strv_contains((const char *const *)*argv, "-p");
        file = take_compose(argc, argv, options != NULL);
    }
    g_option_context_set_help_enabled(context, FALSE);
    g_set_prgname(program);
    for (int i = 1; i < *argc; i++) {
        if (strcmp((*argv)[i], "--") == 0) {
            break;
        }
        if (strcmp((*argv)[i], "--help") == 0 ||
            strcmp((*argv)[i], "-h") == 0) {
            g_autofree char *help =
                g_option_context_get_help(context, TRUE, NULL);

            if (command_takes_compose(verb) || strcmp(verb, "replay") == 0) {
                option_groups_print(help, strcmp(verb, "test") == 0);
            } else {
                fputs(help, stdout);
            }
            *status = 0;
            return false;
        }
    }
    *status = RUN_BAD_ARGUMENTS;
    split_numbers(argc, argv);
    if (!g_option_context_parse(context, argc, argv, &error)) {
        refuse_option(verb, context, error);
        return false;
    }
    heed_quiet(shared);
    heed_quiet(entries);
    if (*argc >= 2 && strcmp((*argv)[1], "--") == 0) {
        (*argc)--;
        memmove(&(*argv)[1], &(*argv)[2], (size_t)(*argc) * sizeof(char *));
    }
    if (*argc == 1 && file != NULL && strcmp(synopsis, "FOLDER") != 0) {
        (*argv)[(*argc)++] = file;
    }
    if (*argc - 1 < (int)operand_min || *argc - 1 > (int)operand_max) {
        command_complain(verb, "found %d operand%s, expected: seedbed %s%s%s",
                         *argc - 1, *argc == 2 ? "" : "s", verb,
                         synopsis[0] != '\0' ? " " : "", synopsis);
        return false;
    }
    for (unsigned i = 0; i < operand_max; i++) {
        operands[i] = (int)i + 1 < *argc ? (*argv)[i + 1] : NULL;
        if (operands[i] != NULL && !open_archive(verb, &operands[i])) {
            return false;
        }
    }
    if (has_p && o->plan == NULL && o->sets != NULL && *argc > 1) {
        restore_plan(o, operands[0]);
    }
    /* A pipe can be read only once. */
    if (o->plan != NULL && g_file_test(o->plan, G_FILE_TEST_IS_REGULAR)) {
        (void)g_file_get_contents(o->plan, &plan, NULL, NULL);
    }
    for (char *at = plan; at && (at = strstr(at, HOOK_NAMES_PLAN));) {
        g_autofree char *set =
            g_strdup_printf("clients.%lu.variables." HOOK_NAMES_MARKS,
                            strtoul(at + strlen(HOOK_NAMES_PLAN), &at, 10));

        command_add_set(o, set);
    }
    o->verb = verb;
    if (o->beyond_budget) {
        command_add_set(o, "faults.beyond_budget=true");
    }
    if (o->guided) {
        command_add_set(o, PLAN_DRAW_GUIDED_SET);
    }
    return true;
}

/* Only in a Compose project can -p stand for --project-name. */
static void
restore_plan(CommandOptions *options, const char *scenario)
{
    g_autofree char *path = catalogue_find(scenario);
    YamlTree *tree = g_file_test(path, G_FILE_TEST_IS_REGULAR)
                         ? yaml_tree_load(path, NULL)
                         : NULL;
    char **last = options->sets + g_strv_length(options->sets) - 1;

    if (tree != NULL && !scenario_source_is_compose(tree) &&
        g_str_has_prefix(*last, "compose.project_name=")) {
        options->plan = g_strdup(strchr(*last, '=') + 1);
        g_clear_pointer(last, g_free);
    }
    g_clear_pointer(&tree, yaml_tree_free);
}

/* If @verb reads run folders, replaces an archive by its folder. */
static bool
open_archive(const char *verb, char **operand)
{
    static const char *const verbs[] = {"replay", "shrink", "why",
                                        "retest", "report", "plot",
                                        "bisect", "pack",   NULL};
    g_autoptr(GError) error = NULL;
    g_autofree char *folder = NULL;
    g_autoptr(GString) missing = g_string_new(" ");

    if (g_strv_contains(verbs, verb) && g_str_has_suffix(*operand, "gz") &&
        g_file_test(*operand, G_FILE_TEST_IS_REGULAR)) {
        if ((folder = run_archive_open(*operand, &error)) == NULL) {
            command_complain(verb, "%s: %s", *operand, error->message);
            return false;
        }
        run_secrets_restore(folder, missing);
        if (missing->len > 1) {
            command_complain(verb, "%s lacks secrets; set as in the run:%s",
                             *operand, g_strchomp(missing->str));
            return false;
        }
        *operand = (char *)g_intern_string(folder);
    }
    run_archive_use_images(*operand);
    return true;
}

static const char *
out_text(const char *verb)
{
    return strcmp(verb, "sweep") == 0
               ? "the sweep folder (default out/<scenario>/sweep)"
           : strcmp(verb, "ask") == 0
               ? "the sweep folder (default out/<scenario>/ask)"
           : strcmp(verb, "verify") == 0
               ? "the folder for --trace and --capture, or for two runs that "
                 "differ"
               : "the run folder (default out/<scenario>/<seed>); an earlier "
                 "one is moved aside if it has failures or your files";
}

/* Adds a --set after those given. */
void
command_add_set(CommandOptions *options, const char *set)
{
    unsigned count = options->sets != NULL ? g_strv_length(options->sets) : 0;

    options->sets = g_renew(char *, options->sets, count + 2);
    options->sets[count] = g_strdup(set);
    options->sets[count + 1] = NULL;
}

bool
command_takes_compose(const char *verb)
{
    return g_strv_contains((const char *const[]){"run", "verify", "sweep",
                                                 "mutate", "translate",
                                                 "retest", "test", "ask", NULL},
                           verb);
}

/* Turns the options for Compose into --set. Returns the file that stands for a
 * missing scenario, or NULL. The words last until the next call. */
static char *
take_compose(int *argc, char ***argv, bool has_plan)
{
    static GPtrArray *kept;
    char *file;

    g_clear_pointer(&kept, g_ptr_array_unref);
    kept = arguments_new(*argv);
    file = scenario_source_translator->take_options(kept, has_plan);
    *argc = (int)kept->len;
    g_ptr_array_add(kept, file);
    *argv = (char **)kept->pdata;
    return file;
}

/* Splits "-j2" into "-j 2", which GLib expects for this option. The words are
 * never freed. */
static void
split_numbers(int *argc, char ***argv)
{
    static char **kept;
    GPtrArray *words = g_ptr_array_new();
    bool options = true;

    for (int i = 0; i < *argc; i++) {
        char *word = (*argv)[i];

        options = options && strcmp(word, "--") != 0;
        if (options && word[0] == '-' && g_ascii_isalpha(word[1]) &&
            g_ascii_isdigit(word[2])) {
            const char option[] = {'-', word[1], '\0'};

            g_ptr_array_add(words, (gpointer)g_intern_string(option));
            word += 2;
        }
        g_ptr_array_add(words, word);
    }
    *argc = (int)words->len;
    g_ptr_array_add(words, NULL);
    g_free(kept);
    *argv = kept = (char **)g_ptr_array_free(words, FALSE);
}

bool
command_run_options(const CommandOptions *options, RunOptions *run)
{
    const char *verb = options->verb;
    uint64_t workers = 1;

    run_options_init(run);
    run->seed = 1;
    if (options->seed != NULL && !command_seed(options->seed, &run->seed)) {
        command_complain(verb,
                         "--seed: found '%s', expected a decimal number, "
                         "0x... or a 40-digit commit hash",
                         options->seed);
        return false;
    }
    if (options->guided && options->plan != NULL) {
        command_complain(verb, "--guided and --plan: expected one of them");
        return false;
    }
    for (char **set = options->sets; options->guided && *set != NULL; set++) {
        if (g_str_has_prefix(*set, "faults.guided=") &&
            strcmp(*set, PLAN_DRAW_GUIDED_SET) != 0) {
            command_complain(
                verb, "--guided and --set faults.guided: expected one of them");
            return false;
        }
    }
    if (!parse_isolation(verb, options->isolation, run)) {
        return false;
    }
    if (!command_option_number(verb, "--workers", options->workers, 1,
                               WORKERS_MOST, &workers)) {
        return false;
    }
    run->workers = (unsigned)workers;
    if (options->explore != NULL &&
        (!command_seed(options->explore, &run->explore) || run->explore == 0)) {
        command_complain(verb,
                         "--explore-order: found '%s', expected a number "
                         "that is not 0",
                         options->explore);
        return false;
    }
    if (!command_viewers(verb, options->traces, options->captures, run)) {
        return false;
    }
    if (options->out != NULL && options->out[0] == '\0') {
        command_complain(verb, "--out: found '', expected a folder");
        return false;
    }
    run->plan = options->plan;
    run->sets = options->sets;
    run->bugs = options->bugs;
    run->out = options->out;
    run->no_folder = options->no_out;
    if (options->no_out && (options->out != NULL || run_files_asked(run))) {
        command_complain(
            verb, "--no-out: found it beside --out, --trace or --capture, "
                  "which write files; expected one or the other");
        return false;
    }
    return true;
}

static bool
parse_isolation(const char *verb, const char *text, RunOptions *run)
{
    if (text == NULL || strcmp(text, "inline") == 0) {
        run->isolation = ENGINE_INLINE;
    } else if (strcmp(text, "process") == 0) {
        run->isolation = ENGINE_PROCESS;
    } else {
        command_complain(
            verb, "--isolation: found '%s', expected inline or process", text);
        return false;
    }
    return true;
}

bool
command_viewers(const char *verb, char **traces, char **captures,
                RunOptions *run)
{
    const struct {
        const char *name;
        bool *wanted;
    } forms[] = {
        {"text", &run->trace_text},         {"binary", &run->trace_binary},
        {"perfetto", &run->trace_perfetto}, {"shiviz", &run->trace_shiviz},
        {"steps", &run->trace_steps},       {"pcap", &run->capture_pcap},
        {"pcapng", &run->capture_pcapng},
    };
    const unsigned first_capture = 5;

    for (unsigned kind = 0; kind < 2; kind++) {
        char **names = kind == 0 ? traces : captures;
        unsigned low = kind == 0 ? 0 : first_capture;
        unsigned high = kind == 0 ? first_capture : G_N_ELEMENTS(forms);

        for (unsigned i = 0; names != NULL && names[i] != NULL; i++) {
            unsigned at = low;

            while (at < high && strcmp(names[i], forms[at].name) != 0) {
                at++;
            }
            if (at == high) {
                command_complain(verb, "--%s: found '%s', expected %s",
                                 kind == 0 ? "trace" : "capture", names[i],
                                 kind == 0
                                     ? "text, binary, perfetto, shiviz or steps"
                                     : "pcap or pcapng");
                return false;
            }
            *forms[at].wanted = true;
        }
    }
    return true;
}

bool
command_number(const char *text, uint64_t low, uint64_t high, uint64_t *number)
{
    return g_ascii_string_to_unsigned(text, 10, low, high, number, NULL);
}

bool
command_option_number(const char *verb, const char *option, const char *text,
                      uint64_t low, uint64_t high, uint64_t *number)
{
    if (text == NULL || command_number(text, low, high, number)) {
        return true;
    }
    if (high == UINT64_MAX) {
        command_complain(
            verb, "%s: found '%s', expected a number of %" PRIu64 " or more",
            option, text, low);
    } else {
        command_complain(verb,
                         "%s: found '%s', expected %" PRIu64 " to %" PRIu64,
                         option, text, low, high);
    }
    return false;
}

bool
command_option_time(const char *verb, const char *option, const char *text,
                    const char *example, SimTime *time)
{
    if (text == NULL || (quantity_duration(text, time, NULL) && *time > 0)) {
        return true;
    }
    command_complain(verb, "%s: found '%s', expected a time such as %s", option,
                     text, example);
    return false;
}

static volatile int stop;

static void
on_interrupt(G_GNUC_UNUSED int number)
{
    stop = 1;
}

volatile int *
command_catch_stop(void)
{
    struct sigaction action = {.sa_handler = on_interrupt};

    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    return &stop;
}

bool
command_seed(const char *text, uint64_t *seed)
{
    size_t length = strlen(text);
    char *end = NULL;

    if (length == COMMIT_DIGITS &&
        strspn(text, "0123456789abcdefABCDEF") == length) {
        g_autofree char *lower = g_ascii_strdown(text, -1);

        *seed = XXH3_64bits(lower, length);
        return true;
    }
    if (length == 0 || !g_ascii_isdigit(text[0])) {
        return false;
    }
    errno = 0;
    *seed = strtoull(
        text, &end,
        g_str_has_prefix(text, "0x") || g_str_has_prefix(text, "0X") ? 16 : 10);
    return errno == 0 && *end == '\0';
}

char *
command_typed(char **argv)
{
    g_autoptr(GPtrArray) words = arguments_new(argv);

    g_ptr_array_insert(words, 0, g_strdup(program_invocation_name));
    arguments_take_flag(words, "--resume");
    arguments_take_flag(words, "--restart");
    return arguments_text(words);
}

void
command_complain(const char *verb, const char *format, ...)
{
    va_list arguments;

    fprintf(stderr, "seedbed %s: ", verb);
    va_start(arguments, format);
    vfprintf(stderr, format, arguments);
    va_end(arguments);
    fputc('\n', stderr);
}

void
command_options_clear(CommandOptions *options)
{
    g_free(options->seed);
    g_free(options->isolation);
    g_free(options->workers);
    g_free(options->plan);
    g_free(options->known_path);
    known_failures_free(options->known);
    g_free(options->explore);
    g_strfreev(options->sets);
    g_strfreev(options->bugs);
    g_free(options->out);
    g_strfreev(options->traces);
    g_strfreev(options->captures);
}

bool
command_warn_files(const char *verb, const RunOptions *options, char **sets)
{
    Scenario *scenario = scenario_load(
        options->scenario, (const char *const *)sets,
        sets != NULL ? g_strv_length(sets) : 0, options->seed, NULL);
    const char *program =
        scenario != NULL ? stored_files_unknown(scenario) : NULL;
    bool unknown = program != NULL;

    if (unknown) {
        command_complain(verb,
                         "warning: the modules that %s may load are not stored "
                         "in run folders; name them in nodes.files, or set it "
                         "to [] if there are none",
                         program);
    }
    scenario_free(scenario);
    return unknown;
}

/* In a swarm, other seeds may have other faults. */
bool
command_has_faults_to_aim(const char *path, char **sets, uint64_t seed)
{
    Scenario *first = scenario_load(path, (const char *const *)sets,
                                    g_strv_length(sets), seed, NULL);
    bool aims = first == NULL || first->swarm_asked;

    for (unsigned i = 0; !aims && i < first->rate_count; i++) {
        aims = plan_draw_aimed_max(first, &first->rates[i]) > 0;
    }
    scenario_free(first);
    return aims;
}

bool
command_can_guide(const CommandOptions *options, const RunOptions *run,
                  const char *path)
{
    if (options->guided &&
        !command_has_faults_to_aim(path, run->sets, run->seed)) {
        command_complain(options->verb,
                         "--guided: the scenario has no faults to aim, "
                         "or they are too rare; "
                         "see faults.guided in `seedbed list keys`");
        return false;
    }
    return true;
}

bool
command_read_known(CommandOptions *options, RunOptions *run, const char *path)
{
    g_autoptr(GError) error = NULL;

    g_assert(options->known == NULL);
    if (!known_failures_load(options->known_path, path, &options->known,
                             &error)) {
        command_complain(options->verb, "%s", error->message);
    }
    run->known = options->known;
    run->known_path = options->known_path;
    return error == NULL;
}
