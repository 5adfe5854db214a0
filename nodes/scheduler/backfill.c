/* SPDX-License-Identifier: Apache-2.0 */
/* Ends the attempts in the order of their expected ends, until the head fits.
 *
 * An expected end stays where it is when it has passed. If it moved on with the
 * time, backfilled tasks that overrun could keep the head waiting for ever. */
#include "nodes/scheduler/backfill.h"

#include "nodes/quantity.h"
#include "nodes/scheduler/fit.h"

typedef struct End {
    SimTime at;
    const TaskSpec *spec;
    NodeId node;
} End;

/* Equal ends take effect together, so their order does not matter. */
static int
compare_ends(gconstpointer one, gconstpointer other)
{
    const End *left = one, *right = other;

    return (left->at > right->at) - (left->at < right->at);
}

/* Steady time runs slow by the drift margin, and estimates do not. */
static SimTime
without_margin(const Board *board, SimTime steady)
{
    return steady + (SimTime)((unsigned __int128)steady * board->drift_margin /
                              QUANTITY_ONE);
}

/* Adds the ends on @usable nodes of the tasks whose first lasting part is on
 * @desk. A part that has completed keeps its room until its task ends. */
static void
add_ends(GArray *ends, const Board *board, const Desk *desk,
         const NodeSet *usable)
{
    BOARD_EACH (at, desk->attempts) {
        const Task *task = ((const Card *)g_tree_node_value(at))->task;
        unsigned count;
        TaskAttempt **parts = task_wire_parts(task, &count);

        if (task_wire_current(task, 0)->node != desk->worker->node) {
            continue;
        }
        for (unsigned i = 0; i < count; i++) {
            SimTime start = task->state == TASK_RUNNING ? task_wire_began(task)
                                                        : parts[i]->renewed;
            End end = {without_margin(board, start) +
                           task_wire_estimate(task->spec),
                       task->spec, parts[i]->node};

            if (node_set_has(usable, end.node)) {
                g_array_append_val(ends, end);
            }
        }
    }
}

/* Adds @worker to the plan if it has room for @head besides @used. Returns true
 * if it is new there. */
static bool
try_node(Backfill *plan, const TaskSpec *head, const TaskWorker *worker,
         TaskResources used)
{
    const TaskResources room = fit_free(worker, &used), *now = worker->used;
    bool known = node_set_has(&plan->nodes, worker->node);

    if (!fit_into(head, &room)) {
        return false;
    }
    fit_take(&used, head);
    used.cpus = MAX(used.cpus, now->cpus);
    used.memory = MAX(used.memory, now->memory);
    used.gpus = MAX(used.gpus, now->gpus);
    used.slots = MAX(used.slots, now->slots);
    plan->extra[worker->node] = fit_free(worker, &used);
    node_set_add(&plan->nodes, worker->node);
    return !known;
}

void
backfill_plan(Backfill *plan, const Board *board, const TaskSpec *head,
              const NodeSet *usable, SimTime now)
{
    g_autoptr(GArray) ends = g_array_sized_new(FALSE, FALSE, sizeof(End), 256);
    unsigned count = 0, width = task_wire_width(head);
    TaskResources used[NODE_SET_MAX + 1];
    SimTime start = 0;

    plan->nodes = (NodeSet){0};
    for (NodeId node = 0; (node = node_set_next(usable, node)) != 0;) {
        const Desk *desk = &board->desks[node];

        used[node] = *desk->worker->used;
        count += try_node(plan, head, desk->worker, used[node]);
    }
    for (size_t i = 0; i < board->head->n_workers; i++) {
        add_ends(ends, board, &board->desks[board->head->workers[i]->node],
                 usable);
    }
    g_array_sort(ends, compare_ends);
    for (unsigned i = 0; i < ends->len; i++) {
        End end = g_array_index(ends, End, i);

        if (count >= width && end.at > start) {
            break;
        }
        start = end.at;
        fit_release(&used[end.node], end.spec);
        count +=
            try_node(plan, head, board->desks[end.node].worker, used[end.node]);
    }
    g_assert(count >= width);
    plan->left = start - MIN(start, without_margin(board, now));
    plan->spare = count - width;
}
