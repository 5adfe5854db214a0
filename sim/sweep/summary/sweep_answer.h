/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the question of a sweep in sentences: which variants do harm, and
 * what each varied key gains and costs. */
#ifndef SEEDBED_SWEEP_ANSWER_H
#define SEEDBED_SWEEP_ANSWER_H

#include "sim/sweep/summary/sweep_choice.h"

typedef struct SweepAnswerLine {
    const char *kind; /* static; seedbed-sweep(5) lists them */
    char *text;
    const char *metric; /* that it is about; static, or NULL */
    unsigned rank;      /* among the effects of its key */
    bool slight;        /* the effect is small, or follows from another one */
    /* If it counts seeds: what they have, in words and in SQL, and "3 of 12"
     * for each cell. */
    char *words, *condition, **counts;
    double spread; /* from the least share of the seeds to the highest */
    bool partly;   /* some share is neither 0 nor 1 */
} SweepAnswerLine;

/* Returns the SweepAnswerLine for the @choices of @table; none if it has no
 * variants. The caller owns the array. */
GArray *sweep_answer_new(const SweepTable *table, const GArray *choices);

/* The rest is shared by the files of sweep_answer. */

/* Appends the lines about harm, and marks the cells that do it in @harmed. */
void sweep_answer_harm(GArray *lines, const SweepTable *table,
                       const GArray *choices, bool *harmed);
/* Returns for each of the @cells whether it is not @harmed, which may be NULL,
 * and achieves nearly as much as with any other value of @key. The caller owns
 * them. */
bool *sweep_answer_safe(const GArray *choices, const SweepKey *key,
                        const bool *harmed, unsigned cells);
/* Returns an empty array of SweepAnswerLine. The caller owns it. */
GArray *sweep_answer_lines(void);
/* Appends @label without its unit; with a capital only if @out is
 * empty. */
void sweep_answer_title(GString *out, const char *label);

#endif
