/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a history of linear_models_kv easier to search: one state stands for
 * all values that no operation can tell apart.
 *
 * A value is *named* if a read returned it, or if a cas with an answer expected
 * it, refused or not. A cas without an answer names the value that it expects
 * only if its new value is seen. A value is *seen* if a named value begins with
 * it. All other values are *unseen*, and they behave alike: no read or
 * successful cas is possible, every refused cas is, and the value stays unseen
 * until the next write or delete. So merging them changes no verdict, and an
 * order of the merged operations is also an order of the original ones.
 *
 * Writes of unseen values, and appends whose text is in no named value, all
 * become the same write. The search tries equal operations in one order only.
 * They cannot be left out, because one of them may explain a refused cas.
 *
 * This is wrong for a piece of a history: the rest may name more values. */
#ifndef SEEDBED_LINEAR_UNSEEN_H
#define SEEDBED_LINEAR_UNSEEN_H

#include "sim/linearizability/linear_search.h"

typedef struct LinearUnseen LinearUnseen;

/* Merges the unseen values of @ops, which are borrowed for the call. The caller
 * owns the result, and must free it before the next linear_store_sweep(). */
LinearUnseen *linear_unseen_new(LinearTools *tools, const LinearOp *ops,
                                unsigned count);
void linear_unseen_free(LinearUnseen *unseen);
/* Returns the merged operations, one for each original one. Borrowed. */
const LinearOp *linear_unseen_ops(const LinearUnseen *unseen);
/* Replaces the model's step() for these operations. Stores no unseen value. */
bool linear_unseen_step(const LinearUnseen *unseen, uint64_t state,
                        const LinearCall *call, uint64_t *next);

#endif
