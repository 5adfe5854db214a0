/* SPDX-License-Identifier: Apache-2.0 */
/* Accounts for every job of a trace. All clients count together. */
#include "sim/protocols/scheduler/jobs/job_companion.h"

#include <inttypes.h>

#include "nodes/broker/topics/range_tree.h"
#include "nodes/scheduler/jobs/job_client.h"
#include "nodes/probes.h"
#include "sim/checks/checks.h"
#include "sim/protocols/scheduler/jobs/job_chart.h"

/* The values of PROBE_JOB_TRACE and of PROBE_JOB. */
enum { JOBS, SKIPPED, NEVER_RAN, INCOMPLETE, PARTS, SPAN_MS };
enum { LINE, CPUS, MEMORY, GPUS, DELAY, FATE };

typedef struct Tally {
    Checks *checks;
    bool foreign; /* the nodes run no scheduler */
    uint64_t trace[SPAN_MS + 1], fates[JOB_FATES];
    uint64_t needs[GPUS + 1]; /* the first line that is too large; maxima */
    uint64_t cpus;            /* of the traced machine; 0: no header has them */
    GTree *due; /* a ladder of Due: the jobs that have no other fate yet */
    uint64_t delay_count;
    SimTime delay_max;
    unsigned __int128 steady_sum; /* of the delays without the start */
    SimTime steady_max;
    JobTable table;
} Tally;

typedef struct Due {
    uint64_t key; /* client and line */
    SimTime at;
} Due;

static void
count_delay(Tally *tally, SimTime due, SimTime now)
{
    SimTime steady = startup_after(checks_startup(tally->checks), due, now);

    tally->delay_count++;
    tally->delay_max = MAX(tally->delay_max, now - due);
    tally->steady_sum += steady;
    tally->steady_max = MAX(tally->steady_max, steady);
}

static void
count_job(Tally *tally, NodeId client, const uint64_t *values)
{
    SimTime now = checks_now(tally->checks);
    Due due = {(uint64_t)client << 32 | values[LINE],
               now - MIN(values[DELAY], now)};

    tally->fates[values[FATE]]++;
    job_table_note(&tally->table, client, (JobFate)values[FATE], due.at);
    g_tree_remove(tally->due, &due);
    if (values[FATE] == JOB_SUBMITTED && tally->fates[JOB_SUBMITTED] == 1) {
        startup_step(checks_startup(tally->checks), due.at, now);
    }
    if (values[FATE] == JOB_DUE) {
        ladder_add(tally->due, &due, sizeof due);
    } else if (values[FATE] != JOB_TOO_LARGE) {
        count_delay(tally, due.at, now);
    } else {
        for (unsigned i = tally->needs[LINE] == 0 ? LINE : CPUS; i <= GPUS;
             i++) {
            tally->needs[i] = MAX(tally->needs[i], values[i]);
        }
    }
}

static void
count_cpus(Tally *tally, Slice digits)
{
    g_autofree char *text = g_strndup((const char *)digits.data, digits.size);

    if (digits.size > 0) {
        tally->cpus = g_ascii_strtoull(text, NULL, 10);
    }
}

static void
observe(void *family, const Record *record)
{
    Tally *tally = family;
    const Effect *effect;
    unsigned at = 0;

    if (record->input == NULL) {
        return;
    }
    if (record->input->kind == INPUT_START &&
        event_cell(record->event) <= checks_node_count(tally->checks)) {
        tally->foreign = g_strcmp0(record->program, "cluster") != 0;
    }
    while ((effect = record_next_probe(
                record, PROBE_BIT(JOB) | PROBE_BIT(JOB_TRACE), &at)) != NULL) {
        const uint64_t *values = effect->probe.values;

        if (effect->probe.id == PROBE_JOB_TRACE) {
            for (unsigned i = 0; i < SPAN_MS; i++) {
                tally->trace[i] += values[i];
            }
            tally->trace[SPAN_MS] = MAX(tally->trace[SPAN_MS], values[SPAN_MS]);
            job_table_add_client(&tally->table, event_cell(record->event),
                                 values[SKIPPED]);
            count_cpus(tally, record_payload(effect));
        } else if (values[FATE] < JOB_FATES) {
            count_job(tally, event_cell(record->event), values);
        }
    }
}

static void
start(void *family, G_GNUC_UNUSED NodeId id)
{
    Tally *tally = family;

    if (tally->foreign) {
        checks_unobserve(tally->checks, family);
    }
}

static uint64_t
unusable(const Tally *tally)
{
    return tally->trace[NEVER_RAN] + tally->trace[INCOMPLETE] +
           tally->trace[PARTS];
}

static uint64_t
held_back(const Tally *tally)
{
    return tally->fates[JOB_DUE] - tally->fates[JOB_SUBMITTED] -
           tally->fates[JOB_TOO_LARGE] - tally->fates[JOB_UNSURE];
}

static uint64_t
unconfirmed(const Tally *tally)
{
    return held_back(tally) + tally->fates[JOB_UNSURE];
}

static SimTime
mean_delay(const Tally *tally)
{
    return (SimTime)(tally->steady_sum / MAX(tally->delay_count, 1));
}

static uint64_t
after_end(const Tally *tally)
{
    return tally->trace[JOBS] - tally->trace[SKIPPED] - tally->fates[JOB_DUE];
}

static void
tell(const Tally *tally, uint64_t count, const char *what)
{
    g_autofree char *text =
        g_strdup_printf("job trace: %" PRIu64 " %s", count, what);

    if (count > 0) {
        checks_tell(tally->checks, text);
    }
}

/* Returns a duration in which all jobs could end if none had to wait. */
static SimTime
duration_needed(const Tally *tally, SimTime end)
{
    const GArray *rows = tally->table.rows;
    double start = 0, most = 0; /* ms */

    for (unsigned i = 0; i < rows->len; i++) {
        const JobRow *row = &g_array_index(rows, JobRow, i);
        double submit = (double)row->job->submit_ms;

        if (i == 0 || row[-1].client != row->client) {
            start = (double)MIN(row->due, end) / 1e6 - submit;
        }
        most = MAX(most, start + submit + (double)row->job->run_ms);
    }
    return (SimTime)MIN(most * 1e6, 1e19);
}

/* Says in the summaries of runs and sweeps that the run is too short. */
static void
tell_cut(const Tally *tally, SimTime end)
{
    SimTime needed = duration_needed(tally, end);
    ChartUnit unit = charts_unit(needed / 2);

    checks_lack(tally->checks, EVIDENCE_ONCE, "duration",
                "job trace: the run covers only %" PRIu64 " of %" PRIu64
                " jobs; set duration to at least \"%" PRIu64 " %s\"",
                tally->fates[JOB_DUE], tally->fates[JOB_DUE] + after_end(tally),
                needed / unit.size + 1, unit.name);
}

/* Tells where the simulated jobs differ from those of the trace. */
static void
tell_changes(const Tally *tally)
{
    unsigned unknown = 0, unreadable = 0, line = UINT_MAX, rounded = 0;

    for (unsigned i = 0; i < tally->table.rows->len; i++) {
        const JobRow *row = &g_array_index(tally->table.rows, JobRow, i);
        uint64_t held = 0;

        for (unsigned k = 0; row->cpus != NULL && k < row->cpus->len; k++) {
            held += g_array_index(row->cpus, JobCpus, k).count;
        }
        rounded += held > (uint64_t)row->job->cpus;
        unknown += row->job->requested_ms <= 0;
        unreadable += row->job->unreadable;
        line = row->job->unreadable ? MIN(line, row->job->line) : line;
    }
    tell(tally, rounded,
         "used more CPUs than requested: parts on nodes are rounded up");
    tell(tally, unknown,
         "without a requested time; the policy easy uses their run times");
    if (unreadable > 0) {
        g_autofree char *text = g_strdup_printf(
            "job trace: %u with an unreadable requested time (as in line %u); "
            "write 01:30:00 or 90 min",
            unreadable, line);

        checks_tell_idle(tally->checks, text);
    }
}

static void
finish(void *family, SimTime at)
{
    Tally *tally = family;
    const uint64_t *needs = tally->needs;
    char text[256];

    LADDER_EACH (node, tally->due) {
        count_delay(tally, ((const Due *)ladder_item(node))->at, at);
    }
    g_snprintf(text, sizeof(text),
               "read, %" PRIu64
               " submitted; steady-job-delay mean %.3f s, max %.3f s%s",
               tally->fates[JOB_SUBMITTED], (double)mean_delay(tally) / 1e9,
               (double)tally->steady_max / 1e9,
               unconfirmed(tally) > 0 ? " or more" : "");
    tell(tally, tally->trace[JOBS] + unusable(tally), text);
    tell(tally, tally->cpus, "CPUs in the traced machine (MaxProcs)");
    tell(tally, tally->trace[NEVER_RAN],
         "left out: cancelled before the start, or no run time");
    tell(tally, tally->trace[INCOMPLETE], "left out: no submit time or size");
    tell(tally, tally->trace[PARTS], "left out: only a part of another job");
    tell(tally, tally->trace[SKIPPED], "left out by the setting skip");
    g_snprintf(text, sizeof(text),
               "left out: too large (as in line %" PRIu64
               "); give one node cpus %" PRIu64 ", memory %" PRIu64
               " GiB, gpus %" PRIu64 ", or several nodes a share of each",
               needs[LINE], needs[CPUS], (needs[MEMORY] + (1 << 30) - 1) >> 30,
               needs[GPUS]);
    tell(tally, tally->fates[JOB_TOO_LARGE], text);
    tell(tally, tally->fates[JOB_UNSURE],
         "may or may not be submitted: no answer within session_timeout");
    tell(tally, held_back(tally),
         "due but not submitted: the queue is full, there is no leader or "
         "worker, or the client has stopped");
    g_snprintf(text, sizeof(text),
               "after the end of the run; the trace spans %.2f days",
               (double)tally->trace[SPAN_MS] / 864e5);
    tell(tally, after_end(tally), text);
    tell_changes(tally);
    if (after_end(tally) > 0) {
        tell_cut(tally, at);
    }
}

static const MetricRow metrics[] = {
#define METRIC_ROW METRIC_ROW_INIT
#include "sim/protocols/scheduler/jobs/job_metrics.def"
#undef METRIC_ROW
    {0}};

#define TOO_LARGE "jobs that fit no node were left out"
#define HELD_BACK "a job was due, but is not known to be accepted"

static const CompanionUnfinished unfinished[] = {
    {"job_delay_", METRIC(jobs_unconfirmed), HELD_BACK},
    {"steady_job_delay_", METRIC(jobs_unconfirmed), HELD_BACK},
    {"makespan_ns", METRIC(jobs_unconfirmed), HELD_BACK},
    {"makespan_ns", METRIC(jobs_after_end),
     "the run ended before its job trace"},
    {"makespan_ns", METRIC(jobs_too_large), TOO_LARGE},
    {"steady_makespan_ns", METRIC(jobs_unconfirmed), HELD_BACK},
    {"steady_makespan_ns", METRIC(jobs_after_end),
     "the run ended before its job trace"},
    {"steady_makespan_ns", METRIC(jobs_too_large), TOO_LARGE},
    {"task_wait_", METRIC(jobs_too_large), TOO_LARGE},
    {"steady_task_", METRIC(jobs_too_large), TOO_LARGE},
    {0}};

static const char *const main_metrics[] = {METRIC(steady_job_delay_mean_ns),
                                           METRIC(jobs_too_large),
                                           METRIC(recorded_wait_mean_ns), NULL};

static void
totals(const void *family, MetricsEach function, void *data)
{
    const Tally *tally = family;
    const Histogram *recorded = tally->table.recorded;
    const uint64_t values[] = {tally->fates[JOB_SUBMITTED],
                               unusable(tally) + tally->trace[SKIPPED],
                               tally->fates[JOB_TOO_LARGE],
                               unconfirmed(tally),
                               after_end(tally),
                               tally->delay_max,
                               mean_delay(tally),
                               tally->steady_max};
    /* The last two need a job that was due. */
    unsigned count = G_N_ELEMENTS(values) - (tally->delay_count > 0 ? 0 : 2);

    for (unsigned i = 0; tally->trace[JOBS] > 0 && i < count; i++) {
        function(data, metrics[i].name, values[i]);
    }
    if (recorded != NULL) {
        const MetricRow *rest = &metrics[G_N_ELEMENTS(values)];

        function(data, rest[0].name, histogram_mean(recorded));
        function(data, rest[1].name, histogram_quantile(recorded, 500000));
        function(data, rest[2].name, histogram_quantile(recorded, 990000));
        function(data, rest[3].name, recorded->max);
    }
}

static void
draw(void *family, Charts *charts, SimTime end)
{
    job_chart_draw(&((Tally *)family)->table, charts, end);
}

static bool
save(const void *family, const char *folder, GError **error)
{
    return job_table_save(&((const Tally *)family)->table, folder, error);
}

static void *
make(Checks *checks, G_GNUC_UNUSED void *shared)
{
    Tally *tally = g_new0(Tally, 1);

    tally->checks = checks;
    tally->due = ladder_new();
    job_table_init(&tally->table, checks);
    return tally;
}

static void
destroy(void *family)
{
    g_tree_unref(((Tally *)family)->due);
    job_table_clear(&((Tally *)family)->table);
    g_free(family);
}

static void
summarise(const void *family, GString *out)
{
    const Tally *tally = family;

    if (tally->table.recorded != NULL) {
        census_text_times(out, "  job trace   recorded-wait",
                          tally->table.recorded);
        g_string_append_c(out, '\n');
    }
    if (after_end(tally) > 0) {
        g_string_append_printf(out,
                               "  jobs        %" PRIu64
                               " come after the end, so all figures cover only "
                               "a part of the trace\n",
                               after_end(tally));
    }
    if (tally->fates[JOB_TOO_LARGE] > 0) {
        g_string_append_printf(
            out,
            "  jobs        %" G_GUINT64_FORMAT
            " fit no node, so the times of tasks are lower bounds\n",
            tally->fates[JOB_TOO_LARGE]);
    }
}

static const CheckFamily family = {.name = "jobs",
                                   .asked = checks_always,
                                   .make = make,
                                   .free = destroy,
                                   .observe = observe,
                                   .start = start,
                                   .finish = finish,
                                   .draw = draw,
                                   .save = save,
                                   .summarise = summarise,
                                   .totals = totals};

static const CheckFamily *const families[] = {&family, NULL};
static const CheckGroup group = {.families = families};

static const char *const fates[] = {"due", "submitted", "too-large", "unsure",
                                    NULL};
static const CompanionProbe probes[] = {{.probe = PROBE_JOB, .words = fates},
                                        {0}};
static const CompanionClient clients[] = {{.name = "cluster-jobs",
                                           .program = &job_client_program,
                                           .needs = "cluster"},
                                          {0}};

const Companion job_companion = {.name = "jobs",
                                 .probes = probes,
                                 .checks = &group,
                                 .metrics = metrics,
                                 .unfinished = unfinished,
                                 .main_metrics = main_metrics,
                                 .clients = clients};
