/* SPDX-License-Identifier: Apache-2.0 */
/* seedbed-cluster: its options and commands. */
#include <stdio.h>
#include <string.h>

#include "nodes/membership/tool/safe_text.h"
#include "nodes/membership/tool/cluster_tool.h"
#include "nodes/membership/tool/zone_file.h"
#include "nodes/host/stamp.h"
#include "nodes/live/live_standard.h"
#include "nodes/node_set.h"
#include "nodes/scheduler/task_options.h"

#define COMMANDS                                                               \
    "submit, tasks, logs, cancel, members, approve, reject, cordon, drain, "   \
    "resume, remove, forget or watch"

static const char help[] =
    "Example:\n"
    "  seedbed-cluster --connect tcp:127.0.0.1:8001 members\n"
    "  seedbed-cluster --connect tcp:127.0.0.1:8001 submit --wait uname -a\n"
    "\n"
    "Usage: seedbed-cluster [OPTIONS] COMMAND\n"
    "\n"
    "  submit [OPTIONS] [--] PROGRAM [ARGUMENT...]\n"
    "                submit a task, and print its id\n"
    "  tasks [ID]    list the tasks, or show one with its attempts\n"
    "  logs ID       print the output of a task\n"
    "  cancel ID...  cancel tasks\n"
    "  members       list the members, and the nodes that ask to join\n"
    "  approve NODE  let a waiting node join\n"
    "  reject NODE   keep a waiting node out\n"
    "  cordon NODE   give it no new tasks, and let its running ones finish\n"
    "  drain NODE    stop and requeue its tasks, and give it no new ones\n"
    "  resume NODE   undo cordon or drain\n"
    "  remove NODE   take a member out of the cluster and of Raft\n"
    "  forget NODE   let a removed, rejected or expired node ask again\n"
    "  watch         print events as they happen\n"
    "\n"
    "  --timeout T   time limit for a request (default 5s)\n"
    "  --json        print JSON, one object in each line\n"
    "  --state STATE[,STATE...]  tasks: list only those in these states\n"
    "  --follow, -f  logs: go on until the task has ended\n"
    "  --wait        cordon, drain: go on until the node's last task has "
    "ended\n"
    "  --tasks       watch: events of tasks instead of members\n"
    "  --name NAME   watch: go on where the last watch of this name ended\n"
    "  --after ID    watch --name: the last event that you have processed\n"
    "  --count N     watch: end after N events\n"
    "  --help, --version\n"
    "\n"
    "Options of submit (TIME: 90s, 5min; TAGS: gpu,zone=a; node 4 has n4):\n"
    "  --wait                print the output, and end when the task does\n"
    "  --long-output         keep 8 times as much output, as --wait does\n"
    "  --name NAME           a name for lists\n"
    "  --env NAME=VALUE      set a variable; may be repeated\n"
    "  --unique KEY          make no task if an unfinished one has this key\n"
    "  --from NODE           the member that receives the result\n"
    "  --priority N          0 to 9; the highest comes first (default 5)\n"
    "  --cpus N              CPUs that it needs (default 1)\n"
    "  --memory SIZE         memory that it needs, such as 2GiB\n"
    "  --gpus N              GPUs that it needs\n"
    "  --require TAGS        only on nodes with all of these tags\n"
    "  --on TAGS             only on nodes with one of them\n"
    "  --exclude TAGS        only on nodes with none of them\n"
    "  --prefer TAGS         prefer nodes with one of them\n"
    "  --avoid TAGS          avoid nodes with one of them\n"
    "  --prefer-local        prefer the member that receives the result\n"
    "  --retries N           further attempts after failures (default 3)\n"
    "  --backoff TIME        wait before the first retry; it then doubles\n"
    "  --lease TIME          end an attempt if its node is silent this long\n"
    "  --start-timeout TIME  time limit in the queue\n"
    "  --run-timeout TIME    time limit for each attempt\n"
    "  --estimate TIME       expected run time, for the policy easy\n"
    "  --nodes N             run on N nodes at once, with these needs on each\n"
    "  --delay TIME          wait this long first\n"
    "  --at DATE             wait until then: 2030-01-31T08:00:00Z\n"
    "  --cron TIMES          repeat, in UTC: '30 2 * * mon', '@every 10s';\n"
    "                        in a zone: 'CRON_TZ=Europe/Berlin 0 9 * * *'\n"
    "  --missed RULE         for missed times: once (default), skip or all\n"
    "  --after IDS           run when these tasks have completed\n"
    "  --after-failure IDS   run when they have failed\n"
    "  --after-end IDS       run when they have ended in any way\n"
    "\n"
    "Exit codes: 0 done; 1 refused; 2 it may or may not have been done;\n"
    "3 not done, no leader answered in time; 254 wrong usage; 255 the\n"
    "answer could not be printed. With --wait: 0 completed; 10 failed;\n"
    "11 dead letter; 12 cancelled; 13 skipped; 14 completed, but lines of\n"
    "its output were dropped.\n";

typedef struct Options {
    Steward steward;
    char *timeout, *after, *count;
    char **states;
    GPtrArray *task; /* the words for task_options_read() */
    gboolean help, version;
} Options;

typedef struct Command {
    const char *name;
    int (*run)(const Steward *steward);
    unsigned least, most; /* arguments */
    const char *expected;
} Command;

static const Command commands[] = {
    {"submit", steward_submit, 0, 0, "options and a command"},
    {"tasks", steward_tasks, 0, 1, "at most the id of one task"},
    {"logs", steward_logs, 1, 1, "the id of one task"},
    {"cancel", steward_cancel, 1, UINT_MAX, "the ids of tasks"},
    {"members", steward_members, 0, 0, "only options"},
    {"watch", steward_watch, 0, 0, "only options"}};
static const Command change = {NULL, steward_change, 1, 1,
                               "the number of one node"};

static int usage_error(const char *format, ...) G_GNUC_PRINTF(1, 2);

static int
usage_error(const char *format, ...)
{
    g_autofree char *text = NULL;
    g_autoptr(GString) line = g_string_new(NULL);
    va_list values;

    va_start(values, format);
    text = g_strdup_vprintf(format, values);
    va_end(values);
    legible_text(line, slice_text(text));
    fprintf(stderr, "seedbed-cluster: %s (see --help)\n", line->str);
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

/* Returns NULL if there is no such command. Sets the verb of a change. */
static const Command *
find_command(Steward *steward)
{
    steward->verb = roster_wire_find_order(steward->command);
    if (steward->verb != ROSTER_LIST) {
        return &change;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(commands); i++) {
        if (strcmp(steward->command, commands[i].name) == 0) {
            return &commands[i];
        }
    }
    return NULL;
}

/* This function and the next three complain and return false on a mistake. */
static bool
check_options(const Options *options)
{
    const Steward *steward = &options->steward;
    const struct {
        bool given;
        const char *name, *command, *hint;
    } owners[] = {{steward->name != NULL, "--name", "watch",
                   ", or after the word submit"},
                  {options->after != NULL, "--after", "watch",
                   ", or after the word submit"},
                  {options->count != NULL, "--count", "watch", ""},
                  {steward->tasks, "--tasks", "watch", ""},
                  {steward->wait && steward->verb != ROSTER_CORDON &&
                       steward->verb != ROSTER_DRAIN,
                   "--wait", "submit", ", cordon and drain"},
                  {steward->follow, "--follow", "logs", ""},
                  {options->states != NULL, "--state", "tasks", ""}};

    for (size_t i = 0; i < G_N_ELEMENTS(owners); i++) {
        if (owners[i].given &&
            strcmp(steward->command, owners[i].command) != 0) {
            usage_error("%s: %s is only for %s%s", steward->command,
                        owners[i].name, owners[i].command, owners[i].hint);
            return false;
        }
    }
    if (steward->name == NULL ? options->after != NULL
                              : steward->name[0] == '\0') {
        usage_error("watch: found no name, expected --name NAME");
        return false;
    }
    return true;
}

static bool
read_arguments(Steward *steward, const Command *command, char **words)
{
    unsigned count = g_strv_length(words);

    if (count < command->least || count > command->most) {
        usage_error("%s: expected %s", steward->command, command->expected);
        return false;
    }
    g_array_set_size(steward->numbers, count);
    for (unsigned i = 0; i < count; i++) {
        if (!read_number(steward->command, words[i],
                         command == &change ? NODE_SET_MAX : INT64_MAX,
                         &g_array_index(steward->numbers, uint64_t, i))) {
            return false;
        }
    }
    return true;
}

static bool
read_states(Steward *steward, char **lists)
{
    g_autofree char *known = g_strjoinv(", ", (char **)task_wire_states);
    g_autofree char *all = g_strjoinv(",", lists);
    char *rest = all, *word;

    if (steward->numbers->len > 0) {
        usage_error("tasks: expected either --state or an id");
        return false;
    }
    while ((word = strsep(&rest, ",")) != NULL) {
        unsigned state = 0;

        while (state < TASK_STATES &&
               strcmp(word, task_wire_states[state]) != 0) {
            state++;
        }
        if (state == TASK_STATES) {
            usage_error("--state: found '%s', expected one of %s", word, known);
            return false;
        }
        steward->states |= 1u << state;
    }
    return true;
}

static bool
read_task(Steward *steward, char **words)
{
    char error[256];

    steward->spec =
        task_options_read(words, zone_file_find, error, sizeof(error));
    if (steward->spec == NULL) {
        usage_error("submit: %s", error);
        return false;
    }
    steward->spec->long_output |= steward->wait;
    if (steward->wait && steward->spec->cron[0] != '\0') {
        usage_error("submit: --wait: a task with --cron never ends");
        return false;
    }
    return true;
}

static int
run(Options *options, char **words)
{
    g_autoptr(GError) error = NULL;
    Steward *steward = &options->steward;
    bool as_kv =
        g_getenv("SEEDBED_CLUSTER") == NULL && g_getenv("SEEDBED_KV") != NULL;
    const Command *command;
    unsigned timeout_ms;

    steward->command = words[0];
    command = find_command(steward);
    if (command == NULL) {
        return usage_error("found '%s', expected " COMMANDS, words[0]);
    }
    if (!check_options(options) ||
        !read_arguments(steward, command, words + 1) ||
        (options->states != NULL && !read_states(steward, options->states)) ||
        (command->run == steward_submit &&
         !read_task(steward, (char **)options->task->pdata)) ||
        !read_number("--after", options->after, INT64_MAX, &steward->after) ||
        !read_number("--count", options->count, INT32_MAX, &steward->count)) {
        return STEWARD_USAGE;
    }
    timeout_ms = connect_options_timeout_ms(options->timeout, &error);
    if (error != NULL ||
        !connect_options_complete(as_kv ? "SEEDBED_KV" : "SEEDBED_CLUSTER",
                                  &error) ||
        !(steward->client = kv_client_new(NULL, timeout_ms, &error))) {
        return usage_error("%s", error->message);
    }
    return command->run(steward);
}

static bool
is_option(const char *word)
{
    return word != NULL && word[0] == '-' && strcmp(word, "--") != 0;
}

/* Returns how many of @words belong to the option that they begin with. */
static int
option_size(const GOptionEntry *entry, char **words)
{
    if (words[1] == NULL || !g_str_has_prefix(words[0], "--") ||
        strchr(words[0], '=') != NULL || task_options_is_flag(words[0])) {
        return 1;
    }
    while (entry->long_name != NULL &&
           strcmp(entry->long_name, words[0] + 2) != 0) {
        entry++;
    }
    return entry->long_name != NULL && entry->arg == G_OPTION_ARG_NONE ? 1 : 2;
}

/* If the command is submit, moves the words that describe the task from @argv
 * to @task. GLib would also look for options among the task's arguments. */
static void
take_task(const GOptionEntry *entries, char **argv, GPtrArray *task)
{
    static const char *const ours[] = {"--connect", "--timeout", "--json",
                                       "--wait",    "--help",    "-h",
                                       "--version", NULL};
    char **at = argv + 1, **kept;

    while (is_option(*at)) {
        at += option_size(entries, at);
    }
    if (g_strcmp0(*at, "submit") != 0) {
        return;
    }
    kept = ++at;
    while (is_option(*at)) {
        g_autofree char *name = g_strndup(*at, strcspn(*at, "="));

        for (int left = option_size(entries, at); left > 0; left--) {
            if (g_strv_contains(ours, name) ||
                g_str_has_prefix(name, "--tls-")) {
                *kept++ = *at++;
            } else {
                g_ptr_array_add(task, *at++);
            }
        }
    }
    while (*at != NULL) {
        g_ptr_array_add(task, *at++);
    }
    *kept = NULL;
}

int
main(int argc, char **argv)
{
    g_autoptr(GArray) numbers = g_array_new(FALSE, TRUE, sizeof(uint64_t));
    g_autoptr(GPtrArray) task = g_ptr_array_new();
    Options options = {.steward.numbers = numbers, .task = task};
    /* GLib leaves the bytes of a "file name" as they are, in any locale. */
    const GOptionArg text = G_OPTION_ARG_FILENAME, flag = G_OPTION_ARG_NONE;
    const GOptionEntry entries[] = {
        {"timeout", 0, 0, text, &options.timeout, NULL, NULL},
        {"json", 0, 0, flag, &options.steward.json, NULL, NULL},
        {"name", 0, 0, text, &options.steward.name, NULL, NULL},
        {"after", 0, 0, text, &options.after, NULL, NULL},
        {"count", 0, 0, text, &options.count, NULL, NULL},
        {"tasks", 0, 0, flag, &options.steward.tasks, NULL, NULL},
        {"wait", 0, 0, flag, &options.steward.wait, NULL, NULL},
        {"follow", 'f', 0, flag, &options.steward.follow, NULL, NULL},
        {"state", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &options.states, NULL,
         NULL},
        {"help", 'h', 0, flag, &options.help, NULL, NULL},
        {"version", 0, 0, flag, &options.version, NULL, NULL},
        {0}};
    g_autoptr(GOptionContext) context = g_option_context_new(NULL);
    g_autoptr(GError) error = NULL;
    int code = STEWARD_OK;

    live_standard_hold();
    take_task(entries, argv, task);
    g_ptr_array_add(task, NULL);
    argc = (int)g_strv_length(argv);
    g_option_context_set_help_enabled(context, FALSE);
    g_option_context_add_main_entries(context, entries, NULL);
    g_option_context_add_main_entries(context, connect_options_entries, NULL);
    if (!g_option_context_parse(context, &argc, &argv, &error)) {
        code = usage_error("%s", error->message);
    } else if (options.help) {
        fputs(help, stdout);
        connect_options_print_help();
    } else if (options.version) {
        stamp_print_version("seedbed-cluster");
    } else if (argc < 2) {
        code = usage_error("found no command, expected " COMMANDS);
    } else {
        argv[argc] = NULL;
        code = run(&options, argv + 1);
    }
    kv_client_free(options.steward.client);
    g_free(options.steward.name);
    service_message_free(options.steward.spec);
    g_strfreev(options.states);
    g_free(options.timeout);
    g_free(options.after);
    g_free(options.count);
    return live_standard_end("seedbed-cluster", code);
}
