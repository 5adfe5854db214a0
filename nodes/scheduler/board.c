/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the indexes of the board. */
#include "nodes/scheduler/board.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/hash.h"
#include "nodes/scheduler/fit.h"

/* A node is set aside after this many failed tasks in a row. */
#define FAILURES_IN_A_ROW 3u
/* The time from the start of the last failed task to the next trial. */
#define SET_ASIDE_TIME (60 * SIM_S)
/* The time that a trial must last before the node gets another task. */
#define TRIAL_TIME SIM_S

static int
compare_ids(gconstpointer one, gconstpointer other)
{
    const uint64_t *left = one, *right = other;

    return (*left > *right) - (*left < *right);
}

static int
compare_places(gconstpointer one, gconstpointer other)
{
    const BacklogKey *left = one, *right = other;

    return backlog_before(*right, *left) - backlog_before(*left, *right);
}

/* The order depends on the machine, but no result depends on the order. */
static int
compare_classes(gconstpointer one, gconstpointer other,
                G_GNUC_UNUSED gpointer data)
{
    return memcmp(one, other, offsetof(BoardClass, backlog));
}

Card *
board_find(const Board *board, uint64_t id)
{
    return g_tree_lookup(board->cards, &id);
}

Card *
board_first(GTree *tree)
{
    GTreeNode *first = g_tree_node_first(tree);

    return first != NULL ? g_tree_node_value(first) : NULL;
}

static GHashTable *
keys_for(const Board *board, const TaskSpec *spec)
{
    return board->keys[spec->cron[0] != '\0'];
}

Card *
board_holder(const Board *board, const TaskSpec *spec)
{
    return g_hash_table_lookup(keys_for(board, spec), spec->unique);
}

bool
board_is_full(const Board *board)
{
    const TaskHead *head = board->head;

    return (BUG(TASK_WAITING_UNLIMITED) ? 0 : head->counts[TASK_WAITING]) +
               head->counts[TASK_QUEUED] >=
           head->rules->queue_max;
}

bool
board_holds_cron(const Board *board, const Card *card)
{
    return card->backlog > 0 &&
           2 * board->cron_backlog >= board->head->rules->queue_max;
}

/* All tasks age equally fast, so their order never changes while they wait. */
BacklogKey
board_key(const Board *board, const Task *task, SimTime ready)
{
    SimTime ageing = board->head->rules->ageing;
    SimTime level = ageing != 0 ? ageing : SIM_NEVER / 16;
    unsigned priority = BUG(TASK_RETRY_UNRANKED) && task->failures > 0
                            ? 0
                            : task->spec->priority;

    return (BacklogKey){ready + (TASK_PRIORITY_MAX - priority) * level,
                        task->id};
}

/* @attempt is a part that has not ended, or NULL if @task is queued. */
static SimTime
part_deadline(const Board *board, const Task *task, const TaskAttempt *attempt,
              TaskCause *cause)
{
    const TaskSpec *spec = task->spec;
    bool runs = task->state == TASK_RUNNING;
    SimTime limit = SIM_NEVER;
    TaskMode mode;
    bool drained;

    *cause = runs ? TASK_CAUSE_TIMEOUT : TASK_CAUSE_START_TIMEOUT;
    if (!runs && spec->start_timeout != 0) {
        limit = task->queued + spec->start_timeout;
    } else if (runs && spec->run_timeout != 0) {
        limit = task_wire_began(task) + spec->run_timeout +
                board->head->rules->kill_after + BOARD_REPORT_TIME;
    }
    if (attempt == NULL) {
        return limit;
    }
    mode = board->desks[attempt->node].worker->mode;
    drained = mode == TASK_MODE_DRAINING || mode == TASK_MODE_GONE;
    if ((mode == TASK_MODE_OFFLINE && !BUG(TASK_OFFLINE_KEEPS)) ||
        mode == TASK_MODE_GONE || (!runs && mode != TASK_MODE_OPEN)) {
        drained |= board->desks[attempt->node].worker->cordoned;
        *cause = drained ? TASK_CAUSE_DRAINED : TASK_CAUSE_OFFLINE;
        return 0;
    }
    if (attempt->renewed + spec->lease < limit) {
        *cause = drained ? TASK_CAUSE_DRAINED : TASK_CAUSE_LEASE;
        return attempt->renewed + spec->lease;
    }
    return limit;
}

SimTime
board_deadline(const Board *board, const Task *task, TaskCause *cause,
               TaskAttempt **part)
{
    unsigned count;
    TaskAttempt **parts = task_wire_parts(task, &count);
    SimTime first;

    *part = task_wire_current(task, 0);
    first = part_deadline(board, task, *part, cause);
    for (unsigned i = 1; i < count; i++) {
        TaskCause own;
        SimTime time = part_deadline(board, task, parts[i], &own);

        if (parts[i]->cause == TASK_CAUSE_NONE && time < first) {
            first = time;
            *cause = own;
            *part = parts[i];
        }
    }
    return first;
}

/* Returns the list for @task, and stores its rank there or SIM_NEVER. */
static GTree *
choose_list(const Board *board, const Task *task, uint64_t *rank)
{
    const Desk *submitter = &board->desks[task->spec->submitter];
    BoardList list = BOARD_STEADY;
    TaskAttempt *part;
    TaskCause cause;

    if (submitter->worker != NULL &&
        task->result > submitter->worker->delivered) {
        *rank = task->result;
        return submitter->results;
    }
    if (task_wire_is_final(task->state)) {
        list = task->state == TASK_DEAD_LETTER ? BOARD_DEAD : BOARD_ENDED;
        *rank = task->order;
    } else if (task->state == TASK_RECURRING) {
        list = BOARD_CRON;
        *rank = task->fire;
    } else if (task->state != TASK_WAITING) {
        *rank = board_deadline(board, task, &cause, &part);
    } else if (task->blocker != 0) {
        *rank = 0;
    } else if (task->parents_left > 0 &&
               !(BUG(TASK_PARENTS_IGNORED) && task->spec->delay != 0)) {
        *rank = SIM_NEVER;
    } else if (task->spec->at != 0 && task->n_attempts == 0) {
        list = BOARD_WALL;
        *rank = task->spec->at;
    } else {
        *rank = task->not_before;
    }
    return board->lists[list];
}

bool
board_is_late_retry(const Task *task)
{
    return task->state == TASK_QUEUED && task->failures > 0 &&
           task->spec->nodes <= 1 &&
           (task->failures >= 3 || task->failures + 1 >= task->spec->retries);
}

/* Returns how many of the kept attempts of a queued @task failed on @node. */
static unsigned
count_failures(const Task *task, NodeId node)
{
    unsigned count = 0;

    for (size_t i = 0; i < task->n_attempts; i++) {
        const TaskAttempt *attempt = task->attempts[i];

        count += attempt->node == node && attempt->life != 0 &&
                 attempt->cause != TASK_CAUSE_DRAINED &&
                 attempt->cause != TASK_CAUSE_STOPPED;
    }
    return count;
}

/* A node that fails every task always has room, so it would get all retries.
 * A suspicion is short, so the task also waits for a suspected node. */
static void
keep_least_failed(const Board *board, const Task *task, NodeSet *nodes)
{
    unsigned least = UINT_MAX;

    for (NodeId node = 0; (node = node_set_next(nodes, node)) != 0;) {
        if (task_wire_is_available(board->desks[node].worker)) {
            least = MIN(least, count_failures(task, node));
        }
    }
    for (NodeId node = 0; (node = node_set_next(nodes, node)) != 0;) {
        if (count_failures(task, node) > least) {
            node_set_remove(nodes, node);
        }
    }
}

SimTime
board_set_aside_until(const Board *board, NodeId node)
{
    const Desk *desk = &board->desks[node];
    GTreeNode *ended = g_tree_node_last(desk->outcomes);
    SimTime until = 0;

    for (unsigned i = 0; i < FAILURES_IN_A_ROW; i++) {
        const Card *card = ended != NULL ? g_tree_node_value(ended) : NULL;

        if (card == NULL || card->task->state == TASK_COMPLETED) {
            return 0;
        }
        until = MAX(until, task_wire_last(card->task)->since + SET_ASIDE_TIME);
        ended = g_tree_node_previous(ended);
    }
    BOARD_EACH (at, desk->attempts) {
        const Card *card = g_tree_node_value(at);
        const TaskAttempt *trial = task_wire_current(card->task, node);

        until = MAX(until, (trial->life != 0 ? trial->since : trial->renewed) +
                               TRIAL_TIME);
    }
    return until;
}

/* Returns the Desk.outcomes that @task belongs to, or NULL. */
static GTree *
outcomes_of(const Board *board, const Task *task)
{
    bool counts =
        (task->state == TASK_COMPLETED || task->state == TASK_FAILED) &&
        task->cause == TASK_CAUSE_EXIT && task->n_attempts > 0;

    return counts ? board->desks[task_wire_last(task)->node].outcomes : NULL;
}

/* A task that the nodes can never run gets no class. */
static void
enqueue(const Board *board, Card *card)
{
    const TaskSpec *spec = card->task->spec;
    BoardClass class = {.cpus = spec->cpus,
                        .gpus = spec->gpus,
                        .width = task_wire_width(spec),
                        .no_retries = spec->retries == 0};

    for (size_t i = 0; i < board->head->n_workers; i++) {
        const TaskWorker *worker = board->head->workers[i];

        if (fit_into(spec, worker->capacity) && fit_allows(spec, worker)) {
            node_set_add(&class.nodes, worker->node);
        }
    }
    if (node_set_count(&class.nodes) < class.width) {
        return;
    }
    if (board_is_late_retry(card->task)) {
        keep_least_failed(board, card->task, &class.nodes);
    }
    card->class = g_tree_lookup(board->classes, &class);
    if (card->class == NULL) {
        card->class = g_memdup2(&class, sizeof(class));
        g_tree_insert(board->classes, card->class, card->class);
    }
    card->item.key = board_key(board, card->task, card->task->ready);
    card->item.memory = spec->memory;
    card->item.time = task_wire_estimate(spec);
    backlog_add(&card->class->backlog, &card->item);
}

void
board_classify(const Board *board)
{
    Card *card;

    while ((card = board_first(board->unclassified)) != NULL) {
        g_assert(card->task->state == TASK_QUEUED && card->class == NULL);
        g_tree_remove(board->unclassified, &card->task->id);
        enqueue(board, card);
    }
}

static void
sort_in(Board *board, Card *card)
{
    GTree *list = choose_list(board, card->task, &card->place.rank);

    g_assert(card->list == NULL && card->class == NULL);
    if (card->place.rank != SIM_NEVER) {
        card->list = list;
        g_tree_insert(list, &card->place, card);
    }
    if (card->task->state == TASK_QUEUED) {
        g_tree_insert(board->unclassified, &card->task->id, card);
    }
}

static void
sort_out(Board *board, Card *card)
{
    g_assert(card->class == NULL || card->task->state == TASK_QUEUED);
    if (card->list != NULL) {
        g_tree_remove(g_steal_pointer(&card->list), &card->place);
    }
    if (card->class != NULL) {
        BoardClass *class = g_steal_pointer(&card->class);

        backlog_remove(&class->backlog, &card->item);
        if (class->backlog == NULL) {
            g_tree_remove(board->classes, class);
        }
    } else if (card->task->state == TASK_QUEUED) {
        g_tree_remove(board->unclassified, &card->task->id);
    }
}

/* @sign is 1 or -1. A cancelled cron may be forgotten before its tasks. */
static void
count_backlog(Board *board, const Task *task, int sign)
{
    if (task->recurring != 0 && task->state <= TASK_QUEUED) {
        Card *cron = board_find(board, task->recurring);

        g_assert(sign > 0 || board->cron_backlog > 0);
        board->cron_backlog += (uint64_t)sign;
        if (cron != NULL) {
            cron->backlog += (uint64_t)sign;
        }
    }
}

void
board_file(Board *board, Card *card)
{
    Task *task = card->task;
    unsigned count;
    TaskAttempt **parts = task_wire_parts(task, &count);

    g_assert(!card->filed);
    g_assert(count == 0 || task_wire_current(task, 0) != NULL);
    card->filed = true;
    sort_in(board, card);
    count_backlog(board, task, 1);
    if (task->spec->long_output && task_wire_is_final(task->state)) {
        g_tree_insert(board->long_outputs, &task->order, card);
    }
    if (outcomes_of(board, task) != NULL) {
        g_tree_insert(outcomes_of(board, task), &task->order, card);
    }
    if (board_is_late_retry(task)) {
        g_tree_insert(board->late_retries, &task->id, card);
    }
    for (unsigned i = 0; i < count; i++) {
        if (parts[i]->cause == TASK_CAUSE_NONE) {
            g_tree_insert(board->desks[parts[i]->node].attempts, &task->id,
                          card);
        }
    }
    if (task->spec->unique[0] != '\0' &&
        (!task_wire_is_final(task->state) ||
         (BUG(TASK_DEAD_KEEPS_KEY) && task->state == TASK_DEAD_LETTER))) {
        g_hash_table_insert(keys_for(board, task->spec), task->spec->unique,
                            card);
    }
    for (size_t i = 0; i < task->n_attempts; i++) {
        node_set_add(&board->news, task->attempts[i]->node);
    }
    if (task->result != 0 && task->spec->submitter != 0 &&
        !BUG(TASK_RESULT_UNNOTICED)) {
        node_set_add(&board->news, task->spec->submitter);
    }
}

void
board_unfile(Board *board, Card *card)
{
    const Task *task = card->task;
    unsigned count;
    TaskAttempt **parts = task_wire_parts(task, &count);

    g_assert(card->filed);
    card->filed = false;
    sort_out(board, card);
    count_backlog(board, task, -1);
    g_tree_remove(board->long_outputs, &task->order);
    g_tree_remove(board->late_retries, &task->id);
    if (outcomes_of(board, task) != NULL) {
        g_tree_remove(outcomes_of(board, task), &task->order);
    }
    for (unsigned i = 0; i < count; i++) {
        g_tree_remove(board->desks[parts[i]->node].attempts, &task->id);
    }
    if (board_holder(board, task->spec) == card) {
        g_hash_table_remove(keys_for(board, task->spec), task->spec->unique);
    }
    if (card->packed != NULL) {
        board->sum -= hash_bytes(card->packed->data, card->packed->size, 0);
        g_clear_pointer(&card->packed, bytes_unref);
        g_queue_push_tail_link(&board->changed, &card->changed);
    }
}

void
board_refile(Board *board, GTree *cards)
{
    BOARD_EACH (at, cards) {
        sort_out(board, g_tree_node_value(at));
        sort_in(board, g_tree_node_value(at));
    }
}

Card *
board_add(Board *board, Task *task)
{
    Card *card = g_new0(Card, 1);

    card->task = task;
    card->place.id = task->id;
    card->changed.data = card;
    g_queue_push_tail_link(&board->changed, &card->changed);
    for (size_t i = 0; i < task->spec->n_parents; i++) {
        Card *parent = board_find(board, task->spec->parents[i]->task);
        BoardChild child = {task->id, task->spec->parents[i]->condition};

        if (parent != NULL && !task_wire_is_final(parent->task->state)) {
            if (parent->children == NULL) {
                parent->children = g_array_new(FALSE, FALSE, sizeof(child));
            }
            g_array_append_val(parent->children, child);
        }
    }
    g_tree_insert(board->cards, &task->id, card);
    return card;
}

static void
free_card(Card *card)
{
    g_clear_pointer(&card->children, g_array_unref);
    bytes_unref(card->packed);
    service_message_free(card->task);
    g_free(card);
}

void
board_trim_output(const Board *board, Task *task)
{
    size_t limit = task_wire_output_max(task->spec, board->head->rules);
    size_t size = 0, kept = 0;

    for (size_t i = 0; i < task->n_output; i++) {
        size += task->output[i]->text.len + TASK_LINE_HEAD;
    }
    for (size_t i = 0; i < task->n_output; i++) {
        if (size > limit) {
            size -= task->output[i]->text.len + TASK_LINE_HEAD;
            service_message_free(task->output[i]);
        } else {
            task->output[kept++] = task->output[i];
        }
    }
    task->n_output = kept;
}

/* All long outputs together take about as much room as the usual ones. */
static void
shorten_outputs(Board *board)
{
    while ((uint64_t)g_tree_nnodes(board->long_outputs) >
           board->head->rules->tasks_kept / TASK_OUTPUT_FACTOR + 1) {
        Card *card = board_first(board->long_outputs);

        board_unfile(board, card);
        card->task->spec->long_output = false;
        board_trim_output(board, card->task);
        board_file(board, card);
    }
}

void
board_prune(Board *board)
{
    shorten_outputs(board);
    for (unsigned i = BOARD_ENDED; i <= BOARD_DEAD; i++) {
        while ((uint64_t)g_tree_nnodes(board->lists[i]) >
               board->head->rules->tasks_kept) {
            Card *card = board_first(board->lists[i]);

            g_assert(task_wire_is_final(card->task->state));
            board_unfile(board, card);
            g_queue_unlink(&board->changed, &card->changed);
            g_tree_remove(board->cards, &card->task->id);
            free_card(card);
        }
    }
}

/* Each card is packed as a listing, because listings that follow each other
 * read as one. */
uint64_t
board_digest(Board *board)
{
    while (board->changed.length > 0) {
        Card *card = g_queue_pop_head_link(&board->changed)->data;
        TaskListing listing = SEEDBED__SCHEDULER__LISTING__INIT;

        g_assert(card->filed && card->packed == NULL);
        listing.n_tasks = 1;
        listing.tasks = &card->task;
        card->packed = service_message_pack(&listing);
        board->sum += hash_bytes(card->packed->data, card->packed->size, 0);
    }
    return board->sum +
           service_message_hash_cached(board->head, &board->workers);
}

static void
add_desk(Board *board, TaskWorker *worker)
{
    board->desks[worker->node] =
        (Desk){worker, g_tree_new(compare_ids), g_tree_new(compare_places),
               g_tree_new(compare_ids)};
    node_set_add(&board->news, worker->node);
}

TaskWorker *
board_worker(Board *board, NodeId node)
{
    if (board->desks[node].worker == NULL) {
        TaskResources none = SEEDBED__SCHEDULER__RESOURCES__INIT;
        TaskWorker worker = SEEDBED__SCHEDULER__WORKER__INIT;
        TaskHead *head = board->head;
        size_t place = head->n_workers++;

        worker.node = node;
        worker.capacity = worker.used = &none;
        head->workers = g_renew(TaskWorker *, head->workers, place + 1);
        for (; place > 0 && head->workers[place - 1]->node > node; place--) {
            head->workers[place] = head->workers[place - 1];
        }
        head->workers[place] = service_message_copy(&worker);
        add_desk(board, head->workers[place]);
    }
    service_message_forget(&board->workers, node);
    return board->desks[node].worker;
}

static TaskHead *
empty_head(void)
{
    TaskRules rules = SEEDBED__SCHEDULER__RULES__INIT;
    TaskHead head = SEEDBED__SCHEDULER__HEAD__INIT;
    uint64_t counts[TASK_STATES] = {0};

    head.rules = &rules;
    head.n_counts = TASK_STATES;
    head.counts = counts;
    return service_message_copy(&head);
}

void
board_init(Board *board, TaskListing *listing)
{
    *board =
        (Board){.head = listing != NULL ? g_steal_pointer(&listing->head)
                                        : empty_head(),
                .cards = g_tree_new(compare_ids),
                .classes = g_tree_new_full(compare_classes, NULL, g_free, NULL),
                .unclassified = g_tree_new(compare_ids),
                .late_retries = g_tree_new(compare_ids),
                .long_outputs = g_tree_new(compare_ids),
                .keys = {g_hash_table_new(g_str_hash, g_str_equal),
                         g_hash_table_new(g_str_hash, g_str_equal)}};
    for (unsigned i = 0; i < BOARD_LISTS; i++) {
        board->lists[i] = g_tree_new(compare_places);
    }
    for (size_t i = 0; i < board->head->n_workers; i++) {
        TaskResources *used = board->head->workers[i]->used;

        /* Plans rely on these sums, so they are derived from the tasks. */
        used->cpus = used->gpus = used->slots = 0;
        used->memory = 0;
        add_desk(board, board->head->workers[i]);
    }
    for (size_t i = 0; listing != NULL && i < listing->n_tasks; i++) {
        Task *task = g_steal_pointer(&listing->tasks[i]);
        unsigned count;
        TaskAttempt **parts = task_wire_parts(task, &count);

        for (unsigned k = 0; k < count; k++) {
            fit_take(board->desks[parts[k]->node].worker->used, task->spec);
        }
        board_file(board, board_add(board, task));
    }
    if (BUG(TASK_KEYS_NOT_RESTORED)) {
        g_hash_table_remove_all(board->keys[0]);
    }
    service_message_free(listing);
}

void
board_clear(Board *board)
{
    for (size_t i = 0; i < board->head->n_workers; i++) {
        const Desk *desk = &board->desks[board->head->workers[i]->node];

        g_tree_unref(desk->attempts);
        g_tree_unref(desk->results);
        g_tree_unref(desk->outcomes);
    }
    for (unsigned i = 0; i < BOARD_LISTS; i++) {
        g_tree_unref(board->lists[i]);
    }
    BOARD_EACH (at, board->cards) {
        free_card(g_tree_node_value(at));
    }
    g_tree_unref(board->cards);
    g_tree_unref(board->classes);
    g_tree_unref(board->unclassified);
    g_tree_unref(board->late_retries);
    g_tree_unref(board->long_outputs);
    g_hash_table_unref(board->keys[0]);
    g_hash_table_unref(board->keys[1]);
    service_message_forget(&board->workers, 0);
    service_message_free(board->head);
}
