/* SPDX-License-Identifier: Apache-2.0 */
/* The states of tasks and attempts. A forgotten task stays in memory, because
 * its process may still run. */
#include "sim/protocols/scheduler/task_checks_model.h"

#include "nodes/tags.h"

/* The end of a state, and its cause. */
typedef struct Limit {
    SimTime at;
    TaskCause cause;
    LedgerAttempt *part; /* that the cause is about, or NULL */
} Limit;

LedgerTask *
ledger_model_task(const LedgerModel *model, uint64_t id)
{
    LedgerTask *task = id < model->tasks->len ? model->tasks->pdata[id] : NULL;

    return task != NULL && !task->forgotten ? task : NULL;
}

bool
ledger_model_suits(const LedgerWorker *worker, const TaskSpec *spec)
{
    return worker->mode == TASK_MODE_OPEN &&
           ledger_model_qualifies(worker, spec);
}

bool
ledger_model_qualifies(const LedgerWorker *worker, const TaskSpec *spec)
{
    return ledger_model_within(ledger_model_needs(spec), worker->capacity) &&
           tags_all(worker->tags, spec->require) &&
           (spec->allow[0] == '\0' || tags_any(worker->tags, spec->allow)) &&
           !tags_any(worker->tags, spec->exclude);
}

static void
lower(Limit *limit, bool applies, SimTime at, TaskCause cause)
{
    if (applies && at < limit->at) {
        *limit = (Limit){at, cause, limit->part};
    }
}

/* @part is NULL if @task is queued. */
static Limit
limit_of_part(const LedgerModel *model, const LedgerTask *task,
              LedgerAttempt *part)
{
    const TaskSpec *spec = task->spec;
    bool runs = task->state == TASK_RUNNING;
    Limit limit = {SIM_NEVER, TASK_CAUSE_NONE, part};

    lower(&limit, !runs && spec->start_timeout > 0,
          task->queued + spec->start_timeout, TASK_CAUSE_START_TIMEOUT);
    if (part != NULL) {
        TaskMode mode = model->workers[part->node].mode;
        bool drains = mode == TASK_MODE_DRAINING;

        lower(&limit, runs && spec->run_timeout > 0,
              task->began + spec->run_timeout + model->rules->kill_after +
                  SIM_S,
              TASK_CAUSE_TIMEOUT);
        lower(&limit, true, part->renewed + task->lease,
              drains ? TASK_CAUSE_DRAINED : TASK_CAUSE_LEASE);
        drains |= model->workers[part->node].cordoned;
        lower(&limit, mode == TASK_MODE_GONE || (drains && !runs), 0,
              TASK_CAUSE_DRAINED);
        lower(&limit,
              mode == TASK_MODE_OFFLINE || (mode == TASK_MODE_SUSPECT && !runs),
              0, TASK_CAUSE_OFFLINE);
    }
    return limit;
}

/* Returns the first part from @part on that has not ended, or NULL. */
static LedgerAttempt *
lasting(LedgerAttempt *part)
{
    while (part != NULL && part->cause != TASK_CAUSE_NONE) {
        part = part->next;
    }
    return part;
}

/* @task is queued, assigned or running. */
static Limit
limit_of(const LedgerModel *model, const LedgerTask *task)
{
    LedgerAttempt *part = lasting(task->parts);
    Limit first = limit_of_part(model, task, part);

    while (part != NULL && (part = lasting(part->next)) != NULL) {
        Limit limit = limit_of_part(model, task, part);

        first = limit.at < first.at ? limit : first;
    }
    return first;
}

bool
ledger_model_by_wall(const LedgerTask *task)
{
    return task->recurs || (task->state == TASK_WAITING && !task->blocked &&
                            task->spec->at > 0 && task->last == NULL);
}

SimTime
ledger_model_deadline(const LedgerModel *model, const LedgerTask *task)
{
    if (task->state >= TASK_RECURRING) {
        return task->state == TASK_RECURRING ? task->fire : SIM_NEVER;
    }
    if (task->state != TASK_WAITING) {
        return limit_of(model, task).at;
    }
    if (task->blocked || task->parents_left > 0) {
        return task->blocked ? 0 : SIM_NEVER;
    }
    return ledger_model_by_wall(task) ? task->spec->at : task->not_before;
}

static bool
is_due(const LedgerModel *model, const LedgerTask *task)
{
    return ledger_model_deadline(model, task) <=
           (ledger_model_by_wall(task) ? model->wall : model->steady);
}

static void
move(LedgerModel *model, LedgerTask *task, TaskState state, TaskKind kind)
{
    model->counts[task->state]--;
    model->counts[state]++;
    ledger_submit_count(model, task, -1);
    task->state = state;
    ledger_submit_count(model, task, 1);
    model->event.kind = kind;
}

static void
retire(LedgerModel *model, LedgerTask *task)
{
    g_tree_insert(model->ended[task->state == TASK_DEAD_LETTER], task, task);
}

static void
end_task(LedgerModel *model, LedgerTask *task, TaskState state)
{
    LedgerWorker *submitter = &model->workers[task->submitter];

    move(model, task, state, TASK_EVENT_ENDED);
    task->order = ++model->order;
    if (state == TASK_COMPLETED ||
        (state == TASK_FAILED && task->failures > 0 &&
         task->last->cause == TASK_CAUSE_EXIT)) {
        g_queue_push_tail(&model->workers[task->last->node].outcomes, task);
    }
    g_hash_table_remove(model->keys[task->recurs], task->spec->unique);
    for (GSList *at = task->children; at != NULL; at = at->next) {
        ledger_submit_parents(model, at->data);
        g_ptr_array_add(model->touched, at->data);
    }
    if (task->submitter == 0) {
        retire(model, task);
    } else {
        g_queue_push_tail(&submitter->results, task);
        task->result = submitter->delivered + submitter->results.length;
    }
}

static void
count_failure(LedgerModel *model, LedgerTask *task)
{
    /* Even 1 ns is more than the longest wait after 60 doublings. */
    unsigned __int128 wait = (unsigned __int128)task->backoff
                             << MIN(task->failures, 60);

    task->last->failed = true;
    if (task->failures++ < task->spec->retries) {
        task->not_before = model->steady + (SimTime)MIN(wait, TASK_BACKOFF_MAX);
        move(model, task, TASK_WAITING, TASK_EVENT_RETRY);
    } else {
        end_task(model, task,
                 task->failures > 1 ? TASK_DEAD_LETTER : TASK_FAILED);
    }
}

static void
end_part(LedgerModel *model, LedgerAttempt *part, TaskCause cause)
{
    part->cause = cause;
    part->ended = model->wall;
    g_queue_remove(&model->workers[part->node].attempts, part);
    g_ptr_array_add(model->changed, part);
}

/* Ends the present state of @task, and its attempt if it has one. @cause is
 * about @part. If that has completed, the task waits for the other parts. */
static void
interrupt(LedgerModel *model, LedgerTask *task, LedgerAttempt *part,
          TaskCause cause)
{
    bool ran = task->state == TASK_RUNNING;

    if (part != NULL) {
        end_part(model, part, cause);
        if (ran && cause == TASK_CAUSE_EXIT && part->exit == 0 &&
            lasting(task->parts) != NULL) {
            model->check = "task-parts";
            return;
        }
        task->last = part;
        model->event.token = part->token;
    }
    for (part = task->parts; part != NULL; part = part->next) {
        if (part->cause == TASK_CAUSE_NONE) {
            end_part(model, part, TASK_CAUSE_CANCELLED);
        }
        if (g_queue_remove(&model->workers[part->node].holders, part)) {
            ledger_model_add(&model->workers[part->node].used, task->spec, -1);
        }
    }
    model->event.cause = cause;
    if (cause == TASK_CAUSE_CANCELLED) {
        end_task(model, task, TASK_CANCELLED);
    } else if (cause == TASK_CAUSE_PARENT) {
        end_task(model, task, TASK_SKIPPED);
    } else if (cause == TASK_CAUSE_START_TIMEOUT) {
        end_task(model, task, TASK_FAILED);
    } else if (!ran || cause == TASK_CAUSE_DRAINED ||
               cause == TASK_CAUSE_STOPPED) {
        model->check = "task-retry";
        task->queued = ran ? model->steady : task->queued;
        move(model, task, TASK_QUEUED, TASK_EVENT_REQUEUED);
    } else if (cause == TASK_CAUSE_EXIT && task->last->exit == 0) {
        end_task(model, task, TASK_COMPLETED);
    } else {
        model->check = "task-retry";
        count_failure(model, task);
    }
}

/* Returns the task that a cron has made, or NULL. */
static LedgerTask *
on_due(LedgerModel *model, LedgerTask *task)
{
    model->check = task->recurs                              ? "task-cron"
                   : task->blocked || task->parents_left > 0 ? "task-parents"
                   : is_due(model, task)                     ? "task-late"
                                                             : "task-early";
    if (!is_due(model, task)) {
        return NULL;
    }
    if (task->recurs) {
        return ledger_submit_fire(model, task);
    }
    if (task->state != TASK_WAITING) {
        Limit limit = limit_of(model, task);

        interrupt(model, task, limit.part, limit.cause);
    } else if (task->blocked) {
        interrupt(model, task, NULL, TASK_CAUSE_PARENT);
    } else {
        task->ready = task->queued = model->steady;
        move(model, task, TASK_QUEUED, TASK_EVENT_READY);
    }
    return NULL;
}

/* Returns the check that forbids a part of @task on @node, or NULL. */
static const char *
obstacle(const LedgerModel *model, const LedgerTask *task, NodeId node)
{
    const LedgerWorker *worker = &model->workers[node];

    return !ledger_model_suits(worker, task->spec) ? "task-node"
           : ledger_model_within(ledger_model_needs(task->spec),
                                 ledger_model_room(worker))
               ? NULL
               : "task-resources";
}

static void
on_assign(LedgerModel *model, LedgerTask *task, const TaskRequest *request)
{
    const char *check = request->n_others + 1 != task_wire_width(task->spec)
                            ? "task-parts"
                            : obstacle(model, task, request->node);
    LedgerAttempt **place = &task->parts;
    LedgerAttempt part = {.task = task,
                          .number =
                              task->last != NULL ? task->last->number + 1 : 1,
                          .previous = task->last,
                          .exit = TASK_EXIT_UNKNOWN,
                          .renewed = model->steady};

    if (task->state != TASK_QUEUED || is_due(model, task)) {
        return;
    }
    for (size_t i = 0; check == NULL && i < request->n_others; i++) {
        check = obstacle(model, task, request->others[i]);
    }
    if (check != NULL) {
        model->check = check;
        return;
    }
    for (; part.rank <= request->n_others; part.rank++) {
        part.node =
            part.rank > 0 ? request->others[part.rank - 1] : request->node;
        part.token = model->attempts->len;
        *place = g_memdup2(&part, sizeof(part));
        g_ptr_array_add(model->attempts, *place);
        g_ptr_array_add(model->changed, *place);
        g_queue_push_tail(&model->workers[part.node].attempts, *place);
        g_queue_push_tail(&model->workers[part.node].holders, *place);
        ledger_model_add(&model->workers[part.node].used, task->spec, 1);
        place = &(*place)->next;
    }
    task->last = task->parts;
    model->event.token = task->parts->token;
    move(model, task, TASK_ASSIGNED, TASK_EVENT_ASSIGNED);
}

static void
on_start(LedgerModel *model, LedgerAttempt *part, const TaskRequest *request)
{
    LedgerTask *task = part->task;

    part->life = request->life;
    part->stamp = request->stamp;
    part->started = part->renewed = model->steady;
    g_ptr_array_add(model->changed, part);
    for (part = task->parts; part != NULL; part = part->next) {
        if (part->life == 0) {
            model->check = "task-parts";
            return;
        }
    }
    task->began = model->steady;
    move(model, task, TASK_RUNNING, TASK_EVENT_STARTED);
}

static void
on_report(LedgerModel *model, LedgerTask *task, const TaskRequest *request)
{
    LedgerAttempt *attempt = request->token < model->attempts->len
                                 ? model->attempts->pdata[request->token]
                                 : NULL;
    bool finishes = request->verb == TASK_FINISH;

    model->check = "task-fencing";
    if (attempt == NULL || attempt->task != task ||
        attempt->node != request->node || attempt->reported ||
        attempt->number + TASK_ATTEMPTS_KEPT <= task->last->number) {
        return;
    }
    model->event.token = attempt->token;
    if (attempt->cause != TASK_CAUSE_NONE) {
        if (finishes && request->exit != TASK_EXIT_UNKNOWN) {
            attempt->reported = attempt->late = true;
            g_ptr_array_add(model->changed, attempt);
            attempt->exit = request->exit;
            model->event.kind = TASK_EVENT_REFUSED;
        }
        return;
    }
    model->check = "task-state";
    if (finishes && (request->cause != TASK_CAUSE_BUSY || attempt->life == 0)) {
        bool lost = request->cause == TASK_CAUSE_RESTARTED ||
                    request->cause == TASK_CAUSE_LEASE;
        bool drains = model->workers[attempt->node].mode == TASK_MODE_DRAINING;

        attempt->reported = true;
        attempt->exit = request->exit;
        interrupt(model, task, attempt,
                  lost && drains ? TASK_CAUSE_DRAINED : request->cause);
    } else if (request->verb == TASK_START && attempt->life == 0 &&
               !is_due(model, task)) {
        on_start(model, attempt, request);
    }
}

/* Returns the task that the event is about, or NULL. */
static LedgerTask *
on_task(LedgerModel *model, const TaskRequest *request)
{
    LedgerTask *task = ledger_model_task(model, request->task), *made;

    if (task == NULL) {
        model->refused = true;
    } else if (request->verb >= TASK_START && request->verb <= TASK_FINISH) {
        on_report(model, task, request);
    } else if (task_wire_is_final(task->state)) {
        model->check = "task-final";
        model->refused = task->state != TASK_CANCELLED;
    } else if (request->verb == TASK_CANCEL) {
        interrupt(model, task, lasting(task->parts), TASK_CAUSE_CANCELLED);
    } else if (request->verb == TASK_ASSIGN) {
        on_assign(model, task, request);
    } else if ((made = on_due(model, task)) != NULL) {
        g_ptr_array_add(model->touched, task);
        return made;
    }
    return task;
}

static void
on_renew(LedgerModel *model, const TaskRequest *request)
{
    for (GList *at = model->workers[request->node].attempts.head; at != NULL;
         at = at->next) {
        LedgerAttempt *attempt = at->data;

        if (attempt->life == request->life && request->stamp > attempt->stamp) {
            attempt->stamp = request->stamp;
            attempt->renewed = model->steady;
            g_ptr_array_add(model->touched, attempt->task);
            g_ptr_array_add(model->changed, attempt);
        }
    }
}

static void
on_deliver(LedgerModel *model, const TaskRequest *request)
{
    LedgerWorker *worker = &model->workers[request->node];

    while (worker->delivered < request->result &&
           request->result <= worker->delivered + worker->results.length) {
        retire(model, g_queue_pop_head(&worker->results));
        model->event.kind = TASK_EVENT_DELIVERED;
        model->event.node = request->node;
        model->event.result = ++worker->delivered;
    }
}

static void
on_worker(LedgerModel *model, const TaskWorker *stated)
{
    LedgerWorker *worker = &model->workers[stated->node];

    worker->mode = stated->mode;
    worker->cordoned = stated->cordoned;
    worker->tags = stated->tags;
    worker->capacity = ledger_model_amount(stated->capacity);
    for (GList *at = worker->attempts.head; at != NULL; at = at->next) {
        g_ptr_array_add(model->touched, ((LedgerAttempt *)at->data)->task);
    }
}

static void
describe(LedgerModel *model, LedgerTask *task)
{
    TaskEvent *event = &model->event;
    const LedgerAttempt *attempt = model->attempts->pdata[event->token];

    if (event->kind != TASK_EVENT_NONE || model->changed->len > 0) {
        g_ptr_array_add(model->touched, task);
    }
    if (event->kind == TASK_EVENT_NONE) {
        return;
    }
    event->task = task->id;
    event->state = task->state;
    event->failures = task->failures;
    event->recurring = task->recurring;
    event->result = task->result;
    if (attempt != NULL) {
        event->attempt = attempt->number;
        event->node = attempt->node;
        event->cause = attempt->cause;
        event->exit = attempt->exit;
    }
}

void
ledger_model_apply(LedgerModel *model, const TaskRequest *request,
                   SimTime steady, SimTime wall)
{
    model->steady = steady;
    model->wall = wall;
    model->event = (TaskEvent){.time = wall, .exit = TASK_EXIT_UNKNOWN};
    model->refused = false;
    model->check = "task-state";
    g_ptr_array_set_size(model->touched, 0);
    g_ptr_array_set_size(model->changed, 0);
    if (request->verb == TASK_SUBMIT) {
        describe(model, ledger_submit(model, request->spec));
    } else if (request->verb == TASK_RENEW) {
        on_renew(model, request);
    } else if (request->verb == TASK_DELIVER) {
        on_deliver(model, request);
    } else if (request->verb == TASK_WORKER) {
        on_worker(model, request->worker);
    } else if (request->verb == TASK_RULES) {
        model->rules = request->rules;
        g_ptr_array_extend(model->touched, model->tasks, NULL, NULL);
        g_ptr_array_remove_index_fast(model->touched, 0);
    } else if (request->verb > TASK_SUBMIT) {
        describe(model, on_task(model, request));
    }
    for (unsigned i = 0; i < 2; i++) {
        while ((uint64_t)g_tree_nnodes(model->ended[i]) >
               model->rules->tasks_kept) {
            LedgerTask *task =
                g_tree_node_key(g_tree_node_first(model->ended[i]));

            task->forgotten = true;
            if (task->last != NULL) {
                g_queue_remove(&model->workers[task->last->node].outcomes,
                               task);
            }
            g_tree_remove(model->ended[i], task);
        }
    }
}

static int
by_order(gconstpointer one, gconstpointer other)
{
    const LedgerTask *left = one, *right = other;

    return (left->order > right->order) - (left->order < right->order);
}

void
ledger_model_init(LedgerModel *model)
{
    static const TaskRules none = SEEDBED__SCHEDULER__RULES__INIT;

    *model = (LedgerModel){.rules = &none,
                           .tasks = g_ptr_array_new_with_free_func(g_free),
                           .attempts = g_ptr_array_new_with_free_func(g_free),
                           .touched = g_ptr_array_new(),
                           .changed = g_ptr_array_new()};
    g_ptr_array_add(model->tasks, NULL);
    g_ptr_array_add(model->attempts, NULL);
    for (unsigned i = 0; i < 2; i++) {
        model->keys[i] = g_hash_table_new(g_str_hash, g_str_equal);
        model->ended[i] = g_tree_new(by_order);
    }
}

void
ledger_model_clear(LedgerModel *model)
{
    for (unsigned id = 1; id < model->tasks->len; id++) {
        g_slist_free(((LedgerTask *)model->tasks->pdata[id])->children);
    }
    for (NodeId node = 1; node <= NODE_SET_MAX; node++) {
        g_queue_clear(&model->workers[node].attempts);
        g_queue_clear(&model->workers[node].holders);
        g_queue_clear(&model->workers[node].results);
        g_queue_clear(&model->workers[node].outcomes);
    }
    for (unsigned i = 0; i < 2; i++) {
        g_hash_table_unref(model->keys[i]);
        g_tree_unref(model->ended[i]);
    }
    g_ptr_array_unref(model->tasks);
    g_ptr_array_unref(model->attempts);
    g_ptr_array_unref(model->touched);
    g_ptr_array_unref(model->changed);
}
