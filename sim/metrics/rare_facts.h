/* SPDX-License-Identifier: Apache-2.0 */
/* Counts how often a run reached each *sometimes* fact of nodes/sometimes.def,
 * and how often each site of nodes/buggify.def fired. A sweep adds the counts
 * up; what remains 0 was never tested. */
#ifndef SEEDBED_RARE_FACTS_H
#define SEEDBED_RARE_FACTS_H

#include "nodes/buggify_sites.h"
#include "nodes/sometimes.h"
#include "sim/engine/record.h"

#define REACHED_EVENTS_MAX 128u

/* An event that a program has named with effects_sometimes(). */
typedef struct ReachedEvent {
    char name[72]; /* one line of UTF-8 */
    uint64_t count;
} ReachedEvent;

/* Plain data. All zero at the beginning of a run. */
typedef struct Reached {
    uint64_t sometimes[SOMETIMES_COUNT];
    uint64_t buggify[BUGGIFY_COUNT];
    /* The operations of declared services that nodes have answered, each after
     * a blank. Those that do not fit are left out. */
    char operations[4096];
    unsigned event_count;
    ReachedEvent events[REACHED_EVENTS_MAX];
} Reached;

/* Counts the facts in @record. Nodes state those of their protocols as probes.
 * Those of the host are derived from the world's facts. */
void reached_observe(Reached *reached, const Record *record);

/* A row of one of the two lists. Static. */
typedef struct ReachedRow {
    const char *name, *manual;
} ReachedRow;
/* Return a row by its number, or NULL after the last. */
const ReachedRow *reached_sometimes(unsigned number);
const ReachedRow *reached_buggify(unsigned number);

#endif
