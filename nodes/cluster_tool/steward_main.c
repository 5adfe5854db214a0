/* SPDX-License-Identifier: Apache-2.0 */
/* seedbed-cluster: its options and commands. */
#include <config.h>

#include <stdio.h>
#include <string.h>

#include "nodes/cluster_tool/steward.h"
#include "nodes/live/live_standard.h"
#include "nodes/node_set.h"

#define COMMANDS                                                               \
    "members, approve, reject, drain, resume, remove, forget or watch"

static const char help[] =
    "Example:\n"
    "  seedbed-cluster --connect tcp:127.0.0.1:8001 members\n"
    "\n"
    "Usage: seedbed-cluster [OPTIONS] COMMAND\n"
    "\n"
    "  members       list the members, and the nodes that ask to join\n"
    "  approve NODE  let a waiting node join\n"
    "  reject NODE   keep a waiting node out\n"
    "  drain NODE    place no new work on a member\n"
    "  resume NODE   undo drain\n"
    "  remove NODE   take a member out of the cluster and of Raft\n"
    "  forget NODE   let a removed, rejected or expired node ask again\n"
    "  watch         print events as they happen\n"
    "\n"
    "  --connect ADDR[,ADDR...]  where nodes accept clients, in any order:\n"
    "                tcp:HOST:PORT or unix:PATH (default: the variable\n"
    "                SEEDBED_CLUSTER, or else SEEDBED_KV)\n"
    "  --timeout MS  time limit for a request (default 5000)\n"
    "  --json        print one JSON object; watch: one for each event\n"
    "  --name NAME   watch: go on where the last watch of this name ended\n"
    "  --after ID    watch --name: the last event that you have processed\n"
    "  --count N     watch: end after N events\n"
    "  --help, --version\n"
    "\n"
    "Exit codes: 0 done; 1 refused; 2 it may or may not have been done;\n"
    "3 not done, no leader answered in time; 254 wrong usage; 255 the\n"
    "answer could not be printed.\n";

typedef struct Options {
    Steward steward;
    char *connect, *timeout, *after, *count;
    gboolean help, version;
} Options;

static int usage_error(const char *format, ...) G_GNUC_PRINTF(1, 2);

static int
usage_error(const char *format, ...)
{
    g_autofree char *text = NULL;
    va_list values;

    va_start(values, format);
    text = g_strdup_vprintf(format, values);
    va_end(values);
    fprintf(stderr, "seedbed-cluster: %s (see --help)\n",
            g_strdelimit(text, "\n", ' '));
    return STEWARD_USAGE;
}

/* Leaves @number as it is if @text is NULL. Complains and returns false if the
 * text is no number from 1 to @most. */
static bool
read_number(const char *name, const char *text, uint64_t most, uint64_t *number)
{
    if (text == NULL ||
        g_ascii_string_to_unsigned(text, 10, 1, most, number, NULL)) {
        return true;
    }
    usage_error(
        "%s: found '%s', expected a number from 1 to %" G_GUINT64_FORMAT, name,
        text, most);
    return false;
}

/* Returns ROSTER_VERBS if @word is no command. */
static RosterVerb
find_verb(const char *word)
{
    for (RosterVerb verb = ROSTER_APPROVE; verb <= ROSTER_FORGET; verb++) {
        if (strcmp(word, roster_wire_verbs[verb]) == 0) {
            return verb;
        }
    }
    return strcmp(word, "members") == 0 ? ROSTER_LIST
           : strcmp(word, "watch") == 0 ? ROSTER_NEXT
                                        : ROSTER_VERBS;
}

static int
run(Options *options, int count, char **words)
{
    g_autoptr(GError) error = NULL;
    Steward *steward = &options->steward;
    RosterVerb verb = find_verb(words[0]);
    const char *addresses = options->connect;
    bool changes = verb > ROSTER_NEXT;
    uint64_t node = 0, timeout_ms = 5000;

    if (verb == ROSTER_VERBS) {
        return usage_error("found '%s', expected " COMMANDS, words[0]);
    }
    if (count != 1 + changes) {
        return usage_error("%s: expected %s", words[0],
                           changes ? "the number of one node" : "only options");
    }
    if (verb != ROSTER_NEXT &&
        (steward->name != NULL || options->after != NULL ||
         options->count != NULL)) {
        return usage_error("%s: --name, --after and --count are only for watch",
                           words[0]);
    }
    if (steward->name == NULL ? options->after != NULL
                              : steward->name[0] == '\0') {
        return usage_error("watch: found no name, expected --name NAME");
    }
    if (!read_number(words[0], changes ? words[1] : NULL, NODE_SET_MAX,
                     &node) ||
        !read_number("--timeout", options->timeout, INT32_MAX, &timeout_ms) ||
        !read_number("--after", options->after, INT64_MAX, &steward->after) ||
        !read_number("--count", options->count, INT32_MAX, &steward->count)) {
        return STEWARD_USAGE;
    }
    addresses = addresses != NULL ? addresses : g_getenv("SEEDBED_CLUSTER");
    addresses = addresses != NULL ? addresses : g_getenv("SEEDBED_KV");
    steward->client = kv_client_new(addresses != NULL ? addresses : "",
                                    (unsigned)timeout_ms, &error);
    if (steward->client == NULL) {
        return usage_error("--connect: %s", error->message);
    }
    if (changes) {
        return steward_change(steward, verb, (NodeId)node);
    }
    return verb == ROSTER_LIST ? steward_members(steward)
                               : steward_watch(steward);
}

int
main(int argc, char **argv)
{
    Options options = {0};
    /* GLib leaves the bytes of a "file name" as they are, in any locale. */
    const GOptionArg text = G_OPTION_ARG_FILENAME, flag = G_OPTION_ARG_NONE;
    const GOptionEntry entries[] = {
        {"connect", 0, 0, text, &options.connect, NULL, NULL},
        {"timeout", 0, 0, text, &options.timeout, NULL, NULL},
        {"json", 0, 0, flag, &options.steward.json, NULL, NULL},
        {"name", 0, 0, text, &options.steward.name, NULL, NULL},
        {"after", 0, 0, text, &options.after, NULL, NULL},
        {"count", 0, 0, text, &options.count, NULL, NULL},
        {"help", 'h', 0, flag, &options.help, NULL, NULL},
        {"version", 0, 0, flag, &options.version, NULL, NULL},
        {0}};
    g_autoptr(GOptionContext) context = g_option_context_new(NULL);
    g_autoptr(GError) error = NULL;
    int code = STEWARD_OK;

    live_standard_hold();
    g_option_context_set_help_enabled(context, FALSE);
    g_option_context_add_main_entries(context, entries, NULL);
    if (!g_option_context_parse(context, &argc, &argv, &error)) {
        code = usage_error("%s", error->message);
    } else if (options.help) {
        fputs(help, stdout);
    } else if (options.version) {
        printf("seedbed-cluster %s\n", PACKAGE_VERSION);
    } else if (argc < 2) {
        code = usage_error("found no command, expected " COMMANDS);
    } else {
        code = run(&options, argc - 1, argv + 1);
    }
    kv_client_free(options.steward.client);
    g_free(options.steward.name);
    g_free(options.connect);
    g_free(options.timeout);
    g_free(options.after);
    g_free(options.count);
    return live_standard_end("seedbed-cluster", code);
}
