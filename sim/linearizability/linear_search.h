/* SPDX-License-Identifier: Apache-2.0 */
/* Searches for an order of operations that the model allows. If an operation
 * ended before another one began, it must come first.
 *
 * It is Wing and Gong's (1993) search with Lowe's (2017) list of calls and
 * returns and his memory of configurations. The following rules make it faster.
 * None of them changes the verdict: each one leaves out only orders for which
 * an equally good one remains.
 *
 * - A configuration consists of the last return that was reached, the open
 *   operations that are already in the order, and the state. So it needs one
 *   bit for each open operation, not for each operation of the history. It is
 *   remembered only when it has failed, so a search that never goes back
 *   stores nothing.
 * - An operation that never changes the state is taken as soon as it is
 *   possible, because everything that could follow is still possible then. So
 *   the search never branches over reads. The same is true for writes that no
 *   operation reads, if they replace a state that no operation reads.
 * - Equal operations that are open at the same time could be swapped. So the
 *   one that ends first comes first, and one that has ended comes before one
 *   that may never have happened.
 * - An operation that may never have happened (an info) is used only if that
 *   makes a difference: if the next operation would give the same result
 *   without it, it is left out. And a configuration fails if another one with
 *   the same state and fewer used infos has failed, because that one still had
 *   all of these infos. Two infos in a row that undo each other are left out.
 * - If the search leaves a state that some operation still needs, and no
 *   remaining operation can restore it, it goes back at once.
 * - In a queue, the order in which items come out shows the order in which
 *   they went in. Orders that contradict this are not continued.
 * - If a search of the model kv is not short, it begins again with one state
 *   for all values that no operation saw (linear_unseen.h). The limit of steps
 *   applies to each of the two searches. */
#ifndef SEEDBED_LINEAR_SEARCH_H
#define SEEDBED_LINEAR_SEARCH_H

#include <glib.h>

#include "sim/linearizability/linear_store.h"
#include "sim/linear_model.h"

#define LINEAR_NEVER UINT32_MAX

/* An operation between its call and its return. Both are places in the order of
 * events, and all places are different. */
typedef struct LinearOp {
    LinearCall call;
    uint32_t called;
    uint32_t ended; /* LINEAR_NEVER: it may or may not have happened */
} LinearOp;

typedef enum LinearVerdict {
    LINEAR_GOOD,
    LINEAR_BAD,
    LINEAR_UNKNOWN,
} LinearVerdict;

typedef struct LinearLimits {
    uint64_t steps;       /* of the model */
    size_t memory;        /* bytes */
    bool (*stop)(void *); /* called now and then; true: give up. Or NULL */
    void *stop_data;
    bool order; /* linear_search_order() is needed, too */
    bool
        merge_at_once; /* for tests: use linear_unseen.h in easy searches too */
} LinearLimits;

/* A state in which a search begins or ends, and the infos used up to there: one
 * bit for each, in the order of the operations, in words of 64 bits. */
typedef struct LinearEnd {
    uint64_t state;
    uint64_t *used; /* of @count infos */
    unsigned count;
} LinearEnd;

typedef struct LinearSearch LinearSearch;

/* Makes a search. It can be used several times and keeps its memory. */
LinearSearch *linear_search_new(const LinearModel *model, LinearStore *store);
void linear_search_free(LinearSearch *search);

/* Searches for an order of @ops, which are @count operations sorted by their
 * calls, with places below @places. It may begin in any state of @from
 * (LinearEnd). Everything is borrowed.
 *
 * GOOD: there is an order. linear_search_order() returns it if the limits ask
 * for it. BAD: there is none. The operations that end before
 * linear_search_furthest() have an order, but those up to some return at this
 * place or later have none. UNKNOWN: linear_search_why() says which limit was
 * reached. */
LinearVerdict linear_search_one(LinearSearch *search, const LinearOp *ops,
                                unsigned count, unsigned places,
                                const GArray *from, const LinearLimits *limits);
/* Finds all states in which an order can end, from any state of @from, and
 * appends them to @ends (LinearEnd; the caller owns `used`). Of several ends
 * with the same state, only those are kept that use the fewest infos. Returns
 * BAD if there are none, and UNKNOWN also if there are more than @ends_max. */
LinearVerdict linear_search_all(LinearSearch *search, const LinearOp *ops,
                                unsigned count, unsigned places,
                                const GArray *from, const LinearLimits *limits,
                                GArray *ends, unsigned ends_max);

/* Returns the order that the last search found (GOOD), as numbers of
 * operations. Infos that were not used are missing. */
const uint32_t *linear_search_order(const LinearSearch *search,
                                    unsigned *count);
uint32_t linear_search_furthest(const LinearSearch *search);
uint64_t linear_search_steps(const LinearSearch *search);
const char *linear_search_why(const LinearSearch *search);
/* Returns the memory in bytes. */
size_t linear_search_size(const LinearSearch *search);

#endif
