/* SPDX-License-Identifier: Apache-2.0 */
/* The table of settings. */
#include "nodes/scheduler/scheduler.h"

#include <string.h>

void
scheduler_keys(TaskRules *rules, ConfigKey *keys)
{
    const ConfigKey table[] = {
        {"queue_max", CONFIG_COUNT, &rules->queue_max, 1, 10000000,
         "New tasks are refused while this many are waiting or queued. The "
         "same limit holds for recurring tasks."},
        {"tasks_kept", CONFIG_COUNT, &rules->tasks_kept, 1, 10000000,
         "Number of ended tasks that the cluster remembers. It also remembers "
         "this many dead letters, and all tasks whose submitter has not "
         "received the result."},
        {"output_max", CONFIG_SIZE, &rules->output_max,
         TASK_LINE_MAX + TASK_LINE_HEAD, TASK_OUTPUT_MAX,
         "A task keeps its last lines of output up to this size. Each line "
         "counts 24 bytes besides its text."},
        {"task_lease", CONFIG_DURATION, &rules->lease, TASK_LEASE_MIN,
         TASK_DURATION_MAX,
         "An attempt ends if its lease is not renewed for this time. The "
         "executor renews the lease after a third of this time. A task may "
         "have its own value."},
        {"retry_backoff", CONFIG_DURATION, &rules->backoff, SIM_MS,
         TASK_BACKOFF_MAX,
         "The wait before the first retry. It doubles with each further one, "
         "up to an hour. A task may have its own value."},
        {"kill_after", CONFIG_DURATION, &rules->kill_after, 0, 3600 * SIM_S,
         "Time between SIGTERM and SIGKILL when an executor ends a task. A "
         "node that stops waits for at most 5 s."},
        {"ageing", CONFIG_DURATION, &rules->ageing, 0, TASK_DURATION_MAX,
         "A queued task gains one level of priority in this time. 0 switches "
         "ageing off."},
        {"reserve_after", CONFIG_DURATION, &rules->reserve_after, 0,
         TASK_DURATION_MAX,
         "If a task at the front of the queue has waited this long for "
         "resources, one node is reserved for it. Until then, later tasks may "
         "overtake it."},
        {"missed_after", CONFIG_DURATION, &rules->missed_after, 10 * SIM_MS,
         TASK_DURATION_MAX,
         "A scheduled cron run counts as missed if its task cannot be created "
         "within this time."},
    };

    G_STATIC_ASSERT(G_N_ELEMENTS(table) == SCHEDULER_KEYS);
    *rules = (TaskRules)SEEDBED__SCHEDULER__RULES__INIT;
    rules->queue_max = rules->tasks_kept = 1000;
    rules->output_max = 16 * 1024;
    rules->lease = 15 * SIM_S;
    rules->backoff = SIM_S;
    rules->kill_after = 5 * SIM_S;
    rules->ageing = rules->reserve_after = 60 * SIM_S;
    rules->missed_after = 10 * SIM_S;
    memcpy(keys, table, sizeof(table));
}
