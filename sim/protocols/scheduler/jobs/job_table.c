/* SPDX-License-Identifier: Apache-2.0 */
/* The scheduler only counts CPUs. Charts of Batsim's tools need their numbers,
 * so an attempt gets the lowest free ones of its nodes. */
#include "sim/protocols/scheduler/jobs/job_table.h"

#include <inttypes.h>

#include "nodes/csv_guard.h"
#include "nodes/node_set.h"
#include "sim/util/whole_file.h"

#define HEADER                                                                 \
    "job_id,workload_name,submission_time,requested_number_of_resources,"      \
    "requested_time,success,final_state,starting_time,execution_time,"         \
    "finish_time,waiting_time,turnaround_time,stretch,allocated_resources,"    \
    "allocated_nodes,attempts,gpus,memory_bytes,recorded_waiting_time\n"

typedef struct Source {
    NodeId client;
    JobTrace *trace;
    unsigned skipped, first_row;
    unsigned due, ended; /* jobs with JOB_DUE, and with another fate */
} Source;

static Source *
source_of(const JobTable *table, uint64_t client)
{
    for (unsigned i = 0; i < table->sources->len; i++) {
        if (g_array_index(table->sources, Source, i).client == client) {
            return &g_array_index(table->sources, Source, i);
        }
    }
    return NULL;
}

/* Returns the row of the job @index of the trace, or NULL. */
static JobRow *
row_of(const JobTable *table, const Source *source, uint64_t index)
{
    return source != NULL && index >= source->skipped &&
                   index < source->trace->jobs->len
               ? &g_array_index(table->rows, JobRow,
                                source->first_row + index - source->skipped)
               : NULL;
}

void
job_table_add_client(JobTable *table, NodeId client, uint64_t skipped)
{
    const Scenario *scenario = checks_scenario(table->census->checks);
    const ClientGroup *group =
        scenario != NULL ? scenario_client_group(scenario, client) : NULL;
    Source source = {.client = client,
                     .skipped = (unsigned)skipped,
                     .first_row = table->rows->len};
    char error[256];

    if (group == NULL || group->input.text == NULL ||
        (source.trace =
             job_trace_read(group->input.text, error, sizeof(error))) == NULL) {
        return;
    }
    g_array_append_val(table->sources, source);
    for (unsigned i = source.skipped; i < source.trace->jobs->len; i++) {
        JobRow row = {.job = &g_array_index(source.trace->jobs, Job, i),
                      .client = client};

        row.due = row.start = row.end = SIM_NEVER;
        g_array_append_val(table->rows, row);
    }
}

void
job_table_note(JobTable *table, NodeId client, JobFate fate, SimTime due)
{
    Source *source = source_of(table, client);
    JobRow *row =
        source == NULL
            ? NULL
            : row_of(table, source,
                     source->skipped +
                         (fate == JOB_DUE ? source->due++ : source->ended++));

    if (row != NULL) {
        row->due = MIN(row->due, due);
        row->too_large = fate == JOB_TOO_LARGE;
    }
}

/* Returns SIM_NEVER if @ms is negative, or centuries. */
static SimTime
time_of(int64_t ms)
{
    return (uint64_t)ms < SIM_NEVER / SIM_MS / 2 ? (SimTime)ms * SIM_MS
                                                 : SIM_NEVER;
}

SimTime
job_table_recorded(const JobRow *row)
{
    return time_of(row->job->wait_ms);
}

static void
take_cpus(JobTable *table, JobRow *row, const CensusTask *task, NodeId node)
{
    JobCpus next = {.task = task->id, .node = node};
    uint64_t count = task->spec->cpus;

    for (unsigned i = 0; count > 0; i++) {
        JobCpus used = i < table->busy->len
                           ? g_array_index(table->busy, JobCpus, i)
                           : (JobCpus){.node = NODE_ID_MAX};

        if (used.node < node) {
            continue;
        }
        next.count =
            used.node > node ? count : MIN(count, used.first - next.first);
        if (next.count > 0) {
            g_array_append_val(row->cpus, next);
            g_array_insert_val(table->busy, i++, next);
            count -= next.count;
        }
        next.first = used.first + used.count;
    }
}

/* Frees the CPUs of the attempts that have ended. */
static void
free_cpus(JobTable *table)
{
    for (unsigned i = table->busy->len; i-- > 0;) {
        const JobCpus *used = &g_array_index(table->busy, JobCpus, i);
        const CensusTask *task =
            g_tree_lookup(table->census->tasks, &used->task);

        if (task == NULL || !node_set_has(&task->nodes, used->node)) {
            g_array_remove_index(table->busy, i);
        }
    }
}

static bool
runs_on(const TaskEvent *started, NodeId id)
{
    for (size_t i = 0; i < started->n_nodes; i++) {
        if (started->nodes[i] == id) {
            return true;
        }
    }
    return started->node == id;
}

static void
on_event(void *self, const CensusTask *task, const TaskEvent *event)
{
    JobTable *table = self;
    uint64_t client, index;
    JobRow *row = job_client_identify(task->spec, &client, &index)
                      ? row_of(table, source_of(table, client), index)
                      : NULL;

    if (row == NULL || row->end != SIM_NEVER ||
        (row->accepted && row->state == event->state)) {
        return;
    }
    if (!row->accepted && job_table_recorded(row) != SIM_NEVER) {
        table->recorded = table->recorded ?: g_new0(Histogram, 1);
        histogram_add(table->recorded, job_table_recorded(row));
    }
    row->accepted = true;
    row->state = event->state;
    row->cause = event->cause;
    if (task_wire_is_final(row->state)) {
        row->end = table->census->now;
        return;
    }
    g_clear_pointer(&row->cpus, g_array_unref);
    row->start = SIM_NEVER;
    if (row->state == TASK_RUNNING) {
        free_cpus(table);
        row->attempts++;
        row->start = table->census->now;
        row->cpus = g_array_new(FALSE, FALSE, sizeof(JobCpus));
        for (NodeId id = 1; id <= checks_node_count(table->census->checks);
             id++) {
            if (runs_on(event, id)) {
                take_cpus(table, row, task, id);
            }
        }
    }
}

/* Returns the word that Batsim has for the state of @row. */
static const char *
state_of(const JobRow *row)
{
    if (!row->accepted) {
        return row->too_large ? "REJECTED" : "NOT_SUBMITTED";
    }
    if (row->end == SIM_NEVER) {
        return row->start != SIM_NEVER ? "RUNNING" : "SUBMITTED";
    }
    return row->state == TASK_COMPLETED       ? "COMPLETED_SUCCESSFULLY"
           : row->cause == TASK_CAUSE_EXIT    ? "COMPLETED_FAILED"
           : row->cause == TASK_CAUSE_TIMEOUT ? "COMPLETED_WALLTIME_REACHED"
                                              : "COMPLETED_KILLED";
}

/* Writes a cell with the seconds from @from to @to, or an empty one if either
 * is SIM_NEVER. Both are cut to microseconds first, so the columns add up. */
static void
put_time(FILE *file, SimTime from, SimTime to)
{
    uint64_t us = to / SIM_US - MIN(from, to) / SIM_US;

    fputc(',', file);
    if (from != SIM_NEVER && to != SIM_NEVER) {
        fprintf(file, "%" PRIu64 ".%06" PRIu64, us / 1000000, us % 1000000);
    }
}

/* Writes the cells of CPUs and nodes. @bases has each node's first number. */
static void
put_places(FILE *file, const JobRow *row, const uint64_t *bases)
{
    g_autoptr(GString) nodes = g_string_new(NULL);

    fputc(',', file);
    for (unsigned i = 0; row->cpus != NULL && i < row->cpus->len; i++) {
        const JobCpus *cpus = &g_array_index(row->cpus, JobCpus, i);
        uint64_t first = bases[cpus->node] + cpus->first;

        fprintf(file, "%s%" PRIu64, i > 0 ? " " : "", first);
        if (cpus->count > 1) {
            fprintf(file, "-%" PRIu64, first + cpus->count - 1);
        }
        if (i == 0 || cpus[-1].node != cpus->node) {
            g_string_append_printf(nodes, "%s%u", i > 0 ? " " : "", cpus->node);
        }
    }
    fprintf(file, ",%s", nodes->str);
}

static void
put_row(FILE *file, const JobRow *row, const uint64_t *bases)
{
    const Job *job = row->job;
    g_autoptr(GString) name = g_string_new(job->name);
    char stretch[G_ASCII_DTOSTR_BUF_SIZE] = "";

    if (name->len == 0) {
        g_string_printf(name, "line %u", job->line);
    }
    g_string_prepend(name, csv_guard(name->str));
    g_string_replace(name, "\"", "\"\"", 0);
    fprintf(file, strpbrk(name->str, ",\"\r\n") != NULL ? "\"%s\",%u" : "%s,%u",
            name->str, row->client);
    put_time(file, 0, row->due);
    fprintf(file, ",%" PRId64, job->cpus);
    put_time(file, 0,
             job->requested_ms > 0 ? time_of(job->requested_ms) : SIM_NEVER);
    fprintf(file, ",%d,%s", row->state == TASK_COMPLETED, state_of(row));
    put_time(file, 0, row->start);
    put_time(file, row->start, row->end);
    put_time(file, 0, row->end);
    put_time(file, row->due, row->start);
    put_time(file, row->due, row->end);
    if (row->end != SIM_NEVER && row->start < row->end) {
        g_ascii_formatd(stretch, sizeof(stretch), "%.6f",
                        (double)(row->end - row->due) /
                            (double)(row->end - row->start));
    }
    fprintf(file, ",%s", stretch);
    put_places(file, row, bases);
    fprintf(file, ",%u,%" PRId64 ",%" PRId64, row->attempts, job->gpus,
            job->memory);
    put_time(file, 0, job_table_recorded(row));
    fputc('\n', file);
}

bool
job_table_save(const JobTable *table, const char *folder, GError **error)
{
    g_autofree char *path = g_build_filename(folder, JOB_TABLE_FILE, NULL);
    const CensusNode *nodes = table->census->nodes;
    uint64_t bases[NODE_SET_MAX + 1] = {0};
    WholeFile *file;

    if (table->rows->len == 0) {
        return true;
    }
    if ((file = whole_file_new(path, error)) == NULL) {
        return false;
    }
    for (NodeId id = 1; nodes != NULL && id < NODE_SET_MAX; id++) {
        bases[id + 1] = bases[id] + nodes[id].offered_max;
    }
    fputs(HEADER, whole_file_stream(file));
    for (unsigned i = 0; i < table->rows->len; i++) {
        put_row(whole_file_stream(file), &g_array_index(table->rows, JobRow, i),
                bases);
    }
    return whole_file_finish(file, error);
}

void
job_table_init(JobTable *table, Checks *checks)
{
    *table = (JobTable){.census = census_listen(checks, on_event, table),
                        .rows = g_array_new(FALSE, FALSE, sizeof(JobRow)),
                        .sources = g_array_new(FALSE, FALSE, sizeof(Source)),
                        .busy = g_array_new(FALSE, FALSE, sizeof(JobCpus))};
}

void
job_table_clear(JobTable *table)
{
    for (unsigned i = 0; i < table->rows->len; i++) {
        g_clear_pointer(&g_array_index(table->rows, JobRow, i).cpus,
                        g_array_unref);
    }
    for (unsigned i = 0; i < table->sources->len; i++) {
        job_trace_free(g_array_index(table->sources, Source, i).trace);
    }
    g_array_unref(table->rows);
    g_array_unref(table->sources);
    g_array_unref(table->busy);
    g_free(table->recorded);
}
