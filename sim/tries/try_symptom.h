/* SPDX-License-Identifier: Apache-2.0 */
/* Says what is wrong in the look at a try. docs/test.md has the rules. */
#ifndef SEEDBED_TRY_SYMPTOM_H
#define SEEDBED_TRY_SYMPTOM_H

#include "sim/tries/try_runs.h"

/* What the tests must do, if they run on, to make a symptom a bug. */
typedef enum TryProof {
    TRY_PROOF_NONE,    /* it can only be a suspect */
    TRY_PROOF_FAILURE, /* anything fails */
    TRY_PROOF_ANSWER,  /* a test fails, and not because of an admitted error */
    TRY_PROOF_SILENT,  /* a test fails, and no error was admitted at all */
} TryProof;

typedef struct TrySymptom {
    char kind[512]; /* "": all is well */
    char what[1024];
    int rank; /* 0: it is no finding without its proof */
    TryProof proof;
    bool admitted;    /* the tests have got an error */
    bool guessed;     /* holding the tests has spoilt their later answers */
    JsonNode *tables; /* owned */
} TrySymptom;

/* The three looks have the same depth. */
TrySymptom try_symptom_find(const TryRuns *runs, const Try *try, TryDepth depth,
                            JsonNode *before, JsonNode *without,
                            JsonNode *with);

#endif
