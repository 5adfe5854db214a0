/* SPDX-License-Identifier: Apache-2.0 */
/* Compares what a run with the fault and one without it have changed. */
#ifndef SEEDBED_TRY_STATE_H
#define SEEDBED_TRY_STATE_H

#include "sim/tries/judge/try_record.h"

/* The TryShown.doubt of a table that is often written on a best-effort
 * basis. */
#define TRY_STATE_INCIDENTAL 40

/* NULL is an empty state. */
typedef struct TryStates {
    const TryState *before, *without, *with;
    /* Two runs without the fault, or NULL. Columns in which they differ are
     * left out. */
    const TryState *references[2];
} TryStates;

/* What has become of the change that a table has without the fault. */
typedef enum TryFate {
    TRY_DONE = 1,
    TRY_UNDONE = 2,
    TRY_FEWER = 4, /* a part is missing */
    TRY_DOUBLED = 8,
    TRY_OTHER = 16,  /* another number of rows */
    TRY_VALUES = 32, /* only columns differ */
    TRY_EXTRA = 64,  /* it has none, but one with the fault */
    TRY_WRONG = 126, /* all but the first */
} TryFate;

typedef struct TryDifference {
    TryShown shown;
    const char *word; /* the last part of its name */
    /* Its name and its doubt in older builds; INT_MAX if they missed it. */
    const char *was;
    int doubt_was;
    const char *values[2]; /* of the first column, without and with the fault */
    char *part;            /* the names of all columns that differ */
    TryFate fate;
    int64_t wanted, got; /* the rows that it gains */
    bool adds_more;      /* than without the fault, whatever it removes */
    bool queue;          /* work may wait in it */
    bool harmless;       /* only a failed test can show that it matters */
    bool confesses;      /* a new value says that something has failed */
} TryDifference;

typedef struct TryDifferences {
    size_t n_all;
    TryDifference **all; /* each table that either run has changed, by name */
    bool shifted;        /* new rows have other ids */
} TryDifferences;

TryDifferences try_state_compare(Arena *arena, const TryEvidence *evidence,
                                 const TryStates *states);
/* Returns the least doubtful table with one of the @fates, or NULL. */
TryDifference *try_state_clearest(const TryDifferences *found, unsigned fates);
/* Returns words such as "db orders gains 2 rows instead of 1". */
char *try_state_words(Arena *arena, const TryDifference *one);
bool try_state_differs(const TryState *one, const TryState *other,
                       const char *table);

#endif
