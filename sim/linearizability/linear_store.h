/* SPDX-License-Identifier: Apache-2.0 */
/* Turns bytes into words. Equal bytes have the same word. So a checker keeps
 * each value and state once, and compares them as numbers.
 *
 * To check a long history in limited memory, free what is no longer needed:
 * call linear_store_mark() for each word that is, and then
 * linear_store_sweep(). The other words keep their meaning. */
#ifndef SEEDBED_LINEAR_STORE_H
#define SEEDBED_LINEAR_STORE_H

#include "sim/linear_model.h"

typedef struct LinearStore LinearStore;

LinearStore *linear_store_new(void);
void linear_store_free(LinearStore *store);
/* Returns the tools for a model. Borrowed. */
LinearTools *linear_store_tools(LinearStore *store);
/* Returns the memory in bytes. */
size_t linear_store_size(const LinearStore *store);
/* Marks @word and every word in its bytes as needed. Ignores words that are not
 * from this store. */
void linear_store_mark(LinearStore *store, uint64_t word);
/* Frees everything that was not marked since the last sweep. */
void linear_store_sweep(LinearStore *store);

#endif
