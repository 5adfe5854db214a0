/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed maelstrom test`: turns Maelstrom's command line into one of `run` or
 * `sweep` for the scenario linux/maelstrom. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/cmd/command.h"
#include "sim/linearizability/linear_models.h"
#include "sim/scenario/catalogue.h"
#include "sim/util/shell_word.h"

#define VERB          "maelstrom"
#define ARGUMENTS_MAX 100u /* for the node */

typedef enum Use {
    USE_OTHER,   /* a function below reads it, or it has no effect */
    USE_SETTING, /* it becomes the workload's setting of the same name */
    USE_RUN,     /* it is passed on */
    USE_SWEEP,   /* it is passed on, and asks for a sweep */
} Use;

typedef struct Option {
    const char *name;
    char letter;
    Use use;
    const char *value; /* its name in --help; NULL: it takes none */
    const char *help;
    const char *pattern, *expected; /* of values; NULL: any */
} Option;

#define WHOLE   "[1-9]\\d{0,5}", "a whole number from 1 to 999999"
#define DECIMAL "(?=.*[1-9])\\d{0,6}\\.?\\d{1,6}", "a number above 0"
#define ANY     NULL, NULL

static const Option options[] = {
    {"workload", 'w', USE_SETTING, "NAME", "what clients do (default lin-kv)",
     "echo|unique-ids|broadcast|g-set|(g|pn)-counter|kafka|lin-kv|"
     "txn-(rw-register|list-append)",
     "echo, unique-ids, broadcast, g-set, g-counter, pn-counter, kafka, "
     "lin-kv, txn-rw-register or txn-list-append"},
    {"bin", 0, USE_OTHER, "FILE", "the program of a node", ANY},
    {"share", 0, USE_OTHER, "FILE",
     "a further file or folder that it needs; may be repeated", ANY},
    {"node-count", 0, USE_OTHER, "N", "number of nodes (default 5)",
     "[1-9]\\d{0,2}", "1 to 999"},
    {"nodes", 0, USE_OTHER, "NAMES", "as many nodes as names", ANY},
    {"node", 'n', USE_OTHER, "NAME", "one more node; may be repeated", ANY},
    {"concurrency", 0, USE_SETTING, "N",
     "number of clients; 2n is two for each node (default 1n)",
     "[1-9]\\d{0,3}|[1-9]\\d{0,2}n", "1 to 9999, or 1n to 999n"},
    {"time-limit", 0, USE_SETTING, "SECONDS",
     "virtual time with operations (default 60)", WHOLE},
    {"rate", 0, USE_SETTING, "N", "operations in a second (default 5)",
     "\\d{0,6}\\.?\\d{1,6}", "a number such as 100"},
    {"latency", 0, USE_SETTING, "MS", "mean delay between servers (default 0)",
     "0|[1-9]\\d{0,5}", "whole milliseconds"},
    {"latency-dist", 0, USE_OTHER, "NAME",
     "its distribution (default constant)", "constant|uniform|exponential",
     "constant, uniform or exponential"},
    {"nemesis", 0, USE_SETTING, "FAULTS", "any of partition,pause,kill,all",
     "(partition|pause|kill|all)( *, *(?1))*",
     "partition, pause, kill or all, or several with commas"},
    {"nemesis-interval", 0, USE_SETTING, "SECONDS",
     "mean time until a fault begins or ends (default 10)", DECIMAL},
    {"availability", 0, USE_SETTING, "SHARE",
     "share of operations that must succeed", "total|0|1(\\.0*)?|0?\\.\\d+",
     "total, or a number from 0 to 1"},
    {"topology", 0, USE_SETTING, "NAME", "for broadcast (default grid)",
     "grid|line|total|tree[234]?", "grid, line, total, tree2, tree3 or tree4"},
    {"consistency-models", 0, USE_SETTING, "LEVELS",
     "for transactions (default strict-serializable)", "[\\w,.-]+",
     "levels with commas between them"},
    {"key-count", 0, USE_SETTING, "N", "keys in use at a time (default 10)",
     WHOLE},
    {"max-txn-length", 0, USE_SETTING, "N",
     "most reads and writes in a transaction (default 4)", "[1-9]\\d{0,2}",
     "1 to 999"},
    {"max-writes-per-key", 0, USE_SETTING, "N",
     "writes until a key is replaced (default 16)", WHOLE},
    {"log-net-send", 0, USE_OTHER, NULL, "the same as --trace text", ANY},
    {"log-net-recv", 0, USE_OTHER, NULL, "the same as --trace text", ANY},
    {"log-stderr", 0, USE_OTHER, NULL, "no effect: see output.txt", ANY},
    {"test-count", 0, USE_OTHER, "N", "sweep so many seeds", WHOLE},
    {"print-command", 0, USE_OTHER, NULL,
     "only print the equivalent run or sweep", ANY},
    {"seed", 's', USE_RUN, "N", "as for run", ANY},
    {"set", 0, USE_RUN, "path.to.key=VALUE", "as for run", ANY},
    {"out", 'o', USE_RUN, "DIR", "as for run", ANY},
    {"no-out", 0, USE_RUN, NULL, "as for run", ANY},
    {"trace", 0, USE_RUN, "text|binary|perfetto|shiviz|steps", "as for run",
     ANY},
    {"json", 0, USE_RUN, NULL, "as for run", ANY},
    {"quiet", 'q', USE_RUN, NULL, "as for run", ANY},
    {"seeds", 0, USE_SWEEP, "A..B", "as for sweep", ANY},
    {"for", 0, USE_SWEEP, "TIME", "as for sweep", ANY},
    {"guided", 0, USE_RUN, NULL, "as for run; needs --nemesis", ANY},
    {"vary", 0, USE_SWEEP, "path.to.key=V,V,...", "as for sweep", ANY},
    {"jobs", 'j', USE_SWEEP, "N", "as for sweep", ANY},
    {"fail-fast", 0, USE_SWEEP, "N", "as for sweep", ANY},
    {"junit", 0, USE_SWEEP, "FILE", "as for sweep", ANY},
    {"resume", 0, USE_SWEEP, NULL, "as for sweep", ANY},
    {"restart", 0, USE_SWEEP, NULL, "as for sweep", ANY},
};

#define OPTION_COUNT G_N_ELEMENTS(options)

/* What the user gave for each of `options`. */
static struct Given {
    char **values; /* or NULL */
    gboolean flag;
} given[OPTION_COUNT];

#define ADD(words, ...) g_ptr_array_add(words, g_strdup_printf(__VA_ARGS__))
#define SET(words, ...) (ADD(words, "--set"), ADD(words, __VA_ARGS__))

static const struct Given *
find(const char *name)
{
    unsigned at = 0;

    while (strcmp(options[at].name, name) != 0) {
        at++;
        g_assert(at < OPTION_COUNT);
    }
    return &given[at];
}

static const char *
last_value(const char *name, const char *otherwise)
{
    char **values = find(name)->values;

    return values != NULL ? values[g_strv_length(values) - 1] : otherwise;
}

static bool
check_values(void)
{
    g_autofree char *model = g_strconcat(
        "list-append:", last_value("consistency-models", "serializable"), NULL);
    g_autoptr(GError) error = NULL;

    for (const Option *at = options; at < options + OPTION_COUNT; at++) {
        const char *value = last_value(at->name, NULL);
        g_autofree char *pattern =
            g_strdup_printf("^(?:%s)\\z", at->pattern ?: "(?s).+");

        if (value != NULL &&
            !g_regex_match_simple(pattern, value, G_REGEX_RAW, 0)) {
            command_complain(VERB, "--%s: found '%s', expected %s", at->name,
                             value, at->expected ?: at->value);
            return false;
        }
    }
    if (linear_models_built_in(model, &error) == NULL) {
        command_complain(VERB, "--consistency-models: %s", error->message);
    }
    return error == NULL;
}

/* Returns the absolute path of @file without links. The caller owns it. */
static char *
real_path(const char *file)
{
    char path[PATH_MAX];

    return g_canonicalize_filename(realpath(file, path) ?: file, NULL);
}

/* Prints an error and returns false if Linux could not start @bin. */
static bool
check_program(const char *bin)
{
    char line[256] = "", interpreter[256];
    FILE *file = g_file_test(bin, G_FILE_TEST_IS_REGULAR) &&
                         g_file_test(bin, G_FILE_TEST_IS_EXECUTABLE)
                     ? fopen(bin, "re")
                     : NULL;
    const char *expected = file == NULL ? "an executable file" : NULL;

    if (file != NULL && fgets(line, sizeof line, file) != NULL &&
        sscanf(line, "#! %255s", interpreter) == 1) {
        expected = strchr(line, '\r') != NULL
                       ? "a script whose lines do not end with CR LF"
                   : access(interpreter, X_OK) != 0
                       ? "an interpreter that exists after its #!"
                       : NULL;
    }
    g_clear_pointer(&file, fclose);
    if (expected != NULL) {
        command_complain(VERB, "--bin: found '%s', expected %s", bin, expected);
    }
    return expected == NULL;
}

static void
add_file(GString *map, const char *name, const char *path)
{
    yaml_tree_quote(g_string_append(map, map->len > 0 ? ", " : ""), name);
    yaml_tree_quote(g_string_append(map, ": "), path);
}

/* Without --share, the program lies in the node's folder, so the digest does
 * not depend on its path. With it, all files keep their paths. */
static void
add_program(GPtrArray *words, char **arguments)
{
    char **shared = find("share")->values;
    g_autofree char *path = real_path(last_value("bin", ""));
    const char *base = strrchr(path, '/') + 1;
    g_autofree char *name = g_strconcat("./", base, NULL);
    g_autoptr(GString) command = shell_word_begin(shared != NULL ? path : name);
    g_autoptr(GString) value = g_string_new(NULL);
    bool covered = false; /* the program is below a shared folder */

    /* GLib leaves "--" in place if an option follows it. */
    arguments += g_strcmp0(arguments[0], "--") == 0;
    for (; *arguments != NULL; arguments++) {
        g_autofree char *above =
            g_str_has_prefix(*arguments, "../") ? real_path(*arguments) : NULL;

        shell_word(command, above ?: *arguments);
    }
    yaml_tree_quote(value, command->str);
    SET(words, "nodes.maelstrom=%s", value->str);
    g_string_truncate(value, 0);
    for (char **at = shared; at != NULL && *at != NULL; at++) {
        g_autofree char *file = real_path(*at);

        covered |= g_str_has_prefix(path, file) &&
                   strchr("/", path[strlen(file)]) != NULL;
        add_file(value, file, file);
    }
    if (!covered) {
        add_file(value, shared != NULL ? path : base, path);
    }
    SET(words, "nodes.share={%s}", value->str);
}

static void
add_cluster(GPtrArray *words)
{
    const char *count = last_value("node-count", NULL);
    const char *latency = last_value("latency", "0");
    g_auto(GStrv) names = g_strsplit(last_value("nodes", ""), ",", -1);
    char **more = find("node")->values;
    unsigned named =
        g_strv_length(names) + (more != NULL ? g_strv_length(more) : 0);

    SET(words, "name=maelstrom-%s", last_value("workload", "lin-kv"));
    if (count != NULL) {
        SET(words, "nodes.count=%s", count);
    } else if (named > 0) {
        SET(words, "nodes.count=%u", named);
    }
    if (strcmp(latency, "0") != 0) {
        SET(words, "network.links=delay %sms %sms distribution %s", latency,
            latency, last_value("latency-dist", "constant"));
    }
    if (last_value("time-limit", NULL) != NULL) {
        uint64_t seconds =
            g_ascii_strtoull(last_value("time-limit", ""), NULL, 10);

        SET(words, "faults.stop=%" PRIu64 "s", seconds);
        SET(words, "duration=%" PRIu64 "s", seconds + 120);
    }
}

/* The workload orders faults as Jepsen does. But only those of the scenario can
 * be aimed, or drawn from all packages. */
static void
add_packages(GPtrArray *words)
{
    const char *names = last_value("nemesis", NULL);

    if (names != NULL && (find("guided")->flag || strstr(names, "all"))) {
        SET(words, "faults.nemesis=[%s]", names);
        SET(words, "faults.start=100ms");
        SET(words, "clients.workload.config.planned=1");
    }
}

/* Returns true if the options ask for a sweep. */
static bool
add_options(GPtrArray *words)
{
    bool sweeps = strcmp(last_value("test-count", "1"), "1") != 0;

    for (unsigned i = 0; i < OPTION_COUNT; i++) {
        const Option *option = &options[i];
        char **values = given[i].values;

        if (option->use == USE_SETTING && values != NULL) {
            SET(words, "clients.workload.config.%s=%s", option->name,
                last_value(option->name, ""));
        } else if (option->use >= USE_RUN && given[i].flag) {
            ADD(words, "--%s", option->name);
        }
        for (; option->use >= USE_RUN && values != NULL && *values; values++) {
            ADD(words, "--%s", option->name);
            ADD(words, "%s", *values);
        }
        sweeps |= option->use == USE_SWEEP && (given[i].flag || values != NULL);
    }
    if (find("log-net-send")->flag || find("log-net-recv")->flag) {
        ADD(words, "--trace=text");
    }
    if (sweeps && last_value("test-count", NULL) != NULL) {
        ADD(words, "--repeat=%s", last_value("test-count", ""));
    }
    return sweeps;
}

static int
cmd_maelstrom(int argc, char **argv)
{
    GOptionEntry entries[OPTION_COUNT + 1] = {0};
    char *operands[ARGUMENTS_MAX + 2] = {0};
    g_autoptr(GPtrArray) words = g_ptr_array_new_with_free_func(g_free);
    bool sweeps;
    int status;

    for (unsigned i = 0; i < OPTION_COUNT; i++) {
        bool is_flag = options[i].value == NULL;

        entries[i] = (GOptionEntry){
            .long_name = options[i].name,
            .short_name = options[i].letter,
            .arg = is_flag ? G_OPTION_ARG_NONE : G_OPTION_ARG_FILENAME_ARRAY,
            .arg_data = is_flag ? (void *)&given[i].flag : &given[i].values,
            .description = options[i].help,
            .arg_description = options[i].value};
    }
    /* An option that was copied from a web page may begin with a long dash.
     * It must not become an argument of the node. */
    for (int i = 1; i < argc; i++) {
        if (g_str_has_prefix(argv[i], "\u2013") ||
            g_str_has_prefix(argv[i], "\u2014")) {
            argv[i] += argv[i][3] == '-' ? 2 : 1; /* the dash has three bytes */
            argv[i][0] = argv[i][1] = '-';
        }
    }
    if (!command_parse(&argc, &argv, "test [-- ARGUMENT...]",
                       "seedbed maelstrom test -w broadcast --bin ./node "
                       "--node-count 25 --time-limit 20 --rate 100 --nemesis "
                       "partition",
                       entries, NULL, 1, ARGUMENTS_MAX + 1, operands,
                       &status)) {
        return status;
    }
    if (strcmp(operands[0], "test") != 0) {
        command_complain(VERB, "found '%s', expected test", operands[0]);
        return RUN_BAD_ARGUMENTS;
    }
    g_ptr_array_add(words, catalogue_find_shipped("linux/maelstrom"));
    if (!check_values() || !check_program(last_value("bin", ""))) {
        return RUN_BAD_ARGUMENTS;
    }
    add_program(words, operands + 1);
    add_cluster(words);
    add_packages(words);
    sweeps = add_options(words);
    g_ptr_array_insert(words, 0, g_strdup(sweeps ? "sweep" : "run"));
    g_ptr_array_add(words, NULL);
    if (find("print-command")->flag) {
        g_autofree char *command = command_typed((char **)words->pdata);

        puts(command);
        return 0;
    }
    return (sweeps ? cmd_sweep : cmd_run)((int)words->len - 1,
                                          (char **)words->pdata);
}

COMMAND_PROVIDE("maelstrom", cmd_maelstrom)
