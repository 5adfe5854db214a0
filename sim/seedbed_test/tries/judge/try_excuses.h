/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the rows of excuses.def, and keeps account of them. */
#ifndef SEEDBED_TRY_EXCUSES_H
#define SEEDBED_TRY_EXCUSES_H

#include "sim/seedbed_test/tries/judge/try_state.h"

typedef struct TryCase TryCase;

typedef enum TryExcuse {
    TRY_EXCUSE_NONE,
#define EVIDENCE(id, ...) TRY_EXCUSE_##id,
#define GUESS             EVIDENCE
#include "sim/seedbed_test/tries/judge/excuses.def"
#undef EVIDENCE
#undef GUESS
    TRY_EXCUSES
} TryExcuse;

/* Grants one excuse always or never, to measure what it changes. */
typedef struct TryBias {
    TryExcuse excuse;
    bool always;
} TryBias;

/* Returns true if @text has the words of the guess @excuse. */
bool try_excuses_match(TryExcuse excuse, const char *text);
/* Returns what is left of the differences @raw of @states, with its weights. */
TryDifferences try_excuses_apply(TryCase *self, const TryStates *states,
                                 const TryDifferences *raw);
/* Returns true if @excuse @holds, and then lists it in the ruling. It is for
 * the @table, or for the responses if that is NULL. */
bool try_excuses_grant(TryCase *self, TryExcuse excuse, bool holds,
                       const TryDifference *table);
/* Lists the excuses in @found for what no symptom shows. A @failed request may
 * have done all, or nothing. */
void try_excuses_list(TryCase *self, const TryDifferences *found, bool failed);

#endif
