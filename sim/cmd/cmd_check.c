/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed check`: judges a history by a model. */
#include <inttypes.h>
#include <json-glib/json-glib.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>

#include "nodes/quantity.h"
#include "sim/anomalies/anomaly_text.h"
#include "sim/cmd/check_origin.h"
#include "sim/cmd/command.h"
#include "sim/cmd/no_memory.h"
#include "sim/cmd/output_file.h"
#include "sim/history/check_hints.h"
#include "sim/linearizability/linear.h"
#include "sim/linearizability/linear_draw.h"
#include "sim/linearizability/linear_models.h"
#include "sim/linearizability/linear_text.h"
#include "sim/util/json_text.h"
#include "sim/util/pool.h"
#include "sim/util/real_clock.h"
#include "sim/util/whole_file.h"

#define MEMORY_DEFAULT ((size_t)2 << 30)
#define MEMORY_REACHED "the memory limit was reached"
#define TIME_REACHED   "the time limit was reached"
#define CLOCK_EVERY    4096u /* events */

/* An option of elle-cli that has no effect here. */
#define IGNORED(name, letter)                                                  \
    {                                                                          \
        name, letter, G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_STRING,               \
            &question->ignored, NULL, NULL                                     \
    }

/* The arguments of the command. */
typedef struct Question {
    char *path, *model, *init, *svg;
    char *time_limit, *memory_limit, *ignored;
    char *levels, *anomalies, *total, *group_size; /* options of the model */
    gboolean json, quiet, tuples, negative, linearizable;
} Question;

typedef struct Check {
    const char *path, *name; /* the name in messages */
    const LinearModel *model;
    const AnomalyOptions *direct; /* NULL: the model needs a search */
    Linear *linear;
    LinearVerdict verdict;
    const char *why;
    bool tuples;      /* the history's values are [key, value] */
    bool other_start; /* it is linearizable if it begins with hints.first */
    CheckHints hints;
    LinearValue init;           /* of options.init */
    HistoryReader *init_reader; /* has the text of @init; or NULL */
    const CheckOrigin *origin;
    uint64_t left_out; /* operations that @origin excuses */
    uint64_t lines;
    bool unread;   /* a limit was reached before the end of the history */
    size_t memory; /* the limit */
    uint64_t started, stop_at; /* of the real clock, ns */
} Check;

static int judge_apart(const Question *question);
static void work(void *data, GByteArray *reply);
static int judge(const Question *question);
static char *model_text(const Question *question, const CheckOrigin *origin);
static bool options_of(const Question *question, Check *check,
                       LinearOptions *options);
static void try_other_start(Check *check, LinearOptions options);
static bool set_init(Check *check, const char *json, LinearOptions *options);
static bool read_history(Check *check, GError **error);
static void conclude(Check *check, const char *limit);
static bool time_is_up(void *check);
static bool write_picture(const Check *check, const char *path, GError **error);
static void print_words(const Check *check, const char *svg);
static void append_verdict(GString *text, const Check *check);
static void print_json(const Check *check, const char *svg);
static void json_failure(JsonBuilder *json, const LinearFailure *failure);

/* Returns false and sets @status if the command ends here. */
static bool
parse(int argc, char **argv, Question *question, int *status)
{
    const GOptionEntry entries[] = {
        {"model", 'm', 0, G_OPTION_ARG_STRING, &question->model,
         "the data type: one of `seedbed list models`, such as cas-register or "
         "list-append, or the path of a shared object (default: that of the "
         "run, or kv)",
         "M"},
        {"consistency", 'c', 0, G_OPTION_ARG_STRING, &question->levels,
         "the levels that transactions must keep, such as snapshot-isolation "
         "(default strict-serializable)",
         "LEVELS"},
        {"consistency-models", 0, 0, G_OPTION_ARG_STRING, &question->levels,
         "the same as --consistency", "LEVELS"},
        {"anomalies", 'a', 0, G_OPTION_ARG_STRING, &question->anomalies,
         "forbid these anomalies too, such as G-single,lost-update", "NAMES"},
        {"total-amount", 'o', 0, G_OPTION_ARG_STRING, &question->total,
         "bank: the sum of all balances (default: that of the first read)",
         "N"},
        {"allow-negative-balances", 'n', 0, G_OPTION_ARG_NONE,
         &question->negative, "bank: a balance may be below 0", NULL},
        {"group-size", 'g', 0, G_OPTION_ARG_STRING, &question->group_size,
         "long-fork: the number of keys in each read (default: any)", "N"},
        {"linearizable", 0, 0, G_OPTION_ARG_NONE, &question->linearizable,
         "set-full: forbid stale reads", NULL},
        {"verbose", 'v', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_NONE,
         &question->json, NULL, NULL},
        IGNORED("cycle-search-timeout", 's'),
        IGNORED("max-plot-bytes", 'b'),
        IGNORED("max-transfer", 0),
        IGNORED("plot-format", 'p'),
        IGNORED("plot-timeout", 't'),
        IGNORED("format", 'f'),
        {"init", 0, 0, G_OPTION_ARG_STRING, &question->init,
         "the value at the start, such as 0 or '\"\"', for register, "
         "cas-register and kv (default null)",
         "JSON"},
        {"independent", 0, 0, G_OPTION_ARG_NONE, &question->tuples,
         "read values as [key, value], as jepsen.independent writes them",
         NULL},
        {"time-limit", 0, 0, G_OPTION_ARG_STRING, &question->time_limit,
         "give up after this time, such as \"30 s\" (default 10 min)", "TIME"},
        {"memory-limit", 0, 0, G_OPTION_ARG_STRING, &question->memory_limit,
         "give up when this much memory is used, such as \"512 MiB\" (default "
         "2 GiB)",
         "SIZE"},
        {"svg", 0, 0, G_OPTION_ARG_FILENAME, &question->svg,
         "draw the operations that cannot be ordered, or the first anomaly",
         "FILE"},
        COMMAND_JSON(&question->json),
        COMMAND_QUIET(&question->quiet),
        {NULL, 0, 0, 0, NULL, NULL, NULL}};

    return command_parse(&argc, &argv, "HISTORY",
                         "seedbed check out/raft-chaos/7/history.jsonl "
                         "--model kv --svg why.svg\n\n"
                         "HISTORY is a file of JSON lines, or - for standard "
                         "input:\n"
                         "  {\"process\":0,\"type\":\"invoke\",\"f\":\"write\","
                         "\"key\":\"k\",\"value\":1,\"time\":5}\n"
                         "  {\"process\":0,\"type\":\"ok\",\"f\":\"write\","
                         "\"key\":\"k\",\"value\":1,\"time\":9}",
                         entries, NULL, 1, 1, &question->path, status);
}

int
cmd_check(int argc, char **argv)
{
    Question question = {0};
    int status;

    if (!parse(argc, argv, &question, &status)) {
        return status;
    }
    no_memory_catch("check",
                    "the history was not judged (try a lower --memory-limit)");
    output_file_make_folder(question.svg);
    if (question.svg == NULL ||
        !g_file_test(question.svg, G_FILE_TEST_IS_REGULAR) ||
        output_file_check(
            &(OutputGuard){.verb = "check", .inputs = {question.path}}, "--svg",
            question.svg)) {
        status = question.model != NULL && strchr(question.model, '/') != NULL
                     ? judge_apart(&question)
                     : judge(&question);
    } else {
        status = RUN_BAD_ARGUMENTS;
    }
    g_free(question.model);
    g_free(question.init);
    g_free(question.svg);
    g_free(question.time_limit);
    g_free(question.memory_limit);
    g_free(question.levels);
    g_free(question.anomalies);
    g_free(question.total);
    g_free(question.group_size);
    g_free(question.ignored);
    return status;
}

/* Judges in a child process. A shared object may call exit(), and that exit
 * code must not look like a verdict. */
static int
judge_apart(const Question *question)
{
    Pool *pool = pool_new(1);
    PoolAnswer answer;
    int status = RUN_BAD_ARGUMENTS;

    pool_start(pool, 0, work, (void *)(uintptr_t)question);
    while (!pool_wait(pool, -1, &answer)) {
    }
    if (answer.good) {
        memcpy(&status, answer.reply->data, sizeof(status));
    } else {
        bool killed = WIFSIGNALED(answer.status);

        command_complain("check", "--model: %s ended its process with %s %d",
                         question->model, killed ? "signal" : "status",
                         killed ? WTERMSIG(answer.status)
                                : WEXITSTATUS(answer.status));
    }
    g_byte_array_unref(answer.reply);
    pool_free(pool);
    return status;
}

static void
work(void *data, GByteArray *reply)
{
    int status = judge(data);

    g_byte_array_append(reply, (const guint8 *)&status, sizeof(status));
}

static int
judge(const Question *question)
{
    static const int statuses[] = {RUN_PASS, RUN_VIOLATED, RUN_UNKNOWN};
    const char *svg = question->svg;
    g_auto(CheckOrigin) origin = check_origin_read(question->path);
    Check check = {.origin = &origin,
                   .started = real_clock_now(),
                   .path = question->path,
                   .name = strcmp(question->path, "-") == 0 ? "standard input"
                                                            : question->path,
                   .tuples = question->tuples};
    LinearOptions options = {0};
    g_autoptr(GError) error = NULL;
    int status = RUN_BAD_ARGUMENTS;

    if (!options_of(question, &check, &options)) {
        return RUN_BAD_ARGUMENTS;
    }
    check.linear = linear_new(&options);
    if (read_history(&check, &error) && check.verdict != LINEAR_BAD &&
        !check.unread && check.lines < origin.lines) {
        g_set_error(&error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s: found %" PRIu64 " events, expected at least %" PRIu64
                    " as in run.json; to check a part, copy it to another name",
                    check.name, check.lines, origin.lines);
    } else if (error == NULL) {
        bool bad = check.verdict == LINEAR_BAD;

        if (bad && !question->quiet) {
            try_other_start(&check, options);
        }
        status = statuses[check.verdict];
        if (!bad) {
            svg = NULL;
        } else if (svg != NULL && !write_picture(&check, svg, &error)) {
            svg = NULL;
            status = RUN_INTERNAL;
        }
        if (question->json) {
            print_json(&check, svg);
        } else if (!question->quiet) {
            print_words(&check, svg);
        }
    }
    if (error != NULL) {
        command_complain("check", "%s", error->message);
    }
    linear_free(check.linear);
    check_hints_clear(&check.hints);
    history_reader_free(check.init_reader);
    return status;
}

/* Tests whether the history would be linearizable with another value at the
 * start. */
static void
try_other_start(Check *check, LinearOptions options)
{
    Check other = *check;
    GError *error = NULL;

    if (options.init != NULL || check->hints.first == NULL ||
        !linear_models_hold_a_value(check->model) ||
        strcmp(check->path, "-") == 0 ||
        !g_file_test(check->path, G_FILE_TEST_IS_REGULAR)) {
        return;
    }
    other.hints = (CheckHints){0};
    other.init_reader = NULL;
    options.limits.stop_data = &other;
    options.verdict_only = true;
    if (set_init(&other, check->hints.first, &options)) {
        other.linear = linear_new(&options);
        check->other_start =
            read_history(&other, &error) && other.verdict == LINEAR_GOOD;
        linear_free(other.linear);
    }
    g_clear_error(&error);
    check_hints_clear(&other.hints);
    history_reader_free(other.init_reader);
}

/* Returns false if @json is not a value. */
static bool
set_init(Check *check, const char *json, LinearOptions *options)
{
    HistoryValue value;

    if (!check_hints_value(json, &check->init_reader, &value)) {
        return false;
    }
    check->init = (LinearValue){.kind = (LinearValueKind)value.kind,
                                .number = value.number,
                                .data = value.bytes.data,
                                .size = value.bytes.size};
    options->init = &check->init;
    return true;
}

static void
add_option(GString *options, const char *prefix, const char *value)
{
    if (value != NULL) {
        g_string_append_printf(options, "%c%s%s", options->len > 0 ? ',' : ':',
                               prefix, value);
    }
}

/* Returns the name of the model with its options (anomaly_options.h). Options
 * on the command line replace those that the name has. */
static char *
model_text(const Question *question, const CheckOrigin *origin)
{
    const char *name = question->model ?: origin->model ?: "kv";
    const char *levels = question->levels;
    g_autoptr(GString) options = g_string_new(NULL);

    add_option(options, "",
               levels != NULL && *levels == '\0' ? "read-uncommitted" : levels);
    add_option(options, "", question->anomalies);
    add_option(options, "total-amount=", question->total);
    add_option(options, "group-size=", question->group_size);
    add_option(options, "",
               question->negative ? "allow-negative-balances" : NULL);
    add_option(options, "", question->linearizable ? "linearizable" : NULL);
    return g_strdup_printf(
        "%.*s%s", (int)(options->len > 0 ? strcspn(name, ":") : strlen(name)),
        name, options->str);
}

static bool
options_of(const Question *question, Check *check, LinearOptions *options)
{
    const char *time_limit = question->time_limit;
    const char *memory_limit = question->memory_limit;
    g_autofree char *model = model_text(question, check->origin);
    g_autoptr(GError) error = NULL;
    uint64_t time = 600 * SIM_S, memory = MEMORY_DEFAULT;
    bool bad_time =
        time_limit != NULL && !quantity_duration(time_limit, &time, &error);

    if (bad_time || (memory_limit != NULL &&
                     !quantity_size(memory_limit, &memory, &error))) {
        command_complain("check", "%s: %s",
                         bad_time ? "--time-limit" : "--memory-limit",
                         error->message);
        return false;
    }
    check->model = linear_models_find(model, &error);
    if (check->model == NULL) {
        bool named = g_strcmp0(model, question->model) == 0;

        command_complain("check", "%s%s", named ? "--model: " : "",
                         error->message);
        return false;
    }
    check->direct = linear_models_anomalies(check->model);
    if (check->tuples && check->direct != NULL && !check->direct->by_key) {
        command_complain("check",
                         "--independent: the operations of model %s "
                         "name their keys themselves",
                         check->model->name);
        return false;
    }
    check->memory = memory;
    check->stop_at =
        time < UINT64_MAX - check->started ? check->started + time : UINT64_MAX;
    *options = (LinearOptions){
        .model = check->model,
        .limits = {.steps = UINT64_MAX,
                   .memory = memory,
                   .stop = time_is_up,
                   .stop_data = check},
    };
    if (question->init != NULL && !linear_models_hold_a_value(check->model)) {
        command_complain("check", "--init: model %s has no value at the start",
                         check->model->name);
        return false;
    }
    if (question->init != NULL && !set_init(check, question->init, options)) {
        command_complain("check",
                         "--init: found '%s', expected a JSON value, such as 0 "
                         "or '\"\"'",
                         question->init);
        history_reader_free(check->init_reader);
        return false;
    }
    return true;
}

/* Returns false and sets @error to the line and what is wrong with it. */
static bool
read_history(Check *check, GError **error)
{
    HistoryReader *reader = history_reader_new(check->path, error);
    HistoryEvent event;
    GError *mistake = NULL;
    const char *limit = NULL; /* that ends the reading */
    uint64_t events = 0;

    if (reader == NULL) {
        return false;
    }
    if (check->tuples) {
        history_reader_set_tuples(reader);
    }
    if (check->direct != NULL && check->direct->any_name) {
        history_reader_set_loose(reader);
    }
    history_reader_set_memory(reader, check->memory);
    while (limit == NULL && history_reader_next(reader, &event, &mistake) > 0) {
        check->lines = history_reader_line(reader);
        if (!check_hints_see(&check->hints, &event, check->lines)) {
            g_set_error(&mistake, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                        "%s:%" PRIu64 ": the operation ends at an earlier time "
                        "than a line above its start; sort the lines by time, "
                        "or remove times of different clocks",
                        check->name, check->lines);
            break;
        }
        if (!linear_add(check->linear, &event, check->lines, &mistake)) {
            if (check_origin_excuses(check->origin, &event)) {
                check->left_out += event.type == HISTORY_INVOKE;
                g_clear_error(&mistake);
                continue;
            }
            if (!check->tuples && linear_models_hold_a_value(check->model)) {
                check_hints_refused(&event, &mistake);
            }
            g_prefix_error(&mistake, "%s:%" PRIu64 ": ", check->name,
                           check->lines);
            break;
        }
        if (linear_full(check->linear)) {
            limit = time_is_up(check) ? TIME_REACHED : MEMORY_REACHED;
        } else if (++events % CLOCK_EVERY == 0 && time_is_up(check)) {
            limit = TIME_REACHED;
        }
    }
    history_reader_free(reader);
    if (g_error_matches(mistake, G_FILE_ERROR, G_FILE_ERROR_NOMEM)) {
        limit = MEMORY_REACHED;
        g_clear_error(&mistake);
    }
    if (mistake != NULL) {
        g_propagate_error(error, mistake);
        return false;
    }
    conclude(check, limit);
    return true;
}

/* Sets the verdict. @limit says what ended the reading early, or is NULL. */
static void
conclude(Check *check, const char *limit)
{
    const LinearCounts *counts = linear_counts(check->linear);

    check->unread = limit != NULL;
    if (check->unread) {
        linear_cut(check->linear);
    }
    if (check->unread && counts->bad == 0) {
        check->verdict = LINEAR_UNKNOWN;
        check->why = limit;
        return;
    }
    check->verdict = linear_finish(check->linear);
    check->why = limit ?: linear_why(check->linear);
    if (counts->operations == 0) {
        check->verdict = LINEAR_UNKNOWN;
        check->why = "the history has no operations";
    } else if (check->verdict == LINEAR_GOOD && counts->oks == 0) {
        check->verdict = LINEAR_UNKNOWN;
        check->why = "no operation succeeded";
    }
}

static bool
time_is_up(void *data)
{
    return real_clock_now() > ((const Check *)data)->stop_at;
}

static bool
write_picture(const Check *check, const char *path, GError **error)
{
    g_autofree char *picture = linear_draw_first(check->linear);

    return whole_file_write(path, picture, strlen(picture), error);
}

static void
print_words(const Check *check, const char *svg)
{
    const LinearCounts *counts = linear_counts(check->linear);
    const GPtrArray *failures = linear_failures(check->linear);
    GString *text = g_string_new(NULL);

    linear_text_print_all(text, check->linear, check->name);
    if (check->direct == NULL && counts->bad > failures->len) {
        unsigned more = counts->bad - failures->len;

        g_string_append_printf(text, "%u more key%s not linearizable\n", more,
                               more == 1 ? " is" : "s are");
    }
    if (check->other_start) {
        g_string_append_printf(text,
                               "it is linearizable if the first value is %s: "
                               "see --init\n",
                               check->hints.first);
    }
    if (check->hints.backward > 0) {
        g_string_append_printf(text,
                               "times run backwards on line %" PRIu64
                               ": the order of the lines counts, so sort them "
                               "by time\n",
                               check->hints.backward);
    }
    if (check->left_out > 0) {
        g_autofree char *names =
            g_strjoinv(", ", (char **)check->origin->unmodelled->pdata);

        g_string_append_printf(
            text,
            "left out: %" PRIu64
            " operation%s of client programs without a model (%s)\n",
            check->left_out, check->left_out == 1 ? "" : "s", names);
    }
    if (svg != NULL) {
        g_string_append_printf(text, "picture: %s\n", svg);
    }
    append_verdict(text, check);
    fputs(text->str, stdout);
    g_string_free(text, TRUE);
}

static void
append_verdict(GString *text, const Check *check)
{
    static const char *const verdicts[][3] = {
        {"linearizable", "not linearizable", "unknown"},
        {"valid", "not valid", "unknown"}};
    const LinearCounts *counts = linear_counts(check->linear);

    g_string_append_printf(
        text,
        "%s: %s by model %s (%" PRIu64 " operation%s on %" PRIu64
        " key%s, %" PRIu64 " without an answer; %.3f s)\n",
        check->name, verdicts[check->direct != NULL][check->verdict],
        check->model->name, counts->operations,
        counts->operations == 1 ? "" : "s", counts->keys,
        counts->keys == 1 ? "" : "s", linear_unknown(counts),
        (double)(real_clock_now() - check->started) / 1e9);
    if (check->unread) {
        g_string_append_printf(text,
                               "%s; the rest after line %" PRIu64
                               " was not read (see --time-limit and "
                               "--memory-limit)\n",
                               check->why, check->lines);
    } else if (check->verdict == LINEAR_UNKNOWN && counts->oks == 0) {
        g_string_append_printf(text, "%s\n", check->why);
    } else if (check->direct != NULL && check->why != NULL &&
               (check->verdict == LINEAR_UNKNOWN ||
                linear_full(check->linear))) {
        g_string_append_printf(text, "%s%s\n", check->why,
                               linear_full(check->linear)
                                   ? " (see --time-limit and --memory-limit)"
                                   : "");
    } else if (check->verdict == LINEAR_UNKNOWN) {
        g_string_append_printf(text,
                               "%s; %u key%s not judged (see --time-limit "
                               "and --memory-limit)\n",
                               check->why, counts->unknown,
                               counts->unknown == 1 ? " was" : "s were");
        if (counts->reached_line > 0) {
            g_string_append_printf(text,
                                   "the search came as far as line %" PRIu64
                                   " of %" PRIu64 "\n",
                                   counts->reached_line, check->lines);
        }
    }
}

static void
print_json(const Check *check, const char *svg)
{
    static const char *const verdicts[] = {"pass", "violated", "unknown"};
    const LinearCounts *counts = linear_counts(check->linear);
    const GPtrArray *failures = linear_failures(check->linear);
    JsonBuilder *json = json_builder_new();

    json_builder_begin_object(json);
    MEMBER("history", string, check->path);
    MEMBER("model", string, check->model->name);
    MEMBER("verdict", string, verdicts[check->verdict]);
    if (check->verdict == LINEAR_UNKNOWN) {
        MEMBER("why", string, check->why);
    }
    if (counts->reached_line > 0) {
        MEMBER("reached_line", int, (gint64)counts->reached_line);
    }
    if (check->direct != NULL) {
        anomaly_text_json(json, linear_anomalies(check->linear));
    } else {
        json_text_array(json, "violations");
        for (unsigned i = 0; i < failures->len; i++) {
            json_failure(json, failures->pdata[i]);
        }
        json_builder_end_array(json);
    }
    MEMBER("lines", int, (gint64)check->lines);
    MEMBER("operations", int, (gint64)counts->operations);
    MEMBER("left_out", int, (gint64)check->left_out);
    MEMBER("infos", int, (gint64)linear_unknown(counts));
    MEMBER("fails", int, (gint64)counts->fails);
    MEMBER("keys", int, (gint64)counts->keys);
    MEMBER("keys_bad", int, counts->bad);
    MEMBER("keys_unknown", int, counts->unknown);
    MEMBER("steps", int, (gint64)counts->steps);
    MEMBER("pieces", int, (gint64)counts->pieces);
    MEMBER("memory_bytes", int, (gint64)counts->memory);
    MEMBER("wall_ns", int, (gint64)(real_clock_now() - check->started));
    if (check->other_start) {
        MEMBER("linearizable_with_init", string, check->hints.first);
    }
    if (check->hints.backward > 0) {
        MEMBER("backward_line", int, (gint64)check->hints.backward);
    }
    if (svg != NULL) {
        MEMBER("svg", string, svg);
    }
    json_builder_end_object(json);
    json_text_print(json);
}

static void
json_failure(JsonBuilder *json, const LinearFailure *failure)
{
    char sentence[512];

    linear_text_sentence(failure, sentence, sizeof(sentence));
    json_builder_begin_object(json);
    MEMBER("check", string, "linearizability");
    if (!failure->untimed) {
        MEMBER("at_ns", int, (gint64)failure->at);
    }
    MEMBER("message", string, sentence);
    if (failure->key != NULL) {
        MEMBER("key", string, failure->key);
    }
    MEMBER("prefix_lines", int, (gint64)failure->prefix_lines);
    MEMBER("smallest", boolean, failure->all_needed);
    json_text_array(json, "states_before");
    for (unsigned i = 0; i < failure->states->len; i++) {
        json_builder_add_string_value(json, failure->states->pdata[i]);
    }
    json_builder_end_array(json);
    json_text_array(json, "operations");
    for (unsigned i = 0; i < failure->bars->len; i++) {
        const LinearBar *bar = &g_array_index(failure->bars, LinearBar, i);

        if (!bar->odd) {
            continue;
        }
        json_builder_begin_object(json);
        MEMBER("operation", string, bar->text);
        if (bar->process_name != NULL) {
            MEMBER("process", string, bar->process_name);
        } else {
            MEMBER("process", int, (gint64)bar->process);
        }
        MEMBER("line", int, (gint64)bar->line);
        MEMBER("end_line", int, (gint64)bar->end_line);
        if (!failure->untimed) {
            MEMBER("from_ns", int, (gint64)bar->from);
            MEMBER("to_ns", int, (gint64)bar->to);
        }
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
    json_builder_end_object(json);
}
