/* SPDX-License-Identifier: Apache-2.0 */
/* Failed steps and the story of a run use the same words. */
#include "nodes/membership/steps/task_end_text.h"

static const struct {
    bool of_node;
    const char *text;
} causes[TASK_CAUSES] = {
    [TASK_CAUSE_NONE] = {false, "no cause is known"},
    [TASK_CAUSE_EXIT] = {false, "exit code"},
    [TASK_CAUSE_TIMEOUT] = {false, "it ran longer than its --run-timeout"},
    [TASK_CAUSE_START_TIMEOUT] = {false, "it did not start in time"},
    [TASK_CAUSE_LEASE] = {true, "did not renew the lease"},
    [TASK_CAUSE_DRAINED] = {true, "was drained"},
    [TASK_CAUSE_STOPPED] = {true, "was stopped"},
    [TASK_CAUSE_RESTARTED] = {true, "restarted"},
    [TASK_CAUSE_OFFLINE] = {true, "went offline"},
    [TASK_CAUSE_CANCELLED] = {false, "a client cancelled it"},
    [TASK_CAUSE_PARENT] = {false, "a parent did not meet its condition"},
    [TASK_CAUSE_LATE] = {false, "its time had passed"},
    [TASK_CAUSE_UNIQUE] = {false, "another task has its unique key"},
};

void
ending_cause(GString *out, const TaskEvent *event)
{
    if (causes[event->cause].of_node) {
        g_string_append_printf(out, "node %u ", event->node);
    }
    g_string_append(out, causes[event->cause].text);
    if (event->cause == TASK_CAUSE_EXIT) {
        g_string_append_printf(out, " %d", event->exit);
    }
}
