/* SPDX-License-Identifier: Apache-2.0 */
/* seedbed-call: calls any operation of the declared services of live nodes. */
#include <errno.h>
#include <stdio.h>

#include "nodes/csv_guard.h"
#include "nodes/declared/envelope.h"
#include "nodes/host/stamp.h"
#include "nodes/live/live_standard.h"
#include "nodes/service/service.h"
#include "nodes/services/kv/tool/kv_client.h"
#include "proto/call.pb-c.h"

#define JSON_MAX (1024u * 1024)

/* As those of seedbed-kv. */
enum { DONE, REFUSED, UNKNOWN, UNAVAILABLE, USAGE = 254 };

static const char help[] =
    "Example:\n"
    "  seedbed-call --connect tcp:127.0.0.1:8001 registry.lookup "
    "'{\"name\": \"db\"}'\n"
    "\n"
    "Usage: seedbed-call [OPTIONS] [OPERATION [JSON]]\n"
    "       seedbed-call [OPTIONS] --csv TABLE\n"
    "\n"
    "  --timeout TIME            time limit for all attempts (default 5s)\n"
    "  --wait MS                 how long a query may wait for events (0)\n"
    "  --stale                   read from one node, even without a quorum\n"
    "  --tenant NAME             act for this tenant\n"
    "  --csv TABLE               print all rows of a table\n"
    "  --exact                   with --csv: write =1+2, not '=1+2\n"
    "  --help, --version\n"
    "\n"
    "Without an operation, it lists them. If JSON is -, it is read from "
    "stdin.\n"
    "\n"
    "Exit codes: 0 done; 1 the service has refused; 2 unknown, the command "
    "may\n"
    "or may not have been done; 3 not done, no leader answered in time; 254\n"
    "wrong usage or request; 255 the answer could not be printed.\n";

typedef struct Tool {
    char *tenant, *csv;
    unsigned timeout_ms;
    int wait_ms;
    gboolean stale, exact, help, version;
    KvClient *client;
    Arena arena;
    KvAnswer answer;
    Slice value; /* of the answer */
} Tool;

G_GNUC_PRINTF(2, 3)
static int
fail(int code, const char *format, ...)
{
    g_autofree char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    for (char *at = text; *at != '\0'; at++) {
        *at = g_ascii_iscntrl(*at) ? '?' : *at;
    }
    fprintf(stderr, "seedbed-call: %s\n", text);
    return code;
}

/* Returns the exit code. Unless that is DONE, it has said why. */
static int
ask(Tool *tool, const Envelope *request)
{
    static const uint8_t address[] = {SERVICE_ADDRESS, SERVICE_DECLARED};
    Slice packed = envelope_pack(request, &tool->arena);
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    g_autofree char *text = NULL;

    g_byte_array_append(bytes, address, sizeof(address));
    g_byte_array_append(bytes, packed.data, (guint)packed.size);
    kv_client_ask(tool->client,
                  &(KvQuestion){.operation = request->session != 0
                                                 ? KV_OTHER_REPEATABLE
                                                 : KV_OTHER_READ,
                                .value = bytes->data,
                                .value_size = bytes->len,
                                .wait_ms = (unsigned)(request->wait / SIM_MS)},
                  &tool->answer);
    tool->value = slice_text("");
    if (tool->answer.value != NULL &&
        g_bytes_get_size(tool->answer.value) > 0) {
        tool->value.data =
            g_bytes_get_data(tool->answer.value, &tool->value.size);
    }
    switch (tool->answer.outcome) {
    case KV_OK:
        return DONE;
    case KV_MISMATCH:
        if (tool->answer.absent) {
            return fail(UNKNOWN, "the session has ended; the command may have "
                                 "been done");
        }
        text = g_strndup((const char *)tool->value.data, tool->value.size);
        return fail(g_regex_match_simple(
                        "^(unknown_operation|invalid|too_large): ", text,
                        G_REGEX_RAW, 0)
                        ? USAGE
                        : REFUSED,
                    "%s", text);
    case KV_DENIED:
        return fail(UNAVAILABLE, "%s", tool->answer.why);
    case KV_UNKNOWN:
        return fail(UNKNOWN, "%s; the command may have been done",
                    tool->answer.why);
    default:
        return fail(tool->answer.outcome == KV_INVALID ? USAGE : UNAVAILABLE,
                    "not done: %s",
                    tool->answer.why ?: "the node found the request invalid");
    }
}

/* Asks a query of proto/call.proto, and stores its answer in @answer. */
static int
query(Tool *tool, const char *name, Slice body,
      const ProtobufCMessageDescriptor *type, void **answer)
{
    int code = ask(tool, &(Envelope){.operation = slice_text(name),
                                     .body = body,
                                     .tenant = slice_text(tool->tenant ?: ""),
                                     .stale = tool->stale});

    *answer =
        code == DONE ? arena_unpack(&tool->arena, type, tool->value) : NULL;
    return code == DONE && *answer == NULL
               ? fail(UNAVAILABLE, "the answer to %s is malformed", name)
               : code;
}

/* Prints whole rows, in which the node has put each text in quotes. */
static void
print_rows(const char *csv, bool exact)
{
    g_auto(GStrv) parts = g_strsplit(csv, "\"", -1);

    for (size_t i = 0; parts[i] != NULL; i++) {
        /* Otherwise the quote ends a text, or is the second of a pair. */
        bool opens = i == 1 || (i % 2 == 1 && parts[i - 1][0] != '\0');

        printf("%s%s%s", i > 0 ? "\"" : "",
               opens && !exact ? csv_guard(parts[i]) : "", parts[i]);
    }
}

static int
export_table(Tool *tool)
{
    Seedbed__Call__Export request = {.table = tool->csv};
    g_autofree uint8_t *after = NULL;
    Seedbed__Call__Exported *page;
    /* After this, the node has all that was acknowledged before. */
    int code = query(tool, "cluster.position", slice_text(""),
                     &seedbed__call__nothing__descriptor, (void **)&page);

    while (code == DONE && !ferror(stdout)) {
        arena_reset(&tool->arena);
        code = query(tool, "cluster.export",
                     arena_pack(&tool->arena,
                                &seedbed__call__export__descriptor, &request),
                     &seedbed__call__exported__descriptor, (void **)&page);
        if (page != NULL) {
            print_rows(page->csv, tool->exact);
        }
        if (page == NULL || page->after.len == 0) {
            break;
        }
        g_free(after);
        after = g_memdup2(page->after.data, page->after.len);
        request.after = (ProtobufCBinaryData){page->after.len, after};
    }
    return code;
}

static void
print_fields(Seedbed__Call__Field **fields, size_t count, const char *end)
{
    for (size_t i = 0; i < count; i++) {
        printf("%s%s: %s%s", i > 0 ? ", " : "", fields[i]->name,
               fields[i]->type, fields[i]->repeated ? "[]" : "");
    }
    fputs(end, stdout);
}

static int
call(Tool *tool, const char *name, Slice json)
{
    Envelope request = {.operation = slice_text(name ?: ""),
                        .body = json,
                        .tenant = slice_text(tool->tenant ?: ""),
                        .json = true,
                        .stale = tool->stale,
                        .wait = (SimTime)tool->wait_ms * SIM_MS};
    Seedbed__Call__Description *all;
    bool reads = false;
    int code = query(tool, "cluster.describe", slice_text(""),
                     &seedbed__call__description__descriptor, (void **)&all);

    for (size_t i = 0; all != NULL && i < all->n_operations; i++) {
        const Seedbed__Call__Operation *one = all->operations[i];

        if (name == NULL) {
            printf("%-7s %s {", one->query ? "query" : "command", one->name);
            print_fields(one->request, one->n_request, "} -> {");
            print_fields(one->answer, one->n_answer, "}\n");
        }
        reads |= one->query && g_strcmp0(one->name, name) == 0;
    }
    /* An unlisted operation may be a command whose service is just starting. */
    if (name != NULL && code == DONE && !reads) {
        code = ask(tool, &(Envelope){.verb = ENVELOPE_OPEN});
        request.session = tool->answer.index;
        request.serial = 1;
    }
    if (name != NULL && code == DONE && (code = ask(tool, &request)) == DONE) {
        printf("%.*s\n", (int)tool->value.size, tool->value.data);
    }
    return code;
}

static int
run_words(Tool *tool, char **words)
{
    const char *word = words[0] != NULL && words[1] != NULL ? words[1] : "";
    Slice json = slice_text(word);

    if (tool->csv != NULL) {
        return export_table(tool);
    }
    if (strcmp(word, "-") == 0) {
        uint8_t *bytes = arena_alloc(&tool->arena, JSON_MAX + 1);

        json = slice_of(bytes, fread(bytes, 1, JSON_MAX + 1, stdin));
        if (ferror(stdin)) {
            return fail(USAGE, "cannot read standard input: %s",
                        g_strerror(errno));
        }
    }
    return json.size > JSON_MAX ? fail(USAGE, "expected JSON of at most 1 MiB")
                                : call(tool, words[0], json);
}

/* Returns what is wrong with the command line, or NULL. */
static const char *
mistake(const Tool *tool, char **words)
{
    if (g_strv_length(words) > (tool->csv != NULL ? 0 : 2)) {
        return "found too many arguments, expected OPERATION [JSON] or --csv "
               "TABLE";
    }
    if (tool->wait_ms < 0) {
        return "expected a --wait of 0 or more";
    }
    if (strlen(tool->tenant ?: "") > ENVELOPE_NAME_MAX ||
        strlen(words[0] ?: "") > ENVELOPE_NAME_MAX) {
        return "expected at most 63 bytes for an operation or a tenant";
    }
    if (g_strcmp0(tool->tenant, "") == 0) {
        return "found an empty --tenant, expected a name";
    }
    return NULL;
}

static int
run(Tool *tool, int argc, char **argv)
{
    /* File names are taken as bytes, whatever the locale is. */
    g_autofree char *timeout = NULL;
    const GOptionEntry entries[] = {
        {"timeout", 0, 0, G_OPTION_ARG_FILENAME, &timeout, NULL, NULL},
        {"wait", 0, 0, G_OPTION_ARG_INT, &tool->wait_ms, NULL, NULL},
        {"stale", 0, 0, G_OPTION_ARG_NONE, &tool->stale, NULL, NULL},
        {"tenant", 0, 0, G_OPTION_ARG_FILENAME, &tool->tenant, NULL, NULL},
        {"csv", 0, 0, G_OPTION_ARG_FILENAME, &tool->csv, NULL, NULL},
        {"exact", 0, 0, G_OPTION_ARG_NONE, &tool->exact, NULL, NULL},
        {"help", 'h', 0, G_OPTION_ARG_NONE, &tool->help, NULL, NULL},
        {"version", 0, 0, G_OPTION_ARG_NONE, &tool->version, NULL, NULL},
        {NULL, 0, 0, G_OPTION_ARG_NONE, NULL, NULL, NULL},
    };
    g_autoptr(GOptionContext) context = g_option_context_new(NULL);
    g_autoptr(GError) error = NULL;
    const char *wrong;

    g_option_context_set_help_enabled(context, FALSE);
    g_option_context_add_main_entries(context, entries, NULL);
    g_option_context_add_main_entries(context, connect_options_entries, NULL);
    if (!g_option_context_parse(context, &argc, &argv, &error)) {
        return fail(USAGE, "%s; see seedbed-call --help", error->message);
    }
    argv[argc] = NULL;
    if (tool->help) {
        fputs(help, stdout);
        connect_options_print_help();
        return DONE;
    }
    if (tool->version) {
        stamp_print_version("seedbed-call");
        return DONE;
    }
    if ((wrong = mistake(tool, argv + 1)) != NULL) {
        return fail(USAGE, "%s; see seedbed-call --help", wrong);
    }
    if ((tool->timeout_ms = connect_options_timeout_ms(timeout, &error)) != 0 &&
        connect_options_complete("SEEDBED_CALL", &error)) {
        tool->client = kv_client_new(NULL, tool->timeout_ms, &error);
    }
    return tool->client == NULL ? fail(USAGE, "%s", error->message)
                                : run_words(tool, argv + 1);
}

int
main(int argc, char **argv)
{
    Tool tool = {0};
    int code;

    live_standard_hold();
    arena_init(&tool.arena);
    code = run(&tool, argc, argv);
    kv_client_free(tool.client);
    arena_clear(&tool.arena);
    g_free(tool.tenant);
    g_free(tool.csv);
    return live_standard_end("seedbed-call", code);
}
