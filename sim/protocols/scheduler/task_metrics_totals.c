/* SPDX-License-Identifier: Apache-2.0 */
/* The metrics of tasks. One that nothing measured is left out. */
#include "sim/protocols/scheduler/task_metrics.h"

#include "nodes/quantity.h"

#define STEADY ", without the start of the cluster"

const CompanionMetric census_metrics[] = {
    {"tasks_submitted", "tasks-submitted", false, "tasks",
     "tasks that the scheduler accepted or a cron made"},
    {"tasks_refused", "tasks-refused", false, "requests",
     "submissions that the scheduler refused"},
    {"tasks_completed", "tasks-completed", false, "tasks",
     "tasks that ended with exit code 0"},
    {"tasks_failed", "tasks-failed", false, "tasks",
     "tasks that failed without retries, or did not start in time"},
    {"tasks_dead", "tasks-dead", false, "tasks",
     "tasks whose last retry failed"},
    {"tasks_cancelled", "tasks-cancelled", false, "tasks",
     "tasks that a client cancelled"},
    {"tasks_skipped", "tasks-skipped", false, "tasks",
     "tasks whose parent did not meet its condition"},
    {"tasks_unfinished", "tasks-unfinished", false, "tasks",
     "tasks that are waiting, queued, assigned or running at the end"},
    {"tasks_unstarted", "tasks-unstarted", false, "tasks",
     "tasks that never started, and are unfinished or ended in the queue"},
    {"task_nodes", "task-nodes", false, "nodes", "nodes that completed a task"},
    {"task_attempts", "task-attempts", false, "attempts",
     "assignments of tasks to nodes"},
    {"task_retries", "task-retries", false, "attempts",
     "failed attempts after which the task had a retry left"},
    {"task_requeues", "task-requeues", false, "attempts",
     "attempts that were given back and do not count as failed"},
    {"task_results_late", "task-results-late", false, "results",
     "results that were refused because their attempt had ended"},
    {"task_results_delivered", "task-results-delivered", false, "results",
     "results that their submitters have stored"},
    {"task_results_waiting", "task-results-waiting", false, "results",
     "results that their submitters have yet to store"},
    {"task_wait_mean_ns", "task-wait.mean", false, "ns",
     "the mean time from entering the queue to the first start of a task"},
    {"task_wait_p50_ns", "task-wait.p50", false, "ns",
     "the median wait of a task"},
    {"task_wait_p99_ns", "task-wait.p99", false, "ns",
     "the 99th percentile of the waits of tasks"},
    {"task_wait_max_ns", "task-wait.max", false, "ns",
     "the longest wait of a task"},
    {"utilisation_ppb", "utilisation", false, "ppb",
     "the share of the offered CPU time that running tasks held"},
    {"makespan_ns", "makespan", false, "ns",
     "the time from the first submission to the last end, without crons"},
    {"makespan_open_ns", "makespan-open", false, "ns",
     "the time from the first submission to the end of the run, if `makespan` "
     "has not ended"},
    {"memory_utilisation_ppb", "memory-utilisation", false, "ppb",
     "the share of the offered memory that running tasks held, over time"},
    {"gpu_utilisation_ppb", "gpu-utilisation", false, "ppb",
     "the share of the offered GPU time that running tasks held"},
    {"steady_task_turnaround_mean_ns", "steady-task-turnaround.mean", false,
     "ns",
     "the mean time from entering the queue to the end of a task, with all its "
     "attempts" STEADY},
    {"steady_task_turnaround_p50_ns", "steady-task-turnaround.p50", false, "ns",
     "the median turnaround time of a task" STEADY},
    {"steady_task_turnaround_p99_ns", "steady-task-turnaround.p99", false, "ns",
     "the 99th percentile of the turnaround times of tasks" STEADY},
    {"steady_task_turnaround_max_ns", "steady-task-turnaround.max", false, "ns",
     "the longest turnaround time of a task" STEADY},
    {"steady_task_wait_mean_ns", "steady-task-wait.mean", false, "ns",
     "the mean wait of a task" STEADY},
    {"steady_task_wait_p50_ns", "steady-task-wait.p50", false, "ns",
     "the median wait of a task" STEADY},
    {"steady_task_wait_p99_ns", "steady-task-wait.p99", false, "ns",
     "the 99th percentile of the waits of tasks" STEADY},
    {"steady_task_wait_max_ns", "steady-task-wait.max", false, "ns",
     "the longest wait of a task" STEADY},
    {"steady_makespan_ns", "steady-makespan", false, "ns",
     "`makespan` without the start of the cluster"},
    {"task_throughput_milli_per_s", "task-throughput", false, "milli_per_s",
     "the rate of completed tasks in `steady-makespan`; with unfinished tasks "
     "or crons, until the end of the run"},
    {0}};

const CompanionUnfinished census_metrics_unfinished[] = {
    {"task_wait_", "tasks_unstarted", "a task never started"},
    {"steady_task_wait_", "tasks_unstarted", "a task never started"},
    {"steady_task_turnaround_", "tasks_unfinished",
     "a task is unfinished at the end"},
    {"makespan_", "makespan_open_ns", "a task is unfinished at the end"},
    {"steady_makespan_", "makespan_open_ns", "a task is unfinished at the end"},
    {0}};

const CompanionTitle census_metrics_titles[] = {
    {"tasks_completed", "Completed tasks", true},
    {"steady_task_wait_mean_ns", "Mean wait in the queue", true},
    {"task_throughput_milli_per_s", "Throughput of tasks", false},
    {"task_wait_mean_ns", "Mean wait in the queue, with the start", false},
    {"utilisation_ppb", "Utilisation of the CPUs", true},
    {"steady_makespan_ns", "Time to finish all tasks", true},
    {"makespan_ns", "Time to finish all tasks, with the start", false},
    {"gpu_utilisation_ppb", "Utilisation of the GPUs", true},
    {"memory_utilisation_ppb", "Utilisation of the memory", true},
    {"steady_task_turnaround_mean_ns", "Mean time from queue to end", true},
    {"steady_task_turnaround_p99_ns",
     "99th percentile of the time from queue to end", false},
    {"steady_task_turnaround_p50_ns", "Median time from queue to end", true},
    {"steady_task_turnaround_max_ns", "Longest time from queue to end", false},
    {"steady_task_wait_p50_ns", "Median wait in the queue", true},
    {"steady_task_wait_p99_ns", "99th percentile of the wait", false},
    {"steady_task_wait_max_ns", "Longest wait in the queue", false},
    {"task_wait_p50_ns", "Median wait in the queue, with the start", false},
    {"task_wait_p99_ns", "99th percentile of the wait, with the start", false},
    {"task_wait_max_ns", "Longest wait in the queue, with the start", false},
    {"makespan_open_ns", "First submission to the end of an unfinished run",
     false},
    {"tasks_submitted", "Accepted tasks", false},
    {"tasks_refused", "Refused submissions", false},
    {"tasks_failed", "Tasks that failed without retries", false},
    {"tasks_dead", "Tasks whose last retry failed", false},
    {"tasks_cancelled", "Cancelled tasks", false},
    {"tasks_skipped", "Skipped tasks", false},
    {"tasks_unfinished", "Unfinished tasks at the end", false},
    {"tasks_unstarted", "Tasks that never started", false},
    {"task_nodes", "Nodes that completed a task", false},
    {"task_attempts", "Attempts of tasks", false},
    {"task_retries", "Attempts that were retried", false},
    {"task_requeues", "Attempts that were given back", false},
    {"task_results_late", "Results that came too late", false},
    {"task_results_delivered", "Delivered results", false},
    {"task_results_waiting", "Undelivered results at the end", false},
    {0}};

bool
census_metrics_utilisation(const Census *census, CensusResource resource,
                           uint64_t *ppb)
{
    const CensusUse *use =
        census_unfinished(census) > 0 ? &census->use : &census->use_at_last_end;
    unsigned __int128 busy = use->busy[resource],
                      offered = use->offered[resource];

    /* Bytes times nanoseconds times QUANTITY_ONE may exceed 128 bits. */
    for (; offered >> 96 != 0; offered >>= 1) {
        busy >>= 1;
    }
    *ppb = offered > 0 ? (uint64_t)(busy * QUANTITY_ONE / offered) : 0;
    return offered > 0 && census->needed[resource];
}

static void
report(const Census *census, MetricsEach function, void *data)
{
    const uint64_t *states = census->states, *events = census->events;
    const Histogram *waits = census->waits;
    bool any = census->submitted > 0, waited = waits->count > 0;
    bool tried = events[TASK_EVENT_ASSIGNED] > 0;
    const Histogram *turnarounds = census->turnarounds;
    bool open = census->batch.ended < census->batch.submitted;
    SimTime span = startup_after(
        checks_startup(census->checks), census->batch.start,
        census->batch.ended == census->submitted ? census->batch.end
                                                 : census->now);
    uint64_t cpus, memory, gpus;
    bool has_cpus = census_metrics_utilisation(census, CENSUS_CPUS, &cpus);
    bool has_memory =
        census_metrics_utilisation(census, CENSUS_MEMORY, &memory);
    bool has_gpus = census_metrics_utilisation(census, CENSUS_GPUS, &gpus);
    const struct {
        uint64_t value;
        bool measured;
    } rows[] = {
        {census->submitted, true},
        {census->refused, any || census->refused > 0},
        {states[TASK_COMPLETED], any},
        {states[TASK_FAILED], any},
        {states[TASK_DEAD_LETTER], any},
        {states[TASK_CANCELLED], any},
        {states[TASK_SKIPPED], any},
        {census_unfinished(census), any},
        {census_unstarted(census), any},
        {census->useful_nodes, any},
        {events[TASK_EVENT_ASSIGNED], any},
        {events[TASK_EVENT_RETRY], tried},
        {events[TASK_EVENT_REQUEUED], tried},
        {events[TASK_EVENT_REFUSED], tried},
        {census->delivered, census->addressed},
        {census->results - census->delivered, census->results > 0},
        {histogram_mean(waits), waited},
        {histogram_quantile(waits, 500000), waited},
        {histogram_quantile(waits, 990000), waited},
        {waits->max, waited},
        {cpus, has_cpus},
        {census->batch.end - census->batch.start,
         census->batch.ended > 0 && !open},
        {census->now - census->batch.start, open},
        {memory, has_memory},
        {gpus, has_gpus},
        {histogram_mean(turnarounds), turnarounds->count > 0},
        {histogram_quantile(turnarounds, 500000), turnarounds->count > 0},
        {histogram_quantile(turnarounds, 990000), turnarounds->count > 0},
        {turnarounds->max, turnarounds->count > 0},
        {histogram_mean(census->steady_waits), waited},
        {histogram_quantile(census->steady_waits, 500000), waited},
        {histogram_quantile(census->steady_waits, 990000), waited},
        {census->steady_waits->max, waited},
        {startup_after(checks_startup(census->checks), census->batch.start,
                       census->batch.end),
         census->batch.ended > 0 && !open},
        {states[TASK_COMPLETED] * 1000000000 / MAX(span / 1000, 1),
         any && span > 0},
    };

    G_STATIC_ASSERT(G_N_ELEMENTS(rows) + 1 == G_N_ELEMENTS(census_metrics));
    for (unsigned i = 0; i < G_N_ELEMENTS(rows); i++) {
        if (rows[i].measured) {
            function(data, census_metrics[i].name, rows[i].value);
        }
    }
}

void
census_metrics_totals(const void *family, MetricsEach function, void *data)
{
    const Census *census = family;

    if (census->nodes != NULL) {
        report(census, function, data);
    }
    if (wait_trend_grows(&census->trend)) {
        function(data, "waits_grew", 1);
    }
}
