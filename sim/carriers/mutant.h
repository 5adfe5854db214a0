/* SPDX-License-Identifier: Apache-2.0 */
/* A carrier around another one, which changes inputs and effects as the key
 * `mutation` says. To the engine, the node program itself has that bug. */
#ifndef SEEDBED_MUTANT_H
#define SEEDBED_MUTANT_H

#include "sim/carriers/carrier.h"
#include "sim/scenario/mutation.h"
#include "sim/scenario/scenario.h"

#define MUTANT_COUNTS_MAX 256u

/* How often mutations took effect, or would have. */
typedef struct MutantCounts {
    unsigned count;
    bool full; /* further mutations were left out */
    struct {
        char name[MUTATION_NAME_SIZE];
        uint64_t times;
        SimTime first_at; /* of the first time */
    } rows[MUTANT_COUNTS_MAX];
} MutantCounts;

/* Makes the later runs of this process and its children count each mutation
 * that would apply. Call it at most once. The result is never freed. */
const MutantCounts *mutant_survey(void);
/* Returns how often a mutation has taken effect in the latest run. */
uint64_t mutant_times(void);

/* Takes @inner. Returns @inner itself if it carries a client, or if there is
 * neither a mutation nor a survey. @scenario is borrowed as long as the carrier
 * exists. Its mutation may be replaced until it has taken effect, but the old
 * name must stay valid. */
Carrier *mutant_wrap(Carrier *inner, const Scenario *scenario);

#endif
