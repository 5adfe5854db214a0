/* SPDX-License-Identifier: Apache-2.0 */
/* An attempt is one try to run a task. It has one part, a TaskAttempt, on each
 * of its nodes. Executors repeat their requests, so each of them has an effect
 * only the first time. */
#include "nodes/scheduler/lifecycle_private.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/scheduler/fit.h"

static bool
may_start(const Change *change)
{
    TaskAttempt *part;
    TaskCause cause;

    return change->steady <
           board_deadline(change->board, change->task, &cause, &part);
}

static TaskWorker *
worker_at(const Change *change, unsigned rank)
{
    const TaskRequest *request = change->request;

    return board_worker(change->board,
                        rank > 0 ? request->others[rank - 1] : request->node);
}

static bool
may_assign(const Change *change)
{
    const TaskSpec *spec = change->task->spec;

    for (unsigned rank = 0; rank <= change->request->n_others; rank++) {
        const TaskWorker *worker = worker_at(change, rank);
        TaskResources room = fit_free(worker, worker->used);

        if (worker->mode != TASK_MODE_OPEN || !fit_into(spec, &room) ||
            !fit_allows(spec, worker)) {
            return false;
        }
    }
    return change->request->n_others + 1 == task_wire_width(spec) &&
           change->task->state == TASK_QUEUED && may_start(change);
}

TaskKind
lifecycle_attempt_assign(Change *change)
{
    TaskAttempt attempt = SEEDBED__SCHEDULER__ATTEMPT__INIT;
    Task *task = change->task;
    const TaskAttempt *last = task_wire_last(task);
    size_t width = task_wire_width(task->spec);

    if (!may_assign(change)) {
        return lifecycle_refuse(change, "the task or the node has changed");
    }
    attempt.number = last != NULL ? last->number + 1 : 1;
    attempt.exit = TASK_EXIT_UNKNOWN;
    attempt.assigned = change->wall;
    attempt.renewed = change->steady;
    if (task->n_attempts == TASK_ATTEMPTS_KEPT * width) {
        for (size_t i = 0; i < width; i++) {
            service_message_free(task->attempts[i]);
        }
        task->n_attempts -= width;
        memmove(task->attempts, task->attempts + width,
                task->n_attempts * sizeof(TaskAttempt *));
    }
    task->attempts =
        g_renew(TaskAttempt *, task->attempts, task->n_attempts + width);
    for (; attempt.rank < width; attempt.rank++) {
        TaskWorker *worker = worker_at(change, attempt.rank);

        attempt.token = ++change->board->head->last_token;
        attempt.node = worker->node;
        task->attempts[task->n_attempts++] =
            g_memdup2(&attempt, sizeof(attempt));
        fit_take(worker->used, task->spec);
    }
    change->attempt = task->attempts[task->n_attempts - width];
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

static void
end_part(const Change *change, TaskAttempt *part, TaskCause cause)
{
    g_assert(part->cause == TASK_CAUSE_NONE && cause != TASK_CAUSE_NONE);
    part->cause = cause;
    part->ended = change->wall;
}

/* Cancels the parts that have not ended, and makes Change.attempt the last.
 * Frees all nodes together: if they became free one by one, a narrow task could
 * take the first, and pass a wide one. */
static void
end_others(const Change *change)
{
    unsigned count;
    TaskAttempt **parts = task_wire_parts(change->task, &count);

    for (unsigned i = 0; i < count; i++) {
        if (parts[i] == change->attempt && i + 1 < count) {
            parts[i] = parts[i + 1];
            parts[i + 1] = change->attempt;
        }
        if (parts[i]->cause == TASK_CAUSE_NONE) {
            end_part(change, parts[i], TASK_CAUSE_CANCELLED);
        }
        if (!(BUG(TASK_CANCEL_LEAKS) &&
              parts[i]->cause == TASK_CAUSE_CANCELLED)) {
            fit_release(board_worker(change->board, parts[i]->node)->used,
                        change->task->spec);
        }
    }
}

TaskKind
lifecycle_attempt_end(Change *change, TaskCause cause)
{
    Task *task = change->task;
    TaskAttempt *attempt = change->attempt;
    bool completes = task->state == TASK_RUNNING && cause == TASK_CAUSE_EXIT &&
                     attempt->exit == 0;

    if (attempt != NULL) {
        end_part(change, attempt, cause);
    }
    if (completes && task_wire_current(task, 0) != NULL) {
        return TASK_EVENT_NONE;
    }
    end_others(change);
    if (cause == TASK_CAUSE_CANCELLED) {
        return lifecycle_end(change, TASK_CANCELLED, cause);
    }
    if (cause == TASK_CAUSE_START_TIMEOUT) {
        return lifecycle_end(change, TASK_FAILED, cause);
    }
    g_assert(attempt != NULL);
    if (task->state == TASK_RUNNING) {
        if (completes) {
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

/* The task runs when all parts have asked to start. */
static TaskKind
start(Change *change)
{
    TaskAttempt *attempt = change->attempt;
    unsigned count;
    TaskAttempt **parts = task_wire_parts(change->task, &count);

    g_assert(count > 0 && attempt->cause == TASK_CAUSE_NONE);
    if (attempt->life != 0 || !may_start(change)) {
        return lifecycle_refuse(change, "the attempt has started or expired");
    }
    attempt->life = change->request->life;
    attempt->stamp = attempt->claimed = change->request->stamp;
    attempt->since = attempt->renewed = change->steady;
    for (unsigned i = 0; i < count; i++) {
        if (parts[i]->life == 0) {
            return TASK_EVENT_NONE;
        }
    }
    for (unsigned i = 0; i < count; i++) {
        parts[i]->started = change->wall;
    }
    change->task->began = change->task->spec->nodes != 0 ? change->steady : 0;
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
            line.rank = change->attempt->rank;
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
    bool fenced = attempt != NULL && attempt->cause != TASK_CAUSE_NONE;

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
    if (attempt->number == task_wire_last(change->task)->number ||
        BUG(TASK_OLD_OUTPUT_KEPT)) {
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
    if (BUG(TASK_NO_FENCING) && fenced) {
        change->attempt = task_wire_current(change->task, 0);
    }
    /* The drain would have ended the process anyway. */
    if (((request->cause == TASK_CAUSE_RESTARTED &&
          !BUG(TASK_DRAIN_RESTART_COUNTS)) ||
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
        TaskAttempt *attempt = task_wire_current(card->task, request->node);

        id = card->task->id;
        if (attempt->life == request->life && attempt->stamp < request->stamp) {
            board_unfile(change->board, card);
            attempt->stamp = request->stamp;
            attempt->renewed = change->steady;
            board_file(change->board, card);
        }
    }
}
