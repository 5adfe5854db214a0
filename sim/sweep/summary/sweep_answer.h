/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the question of a sweep in sentences: which variants do harm, and
 * what each varied key gains and costs. */
#ifndef SEEDBED_SWEEP_ANSWER_H
#define SEEDBED_SWEEP_ANSWER_H

#include "sim/sweep/summary/sweep_choice.h"

typedef struct SweepAnswerLine {
    const char *kind; /* static; seedbed-sweep(5) lists them */
    char *text;
    /* A picture that shows it: a static name or NULL, and a key or NULL. */
    const char *metric, *key;
    bool mean;     /* the picture needs the mean */
    unsigned rank; /* among the pictures of its key */
} SweepAnswerLine;

/* Returns the SweepAnswerLine for the @choices of @table; none if it has no
 * variants. The caller owns the array. */
GArray *sweep_answer_new(const SweepTable *table, const GArray *choices);

/* The rest is shared by the files of sweep_answer. */

/* Appends the lines about harm, and marks the cells that do it in @harmed. */
void sweep_answer_harm(GArray *lines, const SweepTable *table,
                       const GArray *choices, bool *harmed);
/* Returns for each of the @cells whether it is not @harmed, and achieves nearly
 * as much as with any other value of @key. The caller owns them. */
bool *sweep_answer_safe(const GArray *choices, const SweepKey *key,
                        const bool *harmed, unsigned cells);
/* Returns an empty array of SweepAnswerLine. The caller owns it. */
GArray *sweep_answer_lines(void);
/* Appends the label of @metric without its unit; with a capital only if @out is
 * empty. */
void sweep_answer_title(GString *out, const char *label);

#endif
