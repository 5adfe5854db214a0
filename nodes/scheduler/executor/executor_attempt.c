/* SPDX-License-Identifier: Apache-2.0 */
/* A lease counts from the moment at which the executor asked for it. The leader
 * counts from a later one, so the executor gives up first. */
#include "nodes/scheduler/executor/executor_attempt.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/bugs.h"
#include "nodes/scheduler/fit.h"

enum { SIGNAL_KILL = 9, SIGNAL_TERM = 15 };
/* The time between two requests with output, and before the first. */
#define OUTPUT_PAUSE (500 * SIM_MS)
/* The limit of kill_after while the node stops. Its host would not wait longer.
 */
#define STOP_KILL_AFTER (5 * SIM_S)

/* If a leader was there for the whole lease, it ends the attempt itself, and
 * the node's report is too late. A report that is in time follows an outage,
 * and costs no retry. The limit is for a lease that is too short to renew. */
static TaskCause
choose_expiry(const Task *task)
{
    unsigned stopped = 0;

    for (size_t i = 0; i < task->n_attempts; i++) {
        stopped += task->attempts[i]->cause == TASK_CAUSE_STOPPED;
    }
    return stopped < TASK_ATTEMPTS_KEPT - 1 ? TASK_CAUSE_STOPPED
                                            : TASK_CAUSE_LEASE;
}

Execution *
execution_new(const ExecutionSite *site, const Task *task, uint64_t token)
{
    Execution *execution = g_new0(Execution, 1);

    execution->token = token;
    execution->task = task->id;
    execution->spec = service_message_copy(task->spec);
    execution->expiry = choose_expiry(task);
    execution->exit = TASK_EXIT_UNKNOWN;
    execution->deadline = SIM_NEVER;
    transcript_init(&execution->transcript,
                    task_wire_output_max(task->spec, site->board->head->rules));
    return execution;
}

void
execution_free(Execution *execution)
{
    transcript_clear(&execution->transcript);
    service_message_free(execution->spec);
    g_free(execution);
}

TaskRequest
execution_request(const Execution *execution, TaskVerb verb)
{
    TaskRequest request = task_wire_ask(verb, execution->task);

    request.token = execution->token;
    request.lines = transcript_piece(&execution->transcript,
                                     verb == TASK_FINISH, &request.n_lines);
    if (verb == TASK_FINISH) {
        request.cause = execution->cause;
        request.exit = execution->exit;
        if (BUG(TASK_TAIL_LOST) && request.cause != TASK_CAUSE_EXIT) {
            request.n_lines = 0;
        }
    }
    return request;
}

void
execution_restore(Execution *execution, const TaskRequest *report)
{
    execution->phase = EXECUTION_OVER;
    execution->cause = report->cause;
    execution->exit = report->exit;
    for (size_t i = 0; i < report->n_lines; i++) {
        transcript_keep(&execution->transcript, *report->lines[i]);
    }
}

static void
report(Execution *execution, ExecutionSite *site, TaskVerb verb)
{
    TaskRequest request = execution_request(execution, verb);

    g_assert(verb != TASK_FINISH || execution->phase == EXECUTION_OVER);
    if (verb == TASK_START) {
        request.life = site->life;
        request.stamp = site->courier.now;
    }
    courier_send(&site->courier, &execution->errand, request);
}

static void
end(Execution *execution, ExecutionSite *site, TaskCause cause)
{
    g_assert(execution->phase != EXECUTION_OVER);
    if (execution->phase != EXECUTION_OFFERED) {
        fit_release(&site->used, execution->spec);
        site->courier.wake = site->courier.now; /* another one may fit now */
    }
    execution->phase = EXECUTION_OVER;
    execution->cause = cause;
    execution->errand = (CourierErrand){0};
}

static Slice
variable(const char *name, uint64_t value, Effects *fx)
{
    char *text = effects_alloc(fx, 48);

    g_snprintf(text, 48, "%s=%" PRIu64, name, value);
    return slice_text(text);
}

static Slice
list_nodes(const Task *task, Effects *fx)
{
    unsigned count;
    TaskAttempt **parts = task_wire_parts(task, &count);
    size_t size = sizeof("SEEDBED_NODES") + count * sizeof("256");
    char *text = effects_alloc(fx, size),
         *end = g_stpcpy(text, "SEEDBED_NODES");

    for (unsigned i = 0; i < count; i++) {
        end += g_snprintf(end, size - (size_t)(end - text), "%c%u",
                          i == 0 ? '=' : ',', parts[i]->node);
    }
    return slice_text(text);
}

static void
spawn(Execution *execution, ExecutionSite *site, const Task *task,
      const TaskAttempt *attempt)
{
    const TaskSpec *spec = execution->spec;
    Effects *fx = site->courier.fx;
    Slice *arguments = effects_alloc(
        fx, (spec->n_environment + 6 + spec->n_command) * sizeof(Slice));
    unsigned count = 0;

    g_assert(execution->phase < EXECUTION_RUNNING);
    g_assert(attempt->token == execution->token &&
             attempt->cause == TASK_CAUSE_NONE);
    for (size_t i = 0; i < spec->n_environment; i++) {
        arguments[count++] = slice_text(spec->environment[i]);
    }
    arguments[count++] = variable("SEEDBED_TASK", execution->task, fx);
    arguments[count++] = variable("SEEDBED_ATTEMPT", attempt->number, fx);
    arguments[count++] = variable("SEEDBED_TOKEN", attempt->token, fx);
    arguments[count++] = variable("SEEDBED_NODE", attempt->node, fx);
    if (spec->nodes != 0) {
        arguments[count++] = variable("SEEDBED_RANK", attempt->rank, fx);
        arguments[count++] = list_nodes(task, fx);
    }
    for (size_t i = 0; i < spec->n_command; i++) {
        arguments[count++] = slice_text(spec->command[i]);
    }
    effects_spawn(fx, execution->token, arguments, count);
    execution->phase = EXECUTION_RUNNING;
    execution->errand = (CourierErrand){0};
    execution->next_output = site->courier.now + OUTPUT_PAUSE;
    if (spec->run_timeout != 0) {
        execution->deadline = site->courier.now + spec->run_timeout;
    }
}

/* Returns why the process must not run, or TASK_CAUSE_NONE. @attempt is NULL
 * if the board has ended it. */
static TaskCause
objection(const Execution *execution, ExecutionSite *site,
          const TaskAttempt *attempt)
{
    if (courier_reached(&site->courier, execution->deadline)) {
        return TASK_CAUSE_TIMEOUT;
    }
    if (site->stopping || !site->enabled) {
        return TASK_CAUSE_STOPPED;
    }
    if (site->worker->mode == TASK_MODE_DRAINING) {
        return TASK_CAUSE_DRAINED;
    }
    if (attempt == NULL) {
        return TASK_CAUSE_LEASE;
    }
    return courier_reached(&site->courier,
                           attempt->stamp + execution->spec->lease)
               ? execution->expiry
               : TASK_CAUSE_NONE;
}

/* Returns true if another node has room for @task. Each node gives a task back
 * only once, so that it does not go round in circles. */
static bool
may_give_back(const ExecutionSite *site, const Task *task)
{
    const TaskHead *head = site->board->head;

    for (size_t i = 0; i < task->n_attempts; i++) {
        if (task->attempts[i]->cause == TASK_CAUSE_BUSY &&
            task->attempts[i]->node == site->worker->node) {
            return false;
        }
    }
    for (size_t i = 0; i < head->n_workers; i++) {
        const TaskWorker *other = head->workers[i];
        TaskResources room = fit_free(other, other->used);

        if (other != site->worker && other->mode == TASK_MODE_OPEN &&
            fit_into(task->spec, &room) && fit_allows(task->spec, other)) {
            return true;
        }
    }
    return false;
}

static void
claim(Execution *execution, ExecutionSite *site, const Task *task)
{
    TaskResources room = fit_free(site->worker, &site->used);

    /* If run_tasks is off, wait until the leader knows that. Before, it would
     * assign the task here again. */
    if (site->stopping ||
        (!site->enabled && site->worker->capacity->slots == 0)) {
        end(execution, site, TASK_CAUSE_STOPPED);
    } else if (execution->phase == EXECUTION_OFFERED && site->enabled &&
               (fit_into(execution->spec, &room) || BUG(TASK_OVERLAP))) {
        fit_take(&site->used, execution->spec);
        execution->phase = EXECUTION_CLAIMED;
    } else if (execution->phase == EXECUTION_OFFERED && site->enabled &&
               may_give_back(site, task)) {
        end(execution, site, TASK_CAUSE_BUSY);
    }
    if (execution->phase == EXECUTION_CLAIMED) {
        report(execution, site, TASK_START);
    }
}

/* The board shows that @attempt is claimed, but there is no process. That
 * starts when the other parts are claimed, too. */
static void
begin(Execution *execution, ExecutionSite *site, const Task *task,
      const TaskAttempt *attempt)
{
    SimTime limit = task->spec->start_timeout;
    TaskCause cause;

    if (attempt->life != site->life && !BUG(TASK_RERUN_AT_START)) {
        cause = TASK_CAUSE_RESTARTED;
    } else if (limit != 0 && (attempt->since - task->queued) +
                                     (site->courier.now - attempt->claimed) >=
                                 limit) {
        cause = TASK_CAUSE_START_TIMEOUT;
    } else {
        cause = BUG(TASK_STARTS_EXPIRED) ? TASK_CAUSE_NONE
                                         : objection(execution, site, attempt);
    }
    if (cause != TASK_CAUSE_NONE) {
        end(execution, site, cause);
    } else if (task->state == TASK_RUNNING) {
        spawn(execution, site, task, attempt);
    }
}

static void
send_signals(Execution *execution, ExecutionSite *site,
             const TaskAttempt *attempt)
{
    Courier *courier = &site->courier;

    if (execution->phase == EXECUTION_RUNNING) {
        execution->cause = objection(execution, site, attempt);
        if (execution->cause == TASK_CAUSE_NONE) {
            return;
        }
        effects_signal(courier->fx, execution->token,
                       BUG(TASK_NO_GRACE) ? SIGNAL_KILL : SIGNAL_TERM);
        execution->phase = EXECUTION_TERMINATED;
        execution->deadline =
            courier->now + site->board->head->rules->kill_after;
    }
    if (site->stopping) {
        execution->deadline =
            MIN(execution->deadline, courier->now + STOP_KILL_AFTER);
    }
    if (execution->phase == EXECUTION_TERMINATED && !BUG(TASK_NO_SIGKILL) &&
        courier_reached(courier, execution->deadline)) {
        effects_signal(courier->fx, execution->token, SIGNAL_KILL);
        execution->phase = EXECUTION_KILLED;
    }
}

/* Returns true if more output must be sent before the result. A node that stops
 * cannot see what has arrived, so it sends only the last piece. */
static bool
has_long_tail(const Execution *execution, const ExecutionSite *site)
{
    return !site->stopping && !transcript_is_one_piece(&execution->transcript);
}

/* Renews the lease, and sends new output. */
static void
keep_in_touch(Execution *execution, ExecutionSite *site,
              const TaskAttempt *attempt)
{
    Courier *courier = &site->courier;
    SimTime lease = execution->spec->lease;

    /* A node that stops applies nothing, so it cannot see its renewals. A
     * process may outlive the lease, so it is renewed until the exit. */
    if ((site->stopping || execution->phase != EXECUTION_OVER ||
         courier->now < attempt->stamp + lease) &&
        courier_reached(courier, attempt->stamp + lease / 3)) {
        site->renews = !BUG(TASK_NEVER_RENEWED);
    }
    if (execution->phase == EXECUTION_OVER && !has_long_tail(execution, site)) {
        return;
    }
    if (transcript_drop(&execution->transcript, attempt->lines)) {
        execution->errand = (CourierErrand){0};
    }
    if (!transcript_is_one_piece(&execution->transcript)) {
        report(execution, site, TASK_OUTPUT);
    } else if (execution->phase != EXECUTION_OVER &&
               execution->transcript.lines->len > 0 &&
               courier_reached(courier, execution->next_output)) {
        report(execution, site, TASK_OUTPUT);
        execution->next_output = courier->now + OUTPUT_PAUSE;
    }
}

bool
execution_follow(Execution *execution, ExecutionSite *site)
{
    const Card *card = board_find(site->board, execution->task);
    const TaskAttempt *attempt =
        card != NULL ? task_wire_attempt(card->task, execution->token) : NULL;
    bool lasts = attempt != NULL && attempt->cause == TASK_CAUSE_NONE;

    if (execution->phase < EXECUTION_RUNNING) {
        if (!lasts) {
            end(execution, site, TASK_CAUSE_NONE);
        } else if (attempt->life == 0) {
            claim(execution, site, card->task);
        } else {
            begin(execution, site, card->task, attempt);
        }
    }
    if (lasts && attempt->life == site->life) {
        keep_in_touch(execution, site, attempt);
    }
    if (execution->phase == EXECUTION_OVER) {
        /* A late exit code changes no state, but users want to see it. */
        if (attempt == NULL || attempt->reported ||
            (!lasts && execution->exit == TASK_EXIT_UNKNOWN)) {
            return false;
        }
        if (lasts && has_long_tail(execution, site)) {
            return true;
        }
        if (!BUG(TASK_FINISH_ONCE) || execution->errand.pause == 0) {
            report(execution, site, TASK_FINISH);
        }
    } else if (execution->phase >= EXECUTION_RUNNING) {
        send_signals(execution, site, lasts ? attempt : NULL);
    }
    return true;
}

void
execution_child(Execution *execution, ExecutionSite *site, const Input *input)
{
    TaskCause cause = execution->cause;

    if (!input->child.exited) {
        transcript_add(&execution->transcript, input->child.status == 2,
                       input->child.bytes, input->wall);
        return;
    }
    /* After SIGTERM, exit code 0 does not mean that the work is done. */
    if (execution->phase == EXECUTION_RUNNING) {
        cause = TASK_CAUSE_EXIT;
    }
    transcript_end(&execution->transcript, input->wall);
    execution->exit = input->child.status;
    if (BUG(TASK_DRAIN_COMPLETES) && cause == TASK_CAUSE_DRAINED) {
        cause = TASK_CAUSE_EXIT;
        execution->exit = 0;
    }
    end(execution, site, cause);
}
