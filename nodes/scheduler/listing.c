/* SPDX-License-Identifier: Apache-2.0 */
/* Each task that waits is listed with the reason. */
#include "nodes/scheduler/listing.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/scheduler/fit.h"
#include "nodes/scheduler/dispatch.h"

/* A list ends with the task that makes it longer than this, in bytes. */
#define PAGE (128u * 1024)

Card *
listing_find(const Board *board, uint64_t id, ServiceReply *reply)
{
    Card *card = board_find(board, id);
    char text[128];

    if (card == NULL) {
        g_snprintf(
            text, sizeof(text), "task %" PRIu64 " %s", id,
            id == 0 || id > board->head->last_task
                ? "does not exist"
                : "has ended and is forgotten; see the setting tasks_kept");
        reply->status = SERVICE_MISMATCH;
        reply->value = slice_keep(slice_text(text));
    }
    return card;
}

static char *
why_waiting(const Board *board, const Task *task, SimTime now)
{
    uint64_t seconds = (MAX(task->not_before, now) - now + SIM_S - 1) / SIM_S;

    for (size_t i = 0; i < task->spec->n_parents; i++) {
        const Card *parent = board_find(board, task->spec->parents[i]->task);

        if (parent != NULL && !task_wire_is_final(parent->task->state)) {
            return g_strdup_printf("waits for task %" PRIu64 "%s",
                                   parent->task->id,
                                   task->parents_left > 1 ? " and others" : "");
        }
    }
    if (task->failures > 0) {
        return g_strdup_printf("retry %u of %u in %" PRIu64 " s",
                               task->failures, task->spec->retries, seconds);
    }
    return task->spec->at != 0
               ? g_strdup("its time has not come")
               : g_strdup_printf("queued in %" PRIu64 " s", seconds);
}

/* A task's reason is the first condition that too few nodes meet. The second
 * text is for a task on several nodes. */
static const char *const reasons[][2] = {
    {"no member runs tasks; see the settings run_tasks and slots",
     "too few members run tasks; see the settings run_tasks and slots"},
    {"no member that runs tasks meets its constraints",
     "too few members that run tasks meet its constraints"},
    {"no suitable member offers enough CPUs, memory and GPUs",
     "too few suitable members offer enough CPUs, memory and GPUs"},
    {"all suitable members are offline, suspected or draining",
     "too many suitable members are offline, suspected or draining"},
    {"all suitable members are busy", "too many suitable members are busy"},
    {"the leader is about to place tasks",
     "the leader is about to place tasks"}};
/* Waiting does not help with this many of the first reasons. */
#define LASTING_REASONS 3u

static unsigned
find_reason(const TaskHead *head, const Task *task)
{
    unsigned counts[G_N_ELEMENTS(reasons)] = {0}, reason = 0;

    for (size_t i = 0; i < head->n_workers; i++) {
        const TaskWorker *worker = head->workers[i];
        TaskResources room = fit_free(worker, worker->used);
        bool conditions[] = {worker->capacity->slots > 0 &&
                                 worker->mode != TASK_MODE_GONE,
                             fit_allows(task->spec, worker),
                             fit_into(task->spec, worker->capacity),
                             worker->mode == TASK_MODE_OPEN,
                             fit_into(task->spec, &room),

                             false};

        for (unsigned met = 0; conditions[met]; met++) {
            counts[met]++;
        }
    }
    while (counts[reason] >= task_wire_width(task->spec)) {
        reason++;
    }
    return reason;
}

const char *
listing_obstacle(const TaskHead *head, const Task *task)
{
    unsigned reason = find_reason(head, task);

    return reason < LASTING_REASONS ? reasons[reason][task->spec->nodes > 1]
                                    : NULL;
}

static char *
why_queued(const Dispatch *dispatch, const Card *card)
{
    const Task *task = card->task;
    const TaskHead *head = dispatch->board->head;
    unsigned reason = find_reason(head, task);

    for (size_t i = 0; reason >= LASTING_REASONS && i < head->n_workers; i++) {
        const TaskWorker *worker = head->workers[i];
        TaskResources room = fit_free(worker, worker->used);

        if (!fit_into(task->spec, &room) || !fit_allows(task->spec, worker)) {
            continue;
        }
        if (dispatch->head != NULL && dispatch->head != card) {
            return g_strdup_printf("task %" PRIu64 " comes first",
                                   dispatch->head->task->id);
        }
        if (card->class != NULL &&
            dispatch_avoids(dispatch, card->class, worker->node)) {
            return g_strdup_printf("node %u is set aside: tasks fail there",
                                   worker->node);
        }
        if (dispatch->reserved[worker->node] != 0 &&
            dispatch->reserved[worker->node] != task->id) {
            return g_strdup_printf("node %u is reserved for task %" PRIu64,
                                   worker->node,
                                   dispatch->reserved[worker->node]);
        }
    }
    if (reason == G_N_ELEMENTS(reasons) - 1 && board_is_late_retry(task)) {
        return g_strdup("waits for a member on which it has failed less often");
    }
    return g_strdup(reasons[reason][task->spec->nodes > 1]);
}

/* Listings that follow each other read as one. */
static void
append(GByteArray *out, const TaskListing *listing)
{
    guint size = out->len;

    g_byte_array_set_size(
        out, size + (guint)protobuf_c_message_get_packed_size(&listing->base));
    protobuf_c_message_pack(&listing->base, out->data + size);
}

static void
append_task(GByteArray *out, const Dispatch *dispatch, const Card *card,
            const TaskRequest *request)
{
    Task task = *card->task;
    TaskSpec spec = *task.spec;
    g_auto(GStrv) names = NULL;
    TaskListing listing = SEEDBED__SCHEDULER__LISTING__INIT;
    g_autofree char *why = NULL;

    if (task.state == TASK_WAITING) {
        why = why_waiting(dispatch->board, &task, dispatch->now);
    } else if (task.state == TASK_QUEUED) {
        why = why_queued(dispatch, card);
    } else if (task.state == TASK_RECURRING &&
               board_holds_cron(dispatch->board, card)) {
        why = g_strdup_printf(
            "held back: the queue has %" PRIu64 " of its tasks", card->backlog);
    }
    task.why = why != NULL ? why : task.why;
    task.n_output = request->verb == TASK_GET ? task.n_output : 0;
    if (request->redact) {
        names = g_new0(char *, spec.n_environment + 1);
        for (size_t i = 0; i < spec.n_environment; i++) {
            const char *whole = spec.environment[i];

            names[i] = g_strdup_printf("%.*s=(hidden)",
                                       (int)strcspn(whole, "="), whole);
        }
        spec.environment = names;
        task.spec = &spec;
    }
    listing.n_tasks = 1;
    listing.tasks = (Task *[]){&task};
    append(out, &listing);
}

/* Returns true if the process of a cancelled part may still run on @node. A
 * node that has lost the process never reports its end. */
static bool
ends_process(const Board *board, NodeId node, SimTime wall)
{
    SimTime patience = board->head->rules->kill_after + BOARD_REPORT_TIME;

    BOARD_EACH (at, board->cards) {
        const Task *task = ((const Card *)g_tree_node_value(at))->task;

        for (size_t i = 0; i < task->n_attempts; i++) {
            const TaskAttempt *part = task->attempts[i];

            if (part->node == node && task_wire_lingers(part) &&
                wall < part->ended + patience) {
                return true;
            }
        }
    }
    return false;
}

void
listing_answer(const Board *board, const TaskRequest *request,
               const ServiceCommand *command, ServiceReply *reply)
{
    TaskListing listing = SEEDBED__SCHEDULER__LISTING__INIT;
    g_autoptr(GByteArray) out = g_byte_array_new();
    GTreeNode *at = NULL;
    Dispatch dispatch;
    const Card *card;
    NodeId node;

    dispatch_begin(&dispatch, board, command->steady);
    dispatch_next(&dispatch, &node); /* finds the reservation */
    if (request->verb == TASK_LIST) {
        at = g_tree_upper_bound(board->cards, &request->task);
    } else if ((card = listing_find(board, request->task, reply)) != NULL) {
        append_task(out, &dispatch, card, request);
    } else {
        return;
    }
    for (; at != NULL && out->len < PAGE; at = g_tree_node_next(at)) {
        card = g_tree_node_value(at);
        if (request->states == 0 ||
            (request->states >> card->task->state & 1) != 0) {
            append_task(out, &dispatch, card, request);
        }
    }
    listing.head = board->head;
    listing.more =
        at != NULL || (request->node != 0 &&
                       ends_process(board, request->node, command->time));
    append(out, &listing);
    reply->value = slice_keep(slice_of(out->data, out->len));
}
