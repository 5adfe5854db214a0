/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the workers and tasks of a board, see nodes/node_inspect.h. */
#include <inttypes.h>

#include "nodes/scheduler/board.h"

#define LIVE_MAX   80u
#define OTHERS_MAX 10u /* each of crons, ended tasks and dead letters */

static void
inspect_worker(const TaskWorker *worker, NodeInspector *out)
{
    const TaskResources *all = worker->capacity, *used = worker->used;

    inspect_row(
        out, "worker", worker->node,
        "%s%s, free: %" PRId64 " slots, %" PRId64 " cpus, %" PRId64
        " gpus, %" PRId64 " bytes; %" PRIu64 " of %" PRIu64
        " results delivered",
        task_wire_modes[worker->mode], worker->cordoned ? ", cordoned" : "",
        (int64_t)(all->slots - used->slots), (int64_t)(all->cpus - used->cpus),
        (int64_t)(all->gpus - used->gpus),
        (int64_t)(all->memory - used->memory), worker->delivered,
        worker->results);
}

static void
inspect_task(const Board *board, const Card *card, GString *text,
             NodeInspector *out)
{
    const Task *task = card->task;
    unsigned count;
    TaskAttempt **parts = task_wire_parts(task, &count);
    TaskAttempt *part = task_wire_last(task);
    SimTime deadline = SIM_NEVER;
    TaskCause cause;
    char words[128];

    g_string_assign(text, task_wire_states[task->state]);
    if (part != NULL) {
        g_snprintf(words, sizeof words, ", attempt %u on node %u", part->number,
                   count > 0 ? parts[0]->node : part->node);
        g_string_append(text, words);
    }
    for (unsigned i = 1; i < count; i++) {
        g_string_append_printf(text, ", node %u", parts[i]->node);
    }
    if (task->spec->unique[0] != '\0') {
        g_string_append_printf(text, ", key \"%s\"", task->spec->unique);
    }
    if (task->cause != TASK_CAUSE_NONE &&
        (task->state != TASK_COMPLETED || task->failures > 0)) {
        g_snprintf(words, sizeof words, ", %u failures, last cause %s",
                   task->failures, task_wire_causes[task->cause]);
        g_string_append(text, words);
    }
    if (task_wire_is_final(task->state) &&
        card->list != board->lists[BOARD_ENDED] &&
        card->list != board->lists[BOARD_DEAD]) {
        g_string_append(text, "; result not delivered");
    } else if (count > 0 || task->state == TASK_QUEUED) {
        deadline = board_deadline(board, task, &cause, &part);
    } else if (task->parents_left > 0 && task->state == TASK_WAITING) {
        g_string_append_printf(text, "; %u parents left", task->parents_left);
    } else if (task->state == TASK_WAITING || task->state == TASK_RECURRING) {
        g_string_append_printf(
            text, "; due at %s time %" PRIu64 " ms",
            card->list == board->lists[BOARD_STEADY] ? "steady" : "wall",
            card->place.rank / SIM_MS);
    }
    if (deadline != SIM_NEVER) {
        g_snprintf(words, sizeof words, "; %s at steady time %" PRIu64 " ms",
                   task_wire_causes[cause], deadline / SIM_MS);
        g_string_append(text, words);
    }
    inspect_row(out, "task", task->id, "%s", text->str);
    if (task->spec->unique[0] != '\0' &&
        board_holder(board, task->spec) == card) {
        g_string_printf(text, "\"%s\"%s", task->spec->unique,
                        task->spec->cron[0] != '\0' ? " of crons" : "");
        inspect_named_row(out, "key", text->str, "held by task %" PRIu64,
                          task->id);
    }
}

/* Shows the last @most of @cards. Returns how many it has shown. */
static unsigned
inspect_tasks(const Board *board, GTree *cards, unsigned most, GString *text,
              NodeInspector *out)
{
    unsigned shown = 0;

    for (GTreeNode *at = g_tree_node_last(cards); at != NULL && shown < most;
         at = g_tree_node_previous(at), shown++) {
        inspect_task(board, g_tree_node_value(at), text, out);
    }
    return shown;
}

/* Shows the tasks on workers, the newest that wait or are queued, and those
 * with undelivered results. Some crons and the tasks that ended last follow. */
void
board_inspect(const void *data, NodeInspector *out)
{
    const Board *board = data;
    const TaskHead *head = board->head;
    g_autoptr(GString) text = g_string_new(NULL);
    uint64_t left = head->counts[TASK_WAITING] + head->counts[TASK_QUEUED];
    unsigned shown = 0;

    for (size_t i = 0; i < head->n_counts; i++) {
        if (head->counts[i] > 0) {
            inspect_named_row(out, "tasks", task_wire_states[i], "%" PRIu64,
                              head->counts[i]);
        }
    }
    for (size_t i = 0; i < head->n_workers; i++) {
        inspect_worker(head->workers[i], out);
    }
    for (size_t i = 0; i < head->n_workers; i++) {
        shown +=
            inspect_tasks(board, board->desks[head->workers[i]->node].attempts,
                          LIVE_MAX - shown, text, out);
    }
    /* This loop stops before it reaches the many old tasks that have ended. */
    for (GTreeNode *at = g_tree_node_last(board->cards);
         at != NULL && left > 0 && shown < LIVE_MAX;
         at = g_tree_node_previous(at)) {
        const Card *card = g_tree_node_value(at);

        if (card->task->state <= TASK_QUEUED) {
            inspect_task(board, card, text, out);
            shown++;
            left--;
        }
    }
    for (size_t i = 0; i < head->n_workers; i++) {
        shown +=
            inspect_tasks(board, board->desks[head->workers[i]->node].results,
                          LIVE_MAX - shown, text, out);
    }
    for (BoardList list = BOARD_CRON; list <= BOARD_DEAD; list++) {
        inspect_tasks(board, board->lists[list], OTHERS_MAX, text, out);
    }
}
