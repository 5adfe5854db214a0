/* SPDX-License-Identifier: Apache-2.0 */
/* Room only shrinks during a round. So a task that was passed over never fits
 * later, and each search begins behind the last choice. */
#include "nodes/scheduler/dispatch.h"

#include "nodes/bugs.h"
#include "nodes/scheduler/fit.h"

void
dispatch_begin(Dispatch *dispatch, const Board *board, SimTime now)
{
    dispatch->board = board;
    dispatch->now = now;
    dispatch->last = (BacklogKey){0};
    dispatch->reserving = !BUG(TASK_NO_RESERVATION);
    dispatch->sound = dispatch->set_aside = (NodeSet){0};
    dispatch->next_trial = SIM_NEVER;
    for (size_t i = 0; i < board->head->n_workers; i++) {
        const TaskWorker *worker = board->head->workers[i];
        SimTime until = board_set_aside_until(board, worker->node);

        if (until > now) {
            node_set_add(&dispatch->set_aside, worker->node);
            dispatch->next_trial = MIN(dispatch->next_trial, until);
        } else if (until == 0 && (worker->mode == TASK_MODE_OPEN ||
                                  worker->mode == TASK_MODE_SUSPECT)) {
            node_set_add(&dispatch->sound, worker->node);
        }
        dispatch->used[worker->node] = *worker->used;
        dispatch->reserved[worker->node] = 0;
    }
}

bool
dispatch_avoids(const Dispatch *dispatch, const BoardClass *class, NodeId node)
{
    return class->no_retries && node_set_has(&dispatch->set_aside, node) &&
           node_set_common(&class->nodes, &dispatch->sound) != 0;
}

/* Returns the next worker of @class that takes tasks, or NULL. @last is NULL
 * at first. */
static const TaskWorker *
next_open(const Dispatch *dispatch, const BoardClass *class,
          const TaskWorker *last)
{
    NodeId node = last != NULL ? last->node : 0;

    while ((node = node_set_next(&class->nodes, node)) != 0) {
        const TaskWorker *worker = dispatch->board->desks[node].worker;

        if (worker->mode == TASK_MODE_OPEN && dispatch->reserved[node] == 0 &&
            !dispatch_avoids(dispatch, class, node)) {
            return worker;
        }
    }
    return NULL;
}

/* Returns the first task that fits an open node now or, if @idle, when that
 * node runs nothing. Returns NULL if there is none. */
static const Card *
find_first(const Dispatch *dispatch, bool idle)
{
    const BacklogItem *first = NULL;

    BOARD_EACH (at, dispatch->board->classes) {
        const BoardClass *class = g_tree_node_value(at);
        const TaskWorker *worker = NULL;
        const BacklogItem *item;
        uint64_t memory = 0;
        bool fits = false;

        while ((worker = next_open(dispatch, class, worker)) != NULL) {
            TaskResources room =
                idle ? *worker->capacity
                     : fit_free(worker, &dispatch->used[worker->node]);

            if (room.slots > 0 && room.cpus >= class->cpus &&
                room.gpus >= class->gpus) {
                fits = true;
                memory = MAX(memory, room.memory);
            }
        }
        item =
            fits ? backlog_find(class->backlog, dispatch->last, memory) : NULL;
        if (item != NULL &&
            (first == NULL || backlog_before(item->key, first->key))) {
            first = item;
        }
    }
    return (const Card *)first;
}

/* Returns the node with room and the best score, or 0. If @reserves, returns
 * the node that lacks the least. The lowest node wins a tie. */
static NodeId
choose(const Dispatch *dispatch, const Card *card, bool reserves)
{
    const TaskSpec *spec = card->task->spec;
    const TaskWorker *worker = NULL;
    int64_t best = INT64_MIN;
    NodeId chosen = 0;

    while ((worker = next_open(dispatch, card->class, worker)) != NULL) {
        const TaskResources *used = &dispatch->used[worker->node];
        TaskResources room = fit_free(worker, used);
        int64_t score = reserves ? -fit_lack(spec, &room)
                        : fit_into(spec, &room)
                            ? fit_score(card->task, worker, used)
                            : INT64_MIN;

        if (score > best) {
            best = score;
            chosen = worker->node;
        }
    }
    return chosen;
}

const Card *
dispatch_next(Dispatch *dispatch, NodeId *node)
{
    const TaskRules *rules = dispatch->board->head->rules;
    const Card *card;

    while ((card = find_first(dispatch, false)) != NULL) {
        const Card *first =
            dispatch->reserving ? find_first(dispatch, true) : card;

        g_assert(first != NULL);
        dispatch->last = first->item.key;
        if (first == card) {
            *node = choose(dispatch, card, false);
            fit_take(&dispatch->used[*node], card->task->spec);
            if (!node_set_has(&dispatch->sound, *node)) {
                node_set_add(&dispatch->set_aside, *node); /* one trial */
            }
            break;
        }
        if (BUG(TASK_HEAD_BLOCKS)) {
            return NULL;
        }
        dispatch->reserving =
            dispatch->now >= first->task->ready + rules->reserve_after;
        if (dispatch->reserving) {
            dispatch->reserved[choose(dispatch, first, true)] = first->task->id;
        }
    }
    return card;
}
