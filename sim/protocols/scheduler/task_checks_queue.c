/* SPDX-License-Identifier: Apache-2.0 */
/* Deadlines, and the section "Order and placement" of the manual. */
#include "sim/protocols/scheduler/task_checks_queue.h"

#include <string.h>

#include "nodes/scheduler/backlog.h"
#include "nodes/tags.h"
#include "sim/protocols/scheduler/task_checks_shadow.h"
#include "sim/util/compare.h"

enum { BY_STEADY, BY_WALL, BY_CRON, LISTS };

/* The queued tasks with equal CPUs, GPUs, width, constraints and failures, for
 * which the same nodes have too little memory. */
typedef struct Shape {
    TaskSpec spec; /* needs the least memory that rules out those nodes */
    /* For a late retry: the nodes of failed attempts, or 0. */
    NodeId failed[TASK_ATTEMPTS_KEPT];
    BacklogItem *tasks;
    NodeSet nodes;    /* the suitable ones */
    NodeSet awaited;  /* the same with suspected ones, whatever has failed */
    uint64_t version; /* of the workers in `nodes` */
} Shape;

typedef struct Entry {
    BacklogItem place, deadline;
    Shape *shape;       /* that has `place`, or NULL */
    BacklogItem **list; /* that has `deadline`, or NULL */
} Entry;

struct LedgerQueue {
    bool forgives; /* during ledger_queue_choose_as_before() */
    const LedgerModel *model;
    unsigned node_count;
    GPtrArray *entries; /* by the id of the task */
    GTree *shapes;
    BacklogItem *lists[LISTS];
    uint64_t version;      /* grows when a worker changes */
    bool stuck;            /* no task can be placed until the model changes */
    LedgerChoice none;     /* says why, if so */
    TaskPolicy policy;     /* of the last choice */
    uint64_t drift_margin; /* of the last choice */
    NodeSet sound, set_aside;                /* during a choice */
    GArray *taken;                           /* LedgerChoice */
    LedgerAmount promised[NODE_SET_MAX + 1]; /* to these tasks */
};

static int
by_shape(gconstpointer one, gconstpointer other, G_GNUC_UNUSED gpointer data)
{
    const Shape *shapes[] = {one, other};
    const TaskSpec *left = &shapes[0]->spec, *right = &shapes[1]->spec;
    int order =
        memcmp(shapes[0]->failed, shapes[1]->failed, sizeof(shapes[0]->failed));

    if (order != 0) {
        return order;
    }
    if ((left->retries == 0) != (right->retries == 0)) {
        return left->retries == 0 ? -1 : 1;
    }
    if (left->cpus != right->cpus) {
        return left->cpus < right->cpus ? -1 : 1;
    }
    if (left->memory != right->memory) {
        return left->memory < right->memory ? -1 : 1;
    }
    if (left->gpus != right->gpus) {
        return left->gpus < right->gpus ? -1 : 1;
    }
    if (left->nodes != right->nodes) {
        return left->nodes < right->nodes ? -1 : 1;
    }
    order = strcmp(left->require, right->require);
    order = order != 0 ? order : strcmp(left->allow, right->allow);
    return order != 0 ? order : strcmp(left->exclude, right->exclude);
}

static void
dequeue(LedgerQueue *queue, Entry *entry)
{
    Shape *shape = g_steal_pointer(&entry->shape);

    if (shape != NULL) {
        backlog_remove(&shape->tasks, &entry->place);
        if (shape->tasks == NULL) {
            g_tree_remove(queue->shapes, shape);
        }
    }
}

static void
enqueue(LedgerQueue *queue, const LedgerTask *task)
{
    Entry *entry = queue->entries->pdata[task->id];
    uint64_t levels = TASK_PRIORITY_MAX - task->spec->priority;
    SimTime ageing = queue->model->rules->ageing;
    const LedgerAttempt *attempt =
        task->spec->nodes <= 1 && (task->failures >= 3 ||
                                   task->spec->retries - task->failures < 2)
            ? task->last
            : NULL;
    Shape shape = {.spec = *task->spec};

    shape.spec.memory = 0;
    for (NodeId node = 1; node <= queue->node_count; node++) {
        uint64_t has = queue->model->workers[node].capacity.of[LEDGER_MEMORY];

        if (has < task->spec->memory) {
            shape.spec.memory = MAX(shape.spec.memory, has + 1);
        }
    }
    for (unsigned i = 0; attempt != NULL && i < TASK_ATTEMPTS_KEPT; i++) {
        shape.failed[i] = attempt->failed ? attempt->node : 0;
        attempt = attempt->previous;
    }
    entry->shape = g_tree_lookup(queue->shapes, &shape);
    if (entry->shape == NULL) {
        entry->shape = g_memdup2(&shape, sizeof(shape));
        g_tree_insert(queue->shapes, entry->shape, entry->shape);
    }
    entry->place.key = (BacklogKey){
        task->ready + (ageing > 0 ? levels * ageing : levels << 60), task->id};
    entry->place.memory = task->spec->memory;
    entry->place.time = ledger_shadow_estimate(task->spec);
    backlog_add(&entry->shape->tasks, &entry->place);
}

void
ledger_queue_update(LedgerQueue *queue, TaskVerb verb)
{
    const LedgerModel *model = queue->model;

    queue->version += verb == TASK_WORKER;
    queue->stuck &= verb < TASK_RULES && model->event.kind == TASK_EVENT_NONE;
    /* Parts end without an event, and renewals move the expected end of a task
     * that has not started. */
    for (unsigned i = 0; i < model->changed->len; i++) {
        const LedgerAttempt *part = model->changed->pdata[i];

        queue->stuck &= verb == TASK_RENEW && part->task->state == TASK_RUNNING;
    }
    while (queue->entries->len < model->tasks->len) {
        g_ptr_array_add(queue->entries, g_new0(Entry, 1));
    }
    for (unsigned i = 0; i < model->touched->len; i++) {
        const LedgerTask *task = model->touched->pdata[i];
        Entry *entry = queue->entries->pdata[task->id];

        dequeue(queue, entry);
        if (task->state == TASK_QUEUED) {
            enqueue(queue, task);
        }
        if (entry->list != NULL) {
            backlog_remove(g_steal_pointer(&entry->list), &entry->deadline);
        }
        entry->deadline.key =
            (BacklogKey){ledger_model_deadline(model, task), task->id};
        if (entry->deadline.key.rank != SIM_NEVER) {
            entry->list =
                &queue->lists[task->recurs                 ? BY_CRON
                              : ledger_model_by_wall(task) ? BY_WALL
                                                           : BY_STEADY];
            backlog_add(entry->list, &entry->deadline);
        }
    }
    /* The worker may offer another amount of memory. */
    for (unsigned id = 1; verb == TASK_WORKER && id < model->tasks->len; id++) {
        Entry *entry = queue->entries->pdata[id];

        if (entry->shape != NULL) {
            dequeue(queue, entry);
            enqueue(queue, model->tasks->pdata[id]);
        }
    }
}

const LedgerTask *
ledger_queue_due(const LedgerQueue *queue, SimTime steady, SimTime wall)
{
    unsigned count = ledger_submit_is_full(queue->model) ? BY_CRON : LISTS;

    for (unsigned i = 0; i < count; i++) {
        BacklogKey after = {0};
        const BacklogItem *next;

        while ((next = backlog_find(queue->lists[i], after, 0)) != NULL &&
               next->key.rank <= (i == BY_STEADY ? steady : wall)) {
            const LedgerTask *task = queue->model->tasks->pdata[next->key.id];

            if (!ledger_submit_is_held(queue->model, task)) {
                return task;
            }
            after = next->key;
        }
    }
    return NULL;
}

static LedgerAmount
room_of(const LedgerQueue *queue, NodeId node)
{
    return ledger_model_less(ledger_model_room(&queue->model->workers[node]),
                             queue->promised[node]);
}

/* Puts @node into `sound` or `set_aside`, or into neither if a trial is due. */
static void
judge_node(LedgerQueue *queue, NodeId node, SimTime steady)
{
    const LedgerWorker *worker = &queue->model->workers[node];
    bool waits = queue->promised[node].of[LEDGER_SLOTS] > 0;
    const GList *at = worker->outcomes.tail;

    for (unsigned i = 0; i < 3; i++, at = at->prev) {
        const LedgerTask *task = at != NULL ? at->data : NULL;

        if (task == NULL || task->state != TASK_FAILED) {
            node_set_add(&queue->sound, node);
            return;
        }
        waits |= steady < task->last->started + 60 * SIM_S;
    }
    for (at = worker->attempts.head; at != NULL; at = at->next) {
        const LedgerAttempt *trial = at->data;

        waits |= steady <
                 (trial->life != 0 ? trial->started : trial->renewed) + SIM_S;
    }
    if (waits) {
        node_set_add(&queue->set_aside, node);
    }
}

static void
find_nodes(const LedgerQueue *queue, Shape *shape)
{
    unsigned least = UINT_MAX;

    shape->version = queue->version;
    shape->nodes = shape->awaited = (NodeSet){0};
    for (NodeId node = 1; node <= queue->node_count; node++) {
        const LedgerWorker *worker = &queue->model->workers[node];
        bool open = worker->mode == TASK_MODE_OPEN;
        unsigned failures = 0;

        if ((!open && worker->mode != TASK_MODE_SUSPECT) || worker->cordoned ||
            !ledger_model_qualifies(worker, &shape->spec)) {
            continue;
        }
        node_set_add(&shape->awaited, node);
        for (unsigned i = 0; i < TASK_ATTEMPTS_KEPT; i++) {
            failures += shape->failed[i] == node;
        }
        if (failures < least) {
            least = failures;
            shape->nodes = (NodeSet){0};
        }
        if (open && failures == least) {
            node_set_add(&shape->nodes, node);
        }
    }
}

static NodeSet
nodes_of(const LedgerQueue *queue, Shape *shape)
{
    NodeSet nodes;

    if (shape->version != queue->version) {
        find_nodes(queue, shape);
    }
    nodes = shape->nodes;
    if (shape->spec.retries == 0 &&
        node_set_common(&shape->awaited, &queue->sound) != 0) {
        for (NodeId id = 0; (id = node_set_next(&queue->set_aside, id)) != 0;) {
            node_set_remove(&nodes, id);
        }
    }
    return nodes;
}

/* Returns the least memory with which a task of @shape does not fit into the
 * @rooms of enough suitable nodes. */
static uint64_t
too_much(const LedgerQueue *queue, Shape *shape, const LedgerAmount *rooms)
{
    unsigned count = 0, width = task_wire_width(&shape->spec);
    NodeSet nodes = nodes_of(queue, shape);
    uint64_t amounts[NODE_SET_MAX];

    for (NodeId node = 0; (node = node_set_next(&nodes, node)) != 0;) {
        if (ledger_model_within(ledger_model_needs(&shape->spec),
                                rooms[node])) {
            amounts[count++] = rooms[node].of[LEDGER_MEMORY] + 1;
        }
    }
    if (count < width) {
        return 0;
    }
    g_qsort_with_data(amounts, (int)count, sizeof(*amounts), compare_u64_keys,
                      NULL);
    return amounts[count - width];
}

/* Returns the first task behind @after that fits into the @rooms of suitable
 * nodes, or NULL. */
static const LedgerTask *
first_within(const LedgerQueue *queue, BacklogKey after,
             const LedgerAmount *rooms)
{
    BacklogKey first = {SIM_NEVER, 0};

    for (GTreeNode *at = g_tree_node_first(queue->shapes); at != NULL;
         at = g_tree_node_next(at)) {
        Shape *shape = g_tree_node_value(at);
        uint64_t limit = too_much(queue, shape, rooms);
        const BacklogItem *item =
            limit > 0 ? backlog_find(shape->tasks, after, limit - 1) : NULL;

        if (item != NULL && backlog_before(item->key, first)) {
            first = item->key;
        }
    }
    return queue->model->tasks->pdata[first.id];
}

static int64_t
sum_of_shares(LedgerAmount weights, LedgerAmount part, LedgerAmount whole)
{
    int64_t sum = 0;

    for (unsigned i = 0; i < LEDGER_KINDS; i++) {
        sum += (int64_t)((unsigned __int128)weights.of[i] * part.of[i] /
                         MAX(whole.of[i], 1));
    }
    return sum;
}

/* Returns thousandths, or INT64_MIN if the node has no room. */
static int64_t
score(const LedgerQueue *queue, const LedgerTask *task, NodeId node)
{
    const LedgerWorker *worker = &queue->model->workers[node];
    const TaskSpec *spec = task->spec;
    LedgerAmount weights = {{30000, 30000, spec->gpus > 0 ? 20000 : 0}};
    LedgerAmount room = room_of(queue, node);
    int64_t preferred = tags_any(worker->tags, spec->prefer) ||
                        (spec->prefer_local && task->submitter == node);
    int64_t avoided = tags_any(worker->tags, spec->avoid);
    int64_t tried = task->last != NULL && task->last->node == node;
    const LedgerAttempt *past = task->last;
    int64_t expired = 0;
    int64_t tasks =
        (int64_t)(worker->capacity.of[LEDGER_SLOTS] - room.of[LEDGER_SLOTS]);

    if (!ledger_model_within(ledger_model_needs(spec), room)) {
        return INT64_MIN;
    }
    if (queue->policy != TASK_FIRST_FIT) {
        room = ledger_model_less(worker->capacity, room);
        tasks = 0;
    }
    for (unsigned i = 0; past != NULL && i < TASK_ATTEMPTS_KEPT; i++) {
        expired += past->node == node && past->life == 0 &&
                   past->cause == TASK_CAUSE_LEASE;
        past = past->previous;
    }
    return sum_of_shares(weights, room, worker->capacity) +
           1000 * (50 * preferred - 40 * avoided - 40 * tried - 10 * tasks -
                   (queue->forgives ? 0 : 1000000 * expired));
}

/* The node that lacks the least has the highest value. */
static int64_t
nearness(const LedgerQueue *queue, const LedgerTask *task, NodeId node)
{
    static const LedgerAmount weights = {{1000000, 1000000, 1000000, 1000000}};
    LedgerAmount needs = ledger_model_needs(task->spec);

    return -sum_of_shares(
        weights, ledger_model_less(needs, room_of(queue, node)), needs);
}

static NodeSet
nodes_for(const LedgerQueue *queue, const LedgerTask *task)
{
    return nodes_of(queue, ((Entry *)queue->entries->pdata[task->id])->shape);
}

/* Returns the suitable nodes outside of @except with the highest values, or
 * none if they are too few. With a @shadow, the head must keep its start. */
static NodeSet
best(const LedgerQueue *queue, const LedgerTask *task, const NodeSet *except,
     int64_t (*rate)(const LedgerQueue *, const LedgerTask *, NodeId),
     const LedgerShadow *shadow)
{
    NodeSet nodes = nodes_for(queue, task), found = {0};
    int64_t values[NODE_SET_MAX + 1] = {INT64_MIN};

    for (NodeId node = 0; (node = node_set_next(&nodes, node)) != 0;) {
        values[node] =
            node_set_has(except, node) ? INT64_MIN : rate(queue, task, node);
    }
    while (node_set_count(&found) < task_wire_width(task->spec)) {
        NodeId top = 0;

        for (NodeId node = 0; (node = node_set_next(&nodes, node)) != 0;) {
            top = values[node] > values[top] ? node : top;
        }
        if (top == 0) {
            return (NodeSet){0};
        }
        node_set_remove(&nodes, top);
        node_set_add(&found, top);
        if (shadow != NULL &&
            ledger_shadow_delays(shadow, task->spec, &found)) {
            node_set_remove(&found, top);
        }
    }
    return found;
}

/* Stores the first task that has room and does not delay the head in @choice.
 */
static void
backfill(const LedgerQueue *queue, LedgerChoice *choice,
         const LedgerAmount *rooms, SimTime steady)
{
    const LedgerTask *head = queue->model->tasks->pdata[choice->head];
    BacklogKey first = {SIM_NEVER, 0};
    LedgerShadow shadow;

    ledger_shadow_find(&shadow, queue->model, head->spec,
                       nodes_for(queue, head), queue->drift_margin, steady);
    for (GTreeNode *at = g_tree_node_first(queue->shapes); at != NULL;
         at = g_tree_node_next(at)) {
        Shape *shape = g_tree_node_value(at);
        uint64_t limit = too_much(queue, shape, rooms);
        SimTime time = SIM_NEVER;
        BacklogKey after = {0};
        const BacklogItem *item;

        while (limit > 0 &&
               (item = backlog_search(shape->tasks, after, limit - 1, time)) !=
                   NULL &&
               backlog_before(item->key, first)) {
            LedgerTask task =
                *(LedgerTask *)queue->model->tasks->pdata[item->key.id];
            NodeSet nodes =
                best(queue, &task, &choice->reserved, score, &shadow);
            TaskSpec least = *task.spec;

            if (!node_set_is_empty(&nodes)) {
                first = item->key;
                choice->task = task.id;
                choice->nodes = nodes;
                break;
            }
            /* If memory is not the obstacle, only shorter tasks can pass. */
            least.memory = 0;
            task.spec = &least;
            nodes = best(queue, &task, &choice->reserved, score, &shadow);
            time = node_set_is_empty(&nodes) ? shadow.left : time;
            after = item->key;
        }
    }
}

LedgerChoice
ledger_queue_choose(LedgerQueue *queue, TaskPolicy policy,
                    uint64_t drift_margin, SimTime steady)
{
    LedgerAmount sizes[NODE_SET_MAX + 1], rooms[NODE_SET_MAX + 1];
    BacklogKey after = {0};
    LedgerChoice choice = {0};
    const LedgerTask *task;

    if (queue->stuck && queue->policy == policy &&
        queue->drift_margin == drift_margin) {
        return queue->none;
    }
    queue->policy = policy;
    queue->drift_margin = drift_margin;
    queue->sound = queue->set_aside = (NodeSet){0};
    for (NodeId node = 0; node <= queue->node_count; node++) {
        if (node != 0) {
            judge_node(queue, node, steady);
        }
        sizes[node] = queue->model->workers[node].capacity;
        rooms[node] = room_of(queue, node);
    }
    while ((task = first_within(queue, after, rooms)) != NULL) {
        const LedgerTask *passed = first_within(queue, after, sizes);
        NodeSet nodes;

        if (passed != task && policy != TASK_FIRST_FIT) {
            choice.head = passed->id;
            break;
        }
        if (passed == task ||
            steady < passed->ready + queue->model->rules->reserve_after) {
            choice.task = task->id;
            choice.nodes = best(queue, task, &choice.reserved, score, NULL);
            break;
        }
        nodes = best(queue, passed, &choice.reserved, nearness, NULL);
        for (NodeId node = 0; (node = node_set_next(&nodes, node)) != 0;) {
            node_set_add(&choice.reserved, node);
            sizes[node] = rooms[node] = (LedgerAmount){{0}};
        }
        after = ((const Entry *)queue->entries->pdata[passed->id])->place.key;
    }
    /* The leader backfills only when its earlier choices are applied. */
    if (choice.head != 0 && policy == TASK_EASY && queue->taken->len == 0) {
        backfill(queue, &choice, rooms, steady);
    }
    queue->stuck = choice.task == 0 && queue->taken->len == 0 &&
                   node_set_is_empty(&queue->set_aside);
    queue->none = choice;
    return choice;
}

void
ledger_queue_take(LedgerQueue *queue, LedgerChoice choice)
{
    const LedgerTask *task = queue->model->tasks->pdata[choice.task];

    dequeue(queue, queue->entries->pdata[choice.task]);
    for (NodeId id = 0; (id = node_set_next(&choice.nodes, id)) != 0;) {
        ledger_model_add(&queue->promised[id], task->spec, 1);
    }
    g_array_append_val(queue->taken, choice);
}

void
ledger_queue_undo(LedgerQueue *queue)
{
    for (unsigned i = 0; i < queue->taken->len; i++) {
        LedgerChoice choice = g_array_index(queue->taken, LedgerChoice, i);

        enqueue(queue, queue->model->tasks->pdata[choice.task]);
        for (NodeId id = 0; (id = node_set_next(&choice.nodes, id)) != 0;) {
            queue->promised[id] = (LedgerAmount){{0}};
        }
    }
    g_array_set_size(queue->taken, 0);
}

LedgerQueue *
ledger_queue_new(const LedgerModel *model, unsigned node_count)
{
    LedgerQueue *queue = g_new0(LedgerQueue, 1);

    queue->model = model;
    queue->node_count = node_count;
    queue->entries = g_ptr_array_new_with_free_func(g_free);
    queue->shapes = g_tree_new_full(by_shape, NULL, NULL, g_free);
    queue->taken = g_array_new(FALSE, FALSE, sizeof(LedgerChoice));
    return queue;
}

void
ledger_queue_free(LedgerQueue *queue)
{
    g_ptr_array_unref(queue->entries);
    g_tree_unref(queue->shapes);
    g_array_unref(queue->taken);
    g_free(queue);
}

LedgerChoice
ledger_queue_choose_as_before(LedgerQueue *queue, TaskPolicy policy,
                              uint64_t drift_margin, SimTime steady)
{
    LedgerChoice choice;

    queue->forgives = true;
    choice = ledger_queue_choose(queue, policy, drift_margin, steady);
    queue->forgives = false;
    return choice;
}
