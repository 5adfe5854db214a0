/* SPDX-License-Identifier: Apache-2.0 */
/* The judge: a pure function from the observations of a try to all of its
 * symptoms. docs/reference/seedbed-test.7.md has the rules. */
#ifndef SEEDBED_TRY_RULES_H
#define SEEDBED_TRY_RULES_H

#include "sim/seedbed_test/tries/judge/try_excuses.h"

/* The ranks of rough edges: the data is right, and nothing is handed out twice.
 * Folders store these numbers. */
typedef enum TryRough {
    TRY_ROUGH_OVERLAP = -1,
    TRY_ROUGH_RESPONSE = -2,
    TRY_ROUGH_RETRY = -3,
    TRY_ROUGH_FALLBACK = -4,
    TRY_ROUGH_SIDE_DATA = -5,
    TRY_ROUGH_BOTH_WIN = -6,
} TryRough;

typedef struct TryRuling {
    /* Look longer: add this observation, and ask again. Until then, only
     * `signs` and `awaited` count. */
    bool wants;
    TryExperiment experiment;
    TrySide side;
    /* Equal for tries that look alike so far; NULL if it is too early. */
    const char *signs;
    const char *awaited; /* likewise for tries that share a long wait */
    SimTime hold;        /* not 0: begin anew, with a fault of this duration */
    bool lasting;        /* the long wait has changed nothing */

    const char *outcome; /* as in the table request_tries */
    const char *error;   /* why symptoms may be missing, or NULL */
    TryExperiment depth; /* the experiment that shows the symptoms */
    size_t n_symptoms;
    TrySymptom **symptoms; /* bugs first, and then by rank */
    size_t n_excused;
    TryExcused **excused;
    TryDifferences tables;
    const char *missed; /* the likely reason for that outcome, or NULL */
} TryRuling;

/* The result lives in @arena, and points into @evidence. */
TryRuling try_rules_judge(Arena *arena, const TryEvidence *evidence);
TryRuling try_rules_judge_biased(Arena *arena, const TryEvidence *evidence,
                                 TryBias bias);

#endif
