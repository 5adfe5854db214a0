/* SPDX-License-Identifier: Apache-2.0 */
/* The observers of a run. They get only the merged records, so their results do
 * not depend on the isolation or the number of workers. */
#include "sim/run/run_observer.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/client.h"
#include "nodes/cold.h"
#include "nodes/probes.h"
#include "sim/carriers/crash_box.h"
#include "sim/checks/catch_up.h"
#include "sim/checks/checks.h"
#include "sim/metrics/metrics.h"
#include "sim/companion/trace_words.h"
#include "sim/engine/client_program.h"
#include "sim/linearizability/linear_draw.h"
#include "sim/linearizability/linear_text.h"
#include "sim/protocols/external/external_companion.h"
#include "sim/run/onset.h"
#include "sim/run/run_clients.h"
#include "sim/run/run_clocks.h"
#include "sim/run/run_expect.h"
#include "sim/run/run_files.h"
#include "sim/run/run_history.h"
#include "sim/run/run_output.h"
#include "sim/trace/digest_fields.h"
#include "sim/util/growth.h"

#define CHECKPOINT_EVENTS 4096u
#define GROWTH_EVENTS     256u
/* The limit for each key. It takes about half a second. */
#define LINEAR_STEPS  UINT64_C(10000000)
#define LINEAR_MEMORY ((size_t)1 << 30)

struct RunObserver {
    const RunOptions *options;
    const Scenario *scenario;
    const Engine *engine;
    const char *folder;
    Digest digest;
    Checks *checks;
    Linear *linear;     /* NULL: not needed */
    bool external;      /* the model belongs to the loaded companion */
    Criteria *criteria; /* or NULL */
    Criteria *end_when; /* or NULL */
    RunHistory *history;
    RunClients *clients;
    RunFiles *files;
    RunClocks *clocks; /* or NULL */
    RunOutput *output; /* or NULL */
    Story *story;
    Metrics *metrics;
    Coverage *coverage; /* or NULL */
    CatchUp *catch_up;  /* or NULL */
    Onset *onset;
    uint64_t events;
    SimTime last_fault_at;
    Reached reached;
    SimTime now;
    bool cut;         /* stopped by options->event_limit */
    char *refusal;    /* why the history is incomplete, or NULL */
    uint64_t ignored; /* operations of client programs without a model */
    char crash[sizeof(((RunResult *)NULL)->crash)];
    GPtrArray *roles; /* by violation: a static word from metrics_role() */
};

COLD static void note_roles(RunObserver *observer, bool before);
static bool is_over(RunObserver *observer, const Record *record);
COLD static void on_death(RunObserver *observer, const Record *record);
static void on_operation(RunObserver *observer, NodeId id,
                         const RecordOperation *operation);
COLD static void on_refusal(RunObserver *observer, NodeId id,
                            const char *reason);
static void begin_model(const RunObserver *observer);
static void end_model(const RunObserver *observer);
static bool go_on(void *observer);
static void judge_history(RunObserver *observer, RunResult *result);
static bool write_why(const RunObserver *observer, GError **error);
static bool finish_story(const RunObserver *observer, RunResult *result,
                         GError **error);
static void tell_checks(const RunObserver *observer, RunResult *result);
static void judge_expectations(const RunObserver *observer, RunResult *result);
static void add_metric(void *data, const char *name, uint64_t value);
static void add_failovers(const RunObserver *observer, RunResult *result);
static bool finish_files(RunObserver *observer, RunResult *result,
                         GError **error);
static char *path_of(const RunObserver *observer, const char *name);

bool
run_observer_see(void *user, const Record *record)
{
    RunObserver *observer = user;
    bool good;

    observer->now = event_at(record->event);
    if (observer->now > observer->options->stop_at) {
        return false;
    }
    digest_fields_add(&observer->digest, record);
    good = checks_observe(observer->checks, record);
    if (++observer->events % GROWTH_EVENTS == 0) {
        growth_follow();
    }
    if (G_UNLIKELY(!good)) {
        note_roles(observer, true);
    }
    metrics_observe(observer->metrics, record);
    if (observer->criteria != NULL) {
        criteria_observe(observer->criteria, record);
    }
    if (observer->coverage != NULL) {
        coverage_observe(observer->coverage, record);
    }
    reached_observe(&observer->reached, record);
    if (observer->catch_up != NULL) {
        catch_up_observe(observer->catch_up, record);
    }
    onset_observe(observer->onset, record);
    if (G_UNLIKELY(!good)) {
        note_roles(observer, false);
    }
    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        if (record->facts[i].kind == FACT_FAULT ||
            record->facts[i].kind == FACT_HEAL) {
            observer->last_fault_at = observer->now;
        }
    }
    for (unsigned i = 0; i < record->operation_count; i++) {
        on_operation(observer, event_cell(record->event),
                     &record->operations[i]);
    }
    good =
        good && !(observer->linear != NULL && linear_stale(observer->linear));
    story_observe(observer->story, record);
    run_files_see(observer->files, record);
    if (observer->clocks != NULL) {
        run_clocks_observe(observer->clocks, record);
        run_output_observe(observer->output, record);
    }
    if (record->death != NULL) {
        on_death(observer, record);
    }
    observer->cut = observer->options->event_limit != 0 &&
                    record->number >= observer->options->event_limit;
    return (good || observer->options->keep_going) && !observer->cut &&
           record->number != observer->options->stop_event &&
           !(observer->end_when != NULL && is_over(observer, record));
}

/* Returns true if the scenario's condition for the end of the run is met. */
static bool
is_over(RunObserver *observer, const Record *record)
{
    criteria_observe(observer->end_when, record);
    if (!criteria_met(observer->end_when)) {
        return false;
    }
    story_tell(observer->story, observer->now, "the run ends: end_when is met");
    return true;
}

/* Notes the roles of the nodes in new violations: the role after the record, or
 * before it if the node crashed. */
static void
note_roles(RunObserver *observer, bool before)
{
    const GPtrArray *found = checks_violations(observer->checks);

    for (unsigned i = before ? observer->roles->len : 0; i < found->len; i++) {
        const Violation *violation = found->pdata[i];
        const char *role = metrics_role(observer->metrics, violation->node);

        if (before) {
            g_ptr_array_add(observer->roles, (gpointer)role);
        } else if (violation->at == observer->now &&
                   strcmp(role, "down") != 0) {
            observer->roles->pdata[i] = (gpointer)role;
        }
    }
}

static void
on_operation(RunObserver *observer, NodeId id, const RecordOperation *operation)
{
    GError *error = NULL;

    run_clients_observe(observer->clients, id, operation);
    if (observer->history == NULL) {
        return;
    }
    begin_model(observer);
    if (operation->ends) {
        run_history_outcome(observer->history, observer->now, operation->probe,
                            &error);
    } else {
        run_history_invoke(observer->history, observer->now, operation->probe,
                           &error);
    }
    end_model(observer);
    if (error != NULL) {
        on_refusal(observer, id, error->message);
        g_error_free(error);
    }
}

/* An incomplete history proves nothing, so only the part before the gap is
 * judged. Operations of a client program without a model are judged if the
 * model of another program knows them. Otherwise they are ignored and are no
 * gap. */
static void
on_refusal(RunObserver *observer, NodeId id, const char *reason)
{
    const ClientGroup *group = scenario_client_group(observer->scenario, id);

    if (observer->linear == NULL || observer->refusal != NULL) {
        return;
    }
    if (group == NULL || client_program_of(group)->model == NULL) {
        observer->ignored++;
        return;
    }
    observer->refusal = g_strdup_printf(
        "linearizability: not judged, client %u (program %s) at %.3f s: %s", id,
        group->program, (double)observer->now / 1e9, reason);
    run_history_judge_no_more(observer->history);
}

/* Call it before functions of the model are called. */
static void
begin_model(const RunObserver *observer)
{
    if (observer->external) {
        crash_slot->at = observer->now;
        crash_box_call(CRASH_COMPANION, 1);
    }
}

static void
end_model(const RunObserver *observer)
{
    if (observer->external) {
        crash_box_called();
    }
}

/* Tells the crash box that a long search is not a hang. */
static bool
go_on(void *observer)
{
    begin_model(observer);
    return false;
}

static void
on_death(RunObserver *observer, const Record *record)
{
    const CarrierDeath *death = record->death;
    NodeId node = event_cell(record->event);
    char how[64] = "";

    if (death->signal != 0) {
        g_snprintf(how, sizeof(how), ", signal %d", death->signal);
    } else if (death->status != 0) {
        g_snprintf(how, sizeof(how), ", exit status %d", death->status);
    }
    g_snprintf(observer->crash, sizeof(observer->crash),
               "%s %u at %.9f s%s%s%s: %s\n%s",
               trace_words_host(node, observer->scenario->node_count), node,
               (double)observer->now / 1e9, how, death->hang ? ", hang" : "",
               death->nonsense ? ", nonsense" : "", death->text,
               death->backtrace);
}

const Digest *
run_observer_digest(const RunObserver *observer)
{
    return &observer->digest;
}

const Checks *
run_observer_checks(const RunObserver *observer)
{
    return observer->checks;
}

TraceAbout
run_observer_about(const RunObserver *observer)
{
    unsigned nodes = observer->scenario->node_count;

    return (TraceAbout){.scenario = observer->scenario->name,
                        .seed = observer->options->seed,
                        .node_count = nodes,
                        .client_count =
                            engine_host_count(observer->engine) - nodes};
}

void
run_observer_cut(RunObserver *observer)
{
    observer->cut = true;
}

bool
run_observer_finish(RunObserver *observer, RunResult *result, GError **error)
{
    const GPtrArray *found;
    bool good = true;

    memset(result, 0, sizeof(*result));
    result->events = observer->events;
    result->reached = observer->reached;
    engine_rates(observer->engine, &result->rates);
    memcpy(result->crash, observer->crash, sizeof(result->crash));
    checks_listen(observer->checks, story_conclude, observer->story);
    if (observer->options->stop_at != SIM_NEVER ||
        observer->options->stop_event != 0 || observer->cut ||
        (observer->linear != NULL && linear_stale(observer->linear))) {
        checks_cut(observer->checks);
    }
    checks_finish(observer->checks, observer->now);
    run_expect_idle_faults(observer->checks, observer->scenario);
    run_expect_idle_bugs(observer->checks, observer->scenario->program);
    if (observer->metrics != NULL) {
        uint64_t bytes;
        unsigned files;

        engine_disk_most(observer->engine, &bytes, &files);
        metrics_disk(observer->metrics, bytes, files);
        good = metrics_close(observer->metrics, observer->now, error);
        metrics_each(observer->metrics, add_metric, result);
        checks_totals(observer->checks, add_metric, result);
        add_failovers(observer, result);
    }
    result->sent = run_metric(result, "messages_sent");
    result->delivered = run_metric(result, "messages_delivered");
    result->dropped = run_metric(result, "messages_dropped");
    if (observer->criteria != NULL) {
        result->criterion_count = criteria_finish(
            observer->criteria, observer->now, result->criteria);
    }
    found = checks_violations(observer->checks);
    tell_checks(observer, result);
    if (observer->linear != NULL && !observer->cut &&
        (found->len == 0 || observer->options->keep_going)) {
        judge_history(observer, result);
    }
    judge_expectations(observer, result);
    if (checks_idle(observer->checks) != NULL) {
        g_strlcpy(result->idle, checks_idle(observer->checks),
                  sizeof(result->idle));
    }
    result->verdict = result->violation_count > 0  ? RUN_VIOLATED
                      : result->unknown[0] != '\0' ? RUN_UNKNOWN
                                                   : RUN_PASS;
    result->virtual_ns = observer->now;
    result->digest = digest_value(&observer->digest);
    memcpy(result->faults, world_counts(engine_world(observer->engine)),
           sizeof(result->faults));
    if (observer->coverage != NULL) {
        result->state_count =
            coverage_states(observer->coverage, result->states);
        coverage_free(observer->coverage);
    }
    good = finish_files(observer, result, good ? error : NULL) && good;
    good = finish_story(observer, result, good ? error : NULL) && good;
    run_clients_finish(observer->clients, result);
    digest_clear(&observer->digest);
    criteria_free(observer->criteria);
    criteria_free(observer->end_when);
    checks_free(observer->checks);
    g_ptr_array_unref(observer->roles);
    metrics_free(observer->metrics);
    catch_up_free(observer->catch_up);
    onset_free(observer->onset);
    g_free(observer->refusal);
    g_free(observer);
    return good;
}

/* The folder gets the complete story. */
static bool
finish_story(const RunObserver *observer, RunResult *result, GError **error)
{
    g_autoptr(GString) all = g_string_new(NULL);

    if (result->violation_count > 0) {
        story_centre(observer->story, result->violations[0].since,
                     result->violations[0].onset);
    }
    story_finish(observer->story, result->story,
                 observer->folder != NULL ? all : NULL);
    if (observer->folder != NULL) {
        g_autofree char *path = path_of(observer, "story.txt");

        return g_file_set_contents(path, all->str, (gssize)all->len, error);
    }
    return true;
}

static void
tell_checks(const RunObserver *observer, RunResult *result)
{
    const GPtrArray *found = checks_violations(observer->checks);
    g_autoptr(GString) summary = g_string_new(NULL);

    checks_summarise(observer->checks, summary);
    g_strlcpy(result->summary, summary->str, sizeof(result->summary));
    for (unsigned i = 0; i < found->len; i++) {
        const Violation *violation = found->pdata[i];
        RunViolation *kept = run_expect_violate(
            result, violation->check, violation->at, "%s", violation->message);

        if (kept != NULL) {
            kept->node = violation->node;
            g_strlcpy(kept->role,
                      i < observer->roles->len
                          ? (const char *)observer->roles->pdata[i]
                          : metrics_role(observer->metrics, violation->node),
                      sizeof(kept->role));
            onset_find(observer->onset, NULL, violation->since, kept);
        }
    }
}

/* Judges linearizability, with limits that do not depend on the machine. */
static void
judge_history(RunObserver *observer, RunResult *result)
{
    const GPtrArray *failures = linear_failures(observer->linear);
    const LinearCounts *counts = linear_counts(observer->linear);
    char text[sizeof(result->violations[0].message)];
    LinearVerdict verdict;

    begin_model(observer);
    verdict = linear_finish(observer->linear);
    end_model(observer);
    for (unsigned i = 0; i < failures->len; i++) {
        const LinearFailure *failure = failures->pdata[i];

        linear_text_sentence(failure, text, sizeof(text));
        run_expect_violate(result, "linearizability", failure->at, "%s", text);
    }
    if (observer->refusal != NULL) {
        g_strlcpy(result->unknown, observer->refusal, sizeof(result->unknown));
    } else if (verdict == LINEAR_UNKNOWN) {
        g_snprintf(result->unknown, sizeof(result->unknown),
                   "linearizability: %s; %u of %" PRIu64
                   " keys were not judged",
                   linear_why(observer->linear), counts->unknown, counts->keys);
    }
}

/* Returns the reason why a part of the history was not judged, or NULL. Only
 * for a complete run. */
static const char *
history_lacks(const RunObserver *observer, const RunResult *result)
{
    return !observer->scenario->expect.linearizable ? NULL
           : observer->linear == NULL
               ? "no client program has a model (see NodeClient.model)"
           : observer->refusal != NULL  ? "its model refuses an operation"
           : result->unknown[0] != '\0' ? "the search took too long"
           : observer->ignored > 0
               ? "operations of a program without a model were ignored"
               : NULL;
}

/* If the run was stopped before its end, only the violations so far count. */
static void
judge_expectations(const RunObserver *observer, RunResult *result)
{
    const RunOptions *options = observer->options;
    const RunExpect run = {
        .scenario = observer->scenario,
        .checks = observer->checks,
        .metrics = observer->metrics,
        .catch_up = observer->catch_up,
        .onset = observer->onset,
        .now = observer->now,
        .last_fault_at = observer->last_fault_at,
        .whole = checks_whole(observer->checks),
        .passed = options->passed,
        .history_asked = observer->scenario->expect.linearizable &&
                         observer->scenario->expect.linearizable_asked &&
                         !options->passed,
        .history_ok = observer->history != NULL
                          ? run_history_judged_ok(observer->history)
                          : 0,
        .history_judged =
            observer->linear != NULL && result->unknown[0] == '\0',
        .history_lacks = history_lacks(observer, result)};

    run_expect_judge(&run, result);
}

/* Writes the operations that contradict each other, as text and as a
 * picture. */
static bool
write_why(const RunObserver *observer, GError **error)
{
    const GPtrArray *failures = linear_failures(observer->linear);
    g_autofree char *text_path = path_of(observer, "linearizability.txt");
    g_autofree char *picture_path = path_of(observer, "linearizability.svg");
    g_autofree char *picture = NULL;
    GString *text;
    bool good;

    if (failures->len == 0) {
        return true;
    }
    text = g_string_new(NULL);
    picture = linear_draw(failures->pdata[0]);
    for (unsigned i = 0; i < failures->len; i++) {
        linear_text_print(text, failures->pdata[i], "history.jsonl");
    }
    good =
        g_file_set_contents(text_path, text->str, (gssize)text->len, error) &&
        g_file_set_contents(picture_path, picture, -1, error);
    g_string_free(text, TRUE);
    return good;
}

/* Completes every file that was begun. Returns the first error. */
static bool
finish_files(RunObserver *observer, RunResult *result, GError **error)
{
    g_autoptr(Charts) charts = checks_draw(
        observer->checks, MIN(observer->now, observer->options->stop_at));
    bool good = true;

    if (observer->folder != NULL) {
        g_autofree char *path = path_of(observer, "digest.ckpt");

        good = digest_checkpoints_save(&observer->digest, path, error) &&
               charts_save(charts, observer->folder, error);
        result->chart_rows = charts->rows->len;
        if (result->chart_rows > 0) {
            g_strlcpy(result->chart, charts_row(charts, 0)->meaning,
                      sizeof(result->chart));
        }
    }
    if (observer->history != NULL) {
        good =
            run_history_close(observer->history, good ? error : NULL) && good;
    }
    if (observer->linear != NULL && observer->folder != NULL) {
        good = write_why(observer, good ? error : NULL) && good;
    }
    linear_free(observer->linear);
    good = run_clocks_close(observer->clocks, good ? error : NULL) && good;
    good = run_output_close(observer->output, good ? error : NULL) && good;
    if (observer->files != NULL) {
        good = run_files_finish(observer->files, result, charts,
                                good ? error : NULL) &&
               good;
    }
    return good;
}

static void
add_metric(void *data, const char *name, uint64_t value)
{
    RunResult *result = data;

    g_assert(result->metric_count < RUN_METRICS_MAX);
    g_strlcpy(result->metrics[result->metric_count].name, name,
              sizeof(result->metrics[0].name));
    result->metrics[result->metric_count++].value = value;
}

static void
add_failovers(const RunObserver *observer, RunResult *result)
{
    const GArray *failovers = metrics_failovers(observer->metrics);

    result->failover_count = MIN(failovers->len, RUN_FAILOVERS_MAX);
    for (unsigned i = 0; i < result->failover_count; i++) {
        result->failovers[i] = g_array_index(failovers, Failover, i);
    }
}

static char *
path_of(const RunObserver *observer, const char *name)
{
    return g_build_filename(observer->folder, name, NULL);
}

RunObserver *
run_observer_new(const RunOptions *options, const Scenario *scenario,
                 const Engine *engine, const char *folder, GError **error)
{
    RunObserver *observer = g_new0(RunObserver, 1);
    TraceAbout about;
    /* With end_when, most rows are never written. */
    unsigned rows = scenario->end_when.lines != NULL ? 1000000 : 100000;
    MetricsAbout metrics = {scenario->node_count,
                            metrics_interval(scenario->duration, rows),
                            scenario};
    const Expect end_when = {.elections_max = UINT64_MAX,
                             .criteria = scenario->end_when};
    bool good;

    observer->options = options;
    observer->scenario = scenario;
    observer->engine = engine;
    observer->folder = folder;
    about = run_observer_about(observer);
    digest_init(
        &observer->digest,
        folder != NULL || options->checkpoints != NULL ? CHECKPOINT_EVENTS : 0);
    observer->story = story_new(scenario->node_count, options->verbose);
    observer->clients = run_clients_new(scenario);
    observer->roles = g_ptr_array_new();
    observer->checks = checks_new(scenario->node_count, &scenario->expect);
    checks_listen(observer->checks, story_tell, observer->story);
    checks_listen_ranks(observer->checks, story_detail, story_headline);
    if (folder != NULL || options->trace_perfetto) {
        checks_want_charts(observer->checks);
    }
    if (options->coverage) {
        observer->coverage = coverage_new(checks_cluster(observer->checks));
    }
    if (scenario->expect.caught_up_within > 0) {
        observer->catch_up = catch_up_new(checks_cluster(observer->checks));
    }
    observer->metrics = metrics_new(folder, &metrics, error);
    observer->onset =
        onset_new(checks_cluster(observer->checks), observer->metrics);
    good = observer->metrics != NULL;
    if (good) {
        observer->criteria =
            criteria_new(scenario->node_count, &scenario->expect,
                         observer->checks, observer->metrics);
        observer->end_when = criteria_new(scenario->node_count, &end_when,
                                          observer->checks, observer->metrics);
    }
    if (scenario->expect.linearizable &&
        client_program_model(scenario) != NULL) {
        const LinearModel *model = client_program_model(scenario);
        bool external = external_companion_judges(model);
        LinearOptions linear = {
            .model = model,
            .limits = {.steps = LINEAR_STEPS,
                       .memory = LINEAR_MEMORY,
                       .stop = external ? go_on : NULL,
                       .stop_data = observer},
            .watch = true,
            /* A failed run that leaves a folder is repeated, so the details can
             * wait until then. */
            .brief = folder == NULL ||
                     (options->tail_until == 0 && !options->no_fork)};

        observer->external = external;
        observer->linear = linear_new(&linear);
    }
    if (good && (folder != NULL || observer->linear != NULL)) {
        g_autofree char *path =
            folder != NULL ? path_of(observer, "history.jsonl") : NULL;

        observer->history = run_history_new(path, observer->linear, error);
        good = observer->history != NULL;
    }
    if (good && folder != NULL) {
        observer->output = run_output_new(folder, &about);
        observer->clocks = run_clocks_new(folder, error);
        good = observer->clocks != NULL;
    }
    if (good) {
        observer->files =
            run_files_new(options, scenario, &about,
                          folder != NULL ? folder : options->files, error);
        good = observer->files != NULL;
    }
    if (!good) {
        static RunResult ignored;

        run_observer_finish(observer, &ignored, NULL);
        return NULL;
    }
    return observer;
}
