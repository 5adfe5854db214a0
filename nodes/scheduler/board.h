/* SPDX-License-Identifier: Apache-2.0 */
/* The board is the replicated state of the scheduler: a head and the tasks.
 * Each task has a card, which is filed in indexes. The indexes follow from the
 * state alone, so snapshots leave them out.
 *
 * To change a task, call board_unfile() before and board_file() after. */
#ifndef SEEDBED_BOARD_H
#define SEEDBED_BOARD_H

#include "nodes/node_inspect.h"
#include "nodes/node_set.h"
#include "nodes/scheduler/backlog.h"
#include "nodes/scheduler/task_wire.h"

/* The leader gives an executor this long to report a task that it has killed.
 */
#define BOARD_REPORT_TIME SIM_S

/* The queued tasks that may run on the same nodes, and whose needs differ only
 * in memory and time. */
typedef struct BoardClass {
    NodeSet nodes;
    uint64_t cpus, gpus, width;
    uint64_t no_retries; /* 1 if the tasks have no retries, or else 0 */
    BacklogItem *backlog;
} BoardClass;

typedef struct Card {
    BacklogItem item; /* first; its place in `class` */
    Task *task;
    BoardClass *class; /* if it is queued, after board_classify() */
    GTree *list;       /* the one of Board.lists or Desk.results that has it */
    BacklogKey place;  /* in `list` */
    GArray *children;  /* BoardChild, or NULL */
    uint64_t backlog;  /* of a cron: its tasks that are waiting or queued */
    Bytes *packed;     /* NULL if the task has changed since the last digest */
    GList changed;     /* in Board.changed, if so */
    bool filed;        /* true from board_file() to board_unfile() */
} Card;

typedef struct BoardChild {
    uint64_t task;
    TaskCondition condition;
} BoardChild;

/* The cards of one node. */
typedef struct Desk {
    TaskWorker *worker; /* NULL if the node is unknown */
    GTree *attempts;    /* assigned or running there, by id */
    GTree *results;     /* that it has not received, ranked by Task.result */
    GTree
        *outcomes; /* by Task.order: completed or failed there, with an exit */
} Desk;

typedef enum BoardList {
    /* Ranked by the time at which TASK_DUE changes the task. */
    BOARD_STEADY,
    BOARD_WALL,
    BOARD_CRON,
    /* Ranked by Task.order. The first ones are forgotten. */
    BOARD_ENDED,
    BOARD_DEAD,
    BOARD_LISTS
} BoardList;

typedef struct Board {
    TaskHead *head;
    GTree *cards; /* by id */
    GTree *lists[BOARD_LISTS];
    GTree *classes;
    GTree *unclassified; /* by id: queued since the last board_classify() */
    GTree *late_retries; /* by id: queued, and board_is_late_retry() */
    GTree *long_outputs; /* by Task.order: ended, with Spec.long_output */
    GHashTable *keys[2]; /* cards by unique key; [1] has the recurring ones */
    Desk desks[NODE_SET_MAX + 1];
    uint64_t cron_backlog; /* the waiting or queued tasks of all crons */
    GQueue changed;
    uint64_t sum;                /* of the hashes of all packed cards */
    ServiceMessageCache workers; /* packed, for the digest */
    NodeSet news; /* the nodes whose executors have something to look at */
    /* This node's settings, which are not replicated. */
    TaskPolicy policy;
    uint64_t drift_margin;
} Board;

/* Walks over the values of a tree that does not change meanwhile. */
#define BOARD_EACH(at, tree)                                                   \
    for (GTreeNode * (at) = g_tree_node_first(tree); (at) != NULL;             \
         (at) = g_tree_node_next(at))

/* Makes @board of @listing, which it takes. NULL gives an empty board. */
void board_init(Board *board, TaskListing *listing);
void board_clear(Board *board);

/* Return a card, or NULL. */
Card *board_find(const Board *board, uint64_t id);
Card *board_first(GTree *tree);
/* Returns the card of a task with the unique key of @spec that has not ended,
 * or NULL. */
Card *board_holder(const Board *board, const TaskSpec *spec);
/* Returns the worker @node, and adds it if it is unknown. A worker may only be
 * changed through this function, or the digest misses the change. */
TaskWorker *board_worker(Board *board, NodeId node);

/* Takes @task, and returns its card, which is not filed yet. */
Card *board_add(Board *board, Task *task);
void board_unfile(Board *board, Card *card);
void board_file(Board *board, Card *card);
/* Files @cards again, after a change of the rules or a worker. */
void board_refile(Board *board, GTree *cards);
/* Gives the newly queued cards their classes. That takes a look at each worker,
 * so only a node that reads the classes does it. The state does not change. */
void board_classify(const Board *board);
/* Drops the oldest lines of @task that are beyond its limit. */
void board_trim_output(const Board *board, Task *task);
/* Forgets the tasks and the long outputs beyond the setting tasks_kept. */
void board_prune(Board *board);
/* Packs the changed cards, and returns a hash of the state. */
uint64_t board_digest(Board *board);

/* Returns the place in the queue of a @task that is ready since @ready. */
BacklogKey board_key(const Board *board, const Task *task, SimTime ready);
/* Returns the steady time at which a task stops being queued, assigned or
 * running, or SIM_NEVER. Stores the reason in @cause, and the part that it is
 * about, or NULL, in @part. */
SimTime board_deadline(const Board *board, const Task *task, TaskCause *cause,
                       TaskAttempt **part);
/* Returns true if @task is queued for a retry after the second, or for one of
 * its last two. It then goes only to the nodes on which it has failed least
 * often. Returns false for a task on several nodes: too few might be left. */
bool board_is_late_retry(const Task *task);
/* Returns the steady time until which @node gets no task without retries,
 * because tasks fail there. Returns 0 if they do not. */
SimTime board_set_aside_until(const Board *board, NodeId node);
/* Returns true if the queue takes no more tasks. */
bool board_is_full(const Board *board);
/* Returns true if @card is a cron that must make no task now: it has one in the
 * queue, and the tasks of all crons take half of the queue. */
bool board_holds_cron(const Board *board, const Card *card);

/* An InspectFunction; @data is a Board. */
void board_inspect(const void *data, NodeInspector *out);

#endif
