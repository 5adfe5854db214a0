/* SPDX-License-Identifier: Apache-2.0 */
/* New tasks, from clients and from crons. */
#include "nodes/scheduler/lifecycle_private.h"

#include <inttypes.h>

#include "nodes/bugs.h"
#include "nodes/scheduler/cron.h"
#include "nodes/scheduler/listing.h"

/* A time that came up to this much too early is not repeated, unless later
 * times came too. So a small step of the clock runs no daily task twice. */
#define EARLY_MAX (SIM_S * 3600 * 3)

static SimTime
next_fire(const TaskSpec *spec, SimTime after)
{
    Cron cron;

    return cron_parse(&cron, spec->cron, spec->zone) == NULL
               ? cron_next(&cron, after)
               : SIM_NEVER;
}

/* @source is the recurring task that makes this one, or NULL. */
static void
add_task(Change *change, TaskSpec spec, const Task *source)
{
    Board *board = change->board;
    const TaskRules *rules = board->head->rules;
    Task task = SEEDBED__SCHEDULER__TASK__INIT;

    spec.lease = spec.lease != 0 ? spec.lease : rules->lease;
    spec.backoff = spec.backoff != 0 ? spec.backoff : rules->backoff;
    task.id = ++board->head->last_task;
    task.spec = &spec;
    task.submitted = change->wall;
    task.ready = task.queued = change->steady;
    task.not_before = change->steady + spec.delay;
    task.parents_left = (uint32_t)spec.n_parents;
    for (size_t i = 0; i < spec.n_parents; i++) {
        const Task *parent = board_find(board, spec.parents[i]->task)->task;

        if (task_wire_is_final(parent->state)) {
            lifecycle_inherit(&task, parent, spec.parents[i]->condition);
        }
    }
    task.state = spec.n_parents > 0 || spec.delay != 0 || spec.at != 0
                     ? TASK_WAITING
                     : TASK_QUEUED;
    if (source != NULL) {
        task.recurring = source->id;
        task.fire = source->fire;
    } else if (spec.cron[0] != '\0') {
        task.state = TASK_RECURRING;
        task.fire = next_fire(&spec, change->wall);
    }
    if (spec.submitter != 0) {
        board_worker(board, spec.submitter);
    }
    if (source == NULL || !BUG(TASK_CHILD_UNCOUNTED)) {
        board->head->counts[task.state]++;
    }
    change->task = service_message_copy(&task);
    board_file(board, board_add(board, change->task));
}

/* Returns true if @node has so many results to fetch that it gets no more. */
static bool
is_behind(const Board *board, NodeId node)
{
    const TaskWorker *worker = board->desks[node].worker;
    const TaskRules *rules = board->head->rules;

    return worker != NULL && worker->results - worker->delivered >=
                                 rules->queue_max + rules->tasks_kept;
}

/* Refuses @spec if the board cannot take it. */
static void
admit(Change *change, const TaskSpec *spec)
{
    const Board *board = change->board;
    uint64_t limit = board->head->rules->queue_max;

    /* Parents exist before their children, so a graph has no cycle. */
    for (size_t i = 0; i < spec->n_parents; i++) {
        const Card *parent =
            listing_find(board, spec->parents[i]->task, change->reply);

        if (parent == NULL) {
            return;
        }
        if (parent->task->spec->cron[0] != '\0') {
            lifecycle_refuse(change,
                             "task %" PRIu64
                             " has a cron, so no task can wait for it",
                             parent->task->id);
            return;
        }
    }
    if (spec->cron[0] != '\0' ? board->head->counts[TASK_RECURRING] >= limit
                              : board_is_full(board)) {
        lifecycle_refuse(change,
                         "the queue is full (queue_max is %" PRIu64
                         "); try again later, or cancel tasks",
                         limit);
    } else if (is_behind(board, spec->submitter)) {
        lifecycle_refuse(change,
                         "too many results wait for node %u; start it, or "
                         "submit from another node",
                         spec->submitter);
    }
}

TaskKind
lifecycle_submit(Change *change)
{
    TaskReceipt receipt = SEEDBED__SCHEDULER__RECEIPT__INIT;
    const TaskSpec *spec = change->request->spec;
    const char *mistake = task_wire_mistake(spec);
    const Card *holder = board_holder(change->board, spec);

    if (mistake != NULL) {
        return lifecycle_refuse(change, "%s", mistake);
    }
    if (holder == NULL) {
        admit(change, spec);
        if (change->reply->status != SERVICE_OK) {
            return TASK_EVENT_NONE;
        }
        add_task(change, *spec, NULL);
    }
    receipt.duplicate = holder != NULL;
    receipt.task = holder != NULL ? holder->task->id : change->task->id;
    change->reply->value = slice_bytes(service_message_pack(&receipt));
    return holder != NULL ? TASK_EVENT_NONE : TASK_EVENT_SUBMITTED;
}

TaskKind
lifecycle_submit_fire(Change *change)
{
    SimTime missed_after = change->board->head->rules->missed_after;
    Task *source = change->task;
    TaskSpec spec = *source->spec;
    bool late = change->wall - source->fire > missed_after &&
                spec.missed != TASK_MISSED_ALL;

    g_assert(source->state == TASK_RECURRING);
    if (board_is_full(change->board)) {
        return TASK_EVENT_NONE;
    }
    spec.cron = (char *)"";
    spec.zone = NULL;
    /* A cron outlives its submitter, whose results would pile up. */
    if (is_behind(change->board, spec.submitter)) {
        spec.submitter = 0;
    }
    change->event.fire = source->fire;
    if (late && spec.missed == TASK_MISSED_SKIP) {
        change->event.cause = TASK_CAUSE_LATE;
    } else if (board_holder(change->board, &spec) != NULL) {
        change->event.cause = TASK_CAUSE_UNIQUE;
    } else {
        add_task(change, spec, source);
    }
    source->fire = next_fire(
        source->spec, late ? change->wall - missed_after - 1 : source->fire);
    if (BUG(TASK_CRON_FROM_NOW)) {
        source->fire = next_fire(source->spec, change->wall);
    }
    return change->task != source ? TASK_EVENT_FIRED : TASK_EVENT_MISSED;
}

void
lifecycle_submit_rewind(Board *board, SimTime to)
{
    BOARD_EACH (at, board->cards) {
        Card *card = g_tree_node_value(at);
        Task *task = card->task;
        SimTime next = task->state == TASK_RECURRING ? next_fire(task->spec, to)
                                                     : SIM_NEVER;

        if (next < task->fire && (next - to > EARLY_MAX ||
                                  next_fire(task->spec, next) < task->fire)) {
            board_unfile(board, card);
            task->fire = next;
            board_file(board, card);
        }
    }
}
