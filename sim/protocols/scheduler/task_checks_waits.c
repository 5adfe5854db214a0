/* SPDX-License-Identifier: Apache-2.0 */
/* Says what the oldest tasks that have not started wait for. */
#include "sim/engine/clock.h"
#include "sim/protocols/scheduler/task_checks_private.h"

#define TASKS_TOLD 8u
#define NODES_TOLD 7u

static bool
has_failed(const LedgerTask *task, NodeId node)
{
    for (const LedgerAttempt *at = task->last; at != NULL; at = at->previous) {
        if (at->failed && at->node == node) {
            return true;
        }
    }
    return false;
}

/* Appends why no node takes @task. Returns the node that is most to blame. */
static NodeId
put_workers(const Ledger *ledger, const LedgerTask *task, GString *out)
{
    NodeId blamed = 0;
    unsigned count = 0;

    for (NodeId id = 1; id <= checks_node_count(ledger->checks); id++) {
        const LedgerWorker *worker = &ledger->model->workers[id];
        bool fits = ledger_model_within(ledger_model_needs(task->spec),
                                        ledger_model_room(worker));

        if (worker->mode == TASK_MODE_GONE ||
            !ledger_model_qualifies(worker, task->spec)) {
            continue;
        }
        if (fits && !has_failed(task, id) &&
            (blamed == 0 ||
             (count < NODES_TOLD &&
              (worker->mode == TASK_MODE_OPEN ||
               (worker->mode == TASK_MODE_SUSPECT &&
                ledger->model->workers[blamed].mode != TASK_MODE_OPEN))))) {
            blamed = id;
        }
        if (count++ < NODES_TOLD || id == blamed) {
            g_string_append_printf(
                out, "%s n%u %s%s", count == 1 ? ":" : ",", id,
                worker->mode != TASK_MODE_OPEN ? "is "
                : worker->cordoned             ? "is cordoned"
                : has_failed(task, id)         ? "has failed it"
                : fits                         ? "has room"
                                               : "is full",
                worker->mode == TASK_MODE_SUSPECT
                    ? "suspected by the leader's SWIM"
                : worker->mode != TASK_MODE_OPEN ? task_wire_modes[worker->mode]
                                                 : "");
        }
    }
    g_string_append(out, count == 0           ? ": there is none"
                         : count > NODES_TOLD ? ", ..."
                                              : "");
    return blamed;
}

void
ledger_waits_each(const void *family, CheckWaitEach each, void *data)
{
    const Ledger *ledger = family;
    SimTime wall = CLOCK_EPOCH + checks_now(ledger->checks);
    g_autoptr(GString) text = g_string_new(NULL);

    for (unsigned id = 1, told = 0;
         ledger->model != NULL && told < TASKS_TOLD &&
         id < ledger->model->tasks->len;
         id++) {
        const LedgerTask *task = ledger->model->tasks->pdata[id];
        NodeId node = 0;

        if (task->state == TASK_ASSIGNED) {
            node = task->parts->node;
            g_string_printf(
                text, "is assigned, but does not start: it is for n%u", node);
        } else if (task->state == TASK_QUEUED) {
            g_string_assign(text, task->failures > 0
                                      ? "is queued for a retry (if possible on "
                                        "a member that has not failed it)"
                                      : "is queued for a suitable member");
            node = put_workers(ledger, task, text);
        } else if (task->state == TASK_RECURRING &&
                   checks_expect(ledger->checks)->liveness_lasting &&
                   (task->fire + SIM_S * 5 < wall ||
                    ledger->model->wall > wall + SIM_S * 5)) {
            g_string_printf(text,
                            "%s\n%10sby true time, it is due in %.1f s; "
                            "the cluster's last time stamp is off by %+.1f s",
                            ledger->model->wall > wall + SIM_S * 5
                                ? "follows a cluster clock that is ahead"
                                : "is overdue",
                            "", (double)(int64_t)(task->fire - wall) / 1e9,
                            (double)(int64_t)(ledger->model->wall - wall) /
                                1e9);
        } else {
            continue;
        }
        each(data, task->state == TASK_RECURRING ? "cron" : "task", id, node,
             text->str);
        told++;
    }
}
