/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the task of a command, and publishes the event. */
#include "nodes/scheduler/lifecycle_private.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/bugs.h"
#include "nodes/scheduler/listing.h"

TaskKind
lifecycle_refuse(Change *change, const char *format, ...)
{
    char text[256];
    va_list arguments;

    va_start(arguments, format);
    g_vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    change->reply->status = SERVICE_MISMATCH;
    change->reply->value = slice_keep(slice_text(text));
    return TASK_EVENT_NONE;
}

void
lifecycle_become(Change *change, TaskState state)
{
    g_assert(!task_wire_is_final(change->task->state) ||
             BUG(TASK_CANCEL_ENDED));
    g_assert(state != TASK_ASSIGNED || change->task->state == TASK_QUEUED);
    g_assert(state != TASK_WAITING || change->task->state == TASK_RUNNING);
    g_assert(state != TASK_COMPLETED || change->task->state == TASK_RUNNING);
    change->board->head->counts[change->task->state]--;
    change->board->head->counts[state]++;
    change->task->state = state;
}

void
lifecycle_inherit(Task *child, const Task *parent, TaskCondition condition)
{
    bool failed =
        parent->state == TASK_FAILED || parent->state == TASK_DEAD_LETTER;
    bool met = condition == TASK_IF_ENDED ||
               (condition == TASK_IF_FAILED ? failed
                                            : parent->state == TASK_COMPLETED);

    g_assert(task_wire_is_final(parent->state));
    child->parents_left--;
    if (!met && child->blocker == 0) {
        child->blocker = parent->id;
    }
}

TaskKind
lifecycle_end(Change *change, TaskState state, TaskCause cause)
{
    Board *board = change->board;
    Task *task = change->task;
    const GArray *children = board_find(board, task->id)->children;

    g_assert(task_wire_is_final(state) && cause != TASK_CAUSE_NONE);
    g_assert(task_wire_current(task, 0) == NULL);
    lifecycle_become(change, state);
    task->cause = change->event.cause = cause;
    task->ended = change->wall;
    task->order = ++board->head->last_order;
    if (task->spec->submitter != 0) {
        task->result = ++board_worker(board, task->spec->submitter)->results;
    }
    for (unsigned i = 0; children != NULL && i < children->len; i++) {
        BoardChild edge = g_array_index(children, BoardChild, i);
        Card *child = board_find(board, edge.task);

        if (child != NULL) {
            board_unfile(board, child);
            lifecycle_inherit(child->task, task, edge.condition);
            board_file(board, child);
        }
    }
    return TASK_EVENT_ENDED;
}

static TaskKind
cancel(Change *change)
{
    const Task *task = change->task;

    if (!task_wire_is_final(task->state) ||
        (BUG(TASK_CANCEL_ENDED) && task->state == TASK_COMPLETED)) {
        change->attempt = task_wire_current(task, 0);
        return lifecycle_attempt_end(change, TASK_CAUSE_CANCELLED);
    }
    return task->state == TASK_CANCELLED
               ? TASK_EVENT_NONE
               : lifecycle_refuse(change,
                                  "task %" PRIu64 " has already ended: %s",
                                  task->id, task_wire_states[task->state]);
}

/* Other commands may have come since the leader's step. */
static bool
is_due(const Change *change, const Card *card)
{
    bool steady = card->list == change->board->lists[BOARD_STEADY];

    return !task_wire_is_final(card->task->state) &&
           card->place.rank <= (steady ? change->steady : change->wall);
}

static TaskKind
on_due(Change *change)
{
    Task *task = change->task;
    TaskCause cause;

    if (task->state == TASK_RECURRING) {
        return lifecycle_submit_fire(change);
    }
    if (task->state != TASK_WAITING) {
        board_deadline(change->board, task, &cause, &change->attempt);
        return lifecycle_attempt_end(change, cause);
    }
    if (task->blocker != 0) {
        return lifecycle_end(change, TASK_SKIPPED, TASK_CAUSE_PARENT);
    }
    lifecycle_become(change, TASK_QUEUED);
    task->ready = task->queued = change->steady;
    return TASK_EVENT_READY;
}

static TaskKind
change_task(Change *change)
{
    TaskVerb verb = change->request->verb;
    Card *card =
        listing_find(change->board, change->request->task, change->reply);
    TaskKind kind;

    if (card == NULL || (verb == TASK_DUE && !is_due(change, card))) {
        return TASK_EVENT_NONE;
    }
    change->task = card->task;
    board_unfile(change->board, card);
    kind = verb == TASK_CANCEL   ? cancel(change)
           : verb == TASK_DUE    ? on_due(change)
           : verb == TASK_ASSIGN ? lifecycle_attempt_assign(change)
                                 : lifecycle_attempt_report(change);
    board_file(change->board, card);
    return kind;
}

static TaskKind
deliver(Change *change)
{
    const Desk *desk = &change->board->desks[change->request->node];
    uint64_t result = change->request->result;
    Card *card;

    if (desk->worker == NULL || result <= desk->worker->delivered ||
        result > desk->worker->results) {
        return TASK_EVENT_NONE;
    }
    board_worker(change->board, change->request->node)->delivered = result;
    change->event.result = result;
    change->event.node = change->request->node;
    while ((card = board_first(desk->results)) != NULL &&
           card->task->result <= result) {
        board_unfile(change->board, card);
        board_file(change->board, card);
    }
    return TASK_EVENT_DELIVERED;
}

static void
set_worker(Board *board, const TaskWorker *wanted)
{
    TaskWorker *worker = board_worker(board, wanted->node);
    TaskWorker *spare = service_message_copy(wanted), old = *worker;
    bool same = strcmp(old.tags, wanted->tags) == 0 &&
                service_message_hash(old.capacity) ==
                    service_message_hash(wanted->capacity);

    worker->mode = spare->mode;
    worker->cordoned = spare->cordoned;
    worker->tags = spare->tags;
    worker->capacity = spare->capacity;
    spare->tags = old.tags;
    spare->capacity = old.capacity;
    service_message_free(spare);
    board_refile(board,
                 same ? board->desks[worker->node].attempts : board->cards);
    board_refile(board, board->late_retries);
    node_set_add(&board->news, worker->node);
}

static TaskKind
carry_out(Change *change)
{
    Board *board = change->board;

    switch (change->request->verb) {
    case TASK_SUBMIT:
        return lifecycle_submit(change);
    case TASK_DELIVER:
        return deliver(change);
    case TASK_RENEW:
        lifecycle_attempt_renew(change);
        return TASK_EVENT_NONE;
    case TASK_WORKER:
        set_worker(board, change->request->worker);
        return TASK_EVENT_NONE;
    case TASK_RULES:
        service_message_free(board->head->rules);
        board->head->rules = service_message_copy(change->request->rules);
        board_refile(board, board->cards);
        return TASK_EVENT_NONE;
    default:
        return change_task(change);
    }
}

static Bytes *
pack_event(const Change *change)
{
    const TaskAttempt *attempt = change->attempt;
    const Task *task = change->task;
    TaskEvent event = change->event;
    uint32_t nodes[NODE_SET_MAX];

    event.time = change->wall;
    event.n_counts = TASK_STATES;
    event.counts = change->board->head->counts;
    event.exit = TASK_EXIT_UNKNOWN;
    if (task != NULL) {
        event.task = task->id;
        event.state = task->state;
        event.failures = task->failures;
        event.recurring = task->recurring;
        event.result = task->result;
    }
    if (attempt != NULL) {
        event.attempt = attempt->number;
        event.token = attempt->token;
        event.node = attempt->node;
        event.cause = attempt->cause;
        event.exit = attempt->exit;
        event.used = change->board->desks[attempt->node].worker->used;
    }
    if (task != NULL && task->spec->nodes != 0 &&
        event.kind != TASK_EVENT_REFUSED) {
        unsigned count;
        TaskAttempt **parts = task_wire_parts(task, &count);

        event.nodes = nodes;
        for (; event.n_nodes < count; event.n_nodes++) {
            nodes[event.n_nodes] = parts[event.n_nodes]->node;
        }
    }
    return service_message_pack(&event);
}

void
lifecycle_apply(Board *board, const TaskRequest *request,
                const ServiceCommand *command, ServiceReply *reply)
{
    Change change = {.board = board,
                     .request = request,
                     .steady = command->steady,
                     .wall = command->time,
                     .reply = reply,
                     .event = SEEDBED__SCHEDULER__EVENT__INIT};

    change.event.kind = carry_out(&change);
    if (change.event.kind != TASK_EVENT_NONE) {
        reply->event = pack_event(&change);
    }
    board_prune(board);
}
