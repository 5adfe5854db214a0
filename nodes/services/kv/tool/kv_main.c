/* SPDX-License-Identifier: Apache-2.0 */
/* seedbed-kv: the command-line client of the key-value service of live
 * nodes. */
#include <errno.h>
#include <glib.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/permit.h"
#include "nodes/host/stamp.h"
#include "nodes/services/kv/tool/kv_bench.h"
#include "nodes/services/kv/tool/kv_client.h"
#include "nodes/services/kv/tool/kv_members.h"
#include "nodes/live/live_standard.h"
#include "nodes/tables/json_tokens.h"

enum {
    EXIT_OK = 0,
    EXIT_ABSENT = 1,      /* no such key, or CAS found something else */
    EXIT_UNKNOWN = 2,     /* may or may not have happened */
    EXIT_UNAVAILABLE = 3, /* certainly did not happen: no leader in time */
    EXIT_USAGE = 254,
};

static const char help[] =
    "Example:\n"
    "  seedbed-kv --connect unix:/run/seedbed/1.client,"
    "unix:/run/seedbed/2.client put colour green\n"
    "  seedbed-kv --connect tcp:127.0.0.1:8001 get colour\n"
    "\n"
    "Usage: seedbed-kv [OPTIONS] put KEY VALUE\n"
    "       seedbed-kv [OPTIONS] get KEY\n"
    "       seedbed-kv [OPTIONS] cas KEY OLD NEW\n"
    "       seedbed-kv [OPTIONS] --absent cas KEY NEW\n"
    "       seedbed-kv [OPTIONS] append KEY VALUE\n"
    "       seedbed-kv [OPTIONS] delete KEY\n"
    "       seedbed-kv [OPTIONS] members\n"
    "       seedbed-kv [OPTIONS] add NODE | remove NODE | replace OLD NEW\n"
    "       seedbed-kv [OPTIONS] transfer [NODE]\n"
    "       seedbed-kv [OPTIONS] bench [--gets] [--clients N] [--ops N]\n"
    "                                  [--value-size B]\n"
    "\n"
    "  --timeout TIME            time limit for all attempts (default 5s)\n"
    "  --session                 repeat a write until there is an answer; it "
    "still\n"
    "                            happens at most once\n"
    "  --absent                  cas: write only if the key does not exist\n"
    "  --force                   remove, replace: even if that stops the "
    "cluster\n"
    "  --json                    print one JSON object\n"
    "  --clients N               bench: number of parallel requests (1)\n"
    "  --ops N                   bench: total number of requests (1000)\n"
    "  --value-size B            bench: size of a value in bytes (64)\n"
    "  --gets                    bench: read values instead of writing them\n"
    "  --help, --version\n"
    "\n"
    "If VALUE, OLD or NEW is -, it is read from stdin. Words behind -- are no\n"
    "options: put -- KEY --VALUE. `get` prints the value and a newline.\n"
    "\n"
    "Exit codes: 0 done; 1 get found no such key, or cas not OLD, or the\n"
    "members cannot be changed like that;\n"
    "2 unknown, the request may or may not have been done; 3 not done,\n"
    "no leader answered in time; 254 wrong usage; 255 the answer could not be\n"
    "printed.\n";

#define COMMANDS                                                               \
    "put, get, cas, append, delete, bench, members, add, remove, replace or "  \
    "transfer"

#define UNSET G_MININT /* a number that was not given */

typedef struct Options {
    unsigned timeout_ms;
    gboolean session;
    gboolean absent;
    gboolean force;
    gboolean json;
    gboolean help;
    gboolean version;
    int clients;
    int operations;
    int value_size;
    gboolean gets;
} Options;

static int run(int argc, char **argv);
static int run_members(const Options *options, char **words);
static int run_question(const Options *options, char **words);
static int run_bench(Options *options, char **words);
static const char *unused_option(const Options *options, const char *verb);
static int usage_error(const char *format, ...) G_GNUC_PRINTF(1, 2);

int
main(int argc, char **argv)
{
    live_standard_hold();
    return live_standard_end("seedbed-kv", run(argc, argv));
}

/* Takes the options out of the arguments. Returns the other words, which are
 * borrowed; the caller frees the array. Options may stand anywhere before an
 * argument "--". The only one with a single dash is -h, so -5 is a word. On an
 * error, returns NULL and sets @error. */
static char **
split(int argc, char **argv, const GOptionEntry *entries, gboolean *help_asked,
      GError **error)
{
    g_autoptr(GOptionContext) context = g_option_context_new(NULL);
    g_autoptr(GPtrArray) words = g_ptr_array_new();
    int end = 1, count;

    while (end < argc && strcmp(argv[end], "--") != 0) {
        end++;
    }
    for (int i = end + 1; i < argc; i++) {
        g_ptr_array_add(words, argv[i]);
    }
    count = end;
    g_option_context_set_help_enabled(context, FALSE);
    g_option_context_set_ignore_unknown_options(context, TRUE);
    g_option_context_add_main_entries(context, entries, NULL);
    g_option_context_add_main_entries(context, connect_options_entries, NULL);
    if (!g_option_context_parse(context, &count, &argv, error)) {
        return NULL;
    }
    for (int i = 1; i < count; i++) {
        if (g_str_has_prefix(argv[i], "--")) {
            g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_UNKNOWN_OPTION,
                        "Unknown option %s (a value may follow --)", argv[i]);
            return NULL;
        }
        *help_asked = *help_asked || strcmp(argv[i], "-h") == 0;
        g_ptr_array_insert(words, i - 1, argv[i]);
    }
    g_ptr_array_add(words, NULL);
    return (char **)g_ptr_array_free(g_steal_pointer(&words), FALSE);
}

static int
run(int argc, char **argv)
{
    g_autofree char *timeout = NULL;
    Options options = {
        .clients = UNSET, .operations = UNSET, .value_size = UNSET};
    const GOptionEntry entries[] = {
        {"timeout", 0, 0, G_OPTION_ARG_FILENAME, &timeout, NULL, NULL},
        {"session", 0, 0, G_OPTION_ARG_NONE, &options.session, NULL, NULL},
        {"absent", 0, 0, G_OPTION_ARG_NONE, &options.absent, NULL, NULL},
        {"force", 0, 0, G_OPTION_ARG_NONE, &options.force, NULL, NULL},
        {"json", 0, 0, G_OPTION_ARG_NONE, &options.json, NULL, NULL},
        {"help", 0, 0, G_OPTION_ARG_NONE, &options.help, NULL, NULL},
        {"version", 0, 0, G_OPTION_ARG_NONE, &options.version, NULL, NULL},
        {"clients", 0, 0, G_OPTION_ARG_INT, &options.clients, NULL, NULL},
        {"ops", 0, 0, G_OPTION_ARG_INT, &options.operations, NULL, NULL},
        {"value-size", 0, 0, G_OPTION_ARG_INT, &options.value_size, NULL, NULL},
        {"gets", 0, 0, G_OPTION_ARG_NONE, &options.gets, NULL, NULL},
        {NULL, 0, 0, G_OPTION_ARG_NONE, NULL, NULL, NULL},
    };
    g_autoptr(GError) error = NULL;
    g_autofree char **words = split(argc, argv, entries, &options.help, &error);

    if (words == NULL) {
        return usage_error("%s", error->message);
    }
    if (options.help) {
        fputs(help, stdout);
        connect_options_print_help();
        return EXIT_OK;
    }
    if (options.version) {
        stamp_print_version("seedbed-kv");
        return EXIT_OK;
    }
    if (words[0] == NULL) {
        return usage_error("found no command, expected " COMMANDS);
    }
    options.timeout_ms = connect_options_timeout_ms(timeout, &error);
    if (error != NULL || !connect_options_complete("SEEDBED_KV", &error)) {
        return usage_error("%s", error->message);
    }

    const char *unused = unused_option(&options, words[0]);

    if (unused != NULL) {
        return usage_error("%s: found %s, which is for %s", words[0], unused,
                           strcmp(unused, "--absent") == 0 ? "cas"
                           : strcmp(unused, "--force") == 0
                               ? "remove and replace"
                           : strcmp(unused, "--session") == 0 ? "writes"
                                                              : "bench");
    }

    return strcmp(words[0], "bench") == 0 ? run_bench(&options, words)
           : kv_members_knows(words[0])   ? run_members(&options, words)
                                          : run_question(&options, words);
}

static int
usage_error(const char *format, ...)
{
    va_list arguments;
    g_autofree char *text = NULL;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    fprintf(stderr, "seedbed-kv: %s; see seedbed-kv --help\n", text);
    return EXIT_USAGE;
}

/* Returns an option that was given and that @verb does not know, or NULL. */
static const char *
unused_option(const Options *options, const char *verb)
{
    if (options->absent && strcmp(verb, "cas") != 0) {
        return "--absent";
    }
    if (options->force && strcmp(verb, "remove") != 0 &&
        strcmp(verb, "replace") != 0) {
        return "--force";
    }
    if (options->session &&
        (strcmp(verb, "get") == 0 || kv_members_knows(verb))) {
        return "--session";
    }
    if (strcmp(verb, "bench") == 0) {
        return NULL;
    }
    return options->clients != UNSET      ? "--clients"
           : options->operations != UNSET ? "--ops"
           : options->value_size != UNSET ? "--value-size"
           : options->gets                ? "--gets"
                                          : NULL;
}

/* ---- a single question ---- */

/* Returns the argument, or all of standard input for "-". Returns NULL after a
 * message if that cannot be read. */
static GByteArray *
take_value(const char *word)
{
    GByteArray *value = g_byte_array_new();
    uint8_t bytes[65536];
    size_t count;

    if (strcmp(word, "-") != 0) {
        g_byte_array_append(value, (const guint8 *)word, (guint)strlen(word));
        return value;
    }
    while ((count = fread(bytes, 1, sizeof bytes, stdin)) > 0 &&
           value->len <= 1u << 20) {
        g_byte_array_append(value, bytes, (guint)count);
    }
    if (ferror(stdin)) {
        fprintf(stderr, "seedbed-kv: cannot read standard input: %s\n",
                g_strerror(errno));
        g_clear_pointer(&value, g_byte_array_unref);
    }
    return value;
}

static void
complain(const KvQuestion *question, const KvAnswer *answer)
{
    switch (answer->outcome) {
    case KV_ABSENT:
        fputs("seedbed-kv: there is no such key\n", stderr);
        break;
    case KV_MISMATCH:
        fputs("seedbed-kv: not written: there is no such key\n", stderr);
        break;
    case KV_UNAVAILABLE:
    case KV_DENIED:
        fprintf(stderr, "seedbed-kv: not done: %s\n", answer->why);
        break;
    case KV_INVALID:
        fprintf(stderr, "seedbed-kv: not done: %s\n",
                answer->why != NULL ? answer->why
                : question->operation == KV_APPEND
                    ? "the value would be longer than 1 MiB"
                    : "the node found the request invalid");
        break;
    default:
        fprintf(stderr, "seedbed-kv: %s; the request may have been done\n",
                answer->why);
        break;
    }
}

static void
print_answer(const Options *options, const KvQuestion *question,
             const KvAnswer *answer)
{
    gsize size = 0;
    const uint8_t *data =
        answer->value == NULL ? NULL : g_bytes_get_data(answer->value, &size);

    if (options->json) {
        printf("{\"outcome\":\"%s\"", kv_outcome_text(answer->outcome));
        if (answer->value != NULL) {
            g_autoptr(GString) json = g_string_new(",\"value\":");

            json_tokens_quote_bytes(json, slice_of(data, size));
            fputs(json->str, stdout);
        } else if (answer->outcome == KV_ABSENT ||
                   answer->outcome == KV_MISMATCH) {
            printf(",\"value\":null");
        }
        printf(",\"index\":%llu,\"node\":%u}\n",
               (unsigned long long)answer->index, answer->node);
        return;
    }
    if (answer->outcome == KV_OK && answer->value != NULL) {
        fwrite(data, 1, size, stdout);
        putchar('\n');
    } else if (answer->outcome == KV_MISMATCH && answer->value != NULL) {
        fprintf(stderr, "seedbed-kv: not written: the value is '%.*s'\n",
                (int)size, (const char *)data);
    } else if (answer->outcome != KV_OK) {
        complain(question, answer);
    }
}

static int
exit_code(KvOutcome outcome)
{
    switch (outcome) {
    case KV_OK:
        return EXIT_OK;
    case KV_ABSENT:
    case KV_MISMATCH:
        return EXIT_ABSENT;
    case KV_DENIED:
    case KV_UNAVAILABLE:
        return EXIT_UNAVAILABLE;
    case KV_INVALID:
        return EXIT_USAGE;
    case KV_UNKNOWN:
    case KV_WAITING:
        break;
    }
    return EXIT_UNKNOWN;
}

static int
ask(const Options *options, const KvQuestion *question)
{
    g_autoptr(GError) error = NULL;
    KvAnswer answer;
    KvClient *client = kv_client_new(NULL, options->timeout_ms, &error);

    if (client == NULL) {
        return usage_error("%s", error->message);
    }
    if (options->session) {
        kv_client_use_session(client);
    }
    kv_client_ask(client, question, &answer);
    print_answer(options, question, &answer);
    kv_client_free(client);
    return exit_code(answer.outcome);
}

static int
run_members(const Options *options, char **words)
{
    g_autoptr(GError) error = NULL;
    KvClient *client = kv_client_new(NULL, options->timeout_ms, &error);
    KvOutcome outcome;
    bool valid;

    if (client == NULL) {
        return usage_error("%s", error->message);
    }
    valid = kv_members_run(client, words, options->force, options->json,
                           options->timeout_ms, &outcome);
    kv_client_free(client);
    return valid ? exit_code(outcome)
                 : usage_error("%s: expected the numbers of nodes", words[0]);
}

static int
run_question(const Options *options, char **words)
{
    static const struct {
        const char *name;
        KvOperation operation;
        unsigned values;
    } verbs[] = {
        {"put", KV_PUT, 1},       {"get", KV_GET, 0},       {"cas", KV_CAS, 2},
        {"append", KV_APPEND, 1}, {"delete", KV_DELETE, 0},
    };
    KvQuestion question = {0};
    unsigned want = 0;
    unsigned count = g_strv_length(words);

    for (size_t i = 0; i < G_N_ELEMENTS(verbs); i++) {
        if (strcmp(words[0], verbs[i].name) == 0) {
            question.operation = verbs[i].operation;
            want = verbs[i].values;
        }
    }
    if (question.operation == 0) {
        return usage_error("found '%s', expected " COMMANDS, words[0]);
    }
    if (question.operation == KV_CAS && options->absent) {
        question.expect_absent = true;
        want = 1;
    }
    if (count != 2 + want) {
        return usage_error("%s: found %u arguments, expected %u", words[0],
                           count - 1, 1 + want);
    }
    if (want == 2 && strcmp(words[2], "-") == 0 && strcmp(words[3], "-") == 0) {
        return usage_error("cas: found - twice, expected one value from "
                           "standard input");
    }
    question.key = words[1];
    question.key_size = strlen(words[1]);
    if (question.key_size < 1 || question.key_size > 1024) {
        return usage_error("%s: expected a key of 1..1024 bytes", words[0]);
    }

    g_autoptr(GByteArray) last =
        want >= 1 ? take_value(words[1 + want]) : g_byte_array_new();
    g_autoptr(GByteArray) first =
        want == 2 ? take_value(words[2]) : g_byte_array_new();

    if (last == NULL || first == NULL) {
        return EXIT_USAGE;
    }
    question.value = last->data;
    question.value_size = last->len;
    question.expected = first->data;
    question.expected_size = first->len;
    if (last->len > 1u << 20 || first->len > 1u << 20) {
        return usage_error("%s: expected a value of at most 1 MiB", words[0]);
    }
    return ask(options, &question);
}

/* ---- benchmark ---- */

static void
complain_early(const KvBench *bench, const KvBenchResult *result)
{
    g_autofree char *reason =
        result->end == KV_BENCH_INTERRUPTED
            ? g_strdup("interrupted")
            : g_strdup_printf("gave up: nothing has succeeded for %lld s",
                              (long long)kv_bench_patience_ms(bench) / 1000);

    fprintf(stderr, "seedbed-kv: bench: %s; %u of %u requests were not tried\n",
            reason, bench->operations - result->asked, bench->operations);
}

static int
run_bench(Options *options, char **words)
{
    options->clients = options->clients == UNSET ? 1 : options->clients;
    options->operations =
        options->operations == UNSET ? 1000 : options->operations;
    options->value_size =
        options->value_size == UNSET ? 64 : options->value_size;

    g_autoptr(GError) error = NULL;
    KvBench bench = {
        .client_count = (unsigned)options->clients,
        .operations = (unsigned)options->operations,
        .value_size = (unsigned)options->value_size,
        .timeout_ms = options->timeout_ms,
        .gets = options->gets,
        .session = options->session,
    };
    const char *what = options->gets ? "gets" : "puts";
    KvBenchResult result;
    unsigned bad;

    if (words[1] != NULL) {
        return usage_error("bench: found '%s', expected only options",
                           words[1]);
    }
    if (options->clients < 1 || options->clients > 4096 ||
        options->operations < 1 || options->value_size < 0 ||
        options->value_size > 1 << 20) {
        return usage_error("bench: expected --clients 1..4096, --ops at "
                           "least 1, --value-size 0..1048576");
    }
    if (!kv_bench_run(&bench, &result, &error)) {
        return usage_error("%s", error->message);
    }

    if (result.end != KV_BENCH_COMPLETE) {
        complain_early(&bench, &result);
    }

    if (result.done[KV_DENIED] > 0) {
        fprintf(stderr,
                "seedbed-kv: bench: " PERMIT_DENIED
                ": this needs '%s' for 'bench/'\n",
                bench.gets ? "read" : "write");
        return exit_code(KV_DENIED);
    }

    double seconds = (double)result.elapsed_us / 1e6;
    double rate = result.done[KV_OK] / (seconds > 0 ? seconds : 1);

    if (options->json) {
        printf("{\"clients\":%d,\"operations\":%d,\"value_bytes\":%d,"
               "\"ok\":%u,\"unknown\":%u,\"unavailable\":%u,"
               "\"seconds\":%.6f,\"%s_per_s\":%.1f,\"p50_us\":%lld,"
               "\"p99_us\":%lld,\"max_us\":%lld,\"not_tried\":%u}\n",
               options->clients, options->operations, options->value_size,
               result.done[KV_OK], result.done[KV_UNKNOWN],
               result.done[KV_UNAVAILABLE], seconds, what, rate,
               (long long)result.p50_us, (long long)result.p99_us,
               (long long)result.max_us, bench.operations - result.asked);
    } else {
        printf("%u %s of %d bytes by %d clients in %.3f s: %.0f %s/s; "
               "latency p50 %lld us, p99 %lld us, max %lld us; "
               "%u unknown, %u unavailable\n",
               result.done[KV_OK], what, options->value_size, options->clients,
               seconds, rate, what, (long long)result.p50_us,
               (long long)result.p99_us, (long long)result.max_us,
               result.done[KV_UNKNOWN], result.done[KV_UNAVAILABLE]);
    }
    bad = result.done[KV_UNKNOWN];
    if (bad > 0) {
        return EXIT_UNKNOWN;
    }
    return result.done[KV_UNAVAILABLE] > 0 ? EXIT_UNAVAILABLE : EXIT_OK;
}
