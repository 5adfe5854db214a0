/* SPDX-License-Identifier: Apache-2.0 */
/* An attempt is one try to run a task on one node. Executors repeat their
 * requests, so each of them has an effect only the first time. */
#include "nodes/scheduler/lifecycle_private.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/scheduler/fit.h"

static bool
may_start(const Change *change)
{
    TaskCause cause;

    return change->steady < board_deadline(change->board, change->task, &cause);
}

TaskKind
lifecycle_attempt_assign(Change *change)
{
    TaskWorker *worker = board_worker(change->board, change->request->node);
    TaskResources room = fit_free(worker, worker->used);
    TaskAttempt attempt = SEEDBED__SCHEDULER__ATTEMPT__INIT;
    Task *task = change->task;
    const TaskAttempt *last = task_wire_last(task);

    if (task->state != TASK_QUEUED || !may_start(change) ||
        worker->mode != TASK_MODE_OPEN || !fit_into(task->spec, &room) ||
        !fit_allows(task->spec, worker)) {
        return lifecycle_refuse(change, "the task or the node has changed");
    }
    attempt.number = last != NULL ? last->number + 1 : 1;
    attempt.token = ++change->board->head->last_token;
    attempt.node = worker->node;
    attempt.exit = TASK_EXIT_UNKNOWN;
    attempt.assigned = change->wall;
    attempt.renewed = change->steady;
    if (task->n_attempts == TASK_ATTEMPTS_KEPT) {
        service_message_free(task->attempts[0]);
        task->n_attempts--;
        memmove(task->attempts, task->attempts + 1,
                task->n_attempts * sizeof(TaskAttempt *));
    }
    change->attempt = g_memdup2(&attempt, sizeof(attempt));
    task->attempts =
        g_renew(TaskAttempt *, task->attempts, task->n_attempts + 1);
    task->attempts[task->n_attempts++] = change->attempt;
    fit_take(worker->used, task->spec);
    lifecycle_become(change, TASK_ASSIGNED);
    return TASK_EVENT_ASSIGNED;
}

static TaskKind
fail(Change *change, TaskCause cause)
{
    Task *task = change->task;
    SimTime backoff = task->spec->backoff;

    if (++task->failures > task->spec->retries) {
        return lifecycle_end(
            change, task->spec->retries > 0 ? TASK_DEAD_LETTER : TASK_FAILED,
            cause);
    }
    for (unsigned i = 1; i < task->failures && !BUG(TASK_BACKOFF_FLAT); i++) {
        backoff = MIN(2 * backoff, TASK_BACKOFF_MAX);
    }
    task->cause = cause;
    task->not_before = change->steady + backoff;
    lifecycle_become(change, TASK_WAITING);
    return TASK_EVENT_RETRY;
}

TaskKind
lifecycle_attempt_end(Change *change, TaskCause cause)
{
    Task *task = change->task;
    TaskAttempt *attempt = change->attempt = task_wire_current(task);

    if (attempt != NULL) {
        attempt->cause = cause;
        attempt->ended = change->wall;
    }
    if (attempt != NULL &&
        !(BUG(TASK_CANCEL_LEAKS) && cause == TASK_CAUSE_CANCELLED)) {
        fit_release(change->board->desks[attempt->node].worker->used,
                    task->spec);
    }
    if (cause == TASK_CAUSE_CANCELLED) {
        return lifecycle_end(change, TASK_CANCELLED, cause);
    }
    if (cause == TASK_CAUSE_START_TIMEOUT) {
        return lifecycle_end(change, TASK_FAILED, cause);
    }
    g_assert(attempt != NULL);
    if (task->state == TASK_RUNNING) {
        if (cause == TASK_CAUSE_EXIT && attempt->exit == 0) {
            return lifecycle_end(change, TASK_COMPLETED, cause);
        }
        if ((cause != TASK_CAUSE_DRAINED || BUG(TASK_DRAIN_COUNTS)) &&
            cause != TASK_CAUSE_STOPPED &&
            !(BUG(TASK_CRASH_IS_FREE) && cause == TASK_CAUSE_RESTARTED)) {
            return fail(change, cause);
        }
        task->queued = change->steady;
    }
    /* Task.ready stays, so the task gets its old place in the queue. */
    lifecycle_become(change, TASK_QUEUED);
    return TASK_EVENT_REQUEUED;
}

static TaskKind
start(Change *change)
{
    TaskAttempt *attempt = change->attempt;

    if (attempt->life != 0 || !may_start(change)) {
        return lifecycle_refuse(change, "the attempt has started or expired");
    }
    attempt->life = change->request->life;
    attempt->stamp = attempt->claimed = change->request->stamp;
    attempt->since = attempt->renewed = change->steady;
    attempt->started = change->wall;
    lifecycle_become(change, TASK_RUNNING);
    return BUG(TASK_START_SILENT) && attempt->number > 1 ? TASK_EVENT_NONE
                                                         : TASK_EVENT_STARTED;
}

/* Adds the new lines of the request, and drops the oldest beyond the limit. */
static void
add_output(const Change *change)
{
    const TaskRequest *request = change->request;
    Task *task = change->task;

    task->output =
        g_renew(TaskLine *, task->output, task->n_output + request->n_lines);
    for (size_t i = 0; i < request->n_lines; i++) {
        TaskLine line = *request->lines[i];

        if (line.number > change->attempt->lines) {
            change->attempt->lines = line.number;
            line.attempt = change->attempt->number;
            task->output[task->n_output++] = service_message_copy(&line);
        }
    }
    board_trim_output(change->board, task);
}

TaskKind
lifecycle_attempt_report(Change *change)
{
    const TaskRequest *request = change->request;
    TaskAttempt *attempt = task_wire_attempt(change->task, request->token);
    bool fenced = attempt != task_wire_current(change->task);

    if (attempt == NULL || attempt->node != request->node ||
        attempt->reported ||
        (request->cause == TASK_CAUSE_BUSY && attempt->life != 0) ||
        (fenced && (request->verb != TASK_FINISH ||
                    request->exit == TASK_EXIT_UNKNOWN))) {
        return lifecycle_refuse(change, "the attempt has ended");
    }
    change->attempt = attempt;
    if (request->verb == TASK_START) {
        return start(change);
    }
    /* The last lines of a cancelled task are kept, too. */
    if (attempt == task_wire_last(change->task)) {
        add_output(change);
    }
    if (request->verb == TASK_OUTPUT) {
        return TASK_EVENT_NONE;
    }
    attempt->reported = true;
    attempt->exit = request->exit;
    if (fenced &&
        !(BUG(TASK_NO_FENCING) && change->task->state == TASK_RUNNING)) {
        attempt->late = true;
        lifecycle_refuse(change, "the attempt has ended");
        return TASK_EVENT_REFUSED;
    }
    /* The drain would have ended the process anyway. */
    if ((request->cause == TASK_CAUSE_RESTARTED ||
         request->cause == TASK_CAUSE_LEASE) &&
        change->board->desks[attempt->node].worker->mode ==
            TASK_MODE_DRAINING) {
        return lifecycle_attempt_end(change, TASK_CAUSE_DRAINED);
    }
    return lifecycle_attempt_end(change, request->cause);
}

void
lifecycle_attempt_renew(Change *change)
{
    const TaskRequest *request = change->request;
    GTree *cards = change->board->desks[request->node].attempts;
    uint64_t id = 0;
    GTreeNode *at;

    while (cards != NULL && (at = g_tree_upper_bound(cards, &id)) != NULL) {
        Card *card = g_tree_node_value(at);
        TaskAttempt *attempt = card->task->attempts[card->task->n_attempts - 1];

        id = card->task->id;
        if (attempt->life == request->life && attempt->stamp < request->stamp) {
            board_unfile(change->board, card);
            attempt->stamp = request->stamp;
            attempt->renewed = change->steady;
            board_file(change->board, card);
        }
    }
}
