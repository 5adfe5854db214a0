/* SPDX-License-Identifier: Apache-2.0 */
/* The model's new tasks: limits, unique keys, parents and crons. */
#include "nodes/scheduler/cron.h"
#include "sim/protocols/scheduler/task_checks_model.h"

bool
ledger_submit_is_full(const LedgerModel *model)
{
    return model->counts[TASK_WAITING] + model->counts[TASK_QUEUED] >=
           model->rules->queue_max;
}

void
ledger_submit_count(LedgerModel *model, const LedgerTask *task, int sign)
{
    LedgerTask *cron = model->tasks->pdata[task->recurring];

    if (cron != NULL &&
        (task->state == TASK_WAITING || task->state == TASK_QUEUED)) {
        cron->backlog += (uint64_t)sign;
        model->cron_backlog += (uint64_t)sign;
    }
}

bool
ledger_submit_is_held(const LedgerModel *model, const LedgerTask *task)
{
    return task->state == TASK_RECURRING && task->backlog > 0 &&
           model->cron_backlog >= (model->rules->queue_max + 1) / 2;
}

static bool
takes_results(const LedgerModel *model, NodeId node)
{
    return model->workers[node].results.length <
           model->rules->queue_max + model->rules->tasks_kept;
}

static SimTime
time_after(const TaskSpec *spec, SimTime time)
{
    Cron cron;

    cron_parse(&cron, spec->cron, spec->zone);
    return cron_next(&cron, time);
}

void
ledger_submit_parents(const LedgerModel *model, LedgerTask *task)
{
    static const unsigned wanted[TASK_CONDITIONS] = {
        [TASK_IF_COMPLETED] = 1u << TASK_COMPLETED,
        [TASK_IF_FAILED] = 1u << TASK_FAILED | 1u << TASK_DEAD_LETTER,
        [TASK_IF_ENDED] = ~0u};

    task->parents_left = 0;
    for (size_t i = 0; i < task->spec->n_parents; i++) {
        const TaskParent *edge = task->spec->parents[i];
        const LedgerTask *parent = model->tasks->pdata[edge->task];

        if (task_wire_is_final(parent->state)) {
            task->blocked |=
                (wanted[edge->condition] >> parent->state & 1) == 0;
        } else {
            task->parents_left++;
        }
    }
}

static LedgerTask *
add(LedgerModel *model, LedgerTask fresh, TaskKind kind)
{
    LedgerTask *task = g_memdup2(&fresh, sizeof(fresh));
    const TaskSpec *spec = task->spec;
    bool waits = spec->n_parents > 0 || spec->delay > 0 || spec->at > 0;

    task->id = model->tasks->len;
    task->state = task->recurs ? TASK_RECURRING
                  : waits      ? TASK_WAITING
                               : TASK_QUEUED;
    task->ready = task->queued = model->steady;
    task->not_before = model->steady + spec->delay;
    for (size_t i = 0; i < spec->n_parents; i++) {
        LedgerTask *parent = model->tasks->pdata[spec->parents[i]->task];

        parent->children = g_slist_prepend(parent->children, task);
    }
    ledger_submit_parents(model, task);
    if (spec->unique[0] != '\0') {
        g_hash_table_add(model->keys[task->recurs], spec->unique);
    }
    g_ptr_array_add(model->tasks, task);
    model->counts[task->state]++;
    ledger_submit_count(model, task, 1);
    model->event.kind = kind;
    return task;
}

/* Returns the check that forbids @task, or NULL. */
static const char *
obstacle(const LedgerModel *model, const LedgerTask *task)
{
    bool full = task->recurs
                    ? model->counts[TASK_RECURRING] >= model->rules->queue_max
                    : ledger_submit_is_full(model);

    for (size_t i = 0; i < task->spec->n_parents; i++) {
        const LedgerTask *parent =
            ledger_model_task(model, task->spec->parents[i]->task);

        if (parent == NULL || parent->recurs) {
            return "task-parents";
        }
    }
    return full || !takes_results(model, task->submitter) ? "task-limit" : NULL;
}

LedgerTask *
ledger_submit(LedgerModel *model, const TaskSpec *spec)
{
    LedgerTask task = {
        .spec = spec,
        .submitter = spec->submitter,
        .recurs = spec->cron[0] != '\0',
        .lease = spec->lease > 0 ? spec->lease : model->rules->lease,
        .backoff = spec->backoff > 0 ? spec->backoff : model->rules->backoff};
    const char *check;

    if (spec->unique[0] != '\0') {
        model->check = "task-unique";
    }
    model->refused = task_wire_mistake(spec) != NULL;
    if (model->refused ||
        g_hash_table_contains(model->keys[task.recurs], spec->unique)) {
        return NULL;
    }
    if ((check = obstacle(model, &task)) != NULL) {
        model->check = check;
        model->refused = true;
        return NULL;
    }
    task.fire = task.recurs ? time_after(spec, model->wall) : 0;
    return add(model, task, TASK_EVENT_SUBMITTED);
}

LedgerTask *
ledger_submit_fire(LedgerModel *model, LedgerTask *source)
{
    const TaskSpec *spec = source->spec;
    /* All times before this one are missed. */
    SimTime recent = model->wall - MIN(model->wall, model->rules->missed_after);
    bool missed = source->fire < recent && spec->missed != TASK_MISSED_ALL;
    LedgerTask task = {.spec = spec,
                       .recurring = source->id,
                       .fire = source->fire,
                       .lease = source->lease,
                       .backoff = source->backoff};

    if (ledger_submit_is_full(model)) {
        model->check = "task-limit";
        return NULL;
    }
    model->event.kind = TASK_EVENT_MISSED;
    model->event.fire = source->fire;
    source->fire = time_after(spec, missed ? recent - 1 : source->fire);
    if (missed && spec->missed == TASK_MISSED_SKIP) {
        model->event.cause = TASK_CAUSE_LATE;
        return NULL;
    }
    if (g_hash_table_contains(model->keys[0], spec->unique)) {
        model->event.cause = TASK_CAUSE_UNIQUE;
        return NULL;
    }
    task.submitter =
        takes_results(model, source->submitter) ? source->submitter : 0;
    return add(model, task, TASK_EVENT_FIRED);
}

void
ledger_submit_rewind(LedgerModel *model, SimTime to)
{
    g_ptr_array_set_size(model->touched, 0);
    for (unsigned id = 1; id < model->tasks->len; id++) {
        LedgerTask *task = model->tasks->pdata[id];

        if (task->state == TASK_RECURRING) {
            SimTime next = time_after(task->spec, to);
            bool served = next <= to + SIM_S * 3600 * 3 &&
                          time_after(task->spec, next) == task->fire;

            task->fire = served ? task->fire : MIN(task->fire, next);
            g_ptr_array_add(model->touched, task);
        }
    }
}
