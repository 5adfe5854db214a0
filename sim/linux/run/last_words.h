/* SPDX-License-Identifier: Apache-2.0 */
/* Follows a Linux program after its violation, because the rest of a panic or a
 * traceback comes in later steps. Nothing else observes these records, so they
 * change neither the verdict nor the digest. */
#ifndef SEEDBED_LAST_WORDS_H
#define SEEDBED_LAST_WORDS_H

#include "sim/engine/record.h"
#include "sim/run/run_commands.h"

typedef struct LastWords {
    NodeId host; /* 0: no program is followed */
    SimTime until;
    uint64_t last_record;
    unsigned line_count;
    char text[LAST_WORDS_SIZE]; /* the first lines, for the summary */
} LastWords;

/* Begins to follow @host, which has violated the run in @record. Does nothing
 * if its command has already ended there. */
void last_words_begin(LastWords *words, NodeId host, const Record *record);
/* Returns false if the command has ended with @record, or its time is up. */
bool last_words_observe(LastWords *words, const Record *record);

#endif
