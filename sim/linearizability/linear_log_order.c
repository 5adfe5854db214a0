/* SPDX-License-Identifier: Apache-2.0 */
/* Puts the answered operations into the order of their indexes in the log.
 *
 * Each of them shrinks to one moment between its call and its return. An order
 * of the shrunk operations is therefore an order of the real ones, whatever the
 * nodes have claimed. Operations without an answer have no index, so a search
 * still has to fit them in. The moments are as late as possible, which leaves
 * them the most room. */
#include "sim/linearizability/linear_private.h"

typedef struct Answered {
    const Operation *operation;
    uint32_t moment; /* just before this place */
} Answered;

/* A read with the index of a write has seen that write. */
static int
by_index(gconstpointer left, gconstpointer right)
{
    const Operation *a = ((const Answered *)left)->operation;
    const Operation *b = ((const Answered *)right)->operation;

    if (a->index != b->index) {
        return a->index < b->index ? -1 : 1;
    }
    if (a->call.reads_only != b->call.reads_only) {
        return a->call.reads_only ? 1 : -1;
    }
    return a->called < b->called ? -1 : a->called > b->called;
}

/* Returns false if an answer has no index, or if an operation would have to
 * happen before its call. */
static bool
find_moments(const Part *part, GArray *answered)
{
    uint32_t moment = LINEAR_NEVER;

    for (unsigned i = 0; i < part->operations->len; i++) {
        Answered one = {&g_array_index(part->operations, Operation, i), 0};

        if (one.operation->state != OPERATION_OK) {
            continue;
        }
        if (one.operation->index == 0) {
            return false;
        }
        g_array_append_val(answered, one);
    }
    g_array_sort(answered, by_index);
    for (unsigned i = answered->len; i-- > 0;) {
        Answered *one = &g_array_index(answered, Answered, i);

        one->moment = moment = MIN(moment, one->operation->ended);
        if (moment < one->operation->called) {
            return false;
        }
    }
    return true;
}

unsigned
linear_log_order(const Part *part, GArray *ops)
{
    g_autoptr(GArray) answered = g_array_new(FALSE, FALSE, sizeof(Answered));
    const Operation *all = (const Operation *)(void *)part->operations->data;
    unsigned places = 0, next = 0;

    if (!find_moments(part, answered) || answered->len == 0) {
        return 0;
    }
    g_array_set_size(ops, 0);
    for (unsigned i = 0; i < answered->len; i++) {
        const Answered *one = &g_array_index(answered, Answered, i);
        LinearOp op;

        for (; next < part->operations->len && all[next].called < one->moment;
             next++) {
            if (all[next].ended == LINEAR_NEVER &&
                all[next].state != OPERATION_GONE &&
                !all[next].call.reads_only) {
                op = (LinearOp){all[next].call, places++, LINEAR_NEVER};
                g_array_append_val(ops, op);
            }
        }
        op = (LinearOp){one->operation->call, places, places + 1};
        g_array_append_val(ops, op);
        places += 2;
    }
    g_assert(places <= part->places);
    return places;
}
