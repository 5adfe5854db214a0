/* SPDX-License-Identifier: Apache-2.0 */
/* Finds how many lines of a history are not linearizable on their own. They may
 * go beyond the return that no order explains: if it read a write that fails
 * later, nothing is wrong until that write has failed. */
#include "sim/linearizability/linear_private.h"

/* Appends the operations of @part to @ops, as they are known after @line. */
static void
gather_until(const LinearModel *model, LinearTools *tools, const Part *part,
             uint64_t line, GArray *ops)
{
    g_autoptr(GArray) operations = g_array_copy(part->operations);
    Part known = {.operations = operations};
    uint32_t limit = 0;

    for (unsigned i = 0; i < part->revised->len; i++) {
        const Revised *revised = &g_array_index(part->revised, Revised, i);
        Operation *operation =
            &g_array_index(operations, Operation, revised->operation);

        if (operation->end_line > line) {
            operation->call = revised->asked;
            operation->state = OPERATION_OPEN;
            operation->ended = LINEAR_NEVER;
        }
    }
    for (unsigned i = 0; i < operations->len; i++) {
        const Operation *operation = &g_array_index(operations, Operation, i);

        if (operation->state == OPERATION_OK && operation->end_line <= line) {
            limit = MAX(limit, operation->ended);
        }
    }
    linear_explain_gather(model, tools, &known, limit, NULL, ops, NULL);
}

/* Returns the line by which all revised operations have ended that were open on
 * @line, or @line if there are none. */
static uint64_t
last_revision(const Part *part, uint64_t line)
{
    uint64_t last = line;

    for (unsigned i = 0; i < part->revised->len; i++) {
        uint32_t number = g_array_index(part->revised, Revised, i).operation;
        const Operation *operation =
            &g_array_index(part->operations, Operation, number);

        if (operation->line <= line) {
            last = MAX(last, operation->end_line);
        }
    }
    return last;
}

void
linear_prefix_find(const LinearModel *model, LinearTools *tools,
                   LinearSearch *search, const Part *part,
                   const LinearLimits *limits, LinearFailure *failure)
{
    uint64_t low = failure->line, high = last_revision(part, low);

    /* Bisection, which begins with the most likely answer. */
    for (uint64_t line = low; low < high; line = low + (high - low) / 2) {
        g_autoptr(GArray) ops = g_array_new(FALSE, FALSE, sizeof(LinearOp));
        LinearVerdict verdict;

        gather_until(model, tools, part, line, ops);
        verdict =
            linear_search_one(search, (const LinearOp *)(const void *)ops->data,
                              ops->len, part->places, part->from, limits);
        if (verdict == LINEAR_UNKNOWN) {
            failure->all_needed = false;
            break;
        }
        if (verdict == LINEAR_BAD) {
            high = line;
        } else {
            low = line + 1;
        }
    }
    failure->prefix_lines = high;
}
