/* SPDX-License-Identifier: Apache-2.0 */
/* Room only shrinks during a round. So a task that was passed over never fits
 * later, and each search begins behind the last choice. */
#include "nodes/scheduler/placement.h"

#include "nodes/bugs.h"
#include "nodes/scheduler/fit.h"

void
placement_begin(Placement *placement, const Board *board, SimTime now)
{
    placement->board = board;
    placement->now = now;
    placement->last = (BacklogKey){0};
    placement->blocked = NULL;
    placement->reserved = 0;
    for (size_t i = 0; i < board->head->n_workers; i++) {
        const TaskWorker *worker = board->head->workers[i];

        placement->used[worker->node] = *worker->used;
    }
}

/* Returns the next worker of @class that takes tasks, or NULL. @last is NULL
 * at first. */
static const TaskWorker *
next_open(const Placement *placement, const BoardClass *class,
          const TaskWorker *last)
{
    NodeId node = last != NULL ? last->node : 0;

    while ((node = node_set_next(&class->nodes, node)) != 0) {
        const TaskWorker *worker = placement->board->desks[node].worker;

        if (worker->mode == TASK_MODE_OPEN && node != placement->reserved) {
            return worker;
        }
    }
    return NULL;
}

/* Returns the first task that fits an open node now or, if @idle, when that
 * node runs nothing. Returns NULL if there is none. */
static const Card *
find_first(const Placement *placement, bool idle)
{
    const BacklogItem *first = NULL;

    BOARD_EACH (at, placement->board->classes) {
        const BoardClass *class = g_tree_node_value(at);
        const TaskWorker *worker = NULL;
        const BacklogItem *item;
        uint64_t memory = 0;
        bool fits = false;

        while ((worker = next_open(placement, class, worker)) != NULL) {
            TaskResources room =
                idle ? *worker->capacity
                     : fit_free(worker, &placement->used[worker->node]);

            if (room.slots > 0 && room.cpus >= class->cpus &&
                room.gpus >= class->gpus) {
                fits = true;
                memory = MAX(memory, room.memory);
            }
        }
        item =
            fits ? backlog_find(class->backlog, placement->last, memory) : NULL;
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
choose(const Placement *placement, const Card *card, bool reserves)
{
    const TaskSpec *spec = card->task->spec;
    const TaskWorker *worker = NULL;
    int64_t best = INT64_MIN;
    NodeId chosen = 0;

    while ((worker = next_open(placement, card->class, worker)) != NULL) {
        const TaskResources *used = &placement->used[worker->node];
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
placement_next(Placement *placement, NodeId *node)
{
    const TaskRules *rules = placement->board->head->rules;
    const Card *card;

    /* The second search finds only tasks that fit. */
    while ((card = find_first(placement, placement->blocked == NULL)) != NULL) {
        *node = choose(placement, card, false);
        if (*node != 0) {
            placement->last = card->item.key;
            fit_take(&placement->used[*node], card->task->spec);
            break;
        }
        g_assert(placement->blocked == NULL);
        placement->blocked = card;
        if (BUG(TASK_HEAD_BLOCKS)) {
            return NULL;
        }
        if (placement->now >= card->task->ready + rules->reserve_after &&
            !BUG(TASK_NO_RESERVATION)) {
            placement->reserved = choose(placement, card, true);
        }
    }
    return card;
}
