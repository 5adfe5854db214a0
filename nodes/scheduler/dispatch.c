/* SPDX-License-Identifier: Apache-2.0 */
/* Room only shrinks during a round. So a task that was passed over never fits
 * later, and each search begins behind the last choice. */
#include "nodes/scheduler/dispatch.h"

#include "nodes/bugs.h"
#include "nodes/scheduler/fit.h"

/* The resources of a node that a task may count on. */
typedef enum Room {
    ROOM_IDLE,  /* all */
    ROOM_FREE,  /* those that are free now */
    ROOM_EXTRA, /* those that are free now, and that the head will not need */
} Room;

void
dispatch_begin(Dispatch *dispatch, const Board *board, SimTime now)
{
    board_classify(board);
    dispatch->board = board;
    dispatch->now = now;
    dispatch->last = (BacklogKey){0};
    dispatch->head = NULL;
    dispatch->reserving = !BUG(TASK_NO_RESERVATION);
    dispatch->sound = dispatch->set_aside = (NodeSet){0};
    dispatch->next_trial = SIM_NEVER;
    for (size_t i = 0; i < board->head->n_workers; i++) {
        const TaskWorker *worker = board->head->workers[i];
        SimTime until = board_set_aside_until(board, worker->node);

        if (until > now) {
            node_set_add(&dispatch->set_aside, worker->node);
            dispatch->next_trial = MIN(dispatch->next_trial, until);
        } else if (until == 0 && task_wire_is_available(worker)) {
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

static TaskResources
room_of(const Dispatch *dispatch, const TaskWorker *worker, Room room)
{
    NodeId node = worker->node;

    if (room == ROOM_EXTRA && node_set_has(&dispatch->plan.nodes, node)) {
        return dispatch->plan.extra[node];
    }
    return room == ROOM_IDLE ? *worker->capacity
                             : fit_free(worker, &dispatch->used[node]);
}

/* Lowers @memory to the most with which a task of @class fits into the @room of
 * @count open nodes. Returns false if it fits fewer even without memory. */
static bool
limit_memory(const Dispatch *dispatch, const BoardClass *class, Room room,
             size_t count, uint64_t *memory)
{
    uint64_t most[NODE_SET_MAX + 1]; /* in falling order */
    const TaskWorker *worker = NULL;
    size_t found = 0;

    g_assert(count >= 1 && count <= NODE_SET_MAX);
    while ((worker = next_open(dispatch, class, worker)) != NULL) {
        TaskResources has = room_of(dispatch, worker, room);
        size_t at = found;

        if (has.slots > 0 && has.cpus >= class->cpus &&
            has.gpus >= class->gpus) {
            for (; at > 0 && most[at - 1] < has.memory; at--) {
                most[at] = most[at - 1];
            }
            most[at] = has.memory;
            found += found < count;
        }
    }
    if (found == count) {
        *memory = MIN(*memory, most[count - 1]);
    }
    return found == count;
}

static const BacklogItem *
earlier(const BacklogItem *one, const BacklogItem *other)
{
    return one == NULL ||
                   (other != NULL && backlog_before(other->key, one->key))
               ? other
               : one;
}

/* Returns the first task of @class that fits into @room, or NULL. A task that
 * ends in time needs no extra room. Nor does any task on the spare nodes. */
static const BacklogItem *
find_in_class(const Dispatch *dispatch, const BoardClass *class, Room room)
{
    uint64_t memory = UINT64_MAX;
    const BacklogItem *brief;

    if (!limit_memory(dispatch, class, MIN(room, ROOM_FREE), class->width,
                      &memory)) {
        return NULL;
    }
    if (room != ROOM_EXTRA) {
        return backlog_find(class->backlog, dispatch->last, memory);
    }
    brief = backlog_search(class->backlog, dispatch->last, memory,
                           dispatch->plan.left);
    if (class->width > dispatch->plan.spare &&
        !limit_memory(dispatch, class, ROOM_EXTRA,
                      class->width - dispatch->plan.spare, &memory)) {
        return brief;
    }
    return earlier(brief, backlog_find(class->backlog, dispatch->last, memory));
}

/* Returns the first task that fits into the @room of open nodes, or NULL. */
static const Card *
find_first(const Dispatch *dispatch, Room room)
{
    const BacklogItem *first = NULL;

    BOARD_EACH (at, dispatch->board->classes) {
        first = earlier(first,
                        find_in_class(dispatch, g_tree_node_value(at), room));
    }
    return (const Card *)first;
}

/* Returns the nodes for @card: those with the best scores that have @room. For
 * ROOM_IDLE, returns those that lack the least. The lowest node wins a tie. */
static NodeSet
choose(const Dispatch *dispatch, const Card *card, Room room)
{
    const TaskSpec *spec = card->task->spec;
    unsigned spare = room == ROOM_EXTRA ? dispatch->plan.spare : 0;
    NodeSet left = {0}, needed = {0}, chosen = {0};
    const TaskWorker *worker = NULL;
    int64_t scores[NODE_SET_MAX + 1];

    while ((worker = next_open(dispatch, card->class, worker)) != NULL) {
        const TaskResources *used = &dispatch->used[worker->node];
        TaskResources now = fit_free(worker, used);
        TaskResources allowed = room_of(dispatch, worker, room);

        if (room == ROOM_IDLE || fit_into(spec, &now)) {
            scores[worker->node] = room == ROOM_IDLE
                                       ? -fit_lack(spec, &now)
                                       : fit_score(card->task, worker, used,
                                                   dispatch->board->policy);
            node_set_add(&left, worker->node);
        }
        if (!fit_into(spec, &allowed)) {
            node_set_add(&needed, worker->node); /* by the head */
        }
    }
    for (unsigned i = 0; i < card->class->width; i++) {
        NodeId best = 0;

        for (NodeId node = 0; (node = node_set_next(&left, node)) != 0;) {
            if ((spare > 0 || !node_set_has(&needed, node)) &&
                (best == 0 || scores[node] > scores[best])) {
                best = node;
            }
        }
        g_assert(best != 0);
        spare -= node_set_has(&needed, best);
        node_set_remove(&left, best);
        node_set_add(&chosen, best);
    }
    return chosen;
}

/* Gives @card its nodes, and returns the lowest. */
static NodeId
take(Dispatch *dispatch, const Card *card, Room room)
{
    dispatch->chosen = choose(dispatch, card, room);
    dispatch->last = card->item.key;
    for (NodeId id = 0; (id = node_set_next(&dispatch->chosen, id)) != 0;) {
        fit_take(&dispatch->used[id], card->task->spec);
        if (!node_set_has(&dispatch->sound, id)) {
            node_set_add(&dispatch->set_aside, id); /* one trial */
        }
    }
    return node_set_next(&dispatch->chosen, 0);
}

static void
reserve(Dispatch *dispatch, const Card *card)
{
    NodeSet nodes = choose(dispatch, card, ROOM_IDLE);

    for (NodeId node = 0; (node = node_set_next(&nodes, node)) != 0;) {
        dispatch->reserved[node] = card->task->id;
    }
}

/* Returns the first task that may pass the head, or NULL. */
static const Card *
backfill(Dispatch *dispatch, NodeId *node)
{
    const Card *head = dispatch->head, *card;
    const TaskWorker *worker = NULL;
    NodeSet usable = {0};

    if (dispatch->board->policy != TASK_EASY || dispatch->last.id != 0) {
        return NULL;
    }
    while ((worker = next_open(dispatch, head->class, worker)) != NULL) {
        node_set_add(&usable, worker->node);
    }
    backfill_plan(&dispatch->plan, dispatch->board, head->task->spec, &usable,
                  dispatch->now);
    card = find_first(dispatch, ROOM_EXTRA);
    if (card != NULL) {
        *node = take(dispatch, card,
                     card->item.time > dispatch->plan.left ? ROOM_EXTRA
                                                           : ROOM_FREE);
    }
    return card;
}

const Card *
dispatch_next(Dispatch *dispatch, NodeId *node)
{
    const TaskRules *rules = dispatch->board->head->rules;
    const Card *card;

    while (dispatch->head == NULL &&
           (card = find_first(dispatch, ROOM_FREE)) != NULL) {
        const Card *first =
            dispatch->reserving ? find_first(dispatch, ROOM_IDLE) : card;

        g_assert(first != NULL);
        if (first == card) {
            *node = take(dispatch, card, ROOM_FREE);
            return card;
        }
        if (BUG(TASK_HEAD_BLOCKS)) {
            break;
        }
        if (dispatch->board->policy != TASK_FIRST_FIT) {
            dispatch->head = first;
            return backfill(dispatch, node);
        }
        dispatch->last = first->item.key;
        dispatch->reserving =
            dispatch->now >= first->task->ready + rules->reserve_after;
        if (dispatch->reserving) {
            reserve(dispatch, first);
        }
    }
    return NULL;
}
